/** Tests of the distribution archive for operators. */
@NullMarked
package dev.baton.distribution;

import org.jspecify.annotations.NullMarked;

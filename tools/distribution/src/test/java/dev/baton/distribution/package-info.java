/** Tests of the archive for operators. */
@NullMarked
package dev.baton.distribution;

import org.jspecify.annotations.NullMarked;

/** Internal classes shared by several packages of the starter. Not part of the API. */
@NullMarked
package dev.baton.spring.internal;

import org.jspecify.annotations.NullMarked;

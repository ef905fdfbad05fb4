/** A hook for Baton's Spring Boot starter. Not for use by applications. */
@NullMarked
package dev.baton.recipes.internal.hook;

import org.jspecify.annotations.NullMarked;

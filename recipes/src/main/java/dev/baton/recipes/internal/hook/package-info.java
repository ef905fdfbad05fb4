/** The hook that Baton's Spring Boot starter sets. No application uses it. */
@NullMarked
package dev.baton.recipes.internal.hook;

import org.jspecify.annotations.NullMarked;

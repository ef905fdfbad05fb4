/** Connects a client with its {@code RecipeContext}, which is in another package. Not exported. */
@NullMarked
package dev.baton.client.internal.access;

import org.jspecify.annotations.NullMarked;

/**
 * Types shared by all recipes that have a holder: {@link dev.baton.recipes.FencedLease} with its states, loss reasons
 * and exception, and {@link dev.baton.recipes.HealthCheck}.
 *
 * <p>The recipes themselves, such as {@link dev.baton.recipes.lock.Mutex}, are in the subpackages.
 */
@NullMarked
package dev.baton.recipes;

import org.jspecify.annotations.NullMarked;

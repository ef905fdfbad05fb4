/**
 * Types that all recipes with a holder share: {@link dev.baton.recipes.FencedLease} with its states, reasons and
 * exception, and {@link dev.baton.recipes.HealthCheck}.
 *
 * <p>The recipes are in the packages below this one, for example {@link dev.baton.recipes.lock.Mutex}.
 */
@NullMarked
package dev.baton.recipes;

import org.jspecify.annotations.NullMarked;

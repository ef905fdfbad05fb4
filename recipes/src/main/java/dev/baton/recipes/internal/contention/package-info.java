/**
 * The drivers for locks, semaphores and elections. {@link dev.baton.recipes.internal.contention.ContentionDriver} runs
 * one participant's state machine and sends its requests. {@link dev.baton.recipes.internal.contention.SessionMonitor}
 * delivers session changes and timer events to all participants of one client.
 * {@link dev.baton.recipes.internal.contention.HeldNode} is the znode of an admitted participant.
 *
 * <p>The code follows the threading rule of {@link dev.baton.client.internal.recipe.RecipeContext}.
 *
 * <p>The recipes are thin wrappers around this package, which knows nothing about locks or leaders. It is not part of
 * the API and can change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.contention;

import org.jspecify.annotations.NullMarked;

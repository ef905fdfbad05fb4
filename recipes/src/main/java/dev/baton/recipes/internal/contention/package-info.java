/**
 * The drivers of contention: {@link dev.baton.recipes.internal.contention.ContentionDriver} runs the state machine of
 * one participant and sends its requests. {@link dev.baton.recipes.internal.contention.SessionMonitor} reports session
 * changes and time to all participants of one recipe object. {@link dev.baton.recipes.internal.contention.HeldNode} is
 * the node of an admitted participant.
 *
 * <p>The code runs on the event loop and on callers' threads, so it never blocks and never runs code of the user.
 * {@link dev.baton.recipes.internal.node.Callbacks} passes results and events on.
 *
 * <p>The recipes are thin types over this package, which knows neither locks nor leaders. Not part of the API; it can
 * change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.contention;

import org.jspecify.annotations.NullMarked;

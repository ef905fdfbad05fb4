/**
 * Types shared by all recipes that have a holder: {@link dev.baton.recipes.FencedLease} with its states, loss reasons
 * and exception, and {@link dev.baton.recipes.HealthCheck}.
 *
 * <p>The recipes themselves, such as {@link dev.baton.recipes.lock.Mutex}, are in the subpackages.
 *
 * <p>Interrupting a recipe's blocking call has the same effect as cancelling the future of its asynchronous variant:
 *
 * <ul>
 *   <li>A wait, such as {@code acquire} or {@code take}, stops. A lock, permit or item that arrives later is released.
 *   <li>An update, such as {@code put} or {@code set}, sends no further write. One that was sent may still be applied.
 *   <li>Cleanup, such as {@code ack} or {@code close}, finishes in the background. So does a change to data that a
 *       recipe keeps up to date, such as that of a registration.
 * </ul>
 *
 * <p>Methods that return a future for an event, such as {@code lost()}, {@code elected()} and {@code ready()}, do not
 * leak memory if you call them in a loop. While 256 of a method's futures are pending, further calls return a shared
 * future that you cannot cancel or complete.
 */
@NullMarked
package dev.baton.recipes;

import org.jspecify.annotations.NullMarked;

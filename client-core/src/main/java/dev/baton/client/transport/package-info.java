/**
 * The driver of {@link dev.baton.client.session.SessionMachine}: sockets, timers, DNS lookups and the callback thread.
 * This is the only client package that uses Netty.
 *
 * <p>A {@link dev.baton.client.transport.SessionDriver} belongs to one event loop, which it shares with other clients,
 * and only that loop's thread touches the state machine. Callers add operations to a queue, and results go to the
 * {@link dev.baton.client.transport.SerialCallbackExecutor} in batches. In both directions, a thread is woken once per
 * batch rather than once per operation. User code never runs on the event loop, except for callbacks that are declared
 * to be fast and non-blocking ({@link dev.baton.client.transport.PendingCallbacks}).
 *
 * <p>This package is internal and can change at any time.
 */
@NullMarked
package dev.baton.client.transport;

import org.jspecify.annotations.NullMarked;

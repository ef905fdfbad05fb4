package dev.baton.client.transport;

import dev.baton.client.error.BatonException;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionConfig;
import dev.baton.client.tls.TlsEngines;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link SessionDriver}.
 *
 * @param session of the machine
 * @param maxInFlight the maximum number of operations in flight
 * @param awaitCredit whether a caller waits if that many operations are in flight, instead of failing
 * @param lookup of host names
 * @param tls null for plain connections
 * @param saslExchange calculates the SASL tokens; null without SASL
 * @param hostSource supplies the list of servers before the first attempt, and in the background with each further one;
 *     null for a fixed list
 * @param listener receives each operation that has ended, on the event loop; null for none
 * @param callbackExecutor where callbacks run; null for the shared threads
 */
public record DriverConfig(
        SessionConfig session,
        int maxInFlight,
        boolean awaitCredit,
        NameLookup lookup,
        @Nullable TlsEngines tls,
        @Nullable SaslExchange saslExchange,
        @Nullable Supplier<List<HostPort>> hostSource,
        @Nullable Listener listener,
        @Nullable Executor callbackExecutor) {
    /** Receives each operation that has ended, on the event loop. */
    @FunctionalInterface
    public interface Listener {
        void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error);
    }
}

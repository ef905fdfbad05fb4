package dev.baton.client.transport;

import dev.baton.client.error.BatonException;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionConfig;
import dev.baton.client.tls.TlsEngines;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link SessionDriver}.
 *
 * @param session the configuration of the state machine
 * @param maxInFlight the maximum number of operations in flight
 * @param awaitCredit whether a caller blocks at that limit instead of failing
 * @param lookup resolves host names
 * @param tls creates the TLS engines; null for plain connections
 * @param saslExchange computes the SASL tokens; null without SASL
 * @param hostSource supplies the server list before the first attempt, and in the background for each later one; null
 *     for a fixed list
 * @param listener is notified of each completed operation, on the event loop; null for none
 */
public record DriverConfig(
        SessionConfig session,
        int maxInFlight,
        boolean awaitCredit,
        NameLookup lookup,
        @Nullable TlsEngines tls,
        @Nullable SaslExchange saslExchange,
        @Nullable Supplier<List<HostPort>> hostSource,
        @Nullable Listener listener) {
    /** A listener that is notified on the event loop when an operation completes or fails. */
    @FunctionalInterface
    public interface Listener {
        void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error);
    }
}

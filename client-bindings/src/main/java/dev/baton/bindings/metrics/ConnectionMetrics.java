package dev.baton.bindings.metrics;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Connection and session metrics for one client, all tagged with {@code client}. This class is thread-safe.
 *
 * <ul>
 *   <li>{@code baton.client.connected}: 1 while the client has a session on a server, otherwise 0.
 *   <li>{@code baton.client.session.timeout}: the negotiated session timeout.
 *   <li>{@code baton.client.session.proven}: the remaining session lease, or 0 if the session may have expired.
 *   <li>{@code baton.client.state.changes}: the number of state changes, with the new state in the {@code state} tag.
 * </ul>
 */
public final class ConnectionMetrics implements MeterBinder, AutoCloseable {
    private final BatonClient client;
    private final Tags tags;
    private final List<ListenerRegistration> listeners = new CopyOnWriteArrayList<>();

    /**
     * Creates the metrics. Call {@link #bindTo} to register them.
     *
     * @param name the value of the {@code client} tag
     */
    public ConnectionMetrics(BatonClient client, String name) {
        this.client = Objects.requireNonNull(client, "client");
        this.tags = Tags.of("client", Objects.requireNonNull(name, "name"));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("baton.client.connected", client, c -> c.state().isConnected() ? 1 : 0)
                .description("1 while the client has a session on a server, otherwise 0")
                .tags(tags)
                .register(registry);
        TimeGauge.builder(
                        "baton.client.session.timeout",
                        client,
                        TimeUnit.MILLISECONDS,
                        c -> c.sessionTimeout().toMillis())
                .description("Session timeout that the server has granted")
                .tags(tags)
                .register(registry);
        TimeGauge.builder(
                        "baton.client.session.proven",
                        client,
                        TimeUnit.NANOSECONDS,
                        c -> c.remainingLease().toNanos())
                .description("Remaining session lease: time in which the server cannot expire the session")
                .tags(tags)
                .register(registry);
        Map<ConnectionState, Counter> entered = new EnumMap<>(ConnectionState.class);
        for (ConnectionState state : ConnectionState.values()) {
            entered.put(
                    state,
                    Counter.builder("baton.client.state.changes")
                            .description("Number of changes to this connection state")
                            .tags(tags.and("state", state.name()))
                            .register(registry));
        }
        listeners.add(client.addConnectionStateListener(change -> {
            Counter counter = entered.get(change.state());
            if (counter != null && !change.isInitial()) {
                counter.increment();
            }
        }));
    }

    /**
     * Stops counting state changes, so that a client that outlives the registries no longer refers to their meters.
     * Closes neither the client nor the registries.
     */
    @Override
    public void close() {
        // A mock of the client returns no registration.
        listeners.stream().filter(Objects::nonNull).forEach(ListenerRegistration::close);
    }
}

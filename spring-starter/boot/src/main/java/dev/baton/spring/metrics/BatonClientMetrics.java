package dev.baton.spring.metrics;

import dev.baton.bindings.metrics.ConnectionMetrics;
import dev.baton.client.BatonClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;

/** Registers the {@link ConnectionMetrics} of clients. The {@code client} tag holds the client's name. Thread-safe. */
public final class BatonClientMetrics implements MeterBinder {
    private final Map<String, BatonClient> clients;

    /**
     * Creates meters for clients.
     *
     * @param clients the clients, keyed by the value of their {@code client} tag
     */
    public BatonClientMetrics(Map<String, BatonClient> clients) {
        this.clients = Map.copyOf(clients);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        clients.forEach((name, client) -> new ConnectionMetrics(client, name).bindTo(registry));
    }
}

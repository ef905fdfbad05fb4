package dev.baton.spring.metrics;

import dev.baton.bindings.metrics.ConnectionMetrics;
import dev.baton.client.BatonClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Map;

/** Registers the {@link ConnectionMetrics} of clients. The {@code client} tag holds the client's name. Thread-safe. */
public final class BatonClientMetrics implements MeterBinder, AutoCloseable {
    private final List<ConnectionMetrics> metrics;

    /**
     * Creates meters for clients.
     *
     * @param clients the clients, keyed by the value of their {@code client} tag
     */
    public BatonClientMetrics(Map<String, BatonClient> clients) {
        this.metrics = clients.entrySet().stream()
                .map(client -> new ConnectionMetrics(client.getValue(), client.getKey()))
                .toList();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        metrics.forEach(client -> client.bindTo(registry));
    }

    /** Removes the meters' listeners from the clients, which stay open. Spring calls this method on a bean. */
    @Override
    public void close() {
        metrics.forEach(ConnectionMetrics::close);
    }
}

package dev.baton.bindings.metrics;

import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ServerErrorException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records the latency of a client's requests, for {@code ClientOptions.withRequestListener}. The timer
 * {@code baton.client.requests} has the tags {@code client}, {@code operation} and {@code outcome}. The outcome is
 * {@code ok} or the exception's class name without the {@code Exception} suffix; a plain {@code ServerErrorException}
 * keeps its full name. This class is thread-safe.
 */
public final class RequestMetrics implements RequestListener {
    /** The name of the timer. */
    static final String REQUESTS = "baton.client.requests";

    private static final String OK = "ok";

    private final MeterRegistry registry;
    private final String client;
    private final Map<Key, Timer> timers = new ConcurrentHashMap<>();

    private record Key(String operation, String outcome) {}

    /**
     * Creates a listener that records latencies in a registry.
     *
     * @param client the value of the {@code client} tag
     */
    public RequestMetrics(MeterRegistry registry, String client) {
        this.registry = Objects.requireNonNull(registry, "registry");
        this.client = Objects.requireNonNull(client, "client");
    }

    @Override
    public void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error) {
        String outcome = outcomeOf(error);
        timers.computeIfAbsent(new Key(operation, outcome), this::timer).record(elapsedNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the value of the {@code outcome} tag, as described in the class documentation. */
    static String outcomeOf(@Nullable BatonException error) {
        if (error == null) {
            return OK;
        }
        String name = error.getClass().getSimpleName();
        return error.getClass() == ServerErrorException.class ? name : name.replaceFirst("Exception$", "");
    }

    private Timer timer(Key key) {
        return Timer.builder(REQUESTS)
                .description("Client requests, by outcome")
                .tags(List.of(
                        Tag.of("client", client),
                        Tag.of("operation", key.operation()),
                        Tag.of("outcome", key.outcome())))
                .register(registry);
    }
}

package dev.baton.bindings.metrics;

import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates a Micrometer observation for each of a client's requests, for {@code ClientOptions.withRequestListener}. With
 * tracing enabled, each observation becomes a span.
 *
 * <p>The observation {@code baton.client.request} starts on the caller's thread, as a child of the current observation,
 * and stops before the caller's future completes. It has the keys {@code operation} and {@code outcome}, and optionally
 * {@code path}. This class is thread-safe.
 */
public final class RequestObservations implements RequestListener {
    /** The name of the observations. */
    static final String REQUEST = "baton.client.request";

    private final ObservationRegistry registry;
    private final boolean withPath;

    /**
     * Creates a listener that records observations in a registry.
     *
     * @param withPath whether to add the path as a high-cardinality key
     */
    public RequestObservations(ObservationRegistry registry, boolean withPath) {
        this.registry = Objects.requireNonNull(registry, "registry");
        this.withPath = withPath;
    }

    @Override
    public void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error) {
        // the callback returned by onStart stops the observation
    }

    @Override
    public @Nullable Pending onStart(String operation, @Nullable String path) {
        if (registry.isNoop()) {
            return null;
        }
        Observation observation = Observation.createNotStarted(REQUEST, registry)
                .contextualName("baton " + operation)
                .lowCardinalityKeyValue("operation", operation);
        if (withPath && path != null) {
            observation.highCardinalityKeyValue("path", path);
        }
        observation.start();
        return error -> {
            observation.lowCardinalityKeyValue("outcome", RequestMetrics.outcomeOf(error));
            if (error != null) {
                observation.error(error);
            }
            observation.stop();
        };
    }
}

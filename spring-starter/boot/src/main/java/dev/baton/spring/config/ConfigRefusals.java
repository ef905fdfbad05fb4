package dev.baton.spring.config;

import dev.baton.client.internal.SafeLogger;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The changes to the imported configuration that this instance has refused. Thread-safe. */
public final class ConfigRefusals {
    private static final SafeLogger LOG = SafeLogger.of(ConfigRefusals.class);

    private final Map<ConfigSource, Refusal> latest = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();

    /**
     * A refused change.
     *
     * @param path the imported path
     * @param reason why the instance kept its previous properties
     * @param time when it refused the change
     * @param resolved whether the path has since been given properties that the instance accepts
     */
    public record Refusal(String path, String reason, Instant time, boolean resolved) {}

    ConfigRefusals() {}

    /** Returns the latest refusal for each path that has had one, sorted by path. */
    public List<Refusal> latest() {
        return latest.values().stream()
                .sorted(Comparator.comparing(Refusal::path))
                .toList();
    }

    /** Returns the number of refusals. Repeating an unresolved refusal for the same reason does not count. */
    long count() {
        return count.get();
    }

    void refuse(ConfigSource source, String reason) {
        if (!reason.equals(unresolved(source))) {
            latest.put(source, new Refusal(source.path(), reason, Instant.now(), false));
            count.incrementAndGet();
            LOG.warn("keeping the current properties from {}: {}", source.path(), reason);
        }
    }

    void resolve(ConfigSource source) {
        latest.computeIfPresent(source, (key, last) -> new Refusal(last.path(), last.reason(), last.time(), true));
    }

    /** Returns why the latest properties of a source were refused, or null if they were not. */
    @Nullable
    String unresolved(ConfigSource source) {
        Refusal last = latest.get(source);
        return last == null || last.resolved() ? null : last.reason();
    }
}

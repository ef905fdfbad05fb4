package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.spring.config.BatonPropertySource.Imported;
import dev.baton.spring.internal.CoalescedTask;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Watches the imported configuration while the application runs. Changes that arrive during a refresh, or in the
 * interval after it, are combined into one more refresh. After a reconnect, everything is compared again.
 */
final class ConfigFollower implements SmartLifecycle {
    private static final SafeLogger LOG = SafeLogger.of(ConfigFollower.class);
    private static final Duration GATHER = Duration.ofMillis(50);

    private final BatonClient client;
    private final EnvironmentUpdate environment;
    private final BatonConfigProperties properties;
    private final LastKnownProperties copies;
    private final Map<ConfigSource, FollowedSource> followed = new ConcurrentHashMap<>();
    private final ConfigRefusals refusals;
    private volatile @Nullable CoalescedTask refresh;

    ConfigFollower(
            BatonClient client,
            EnvironmentUpdate environment,
            BatonConfigProperties properties,
            ConfigRefusals refusals) {
        this.client = client;
        this.environment = environment;
        this.properties = properties;
        this.refusals = refusals;
        this.copies = new LastKnownProperties(properties.lastKnownDir());
    }

    ConfigurableEnvironment environment() {
        return environment.environment();
    }

    @Override
    public void start() {
        List<BatonPropertySource> sources = environment.current();
        if (sources.isEmpty()) {
            return;
        }
        ManualRefresh.link(this);
        for (BatonPropertySource source : sources) {
            // Copy the imported values only now, when the beans have shown that the application can start with them.
            Imported imported = source.imported();
            if (imported != null && imported.shouldCopy() && imported.values().equals(source.values())) {
                copies.save(source.from(), imported.values());
            }
        }
        if (sources.stream().anyMatch(source -> source.imported() == null)) {
            LOG.warn("there was no server to import from yet, so the configuration is applied only after the beans"
                    + " have been created");
            reload();
        }
        if (properties.watch()) {
            watch(sources.stream().map(BatonPropertySource::from).distinct().toList());
        }
    }

    private void watch(List<ConfigSource> sources) {
        CoalescedTask task =
                new CoalescedTask("baton-config-refresh", GATHER, properties.refreshPause(), this::refresh);
        refresh = task;
        String instanceId = instanceId();
        // A refresh must not run before all sources are in the map, or it would seem to have accepted their properties.
        synchronized (environment.monitor()) {
            for (ConfigSource source : sources) {
                followed.put(
                        source,
                        FollowedSource.start(
                                client,
                                source,
                                instanceId,
                                () -> task.request().thenRun(() -> requireAccepted(source))));
            }
        }
    }

    private void requireAccepted(ConfigSource source) {
        String reason = refusals.unresolved(source);
        if (reason != null) {
            throw new RefusedChangeException(reason);
        }
    }

    /** Reads and applies the configuration, unless it is being watched anyway. */
    void reload() {
        if (isRunning()) {
            return;
        }
        List<ConfigSource> sources = environment.current().stream()
                .map(BatonPropertySource::from)
                .distinct()
                .toList();
        Map<ConfigSource, Reading> readings = SourceReader.read(client, sources, properties.readTimeout());
        readings.forEach((source, reading) -> {
            if (reading instanceof Reading.Unavailable unavailable) {
                LOG.warn("keeping the current properties from {}: {}", source.path(), unavailable.problem());
            }
        });
        apply(source -> readings.getOrDefault(source, FollowedSource.UNKNOWN));
    }

    private String instanceId() {
        String id = properties.instanceId();
        return id == null ? LockOwner.currentProcess() : id;
    }

    private void refresh() {
        apply(source -> {
            FollowedSource one = followed.get(source);
            return one == null ? FollowedSource.UNKNOWN : one.latest();
        });
    }

    private void apply(Function<ConfigSource, Reading> readings) {
        // Hold the refresh monitor, so that a manual refresh does not rebind beans at the same time.
        synchronized (environment.monitor()) {
            Map<ConfigSource, Map<String, String>> latest = new LinkedHashMap<>();
            List<BatonPropertySource> sources = environment.current();
            List<Map<String, String>> before = valuesOf(sources);
            for (BatonPropertySource source : sources) {
                Reading reading = readings.apply(source.from()).after(source.values());
                if (reading instanceof Reading.Found found) {
                    latest.put(source.from(), found.values());
                    if (!found.values().equals(source.values())) {
                        found.warnings().forEach(warning -> LOG.warn("{}", warning));
                    }
                } else if (reading instanceof Reading.Rejected rejected) {
                    refusals.refuse(source.from(), rejected.problem());
                } else if (reading instanceof Reading.Missing
                        && !source.values().isEmpty()) {
                    refusals.refuse(source.from(), "nothing is stored there");
                }
            }
            Map<ConfigSource, String> refused = environment.apply(latest);
            refused.forEach(refusals::refuse);
            latest.keySet().removeAll(refused.keySet());
            latest.keySet().forEach(refusals::resolve);
            saveCopies(before, latest.keySet());
        }
    }

    /** Saves local copies of the accepted sources, if anything has changed. */
    private void saveCopies(List<Map<String, String>> before, Set<ConfigSource> accepted) {
        List<BatonPropertySource> now = environment.current();
        boolean changed = !valuesOf(now).equals(before);
        // a completely empty configuration is probably an accident, so keep the previous copies
        if (changed && now.stream().anyMatch(source -> !source.values().isEmpty())) {
            now.stream()
                    .filter(source -> accepted.contains(source.from()))
                    .forEach(source -> copies.save(source.from(), source.values()));
        }
    }

    private static List<Map<String, String>> valuesOf(List<BatonPropertySource> sources) {
        return sources.stream().map(BatonPropertySource::values).toList();
    }

    @Override
    public void stop() {
        CoalescedTask task = refresh;
        refresh = null;
        if (task != null) {
            followed.values().forEach(FollowedSource::close);
            followed.clear();
            task.close();
        }
    }

    @Override
    public boolean isRunning() {
        return refresh != null;
    }
}

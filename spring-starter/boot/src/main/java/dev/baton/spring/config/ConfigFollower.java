package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.ConfigInstance;
import dev.baton.spring.internal.CoalescedTask;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Watches the imported configuration while the application runs. Changes that arrive during a refresh, or in the
 * interval after it, are combined into one more refresh. After a reconnect, everything is compared again.
 */
final class ConfigFollower implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFollower.class);
    private static final Duration GATHER = Duration.ofMillis(50);

    private final BatonClient client;
    private final EnvironmentUpdate environment;
    private final BatonConfigProperties properties;
    private final LastKnownProperties copies;
    private final Map<ConfigSource, FollowedSource> followed = new ConcurrentHashMap<>();

    /** The last problem that was logged for each source, so that further refreshes do not repeat it. */
    private final Map<ConfigSource, String> problems = new ConcurrentHashMap<>();

    private volatile @Nullable CoalescedTask refresh;

    ConfigFollower(BatonClient client, EnvironmentUpdate environment, BatonConfigProperties properties) {
        this.client = client;
        this.environment = environment;
        this.properties = properties;
        this.copies = new LastKnownProperties(properties.lastKnownDir(), LogFactory.getLog(ConfigFollower.class));
    }

    @Override
    public void start() {
        boolean incomplete = environment.current().stream().anyMatch(source -> !source.isComplete());
        if (!properties.watch() && !incomplete) {
            return;
        }
        CoalescedTask task =
                new CoalescedTask("baton-config-refresh", GATHER, properties.refreshPause(), this::refresh);
        refresh = task;
        ConfigInstance instance = instance();
        for (BatonPropertySource source : environment.current()) {
            followed.put(source.from(), FollowedSource.start(client, source.from(), instance, task::request));
        }
        if (!followed.isEmpty()) {
            // Refresh once more, because a source may have requested a refresh before it was added to the map.
            var unused = task.request();
        }
        if (incomplete) {
            awaitFirst(task);
        }
        if (!properties.watch()) {
            stop();
        }
    }

    /** Waits for the configuration if it could not be read at startup. */
    private void awaitFirst(CoalescedTask task) {
        CompletableFuture<?>[] ready =
                followed.values().stream().map(FollowedSource::ready).toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(ready)
                    .thenCompose(done -> task.request())
                    .get(properties.readTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("starting without the configuration; it will be applied when it is available: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ConfigInstance instance() {
        String id = properties.instanceId();
        return new ConfigInstance(
                id == null ? hostName() + "-" + ProcessHandle.current().pid() : id, properties.labels());
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "unknown-host";
        }
    }

    private void refresh() {
        // Hold the refresh monitor, or a concurrent manual refresh could overwrite these properties with older ones.
        synchronized (environment.monitor()) {
            applyLatest();
        }
    }

    private void applyLatest() {
        Map<ConfigSource, Map<String, String>> latest = new HashMap<>();
        List<BatonPropertySource> sources = environment.current();
        List<Map<String, String>> before = valuesOf(sources);
        for (BatonPropertySource source : sources) {
            FollowedSource one = followed.get(source.from());
            Reading reading =
                    one == null ? FollowedSource.UNKNOWN : one.latest().after(source.values());
            if (reading instanceof Reading.Found found) {
                latest.put(source.from(), found.values());
                problems.remove(source.from());
            } else if (reading instanceof Reading.Rejected rejected) {
                report(source.from(), rejected.problem());
            } else if (reading instanceof Reading.Missing && !source.values().isEmpty()) {
                report(source.from(), "nothing is stored there");
            }
        }
        try {
            Set<String> changed = environment.apply(latest);
            if (!changed.isEmpty()) {
                LOG.info("the configuration has changed keys={}", changed);
            }
        } finally {
            saveCopies(before, latest.keySet());
        }
    }

    private void report(ConfigSource source, String problem) {
        if (!problem.equals(problems.put(source, problem))) {
            LOG.warn("keeping the current properties from {}: {}", source.path(), problem);
        }
    }

    /** Saves local copies of the values in use, excluding any that a bean has rejected. */
    private void saveCopies(List<Map<String, String>> before, Set<ConfigSource> read) {
        List<BatonPropertySource> now = environment.current();
        boolean changed = !valuesOf(now).equals(before);
        // a completely empty configuration is probably an accident, so keep the previous copies
        if (changed && now.stream().anyMatch(source -> !source.values().isEmpty())) {
            now.stream()
                    .filter(source -> read.contains(source.from()))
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

package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.StartupClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.aot.AbstractAotProcessor;

/**
 * Reads all sources of one import at the start of the application. A separate client does that and closes at once,
 * because the client of the application does not exist yet.
 *
 * <p>If a source cannot be read in time, its last known copy replaces it.
 */
final class StartupReader {
    private final ConfigDataLocation location;
    private final List<ConfigSource> sources;
    private final StartupClient startup;
    private final Duration timeout;
    private final LastKnownProperties copies;
    private final boolean enabled;
    private final boolean embedded;
    private final Log log;
    private @Nullable Map<ConfigSource, Map<String, String>> found;
    private String problem = "";

    StartupReader(Binder binder, ConfigDataLocation location, List<ConfigSource> sources, Log log) {
        this.location = location;
        this.sources = sources;
        this.log = log;
        this.startup = new StartupClient(binder);
        BatonConfigProperties properties = properties(binder);
        this.timeout = properties.readTimeout();
        this.copies = new LastKnownProperties(properties.lastKnownDir());
        this.enabled = properties.enabled()
                && binder.bind("baton.enabled", Boolean.class).orElse(true);
        this.embedded = binder.bind("baton.embedded.enabled", Boolean.class).orElse(false);
    }

    static BatonConfigProperties properties(Binder binder) {
        return binder.bindOrCreate("baton.config", BatonConfigProperties.class);
    }

    BatonPropertySource read(ConfigSource source) {
        if (enabled && Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            log.info(
                    "the build does not read " + source.path() + ", so its properties cannot decide which beans exist");
            return new BatonPropertySource(source, Map.of(), true);
        }
        if (!enabled || embedded) {
            // An embedded server starts later, with the beans. ConfigFollower then waits for the properties.
            return new BatonPropertySource(source, Map.of(), !enabled);
        }
        Map<ConfigSource, Map<String, String>> all = found;
        if (all == null) {
            all = readAll();
            found = all;
        }
        Map<String, String> values = all.get(source);
        if (values != null) {
            copies.save(source, values);
            return new BatonPropertySource(source, values, true);
        }
        Optional<Map<String, String>> copy = copies.load(source);
        if (copy.isPresent()) {
            log.warn("the application starts with the last known copy of " + source.path() + ": " + problem);
            return new BatonPropertySource(source, copy.get(), true);
        }
        if (location.isOptional()) {
            log.warn("the application starts without the configuration at " + source.path() + ": " + problem);
            return new BatonPropertySource(source, Map.of(), true);
        }
        throw new BatonConfigurationException(
                "spring.config.import",
                location.toString(),
                "the application needs the configuration at " + source.path() + ", but " + problem,
                "Make the configuration available, or correct baton.connect-string, which is "
                        + startup.connectString()
                        + ". If the application can start without this configuration, begin the import with"
                        + " \"optional:\".");
    }

    private Map<ConfigSource, Map<String, String>> readAll() {
        Map<ConfigSource, Map<String, String>> read = new ConcurrentHashMap<>();
        problem = "no version is published there";
        try (BatonClient client = startup.connect()) {
            CompletableFuture<?>[] reads = sources.stream()
                    .map(source ->
                            read(client, source).thenAccept(values -> values.ifPresent(it -> read.put(source, it))))
                    .toArray(CompletableFuture[]::new);
            try {
                CompletableFuture.allOf(reads).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                problem = "no server has sent it within " + timeout.toMillis() + " ms; the client is " + client.state()
                        + " (" + client.diagnostics().lastEvent() + ")";
            } catch (ExecutionException e) {
                problem = String.valueOf(e.getCause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "the thread was interrupted";
        }
        return new HashMap<>(read);
    }

    private static CompletableFuture<Optional<Map<String, String>>> read(BatonClient client, ConfigSource source) {
        if (source.kind() == ConfigSource.Kind.VERSIONS) {
            return ConfigStore.on(client, source.path())
                    .currentAsync()
                    .thenApply(version ->
                            version.equals(ConfigVersion.NONE) ? Optional.empty() : Optional.of(version.values()));
        }
        TreeCache cache = TreeCache.on(client, source.path()).start();
        return cache.ready().thenApply(done -> Optional.of(ZnodeProperties.read(source.path(), cache.snapshot())));
    }
}

package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.StartupClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.aot.AbstractAotProcessor;

/**
 * Reads all sources of one import at startup. It uses a short-lived client, because the application's client does not
 * exist yet.
 *
 * <p>If a source cannot be read in time or has disappeared, its last known copy is used instead. A required import that
 * is rejected, for example because of a wrong password, fails even if there is a copy, since that error is not
 * transient.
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
    private @Nullable Map<ConfigSource, Reading> readings;

    StartupReader(Binder binder, ConfigDataLocation location, List<ConfigSource> sources, Log log) {
        this.location = location;
        this.sources = sources;
        this.log = log;
        this.startup = new StartupClient(binder);
        BatonConfigProperties properties = properties(binder);
        this.timeout = properties.readTimeout();
        this.copies = new LastKnownProperties(properties.lastKnownDir(), log);
        this.enabled = properties.enabled()
                && binder.bind("baton.enabled", Boolean.class).orElse(true);
        this.embedded = !startup.usesTestServer()
                && binder.bind("baton.embedded.enabled", Boolean.class).orElse(false);
    }

    static BatonConfigProperties properties(Binder binder) {
        return binder.bindOrCreate("baton.config", BatonConfigProperties.class);
    }

    static String connectString(Binder binder) {
        return new StartupClient(binder).connectString();
    }

    BatonPropertySource read(ConfigSource source) {
        if (enabled && Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            log.info(source.path()
                    + " is not read during AOT processing, so its properties cannot affect which beans exist");
            return new BatonPropertySource(source, Map.of(), true);
        }
        if (!enabled || embedded) {
            if (enabled && source.equals(sources.get(0))) {
                log.warn("the embedded server is not running yet, so " + location
                        + " is applied only after the beans have been created");
            }
            // An embedded server starts later, with the beans. ConfigFollower then waits for the properties.
            return new BatonPropertySource(source, Map.of(), !enabled);
        }
        if (isSpringCloudRefresh() && !ImportedServersCheck.mayRefreshFrom(source.connectString())) {
            log.warn("keeping the current properties from " + source.path()
                    + ": the refresh has a different baton.connect-string than the application started with");
            return new BatonPropertySource(source, Map.of(), true);
        }
        Map<ConfigSource, Reading> all = readings;
        if (all == null) {
            all = readAll();
            readings = all;
            if (sources.get(0).kind() == ConfigSource.Kind.CONTEXT && isEmpty(all)) {
                log.warn("the servers have no properties at "
                        + sources.stream().map(ConfigSource::path).toList()
                        + ". Check baton.config.root, spring.application.name and the chroot of "
                        + startup.connectString());
            } else if (isEmpty(all) && all.values().stream().anyMatch(Reading.Found.class::isInstance)) {
                log.warn("the servers have no properties at "
                        + sources.stream().map(ConfigSource::path).toList());
            }
        }
        return new BatonPropertySource(source, valuesOf(source, all), true);
    }

    /**
     * Returns whether {@link #read} found the source on a server, in which case an empty result means that it was
     * deliberately emptied.
     */
    boolean wasFound(ConfigSource source) {
        return readings != null && readings.get(source) instanceof Reading.Found found && !found.neverFilled();
    }

    private static boolean isEmpty(Map<ConfigSource, Reading> all) {
        return all.values().stream()
                .allMatch(reading -> reading instanceof Reading.Missing
                        || (reading instanceof Reading.Found found
                                && found.values().isEmpty()));
    }

    private Map<String, String> valuesOf(ConfigSource source, Map<ConfigSource, Reading> all) {
        Optional<Map<String, String>> copy = Optional.empty();
        String damage = "";
        try {
            copy = copies.load(source);
        } catch (IOException e) {
            damage = ", and " + e.getMessage();
        }
        Reading reading = Objects.requireNonNull(all.get(source)).after(copy.orElse(Map.of()));
        if (reading instanceof Reading.Found found) {
            // a completely empty configuration is probably an accident, so keep the previous copy
            if (!isEmpty(all) || copy.isEmpty()) {
                copies.save(source, found.values());
            }
            return found.values();
        }
        String problem;
        String action = "Make the configuration available, or correct baton.connect-string, which is "
                + startup.connectString() + ". If the application can start without this configuration, begin the"
                + " import with \"optional:\".";
        if (reading instanceof Reading.Rejected rejected) {
            problem = rejected.problem();
            if (!location.isOptional()) {
                throw failure(source, problem, rejected.action());
            }
        } else if (reading instanceof Reading.Unavailable unavailable) {
            problem = unavailable.problem();
            if (!startup.usesTestServer()) {
                problem +=
                        "; the import connects to baton.connect-string even if there is a BatonConnectionDetails bean";
            }
        } else if (source.kind() == ConfigSource.Kind.CONTEXT
                && damage.isEmpty()
                && copy.orElse(Map.of()).isEmpty()) {
            // It is normal for a default path such as /config/application not to exist. Save an empty copy, so that a
            // later startup without a server knows that this source had no properties.
            copies.save(source, Map.of());
            return Map.of();
        } else {
            problem = source.kind() == ConfigSource.Kind.SUBTREE
                    ? "it has no znodes, and no version is published there"
                    : "nothing is stored there";
        }
        if ((copy.isPresent() || location.isOptional()) && isSpringCloudRefresh()) {
            // Return an empty source rather than the local copy, which may be older than the values in use.
            // BatonConfigLoader then keeps those values.
            log.warn("keeping the current properties from " + source.path() + ": " + problem);
            return Map.of();
        }
        if (copy.isPresent()) {
            log.warn("starting with the last known copy of " + source.path() + ": " + problem
                    + (reading instanceof Reading.Missing
                            ? ". If it was removed on purpose, delete " + source.fileName()
                                    + " in baton.config.last-known-dir"
                            : ""));
            return copy.get();
        }
        if (location.isOptional()) {
            log.warn("starting without the configuration at " + source.path() + ": " + problem + damage);
            return Map.of();
        }
        throw failure(source, problem + damage, damage.isEmpty() ? action : "Restore or delete the copy. " + action);
    }

    private BatonConfigurationException failure(ConfigSource source, String problem, String action) {
        return new BatonConfigurationException(
                "spring.config.import",
                location.toString(),
                "the application needs the configuration at " + source.path() + ", but " + problem,
                action);
    }

    private Map<ConfigSource, Reading> readAll() {
        if (!startup.encryptedProperties().isEmpty()) {
            log.warn("spring.config.import cannot decrypt " + startup.encryptedProperties()
                    + ", and uses the values as they are. Pass the plain text in environment variables instead");
        }
        try (BatonClient client = startup.connect()) {
            Map<ConfigSource, CompletableFuture<Reading>> reads = new HashMap<>();
            sources.forEach(source -> reads.put(source, read(client, source).exceptionally(Reading::of)));
            String late = awaitAll(client, reads.values());
            Map<ConfigSource, Reading> all = new HashMap<>();
            reads.forEach((source, read) -> {
                Reading reading = read.getNow(new Reading.Unavailable(late));
                all.put(
                        source,
                        reading instanceof Reading.Unavailable && client.state() == ConnectionState.AUTH_FAILED
                                ? Reading.denied("the server rejected the credentials")
                                : reading);
            });
            return all;
        }
    }

    /** Waits for the reads, and returns the reason to report for those that did not complete. */
    private String awaitAll(BatonClient client, Collection<CompletableFuture<Reading>> reads) {
        try {
            CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return "";
        } catch (TimeoutException | ExecutionException e) {
            return "no server responded within " + timeout.toMillis() + " ms; the client is " + client.state() + " ("
                    + client.diagnostics().lastEvent() + ")";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the thread was interrupted";
        }
    }

    private static CompletableFuture<Reading> read(BatonClient client, ConfigSource source) {
        if (source.isDocument()) {
            return readZnodes(client, source);
        }
        return FollowedSource.isStore(client, source.path())
                .thenCompose(isStore -> isStore
                        ? ConfigStore.on(client, source.path()).currentAsync().thenApply(Reading::of)
                        : readZnodes(client, source));
    }

    private static CompletableFuture<Reading> readZnodes(BatonClient client, ConfigSource source) {
        TreeCache cache = TreeCache.on(client, source.path()).start();
        return cache.ready().thenApply(done -> ZnodeProperties.read(source, cache));
    }

    /**
     * Returns whether this import is part of a Spring Cloud refresh. The refresh endpoint repeats the import in a new
     * environment, which otherwise looks the same as the one at startup.
     */
    static boolean isSpringCloudRefresh() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> frame.getClassName().startsWith("org.springframework.cloud.context.refresh.")));
    }
}

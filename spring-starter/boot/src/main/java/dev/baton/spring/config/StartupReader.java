package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.StartupClient;
import dev.baton.spring.config.BatonPropertySource.Imported;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;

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
    private final Log log;

    StartupReader(
            StartupClient startup,
            BatonConfigProperties properties,
            ConfigDataLocation location,
            List<ConfigSource> sources,
            Log log) {
        this.location = location;
        this.sources = sources;
        this.log = log;
        this.startup = startup;
        this.timeout = properties.readTimeout();
        this.copies = new LastKnownProperties(properties.lastKnownDir());
    }

    static BatonConfigProperties properties(Binder binder) {
        return binder.bindOrCreate("baton.config", BatonConfigProperties.class);
    }

    /** Returns what the application starts with for each source. */
    Map<ConfigSource, Imported> read() {
        Map<ConfigSource, Reading> all = readAll();
        List<String> paths = sources.stream().map(ConfigSource::path).toList();
        if (sources.get(0).kind() == ConfigSource.Kind.CONTEXT && isEmpty(all)) {
            warn("the servers have no properties at " + paths
                    + ". Check baton.config.root, spring.application.name and the chroot of "
                    + startup.connectString());
        } else if (isEmpty(all) && all.values().stream().anyMatch(Reading.Found.class::isInstance)) {
            warn("the servers have no properties at " + paths);
        }
        return sources.stream().collect(Collectors.toMap(source -> source, source -> valuesOf(source, all)));
    }

    private void warn(String message) {
        log.warn(SafeLogger.oneLine(message));
    }

    private static boolean isEmpty(Map<ConfigSource, Reading> all) {
        return all.values().stream()
                .allMatch(reading -> reading instanceof Reading.Missing
                        || (reading instanceof Reading.Found found
                                && found.values().isEmpty()));
    }

    private Imported valuesOf(ConfigSource source, Map<ConfigSource, Reading> all) {
        Optional<Map<String, String>> copy = Optional.empty();
        String damage = "";
        try {
            copy = copies.load(source);
        } catch (IOException e) {
            damage = ", and " + e.getMessage();
        }
        Reading reading = Objects.requireNonNull(all.get(source)).after(copy.orElse(Map.of()));
        if (reading instanceof Reading.Found found) {
            found.warnings().forEach(this::warn);
            // a completely empty configuration is probably an accident, so keep the previous copy
            return new Imported(found.values(), startup.connectString(), !isEmpty(all) || copy.isEmpty());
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
            return new Imported(Map.of(), startup.connectString(), true);
        } else {
            problem = source.kind() == ConfigSource.Kind.SUBTREE
                    ? "it has no znodes, and no version is published there"
                    : "nothing is stored there";
        }
        if (copy.isPresent()) {
            warn("starting with the last known copy of " + source.path() + ": " + problem
                    + (reading instanceof Reading.Missing
                            ? ". If it was removed on purpose, delete " + source.fileName()
                                    + " in baton.config.last-known-dir"
                            : ""));
            return new Imported(copy.get(), startup.connectString(), false);
        }
        if (location.isOptional()) {
            warn("starting without the configuration at " + source.path() + ": " + problem + damage);
            return Imported.NOTHING;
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
            warn("spring.config.import cannot decrypt " + startup.encryptedProperties()
                    + ", and uses the values as they are. Pass the plain text in environment variables instead");
        }
        try (BatonClient client = startup.connect()) {
            return SourceReader.read(client, sources, timeout);
        }
    }
}

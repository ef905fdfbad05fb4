package dev.baton.spring.config;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a local copy of each source's properties, so that the application can start without a server. */
final class LastKnownProperties {
    private static final Logger LOG = LoggerFactory.getLogger(LastKnownProperties.class);

    private final @Nullable Path dir;

    /**
     * Creates the store.
     *
     * @param dir the directory, or null for no copies
     */
    LastKnownProperties(@Nullable Path dir) {
        this.dir = dir;
    }

    Optional<Map<String, String>> load(ConfigSource source) {
        if (dir == null) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(dir.resolve(source.fileName()))) {
            properties.load(in);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot read the last known copy of the configuration path={} dir={}", source.path(), dir, e);
            return Optional.empty();
        }
        Map<String, String> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return Optional.of(values);
    }

    /** Replaces the whole copy. A failure is only logged, because the application already has its configuration. */
    void save(ConfigSource source, Map<String, String> values) {
        if (dir == null) {
            return;
        }
        Properties properties = new Properties();
        properties.putAll(values);
        try {
            Files.createDirectories(dir);
            Path unfinished = Files.createTempFile(dir, source.fileName(), ".tmp"); // readable only by the owner
            try (Writer out = Files.newBufferedWriter(unfinished)) {
                properties.store(out, source.propertySourceName());
            }
            Files.move(
                    unfinished,
                    dir.resolve(source.fileName()),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.warn("cannot write the last known copy of the configuration path={} dir={}", source.path(), dir, e);
        }
    }
}

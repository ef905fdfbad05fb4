package dev.baton.spring.config;

import dev.baton.client.internal.SafeLogger;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps a local copy of each source's properties, so that the application can start without a server. */
final class LastKnownProperties {
    private static final SafeLogger LOG = SafeLogger.of(LastKnownProperties.class);

    private final @Nullable Path dir;

    /**
     * Creates the store.
     *
     * @param dir the directory, or null for no copies
     */
    LastKnownProperties(@Nullable Path dir) {
        this.dir = dir;
    }

    /**
     * Returns the copy, or empty if there is none.
     *
     * @throws IOException if there is a copy, but it is damaged or unreadable
     */
    Optional<Map<String, String>> load(ConfigSource source) throws IOException {
        if (dir == null || !Files.exists(dir.resolve(source.fileName()))) {
            return Optional.empty();
        }
        Path file = dir.resolve(source.fileName());
        Properties properties = new Properties();
        try {
            String text = Files.readString(file);
            // A crash can leave a file empty or filled with zeros. A valid copy is never empty, because it always has a
            // comment line.
            if (text.isEmpty() || text.endsWith("\0")) {
                throw new IOException("the file is incomplete");
            }
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("the last known copy " + file + " cannot be read (" + e + ")", e);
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
            // createTempFile makes the file readable only by its owner
            Path unfinished = Files.createTempFile(dir, source.fileName(), ".tmp");
            try (Writer out = Files.newBufferedWriter(unfinished, StandardOpenOption.DSYNC)) {
                properties.store(out, source.propertySourceName());
            }
            Files.move(
                    unfinished,
                    dir.resolve(source.fileName()),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.warn("cannot write the last known copy of {} to {}: {}", source.path(), dir, e.toString());
        }
    }
}

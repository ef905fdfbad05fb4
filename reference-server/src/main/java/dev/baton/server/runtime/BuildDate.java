package dev.baton.server.runtime;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines when this server was built. Clients in other languages parse the date in the {@code srvr} response, so a
 * date is always provided. The build gives all files in the jar the same timestamp.
 */
final class BuildDate {
    private static final Logger LOG = LoggerFactory.getLogger(BuildDate.class);
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT);

    private BuildDate() {}

    /** Holds the build date, which is read lazily when an operator first asks for it. */
    private static final class Found {
        static final String TEXT = FORMAT.format(find());
    }

    /** Returns the date in Apache ZooKeeper's format, for example {@code 2026-02-11 20:18 UTC}. */
    static String text() {
        return Found.TEXT;
    }

    private static LocalDateTime find() {
        URL ownClass = BuildDate.class.getResource("BuildDate.class");
        try {
            URLConnection connection = ownClass == null ? null : ownClass.openConnection();
            if (connection instanceof JarURLConnection jar) {
                return jar.getJarEntry().getTimeLocal();
            }
            long millis = connection == null ? 0 : connection.getLastModified();
            return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
        } catch (IOException e) {
            LOG.debug("the build date is unknown cause={}", e.toString());
            return LocalDateTime.ofEpochSecond(0, 0, ZoneOffset.UTC);
        }
    }
}

package dev.baton.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Finds the logging configuration of an Apache ZooKeeper installation. */
public final class LoggingFiles {
    /** The system property that names the logging configuration. */
    static final String PROPERTY = "logback.configurationFile";

    private static final String LOGBACK = "logback.xml";
    private static final List<String> FILES = List.of(LOGBACK, "log4j.properties", "log4j2.properties", "log4j2.xml");
    private static final List<String> LOG4J_PROPERTIES =
            List.of("log4j.configuration", "log4j.configurationFile", "log4j2.configurationFile");

    private LoggingFiles() {}

    /** Selects a {@code logback.xml} on the class path, unless a file is named. Call this before anything logs. */
    public static void useFileOnClassPath() {
        if (ClassLoader.getSystemResource(LOGBACK) != null) {
            System.getProperties().putIfAbsent(PROPERTY, LOGBACK);
        }
    }

    /** Returns a warning if this process logs to standard output although the installation configures logging. */
    public static List<String> warnings(@Nullable Path configFile) {
        return warnings(configFile, System.getProperties());
    }

    static List<String> warnings(@Nullable Path configFile, Properties system) {
        List<String> unused = new ArrayList<>();
        if (configFile != null) {
            FILES.stream()
                    .map(configFile::resolveSibling)
                    .filter(Files::exists)
                    .forEach(file -> unused.add(file.toString()));
        }
        LOG4J_PROPERTIES.stream().filter(system::containsKey).forEach(name -> unused.add("-D" + name));
        return unused.isEmpty() || system.containsKey(PROPERTY)
                ? List.of()
                : List.of("The server logs to standard output, and ignores " + String.join(", ", unused)
                        + ". Name a Logback configuration with -D" + PROPERTY + "=FILE.");
    }
}

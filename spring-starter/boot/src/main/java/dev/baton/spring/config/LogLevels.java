package dev.baton.spring.config;

import dev.baton.client.internal.SafeLogger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Keeps the loggers in step with {@code logging.level}. Spring Cloud only sets the levels that are present: it never
 * takes one back, and it ignores logger groups. Thread-safe.
 */
final class LogLevels {
    private static final SafeLogger LOG = SafeLogger.of(LogLevels.class);
    private static final String ROOT = LoggingSystem.ROOT_LOGGER_NAME;

    private final Environment environment;
    private final LoggingSystem system;
    private final LoggerGroups groupsAtStartup;

    /**
     * The level that each logger had before a property overrode it, for example from {@code logback.xml}. It is unknown
     * if the property was present at startup, because Spring Boot applies both in one step.
     */
    private final Map<String, @Nullable LogLevel> overridden = new HashMap<>();

    private Map<String, LogLevel> applied = Map.of();

    LogLevels(ApplicationContext context) {
        environment = context.getEnvironment();
        system = context.getBeanProvider(LoggingSystem.class)
                .getIfUnique(() -> LoggingSystem.get(LoggingSystem.class.getClassLoader()));
        groupsAtStartup = context.getBeanProvider(LoggerGroups.class).getIfUnique(LoggerGroups::new);
        applied = read();
    }

    /** Applies the changes since the last call. Must run before Spring Cloud sets the new levels. */
    synchronized void update() {
        Map<String, LogLevel> levels = read();
        applied.forEach((logger, level) -> {
            if (!levels.containsKey(logger)) {
                restore(logger, level);
            }
        });
        levels.forEach((logger, level) -> {
            if (!applied.containsKey(logger)) {
                LoggerConfiguration before = system.getLoggerConfiguration(logger);
                overridden.put(logger, before == null ? null : before.getConfiguredLevel());
            }
            if (level != applied.get(logger)) {
                system.setLogLevel(logger, level);
            }
        });
        applied = levels;
    }

    private void restore(String logger, LogLevel removed) {
        LogLevel before = overridden.remove(logger);
        // If both are the same, a parent or child context may have set the level first, and that one restores it.
        if (before != removed) {
            // The root logger has no parent to inherit from, so it gets Spring Boot's default.
            system.setLogLevel(logger, before == null && logger.equals(ROOT) ? LogLevel.INFO : before);
        }
    }

    /** Returns the level of each logger that the properties name, directly or through a group. */
    private Map<String, LogLevel> read() {
        Binder binder = Binder.get(environment);
        Map<String, LogLevel> levels = new HashMap<>();
        try {
            Map<String, LogLevel> named = binder.bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                    .orElseGet(Map::of);
            Map<String, String[]> groups = binder.bind("logging.group", Bindable.mapOf(String.class, String[].class))
                    .orElseGet(Map::of);
            named.forEach((name, level) -> membersOf(name, groups).forEach(member -> levels.put(member, level)));
            // This includes the names of groups, because Spring Cloud takes them for loggers.
            named.forEach((name, level) -> levels.put(name.equalsIgnoreCase(ROOT) ? ROOT : name, level));
            return levels;
        } catch (BindException e) {
            // A manual refresh also reads the local files, which no trial has checked.
            LOG.warn("cannot read the log levels", e);
            return applied;
        }
    }

    private List<String> membersOf(String name, Map<String, String[]> groups) {
        if (groups.containsKey(name)) {
            return List.of(groups.get(name));
        }
        LoggerGroup predefined = groupsAtStartup.get(name); // such as web and sql
        return predefined == null ? List.of() : predefined.getMembers();
    }
}

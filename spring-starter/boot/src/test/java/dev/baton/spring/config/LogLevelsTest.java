package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.logging.LogLevel.DEBUG;
import static org.springframework.boot.logging.LogLevel.ERROR;
import static org.springframework.boot.logging.LogLevel.INFO;
import static org.springframework.boot.logging.LogLevel.WARN;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class LogLevelsTest {
    private static final Map<String, LogLevel> OF_LOGBACK_XML = Map.of("ROOT", WARN, "shop.Orders", ERROR);

    private final StandardEnvironment environment = new StandardEnvironment();
    private final Map<String, LogLevel> loggers = new HashMap<>(OF_LOGBACK_XML);

    private final class FakeLogging extends LoggingSystem {
        @Override
        public void beforeInitialize() {}

        @Override
        public void setLogLevel(String name, LogLevel level) {
            loggers.compute(name, (key, old) -> level);
        }

        @Override
        public LoggerConfiguration getLoggerConfiguration(String name) {
            return new LoggerConfiguration(name, loggers.get(name), INFO);
        }
    }

    private LogLevels start() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setEnvironment(environment);
            context.registerBean(LoggingSystem.class, () -> new FakeLogging());
            context.registerBean(LoggerGroups.class, () -> new LoggerGroups(Map.of("sql", List.of("jdbc"))));
            context.refresh();
            return new LogLevels(context);
        }
    }

    private void publish(Map<String, Object> properties, LogLevels... running) {
        environment.getPropertySources().addFirst(new MapPropertySource("imported", properties));
        List.of(running).forEach(LogLevels::update);
    }

    @Test
    void aRemovedLevelReturnsToWhatItWasBeforeTheFirstChange() {
        LogLevels levels = start();
        publish(Map.of("logging.level.root", "info", "logging.level.shop.Orders", "info"), levels);
        publish(Map.of("logging.level.root", "debug", "logging.level.mail", "debug"), levels);
        assertThat(loggers).isEqualTo(Map.of("ROOT", DEBUG, "mail", DEBUG, "shop.Orders", ERROR));

        publish(Map.of(), levels);
        assertThat(loggers).isEqualTo(OF_LOGBACK_XML);
    }

    @Test
    void groupsAreAppliedAndTakenBack() {
        LogLevels levels = start();
        publish(
                Map.of(
                        "logging.group.own",
                        "shop.Orders, mail",
                        "logging.level.own",
                        "debug",
                        "logging.level.sql",
                        "debug"),
                levels);
        assertThat(loggers).containsAllEntriesOf(Map.of("shop.Orders", DEBUG, "mail", DEBUG, "jdbc", DEBUG));

        publish(Map.of(), levels);
        assertThat(loggers).isEqualTo(OF_LOGBACK_XML);
    }

    @Test
    void levelsFromStartupReturnToTheLocalPropertiesOrTheDefaults() {
        environment.getPropertySources().addLast(new MapPropertySource("local", Map.of("logging.level.mail", "warn")));
        publish(Map.of("logging.level.root", "debug", "logging.level.sql", "debug", "logging.level.mail", "debug"));
        loggers.putAll(Map.of("ROOT", DEBUG, "jdbc", DEBUG, "mail", DEBUG));

        publish(Map.of(), start());

        assertThat(loggers).isEqualTo(Map.of("ROOT", INFO, "mail", WARN, "shop.Orders", ERROR));
    }

    @Test
    void aSecondContextDoesNotBringARemovedLevelBack() {
        LogLevels[] both = {start(), start()};
        publish(Map.of("logging.level.mail", "debug"), both);
        publish(Map.of(), both);

        assertThat(loggers).isEqualTo(OF_LOGBACK_XML);
    }

    @Test
    void anInvalidLevelDoesNotFailTheRefresh() {
        publish(Map.of("logging.level.root", "loud"), start());

        assertThat(loggers).isEqualTo(OF_LOGBACK_XML);
    }
}

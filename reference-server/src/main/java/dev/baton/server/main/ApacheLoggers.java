package dev.baton.server.main;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.ConfigurationEvent;
import ch.qos.logback.core.spi.ConfigurationEventListener;
import dev.baton.server.driver.AuditLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Applies the rules that a {@code logback.xml} has for Apache ZooKeeper's loggers to Baton's, each time that Logback
 * has read the file. Rules for loggers without a counterpart get a warning. Warnings about the configuration and the
 * heap stay enabled, because they are how the server names its differences from Apache ZooKeeper.
 */
final class ApacheLoggers implements ConfigurationEventListener {
    private static final String APACHE = "org.apache.zookeeper";
    private static final Map<String, String> COUNTERPARTS =
            Map.of(APACHE, "dev.baton", APACHE + ".server", "dev.baton.server");

    private static final List<String> ALWAYS_WARNING = List.of(
            "dev.baton.server.BatonServer",
            "dev.baton.server.main",
            "dev.baton.server.start",
            "dev.baton.server.runtime",
            "dev.baton.server.heap",
            AuditLog.class.getName());

    private final LoggerContext context;

    ApacheLoggers(LoggerContext context) {
        this.context = context;
    }

    @Override
    public void listen(ConfigurationEvent event) {
        if (event.getEventType() != ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
            return;
        }
        List<String> ignored = new ArrayList<>();
        for (Logger logger : context.getLoggerList()) {
            String name = logger.getName();
            if (!name.startsWith(APACHE) || !hasRule(logger)) {
                continue;
            }
            String counterpart = COUNTERPARTS.get(name);
            if (counterpart != null) {
                copyRule(logger, context.getLogger(counterpart));
            } else if (!AuditLog.LOGGER.startsWith(name)) {
                ignored.add(name);
            }
        }
        for (String name : ALWAYS_WARNING) {
            Logger logger = context.getLogger(name);
            if (logger.getLevel() == null && !logger.isWarnEnabled()) {
                logger.setLevel(Level.WARN);
            }
        }
        if (!ignored.isEmpty()) {
            context.getLogger(ApacheLoggers.class)
                    .warn("the logging configuration has rules for loggers that Baton lacks loggers={}", ignored);
        }
    }

    private static boolean hasRule(Logger logger) {
        return logger.getLevel() != null || logger.iteratorForAppenders().hasNext();
    }

    /** Copies the level and the appenders, unless the file has its own rule for Baton's logger. */
    private static void copyRule(Logger from, Logger to) {
        if (!hasRule(to)) {
            to.setLevel(from.getLevel());
            to.setAdditive(from.isAdditive());
            from.iteratorForAppenders().forEachRemaining(to::addAppender);
        }
    }
}

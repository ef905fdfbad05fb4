package dev.baton.server.main;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import dev.baton.server.driver.AuditLog;
import org.slf4j.LoggerFactory;

/** A separate file for the audit log, which Logback rolls over by size. */
final class AuditFile {
    private static final int FILES_KEPT = 10;
    private static final long FILE_BYTES = 10L << 20;

    private AuditFile() {}

    /**
     * Sends the audit log to a file.
     *
     * @param plain whether the lines carry their own timestamp and need no prefix
     * @return whether the file can be written
     */
    static boolean open(String file, boolean plain) {
        Logger audit = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        LoggerContext context = audit.getLoggerContext();
        LayoutBase<ILoggingEvent> line = plain ? new Message() : new ConsoleLogging.Line();
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setName("audit");
        appender.setFile(file);
        appender.setEncoder(ConsoleLogging.encoder(context, line));
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        names.setContext(context);
        names.setParent(appender);
        names.setFileNamePattern(file + ".%i");
        names.setMaxIndex(FILES_KEPT);
        names.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> sizes = new SizeBasedTriggeringPolicy<>();
        sizes.setContext(context);
        sizes.setMaxFileSize(new FileSize(FILE_BYTES));
        sizes.start();
        appender.setRollingPolicy(names);
        appender.setTriggeringPolicy(sizes);
        appender.start();
        audit.addAppender(appender);
        audit.setAdditive(false);
        // The level of the server log must not silence the audit file.
        audit.setLevel(Level.INFO);
        return appender.isStarted();
    }

    /** A layout that outputs only the message. */
    private static final class Message extends LayoutBase<ILoggingEvent> {
        @Override
        public String doLayout(ILoggingEvent event) {
            return event.getFormattedMessage() + System.lineSeparator();
        }
    }
}

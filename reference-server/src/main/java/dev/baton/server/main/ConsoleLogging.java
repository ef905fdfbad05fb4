package dev.baton.server.main;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.OptionHelper;
import java.io.File;
import java.net.URI;
import java.net.URL;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Configures the logging of the runnable jars: level INFO, to standard output. {@code -Dlogback.configurationFile=...}
 * replaces this configuration. A relative path is resolved against the working directory or the distribution directory.
 *
 * <p>An XML configuration would add 20% to the startup time of an empty server. Logback finds this class through a
 * service file in the runnable jars. The library jars lack that file, so applications configure their logging
 * themselves.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class ConsoleLogging extends ContextAwareBase implements Configurator {
    private static final String FILE_PROPERTY = "logback.configurationFile";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        String file = OptionHelper.getSystemProperty(FILE_PROPERTY);
        String found = file == null ? null : find(file);
        if (found != null) {
            System.setProperty(FILE_PROPERTY, found);
            context.addConfigurationEventListener(new ApacheLoggers(context));
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName("stdout");
        console.setEncoder(encoder(context, new Line()));
        console.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(console);
        if (file != null) {
            // Logback's own fallback would write everything to standard output, including DEBUG lines.
            root.warn("the logging configuration does not exist, so the log goes to standard output file={}", file);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Resolves a logging configuration to a location that Logback can read, or returns null if there is no such file,
     * URL or resource.
     */
    private static @Nullable String find(String file) {
        if (file.contains(":/") || ConsoleLogging.class.getClassLoader().getResource(file) != null) {
            return file;
        }
        URL jar = ConsoleLogging.class.getProtectionDomain().getCodeSource().getLocation();
        File folder = new File(URI.create(jar.toString())).getParentFile();
        File inArchive = new File(folder.getParentFile(), file);
        return new File(file).isFile() ? file : inArchive.isFile() ? inArchive.getPath() : null;
    }

    /** Returns a started Logback encoder for the given layout. */
    static LayoutWrappingEncoder<ILoggingEvent> encoder(LoggerContext context, LayoutBase<ILoggingEvent> line) {
        line.setContext(context);
        line.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(line);
        encoder.start();
        return encoder;
    }

    /** Formats a line: time with offset, level, thread, short logger name, message, stack trace. */
    static final class Line extends LayoutBase<ILoggingEvent> {
        private static final int LEVEL_WIDTH = 5;
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

        private final ZoneId zone = ZoneId.systemDefault();

        @Override
        public String doLayout(ILoggingEvent event) {
            StringBuilder text = new StringBuilder(160);
            TIME.formatTo(Instant.ofEpochMilli(event.getTimeStamp()).atZone(zone), text);
            String level = event.getLevel().toString();
            text.append(' ').append(level).append(" ".repeat(Math.max(0, LEVEL_WIDTH - level.length())));
            text.append(" [").append(event.getThreadName()).append("] ");
            abbreviate(event.getLoggerName(), text);
            text.append(" - ").append(event.getFormattedMessage()).append(System.lineSeparator());
            IThrowableProxy thrown = event.getThrowableProxy();
            if (thrown != null) {
                text.append(ThrowableProxyUtil.asString(thrown));
            }
            return text.toString();
        }

        /** Shortens {@code dev.baton.server.BatonServer} to {@code d.b.s.BatonServer}. */
        private static void abbreviate(String logger, StringBuilder text) {
            int last = logger.lastIndexOf('.') + 1;
            for (int from = 0; from < last; from = logger.indexOf('.', from) + 1) {
                text.append(logger.charAt(from)).append('.');
            }
            text.append(logger, last, logger.length());
        }
    }
}

package dev.baton.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.server.driver.AuditLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("It changes system properties.")
class ConsoleLoggingTest {
    private final LoggerContext context = new LoggerContext();

    private String line(String logger, Level level, String message, Throwable thrown) {
        ConsoleLogging.Line line = new ConsoleLogging.Line();
        line.setContext(context);
        line.start();
        Logger source = context.getLogger(logger);
        LoggingEvent event = new LoggingEvent(ConsoleLoggingTest.class.getName(), source, level, message, thrown, null);
        event.setThreadName("main");
        return line.doLayout(event);
    }

    @Test
    void writesOneLineWithShortNames() {
        assertThat(line("dev.baton.server.BatonServer", Level.INFO, "serving", null))
                .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}(Z|[+-]\\d\\d:\\d\\d) INFO  \\[main\\]"
                        + " d\\.b\\.s\\.BatonServer - serving\\R");
        assertThat(line("plain", Level.ERROR, "no dot", null))
                .endsWith(" ERROR [main] plain - no dot" + System.lineSeparator());
    }

    @Test
    void writesTheTraceOfAnException() {
        assertThat(line("a.B", Level.WARN, "failed", new IllegalStateException("why")))
                .contains("a.B - failed")
                .contains("java.lang.IllegalStateException: why")
                .contains("at " + ConsoleLoggingTest.class.getName());
    }

    /** Reads a logging configuration whose appenders "main" and "audit" collect their events. */
    private void configure(String rules) throws JoranException {
        context.reset();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        String appender = "<appender name='%s' class='" + ListAppender.class.getName() + "'/>";
        String text = "<configuration>" + appender.formatted("main") + appender.formatted("audit") + rules
                + "</configuration>";
        configurator.doConfigure(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private List<String> messages(String logger, String appender) {
        ListAppender<ILoggingEvent> events =
                (ListAppender<ILoggingEvent>) context.getLogger(logger).getAppender(appender);
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void theRulesForApachesLoggersApplyAlsoAfterAReload() throws JoranException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.addConfigurationEventListener(new ApacheLoggers(context));
        configure("<logger name='org.apache.zookeeper' level='OFF'/>");
        configure("""
                <logger name="org.apache.zookeeper" level="INFO"><appender-ref ref="main"/></logger>
                <logger name="org.apache.zookeeper.server.quorum" level="DEBUG"/>
                <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" additivity="false">
                  <appender-ref ref="audit"/>
                </logger>
                <root level="OFF"/>
                """);

        context.getLogger("dev.baton.server.BatonServer").info("listening");
        context.getLogger(AuditLog.LOGGER).info("operation=create");

        assertThat(messages("org.apache.zookeeper", "main"))
                .satisfiesExactly(
                        warning -> assertThat(warning).endsWith("loggers=[org.apache.zookeeper.server.quorum]"),
                        line -> assertThat(line).isEqualTo("listening"));
        assertThat(messages("org.apache.zookeeper.audit.Slf4jAuditLogger", "audit"))
                .containsExactly("operation=create");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<logger name='org.apache.zookeeper' level='ERROR'/>", "<root level='ERROR'/>"})
    void warningsAboutTheConfigurationAndTheHeapSurviveAHigherLevel(String rule) throws JoranException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.addConfigurationEventListener(new ApacheLoggers(context));
        configure(rule + "<root><appender-ref ref='main'/></root>");

        context.getLogger(BatonServerMain.class).warn("option");
        context.getLogger(BatonServerMain.class).info("starting");
        context.getLogger("dev.baton.server.heap").warn("heap");
        context.getLogger("dev.baton.server.driver.ServerLog").warn("slow");

        assertThat(messages("ROOT", "main")).containsExactly("option", "heap");
    }

    @Test
    void doesNothingIfThereIsAConfigurationFile(@TempDir Path dir) throws IOException {
        String given = System.getProperty("logback.configurationFile");
        Path mine = Files.writeString(dir.resolve("mine.xml"), "<configuration/>");
        System.setProperty("logback.configurationFile", mine.toString());
        try {
            assertThat(new ConsoleLogging().configure(context)).isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
            assertThat(context.getLogger("ROOT").iteratorForAppenders().hasNext())
                    .isFalse();
            System.setProperty("logback.configurationFile", dir + "/missing.xml");
            assertThat(new ConsoleLogging().configure(context))
                    .as("Logback would write all lines, also those of level DEBUG")
                    .isEqualTo(ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY);
        } finally {
            if (given == null) {
                System.clearProperty("logback.configurationFile");
            } else {
                System.setProperty("logback.configurationFile", given);
            }
        }
        assertThat(context.getLogger("ROOT").getLevel()).isEqualTo(Level.INFO);
        assertThat(context.getLogger("ROOT").getAppender("stdout")).isInstanceOf(ConsoleAppender.class);
    }
}

package dev.baton.server.driver;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.server.monitoring.ServerEvents;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("It reads the log of all servers.")
class AuditLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void record() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void end() {
        logger.detachAppender(lines);
    }

    private String lineOf(String path) {
        new AuditLog(false)
                .writeAudited(new ServerEvents.AuditedWrite(
                        0x1234, "10.0.0.7,bob", "10.0.0.7", "create", path, "persistent", "world:anyone:cdrwa", true));
        return lines.list.get(lines.list.size() - 1).getFormattedMessage();
    }

    @Test
    void hasTheFormOfApacheZooKeeper() {
        assertThat(lineOf("/a"))
                .isEqualTo("session=0x1234\tuser=10.0.0.7,bob\tip=10.0.0.7\toperation=create\tznode=/a"
                        + "\tznode_type=persistent\tacl=world:anyone:cdrwa\tresult=success");
    }

    @Test
    void aPathCannotForgeALine() {
        assertThat(lineOf("/a\nsession=0x1\tresult=success")).contains("znode=/a?session=0x1?result=success\t");
    }
}

package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateReason;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Checks the warnings that an operator sees. The test controls the event loop's clock. */
@Isolated("It reads the log of all clients.")
class StateLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(SessionDriver.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final Timeline timeline = new Timeline();
    private final StateLog log = new StateLog(clock.eventLoop(), timeline);

    @BeforeEach
    void readLog() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopReading() {
        logger.detachAppender(lines);
        clock.close();
    }

    private void pass(long seconds) {
        clock.advanceTimeBy(seconds, TimeUnit.SECONDS);
        clock.runScheduledPendingTasks();
    }

    private void change(ConnectionState from, ConnectionState to) {
        log.changed(new ConnectionStateChange(from, to, ConnectionStateReason.CONNECTION_BROKEN, "on purpose", 1, 1));
    }

    private List<String> warnings() {
        // Clients from earlier tests may still be logging their shutdown on other threads.
        String thread = Thread.currentThread().getName();
        List<String> warnings = List.copyOf(lines.list).stream()
                .filter(line ->
                        line.getLevel() == Level.WARN && line.getThreadName().equals(thread))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
        lines.list.clear();
        return warnings;
    }

    @Test
    void warnsWhenNoServerAnswersForFiveSeconds() {
        timeline.add("attempt failed: zk1:2181: refused");
        pass(4);
        assertThat(warnings()).isEmpty();
        pass(2);
        assertThat(warnings())
                .singleElement()
                .satisfies(line -> assertThat(line)
                        .contains("no server has responded for 5 s", "state=CONNECTING", "zk1:2181: refused"));
        pass(61);
        assertThat(warnings())
                .singleElement()
                .satisfies(line -> assertThat(line).contains("for 65 s"));
    }

    @Test
    void doesNotWarnWhileAServerAnswers() {
        pass(3);
        change(ConnectionState.CONNECTING, ConnectionState.CONNECTED);
        pass(600);
        assertThat(warnings()).isEmpty();
        change(ConnectionState.CONNECTED, ConnectionState.SUSPENDED);
        pass(3);
        change(ConnectionState.SUSPENDED, ConnectionState.CONNECTED);
        pass(600);
        assertThat(warnings()).isEmpty();
        change(ConnectionState.CONNECTED, ConnectionState.SUSPENDED);
        pass(6);
        assertThat(warnings()).hasSize(1);
        change(ConnectionState.SUSPENDED, ConnectionState.CLOSED);
        pass(600);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void warnsForEachLostSession() {
        change(ConnectionState.CONNECTING, ConnectionState.CONNECTED);
        change(ConnectionState.CONNECTED, ConnectionState.LOST);
        assertThat(warnings())
                .singleElement()
                .satisfies(line -> assertThat(line).contains("the session is lost", "on purpose"));
    }
}

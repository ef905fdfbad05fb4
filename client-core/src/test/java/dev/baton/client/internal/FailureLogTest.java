package dev.baton.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.ResponseTooLargeException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class FailureLogTest {
    private static final ErrorContext CONTEXT = new ErrorContext("create", "/work", 0);
    private static final Throwable PERMANENT = new ResponseTooLargeException(CONTEXT, Applied.NO, 2, 1);
    private static final Throwable ROUTINE = new OutcomeUnknownException(CONTEXT, "the reply was lost");

    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final AtomicLong nanos = new AtomicLong();
    private final FailureLog log =
            new FailureLog(new SafeLogger(new SubstituteLogger("test", events, false)), "/work", nanos::get);

    private void failEverySecond(int seconds, Throwable error) {
        for (int i = 0; i < seconds; i++) {
            log.failed("cannot work", error);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private long warnings() {
        return events.stream().filter(event -> event.getLevel() == Level.WARN).count();
    }

    @Test
    void aPermanentErrorWarnsImmediatelyAndThenOnceAMinute() {
        failEverySecond(1, PERMANENT);
        assertThat(warnings()).isEqualTo(1);
        failEverySecond(150, PERMANENT);
        assertThat(warnings()).isEqualTo(3);
    }

    @Test
    void aRoutineErrorWarnsOnlyIfItKeepsHappening() {
        failEverySecond(5, ROUTINE);
        assertThat(warnings()).isZero();
        failEverySecond(30, ROUTINE);
        assertThat(warnings()).isEqualTo(1);
    }

    @Test
    void aWarningIsOneLineWhateverItsErrorContains() {
        log.failed("cannot work", new IllegalStateException("ERROR: no table\r\n  Position: 15\u2028{}\033[2K"));

        SubstituteLoggingEvent event = events.remove();
        assertThat(MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .endsWith("ERROR: no table   Position: 15 {} [2K");
    }
}

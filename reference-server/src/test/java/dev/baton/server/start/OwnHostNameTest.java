package dev.baton.server.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.CapturedLog;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks the wait for the own host name with a clock that the test moves. */
@Isolated("It reads the log of all servers.")
class OwnHostNameTest {
    private final AtomicLong nanos = new AtomicLong(-1);

    @Test
    void aServerWaitsForItsNameAndLogsOneLineAMinute() throws Exception {
        long found = TimeUnit.SECONDS.toNanos(150);
        try (CapturedLog log = CapturedLog.of(OwnHostName.class)) {
            OwnHostName.await(() -> nanos.get() < found ? "no address" : null, nanos::get, nanos::addAndGet);

            assertThat(nanos).hasValueGreaterThanOrEqualTo(found);
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("no address"))
                    .hasSize(3);
        }
    }

    @Test
    void anInterruptEndsTheWait() {
        assertThatThrownBy(() -> OwnHostName.await(
                        () -> "no address",
                        nanos::get,
                        time -> Thread.currentThread().interrupt()))
                .isInstanceOf(InterruptedIOException.class)
                .hasMessageContaining("no address");
        assertThat(Thread.interrupted()).isTrue();
    }
}

package dev.baton.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** On a busy machine, the watchdog's JVM starts long after the first lines were sent. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WatchdogTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);

    private Process program;

    @BeforeEach
    void start() throws IOException {
        program = new ProcessBuilder("sleep", "600").start();
    }

    @AfterEach
    void stop() {
        program.destroyForcibly();
    }

    @Test
    void theTimeThatALineHasWaitedInThePipeCounts() throws IOException, InterruptedException {
        watchAfter(expiredLine());

        assertThat(program.waitFor(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void anExpiredLineIsHarmlessIfAnotherFollows() throws IOException {
        watchAfter(expiredLine() + expiredLine() + "dismissed\n");

        assertThat(program.isAlive()).isTrue();
    }

    private String expiredLine() {
        return (System.currentTimeMillis() - HOUR) + " " + HOUR + " " + program.pid() + "\n";
    }

    private static void watchAfter(String lines) throws IOException {
        try (PipedWriter tool = new PipedWriter()) {
            BufferedReader pipe = new BufferedReader(new PipedReader(tool));
            tool.write(lines);
            Watchdog.watch(pipe, "MARK_" + UUID.randomUUID());
        }
    }
}

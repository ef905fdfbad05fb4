package dev.baton.server.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.StorageOp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class StorageStallDetectorTest {
    private final Queue<Runnable> armed = new ArrayDeque<>();
    private final List<Long> stalls = new ArrayList<>();
    private long persisted;
    private final StorageStallDetector detector = new StorageStallDetector(armed::add, () -> persisted, stalls::add);

    private void append(long token) {
        detector.submitted(List.of(new StorageOp.Append(token, token, new byte[1])));
    }

    @Test
    void reportsAStallOnce() {
        append(1);
        append(2);
        assertThat(armed).hasSize(1);
        armed.remove().run();
        armed.remove().run();
        assertThat(stalls).hasSize(1);

        persisted = 2;
        armed.remove().run();
        assertThat(armed).as("timers of an idle disk").isEmpty();
        append(3);
        armed.remove().run();
        assertThat(stalls).as("the next stall").hasSize(2);
    }

    @Test
    void aBusyDiskIsNoStall() {
        for (long token = 1; token <= 5; token++) {
            append(token);
            append(token + 1);
            persisted = token;
            armed.remove().run();
        }
        assertThat(stalls).isEmpty();
    }
}

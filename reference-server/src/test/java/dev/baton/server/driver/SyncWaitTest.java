package dev.baton.server.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.StorageOp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when the event loop spins instead of sleeping while it waits for the disk. */
class SyncWaitTest {
    private static final long FAST = SyncWait.NANOS_MAX / 2;

    private final SyncWait wait = new SyncWait();
    private long token;
    private long now = -1_000_000;

    @Test
    void staysAwakeUntilTheReportOfASingleWrite() {
        assertThat(wait.endsSoon(now)).isFalse();
        wait.submitted(List.of(append()), now);
        wait.persisted(token - 1, now + 1);
        assertThat(wait.endsSoon(now + FAST)).isTrue();
        wait.persisted(token, now + FAST);
        assertThat(wait.endsSoon(now + FAST)).isFalse();
    }

    @Test
    void sleepsIfTheDiskStalls() {
        wait.submitted(List.of(append()), now);
        assertThat(wait.endsSoon(now + SyncWait.NANOS_MAX)).isFalse();
    }

    @Test
    void sleepsIfSeveralWritesWait() {
        wait.submitted(List.of(append(), append()), now);
        assertThat(wait.endsSoon(now)).isFalse();
        wait.submitted(List.of(append()), now);
        assertThat(wait.endsSoon(now)).isFalse();
    }

    @Test
    void sleepsOnASlowDiskAndStaysAwakeAgainWhenItIsFast() {
        write(3_600_000_000_000L);
        for (int i = 0; i < 100; i++) {
            assertThat(write(SyncWait.NANOS_MAX + 1)).isFalse();
        }
        assertThat(write(FAST)).isFalse();
        for (int i = 0; i < 100; i++) {
            write(FAST);
        }
        assertThat(write(FAST)).isTrue();
    }

    /** Returns whether the loop spins for a write that takes the given time. */
    private boolean write(long nanos) {
        wait.submitted(List.of(append()), now);
        boolean awake = wait.endsSoon(now);
        now += nanos;
        wait.persisted(token, now);
        return awake;
    }

    private StorageOp append() {
        token++;
        return new StorageOp.Append(token, token, new byte[0]);
    }
}

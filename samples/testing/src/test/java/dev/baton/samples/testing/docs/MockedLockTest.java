package dev.baton.samples.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MockedLockTest {
    record Ledger(FencedLock lock) {
        String post() throws InterruptedException {
            try (LockHandle held = lock.acquire(Duration.ofSeconds(10))) {
                return "posted with token " + held.fencingToken();
            }
        }
    }

    private final FencedLock lock = mock(FencedLock.class);

    @Test
    void postsUnderTheLock() throws InterruptedException {
        LockHandle handle = mock(LockHandle.class);
        when(handle.fencingToken()).thenReturn(42L);
        when(lock.acquire(any())).thenReturn(handle);

        assertThat(new Ledger(lock).post()).isEqualTo("posted with token 42");
        verify(handle).close();
    }
}

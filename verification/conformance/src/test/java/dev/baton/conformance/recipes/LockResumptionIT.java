package dev.baton.conformance.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DetachedSession;
import dev.baton.conformance.harness.BackEnd;
import dev.baton.conformance.harness.OnBackEnds;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that a lock moves with its session from one process to the next, and that no other client holds it in between.
 */
class LockResumptionIT extends RecipeSuite {
    @TempDir
    Path directory;

    private Path export(BatonClient client) throws Exception {
        Path file = directory.resolve("session");
        client.detachSession().writeTo(file);
        return file;
    }

    private BatonClient resume(BackEnd on, Path file) throws Exception {
        ClientOptions options = ClientOptions.of(on.connectString()).withSessionTimeout(LONG_SESSION);
        return closing(BatonClient.resume(options, DetachedSession.claim(file)));
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void theLockKeepsItsTokenWhileOthersWait(BackEnd on) throws Exception {
        BatonClient first = client(on);
        LockHandle former = Mutex.on(first, path).acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = Mutex.on(client(on), path).acquireAsync(LIMIT);
        awaitChildren(on, path, 2);

        Path file = export(first);
        assertThat(former.state()).isEqualTo(LockState.LOST);
        assertThat(former.isHeld()).isFalse();
        assertThat(get(former.lost())).isEqualTo(LostReason.CLIENT_CLOSED);

        BatonClient second = resume(on, file);
        LockHandle handle = get(Mutex.on(second, path).resumeAsync(former.fencingToken()));
        assertThat(handle.fencingToken()).isEqualTo(former.fencingToken());
        assertThat(handle.path()).isEqualTo(former.path());
        assertThat(handle.sessionId()).isEqualTo(former.sessionId());
        assertHeld(handle);
        assertThat(handle.remainingLease()).isPositive();
        assertThat(waiting).isNotDone();

        handle.release();
        try (LockHandle next = get(waiting)) {
            assertThat(next.fencingToken()).isGreaterThan(former.fencingToken());
        }
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aLockOfAnotherSessionCannotBeResumed(BackEnd on) throws Exception {
        BatonClient holder = client(on);
        LockHandle held = Mutex.on(holder, path).acquire(LIMIT);
        Mutex other = Mutex.on(client(on), path);
        assertThatThrownBy(() -> get(other.resumeAsync(held.fencingToken())))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> get(other.resumeAsync(held.fencingToken() - 1)))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(LockLostException.class);
        assertHeld(held);
        assertThat(childCount(on, path)).isEqualTo(1);
    }
}

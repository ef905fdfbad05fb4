package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests a lock shared between a real kazoo client and a {@link Mutex} in kazoo's layout. */
@NeedsKazoo
@Tag("extended")
class KazooIT extends RecipeSuite {
    private static final LockOptions SHARED = LockOptions.DEFAULT.withLayout(LockOptions.Layout.KAZOO);
    private static final int TURNS = 50;

    @TempDir
    Path directory;

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void eachWaitsForTheOther(BackEnd kind) throws Exception {
        takeTurns(kind, Mutex.on(client(kind), path, SHARED), closing(Kazoo.lock(kind, path)));
        assertThat(get(observer(kind).existsAsync(path)).orElseThrow().ephemeralOwner())
                .as("no container: kazoo creates the path once, and fails after its deletion")
                .isZero();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void eachWaitsForTheOtherInCuratorsLayoutIfKazooIsToldOfIt(BackEnd kind) throws Exception {
        LockOptions options = LockOptions.DEFAULT.withLayout(LockOptions.Layout.CURATOR_AND_KAZOO);
        takeTurns(kind, Mutex.on(client(kind), path, options), closing(Kazoo.lock(kind, path, "-lock-")));
    }

    private void takeTurns(BackEnd kind, Mutex mutex, Kazoo kazoo) throws Exception {
        LockHandle ours = mutex.acquire(LIMIT);
        assertThat(kazoo.ask("try")).isEqualTo("taken");
        kazoo.say("acquire");
        awaitChildren(kind, path, 2);
        assertThat(kazoo.isSilent()).isTrue();
        ours.release();
        long theirs = tokenOf(kazoo.answer());
        assertThat(theirs).isGreaterThan(ours.fencingToken());

        assertThat(mutex.tryAcquire()).isEmpty();
        CompletableFuture<LockHandle> next = mutex.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        assertThat(kazoo.ask("contenders")).isEqualTo("2 contenders");
        assertThat(get(mutex.participantsAsync())).hasSize(2);
        assertThat(next).isNotDone();
        assertThat(kazoo.ask("release")).isEqualTo("released");
        assertThat(get(next).fencingToken()).isGreaterThan(theirs);
    }

    private static long tokenOf(String answer) {
        assertThat(answer).startsWith("held ");
        return Long.parseLong(answer.substring("held ".length()));
    }

    /**
     * Checks mutual exclusion by having each holder create the same file, which fails if another holder's file still
     * exists.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theyAreNeverInTogether(BackEnd kind) throws Exception {
        Path witness = directory.resolve("witness");
        Kazoo kazoo = closing(Kazoo.lock(kind, path));
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path, SHARED);
        kazoo.say("turns " + TURNS + " " + witness);
        for (int i = 0; i < TURNS; i++) {
            try (LockHandle held = mutex.acquire(LIMIT)) {
                Files.createFile(witness);
                get(client.existsAsync(held.participantPath()));
                Files.delete(witness);
            }
        }
        assertThat(kazoo.answer()).isEqualTo("done");
    }
}

package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.RequestListener;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests lock participants that share one client and its knowledge of the queue, alone and together with other clients.
 */
class LocalParticipantsIT extends RecipeSuite {
    private static final int CONTENDERS = 12;

    /** Starts another acquisition, and returns when its node exists. */
    private CompletableFuture<LockHandle> queueUp(BackEnd kind, BatonClient client, int inLine) {
        CompletableFuture<LockHandle> waiting = Mutex.on(client, path).acquireAsync(LIMIT);
        awaitChildren(kind, path, inLine);
        return waiting;
    }

    private static List<String> of(Queue<String> asked, String operation) {
        return asked.stream().filter(request -> request.startsWith(operation)).toList();
    }

    /** Each participant lists the children once or twice, and reads only its own node. */
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void localParticipantsDoNotReadEachOthersNodes(BackEnd kind) throws Exception {
        Queue<String> asked = new ConcurrentLinkedQueue<>();
        RequestListener listener = (operation, at, elapsedNanos, error) -> asked.add(operation + " " + at);
        BatonClient client = client(link(kind), LONG_SESSION, listener);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        List<CompletableFuture<LockHandle>> line = new ArrayList<>();
        for (int i = 1; i <= CONTENDERS; i++) {
            line.add(queueUp(kind, client, i));
        }
        for (CompletableFuture<LockHandle> next : line) {
            LockHandle held = get(next);
            assertHeld(held);
            get(held.releaseAsync());
        }
        assertThat(of(asked, "delete")).hasSize(CONTENDERS);
        assertThat(of(asked, "getChildren")).hasSizeLessThan(CONTENDERS * 3 / 2);
        assertThat(of(asked, "getData")).doesNotHaveDuplicates();
    }

    /** Participants of two clients must be admitted in queue order, even if some of them leave before their turn. */
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void participantsOfTwoClientsGetTheirTurnsInOrder(BackEnd kind) throws Exception {
        List<BatonClient> clients = List.of(client(kind), client(kind));
        List<CompletableFuture<LockHandle>> line = new ArrayList<>();
        for (int i = 0; i < CONTENDERS; i++) {
            line.add(queueUp(kind, clients.get(i / 2 % 2), i + 1));
        }
        line.remove(8).cancel(true);
        line.remove(3).cancel(true);
        awaitChildren(kind, path, CONTENDERS - 2);

        long before = 0;
        for (CompletableFuture<LockHandle> next : line) {
            LockHandle held = get(next);
            assertHeld(held);
            assertThat(held.fencingToken()).isGreaterThan(before);
            assertThat(line.stream().filter(LocalParticipantsIT::holds)).hasSize(1);
            before = held.fencingToken();
            held.release();
        }
        awaitChildren(kind, path, 0);
    }

    private static boolean holds(CompletableFuture<LockHandle> acquisition) {
        return acquisition.isDone() && acquisition.join().isHeld();
    }

    @ParameterizedTest
    @OnBackEnds
    void theQueueKeepsItsOrderInTheNextSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        LockHandle stranger = Mutex.on(client(kind), path).acquire(LIMIT);
        List<CompletableFuture<LockHandle>> line = new ArrayList<>();
        for (int i = 2; i <= CONTENDERS; i++) {
            line.add(queueUp(kind, client, i));
        }
        loseSession(kind, link, client);
        awaitChildren(kind, path, CONTENDERS);
        stranger.release();
        for (CompletableFuture<LockHandle> next : line) {
            LockHandle held = get(next);
            assertThat(line.stream().filter(CompletableFuture::isDone)).hasSize(line.indexOf(next) + 1);
            held.release();
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aLocalParticipantFollowsAHolderWhoseNodeWasDeleted(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        CompletableFuture<LockHandle> second = queueUp(kind, client, 2);
        CompletableFuture<LockHandle> third = queueUp(kind, client, 3);

        get(observer(kind).deleteAsync(held.participantPath()));

        LockHandle next = get(second);
        assertThat(held.isHeld()).isFalse();
        assertThat(get(held.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertHeld(next);
        next.release();
        assertHeld(get(third));
    }
}

package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that a burst of calls makes later calls wait, but not the end of earlier work. */
@Tag("extended")
class BurstIT extends RecipeSuite {

    private static final int CALLS = 10_000;

    private List<CompletableFuture<?>> burst(BatonClient client) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            calls.add(Mutex.on(client, path + "/keys/" + i).acquireAsync(LIMIT).thenAccept(LockHandle::release));
        }
        return calls;
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anAcknowledgmentAndAReleaseOvertakeTheWaitingCalls(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION).withTimeout(LIMIT);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path + "/queue", DataCodec.utf8()));
        queue.put("item");
        WorkItem<String> item = queue.take(LIMIT);
        LockHandle lock = Mutex.on(client, path + "/lock").acquire(LIMIT);
        link.hold();
        List<CompletableFuture<?>> calls = burst(client);

        CompletableFuture<Boolean> overtook = CompletableFuture.allOf(item.ackAsync(), lock.releaseAsync())
                .thenApply(done -> !calls.get(CALLS - 1).isDone());
        link.heal();

        assertThat(get(overtook)).isTrue();
        for (CompletableFuture<?> call : calls) {
            get(call);
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aCallThatFindsNoRoomTimesOutInItsUsualWay(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        Mutex mutex = Mutex.on(client, path + "/lock");
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "/semaphore", 1);
        mutex.acquire(LIMIT).release();
        link.hold();
        List<CompletableFuture<?>> calls = burst(client);
        Duration brief = Duration.ofMillis(1);

        var failing = List.of(mutex.acquireAsync(brief), semaphore.acquireAsync(brief));
        var empty = List.of(
                mutex.tryAcquireAsync(brief),
                semaphore.tryAcquireAsync(brief),
                closing(WorkQueue.on(client, path + "/work", DataCodec.utf8())).pollAsync(brief),
                closing(SimpleQueue.on(client, path + "/simple", DataCodec.utf8()))
                        .pollAsync(brief));

        assertThat(DistributedBarrier.on(client, path + "/barrier").await(brief))
                .isFalse();
        for (var call : empty) {
            assertThat(get(call).isEmpty()).isTrue();
        }
        for (var call : failing) {
            assertThatThrownBy(call::join)
                    .cause()
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContaining("waited behind too many");
        }
        calls.forEach(call -> call.cancel(false));
        link.heal();
    }
}

package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests how requests that do not wait for other clients react to an interrupt, and to the end of their session. */
class PlainRequestsIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void onlyPlainReadsWithoutAWatchWaitForTheNextSession(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        BatonClient client = client(link, SESSION_TO_LOSE);
        client.create(path + "/a", bytes("old"), CreateOptions.DEFAULT.withPersistentParents());
        long session = client.sessionId();
        cut(link, client);

        CompletableFuture<NodeData> data = client.getDataAsync(path + "/a");
        List<CompletableFuture<?>> reads = List.of(
                client.existsAsync(path),
                client.namespace(path).getChildrenAsync("/"),
                client.getAclAsync(path),
                client.countDescendantsAsync(path),
                client.syncAsync(path));
        List<CompletableFuture<?>> others = List.of(
                client.getDataAsync(path, event -> {}),
                client.getEphemeralsAsync(path),
                client.setDataAsync(path, null),
                client.deleteAsync(path, DeleteOptions.DEFAULT.withChildren()),
                NodeValue.on(client, path + "/a", DataCodec.utf8()).getAsync());
        observer(on).setData(path + "/a", bytes("new"));
        loseSession(on, link, client);

        assertThat(text(get(data).data())).isEqualTo("new");
        assertThat(client.sessionId()).isNotEqualTo(session);
        for (CompletableFuture<?> read : reads) {
            get(read);
        }
        assertThat(others)
                .allSatisfy(request ->
                        assertThatThrownBy(() -> get(request)).hasCauseInstanceOf(SessionExpiredException.class));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void anInterruptedThreadSendsNothing(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        List<Runnable> requests = List.of(
                () -> client.create(path + "/znode", null),
                () -> client.transaction().create(path + "/transaction", null).commit(),
                () -> client.getData(path),
                () -> DistributedCounter.on(client, path + "/counter").incrementAndGet(),
                () -> NodeValue.on(client, path + "/value", DataCodec.utf8()).set("a"),
                () -> DistributedBarrier.on(client, path + "/barrier").setBarrier(),
                () -> WorkQueue.on(client, path + "/work", DataCodec.utf8()).put("a"),
                () -> SimpleQueue.on(client, path + "/queue", DataCodec.utf8()).poll(),
                () -> Mutex.on(client, path + "/lock").tryAcquire(),
                () -> DistributedSemaphore.on(client, path + "/permits", 1).tryAcquire());

        for (Runnable request : requests) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(request::run).isInstanceOfSatisfying(RequestInterruptedException.class, error -> {
                assertThat(error.applied()).isEqualTo(Applied.NO);
                assertThat(error.retryable()).isFalse();
            });
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(client.getChildren(path).names()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void aChangeThatIsInterruptedMayHaveBeenApplied(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        BatonClient client = client(link, LONG_SESSION);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        link.hold(FaultProxy.Direction.TO_CLIENT);
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread writer = new Thread(() -> {
            try {
                client.create(path + "/child", null);
            } catch (RequestInterruptedException e) {
                outcome.complete(e.applied() + ", interrupted=" + Thread.interrupted());
            }
        });
        writer.start();
        awaitChildren(on, path, 1);

        writer.interrupt();

        assertThat(get(outcome)).isEqualTo("UNKNOWN, interrupted=true");
        link.heal();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void ackReleaseAndCloseWorkDespiteTheFlag(BackEnd on) throws Exception {
        BatonClient client = client(on);
        WorkQueue<String> queue = WorkQueue.on(client, path + "/work", DataCodec.utf8());
        queue.put("a");
        WorkItem<String> item = queue.take(LIMIT);
        LockHandle lock = Mutex.on(client, path + "/lock").acquire(LIMIT);

        Thread.currentThread().interrupt();
        item.ack();
        lock.release();
        client.close();
        ConnectionState afterClose = client.state();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(afterClose).isEqualTo(ConnectionState.CLOSED);
        assertThat(children(on, path + "/work")).isEmpty();
        assertThat(children(on, path + "/lock")).isEmpty();
    }
}

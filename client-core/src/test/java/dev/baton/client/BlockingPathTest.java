package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.AddWatchMode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.GetData;
import dev.baton.wire.session.ReplyHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the event loop directly wakes a thread that waits for a reply, while asynchronous results and events are
 * delivered in the order in which the server sent them.
 */
@Timeout(120)
class BlockingPathTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    private static ClientOptions options(FakeServer server) {
        return ClientOptions.of(server.address()).withOperationTimeout(SECONDS_30);
    }

    @Test
    void aWatcherDelaysTheAsynchronousResultBehindItsEventButNoBlockingCall() throws Exception {
        FakeServer.Script eventThenAnswer = connection -> {
            connection.handshake();
            connection.serveOne();
            WireReader request = connection.readFrame();
            int xid = request.readInt();
            connection.sendRaw(FakeServer.Connection.event("/x"));
            connection.send(new ReplyHeader(xid, 2, 0), new GetData.Response(new byte[] {9}, FakeServer.STAT));
            connection.serveReads();
        };
        CountDownLatch inWatcher = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicBoolean watcherDone = new AtomicBoolean();
        ExecutorService caller = Executors.newSingleThreadExecutor();
        try (FakeServer server = new FakeServer(eventThenAnswer);
                BatonClient client = BatonClient.connect(options(server))) {
            client.addWatch("/x", AddWatchMode.PERSISTENT, event -> {
                inWatcher.countDown();
                await().atMost(SECONDS_30).until(() -> release.getCount() == 0);
                watcherDone.set(true);
            });
            Future<Boolean> read = client.getDataAsync("/x").thenApply(data -> watcherDone.get());
            assertThat(inWatcher.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(caller.submit(() -> client.getData("/y"))).succeedsWithin(SECONDS_30.dividedBy(2));
            assertThat(read.isDone()).isFalse();
            release.countDown();
            assertThat(read.get(30, TimeUnit.SECONDS))
                    .as("the event was delivered before")
                    .isTrue();
        } finally {
            caller.shutdownNow();
        }
    }

    @Test
    void callbacksNeverRunOnTheEventLoop() throws Exception {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        AtomicBoolean over = new AtomicBoolean();
        ExecutorService callers = Executors.newFixedThreadPool(4);
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(options(server))) {
            List<Future<?>> waiting = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                waiting.add(callers.submit(() -> {
                    while (!over.get()) {
                        client.getData("/x");
                    }
                    return null;
                }));
            }
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                calls.add(client.getDataAsync("/x")
                        .thenAccept(data -> threads.add(Thread.currentThread().getName())));
            }
            CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
            over.set(true);
            for (Future<?> thread : waiting) {
                thread.get(30, TimeUnit.SECONDS);
            }
            assertThat(threads).isNotEmpty();
            assertThat(threads).noneMatch(name -> name.startsWith("baton-client-loop"));
        } finally {
            callers.shutdownNow();
        }
    }

    /**
     * When a server sends replies one by one, the client pauses reading in order to batch them. It must still read the
     * last reply, and replies to pings.
     */
    @Test
    void answersOfAServerThatSendsThemOneByOneAllArriveInOrder() throws Exception {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(options(server))) {
            for (int window : new int[] {1, 11, 16, 200}) {
                List<Integer> order = Collections.synchronizedList(new ArrayList<>());
                List<CompletableFuture<?>> calls = new ArrayList<>();
                for (int i = 0; i < window * 10; i++) {
                    int number = i;
                    if (i >= window) {
                        calls.get(i - window).get(30, TimeUnit.SECONDS);
                    }
                    calls.add(client.existsAsync("/x").thenRun(() -> order.add(number)));
                }
                for (CompletableFuture<?> call : calls) {
                    call.get(30, TimeUnit.SECONDS);
                }
                assertThat(order).hasSize(window * 10).isSorted();
            }
        }
    }

    @Test
    void aFailureReachesTheWaitingThreadToo() throws InterruptedException {
        FakeServer.Script hangsUp = connection -> {
            connection.handshake();
            connection.serveOne();
            connection.readFrame();
        };
        try (FakeServer server = new FakeServer(hangsUp);
                BatonClient client = BatonClient.connect(options(server).withCloseTimeout(Duration.ofMillis(200)))) {
            client.getData("/x");
            assertThatThrownBy(() -> client.setData("/x", null)).isInstanceOf(OutcomeUnknownException.class);
        }
    }
}

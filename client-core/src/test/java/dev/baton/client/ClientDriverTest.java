package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OverloadedException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.session.Operation;
import dev.baton.client.transport.DriverConfig;
import dev.baton.client.transport.SessionDriver;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.session.ReplyHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ClientDriverTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    private static ClientOptions options(String servers) {
        return ClientOptions.of(servers)
                .withShuffledServers(false)
                .withConnectTimeout(SECONDS_30)
                .withCloseTimeout(SECONDS_30)
                .withOperationTimeout(SECONDS_30);
    }

    private static void reaches(FakeServer.Script bad) throws InterruptedException {
        try (FakeServer first = new FakeServer(bad);
                FakeServer second = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(options(first.address() + "," + second.address()))) {
            assertThat(client.getData("/x").data()).containsExactly(1, 2, 3);
            // The client may retry the first server, but not more often than it connects to the second one.
            await("the attempts of the client")
                    .atMost(SECONDS_30)
                    .until(() -> first.accepted.get() > 0 && first.accepted.get() <= second.accepted.get());
        }
    }

    @Test
    void leavesAServerThatAcceptsAndSaysNothing() throws InterruptedException {
        reaches(FakeServer.Connection::silence);
    }

    @Test
    void leavesAServerThatClosesAtTheHandshake() throws InterruptedException {
        reaches(FakeServer.Connection::readFrame);
    }

    @Test
    void leavesAServerThatTalksNonsense() throws InterruptedException {
        reaches(connection -> {
            connection.sendRaw("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            connection.silence();
        });
    }

    @Test
    void leavesAServerThatAnnouncesANegativeLength() throws InterruptedException {
        reaches(connection -> {
            connection.sendRaw(new byte[] {-1, -1, -1, -1});
            connection.silence();
        });
    }

    @Test
    void leavesAServerThatAnswersWhatWasNotAsked() throws InterruptedException {
        reaches(connection -> {
            connection.handshake();
            connection.send(new ReplyHeader(4711, 1, 0));
            connection.silence();
        });
    }

    @Test
    void leavesAServerThatIsNotThere() throws InterruptedException {
        try (FakeServer second = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(options("127.0.0.1:1," + second.address()))) {
            assertThat(client.getData("/x").data()).hasSize(3);
        }
    }

    @Test
    void anUnknownHostIsRetriedAndNamedAtTheDeadline() {
        try (BatonClient client = BatonClient.connect(options("no-such-host.invalid:2181"))) {
            await("an attempt to connect")
                    .atMost(SECONDS_30)
                    .until(() -> client.diagnostics().toString().contains("cannot resolve host"));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(50)).getData("/x"))
                    .isInstanceOf(DeadlineExceededException.class)
                    .hasMessageContaining("never sent")
                    .hasMessageContaining("no-such-host.invalid");
        }
    }

    @Test
    void readsAnswersThatComeByteByByte() {
        FakeServer.Script trickling = connection -> {
            connection.handshake();
            for (int i = 0; i < 3; i++) {
                WireReader request = connection.readFrame();
                byte[] answer = FakeServer.Connection.frame(
                        new ReplyHeader(request.readInt(), 1, 0), new Exists.Response(FakeServer.STAT));
                for (byte b : answer) {
                    connection.sendRaw(new byte[] {b});
                }
            }
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(trickling);
                BatonClient client = BatonClient.connect(options(server.address()))) {
            List<CompletableFuture<Optional<Stat>>> looks = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                looks.add(client.existsAsync("/x"));
            }
            looks.forEach(look -> assertThat(look.join()).contains(FakeServer.STAT));
        }
    }

    @Test
    void readsManyAnswersThatComeAtOnceAndLargeOnes() {
        FakeServer.Script bursts = connection -> {
            connection.handshake();
            WireReader request = connection.readFrame();
            byte[] large = FakeServer.Connection.frame(
                    new ReplyHeader(request.readInt(), 1, 0), new GetData.Response(new byte[900_000], FakeServer.STAT));
            connection.sendRaw(large);
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(bursts);
                BatonClient client = BatonClient.connect(options(server.address()))) {
            CompletableFuture<NodeData> large = client.getDataAsync("/x");
            List<CompletableFuture<Optional<Stat>>> small = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                small.add(client.existsAsync("/x"));
            }
            assertThat(large.join().data()).hasSize(900_000);
            small.forEach(look -> assertThat(look.join()).contains(FakeServer.STAT));
        }
    }

    @Test
    void anOversizedAnswerFailsItsCallAndTheConnectionGoesOn() {
        FakeServer.Script huge = connection -> {
            connection.handshake();
            WireReader request = connection.readFrame();
            connection.send(
                    new ReplyHeader(request.readInt(), 1, 0),
                    new GetData.Response(new byte[3_000_000], FakeServer.STAT));
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(huge);
                BatonClient client = BatonClient.connect(options(server.address()))) {
            CompletableFuture<NodeData> tooLarge = client.getDataAsync("/huge");
            CompletableFuture<Optional<Stat>> next = client.existsAsync("/x");
            assertThatThrownBy(tooLarge::get)
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(ResponseTooLargeException.class);
            assertThat(next.join()).contains(FakeServer.STAT);
            assertThat(server.accepted.get()).isEqualTo(1);
        }
    }

    @Test
    void aNodeTooLargeToBeReadDoesNoHarmToThoseReadBesideIt() {
        FakeServer.Script huge = connection -> {
            connection.handshake();
            connection.data(path -> new byte[path.equals("/huge") ? 3_000_000 : 3]);
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(huge);
                BatonClient client = BatonClient.connect(options(server.address()))) {
            List<CompletableFuture<NodeData>> reads = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                reads.add(client.getDataAsync(i == 20 ? "/huge" : "/small"));
            }
            assertThatThrownBy(reads.remove(20)::get).hasCauseInstanceOf(ResponseTooLargeException.class);
            reads.forEach(read -> assertThat(read.join().data()).hasSize(3));
            assertThat(server.accepted.get()).isEqualTo(1);
        }
    }

    /** CURATOR-126, 673 and 720: calls never completed when the client was closed. */
    @Test
    void everyCallEndsWhenTheClientIsClosedOnASilentServer() {
        try (FakeServer server = new FakeServer(connection -> {
            connection.handshake();
            connection.silence();
        })) {
            BatonClient client =
                    BatonClient.connect(options(server.address()).withCloseTimeout(Duration.ofMillis(300)));
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                calls.add(client.getDataAsync("/x"));
                calls.add(client.setDataAsync("/x", null));
            }
            client.close();
            for (CompletableFuture<?> call : calls) {
                assertThat(call.isDone()).isTrue();
                assertThatThrownBy(call::join)
                        .isInstanceOf(CompletionException.class)
                        .hasCauseInstanceOf(ClientClosedException.class);
            }
            assertThatThrownBy(() -> client.getData("/x")).isInstanceOf(ClientClosedException.class);
            assertThat(client.state()).isEqualTo(ConnectionState.CLOSED);
            client.close();
        }
    }

    @Test
    void aFullWindowFailsAtOnceOrLetsTheCallerWait() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        FakeServer.Script slow = connection -> {
            connection.handshake();
            awaitQuietly(answer);
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(slow);
                BatonClient failing =
                        BatonClient.connect(options(server.address()).withMaxInFlight(10));
                BatonClient waiting = BatonClient.connect(
                        options(server.address()).withMaxInFlight(10).withOverloadPolicy(OverloadPolicy.AWAIT))) {
            List<CompletableFuture<NodeData>> calls = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                calls.add(failing.getDataAsync("/x"));
                calls.add(waiting.getDataAsync("/x"));
            }
            CompletableFuture<NodeData> refused = failing.getDataAsync("/x");
            assertThat(refused).isCompletedExceptionally();
            assertThatThrownBy(refused::join).hasCauseInstanceOf(OverloadedException.class);
            assertThatThrownBy(() -> waiting.withTimeout(Duration.ofMillis(50))
                            .getDataAsync("/x")
                            .join())
                    .hasCauseInstanceOf(OverloadedException.class);
            CompletableFuture<NodeData> late = CompletableFuture.supplyAsync(
                    () -> waiting.getDataAsync("/x").join(), task -> new Thread(task).start());
            answer.countDown();
            assertThat(late.get(30, TimeUnit.SECONDS).data()).hasSize(3);
            calls.forEach(CompletableFuture::join);
            assertThat(failing.getDataAsync("/x").join().data()).hasSize(3);
        }
    }

    @Test
    void aDependentStageMayMakeABlockingRequest() {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try (FakeServer server = new FakeServer(FakeServer.wellBehavedAfter(asked));
                BatonClient client = BatonClient.connect(options(server.address()))) {
            CompletableFuture<byte[]> second = client.getDataAsync("/x")
                    .thenApply(node -> client.getData("/y").data());
            asked.complete(null);
            assertThat(second.join()).hasSize(3);
        }
    }

    /** ZOOKEEPER-4504: a blocking call in a callback, which deleted a subtree, never returned. */
    @Test
    void closingInACallbackDoesNotDeadlock() throws Exception {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved)) {
            BatonClient client = BatonClient.connect(options(server.address()));
            client.getDataAsync("/x").thenRun(client::close).get(30, TimeUnit.SECONDS);
            client.closeAsync().get(30, TimeUnit.SECONDS);
            assertThat(client.state()).isEqualTo(ConnectionState.CLOSED);
        }
    }

    @Test
    void listenersReceiveTheCurrentStateAndThenChangesInOrderWithResults() {
        List<String> told = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> asked = new CompletableFuture<>();
        FakeServer.Script once = connection -> {
            // Hold back the handshake until the test is ready, so that the connection is not established before the
            // listeners are set up, and the reply does not arrive before the test waits for it.
            asked.join();
            connection.handshake();
            connection.serveOne();
        };
        try (FakeServer server = new FakeServer(once)) {
            BatonClient client = BatonClient.connect(options(server.address()));
            client.addConnectionStateListener(change -> told.add("application " + change.state()));
            RecipeContext.of(client).addStateListener(change -> told.add("recipe " + change.state()));
            ListenerRegistration silent =
                    client.addConnectionStateListener(change -> told.add("closed " + change.state()));
            client.addConnectionStateListener(change -> {
                throw new IllegalStateException("a listener that fails");
            });
            silent.close();
            CompletableFuture<Void> result = client.getDataAsync("/x").thenRun(() -> told.add("result"));
            asked.complete(null);
            result.join();
            await().atMost(SECONDS_30).until(() -> told.contains("application SUSPENDED"));
            client.close();
            assertThat(told.indexOf("result")).isLessThan(told.indexOf("application SUSPENDED"));
            // Recipes receive their events on another thread, which can be faster. So the first event overall need not
            // be the application's.
            assertThat(told)
                    .filteredOn(event -> event.startsWith("application"))
                    .startsWith("application CONNECTING");
            assertThat(told)
                    .containsSubsequence("recipe SUSPENDED", "application SUSPENDED")
                    .containsSubsequence("recipe CLOSED", "application CLOSED")
                    .endsWith("application CLOSED")
                    .doesNotContain("closed CONNECTED", "closed SUSPENDED", "closed CLOSED");
        }
    }

    @Test
    @Tag("extended")
    void aWatchThatIsFarBehindDropsEventsWhileTheClientKeepsReading() throws Exception {
        int events = 150_000;
        AtomicBoolean watching = new AtomicBoolean();
        AtomicBoolean caughtUp = new AtomicBoolean();
        FakeServer.Script flooding = connection -> {
            connection.handshake(60_000);
            while (!watching.get()) {
                connection.serveOne();
            }
            byte[] event = FakeServer.Connection.event("/busy");
            ByteBuffer flood = ByteBuffer.allocate(event.length * events);
            while (flood.hasRemaining()) {
                flood.put(event);
            }
            connection.sendRaw(flood.array());
            connection.sendRaw(FakeServer.Connection.event("/quiet"));
            while (!caughtUp.get()) {
                connection.serveOne();
            }
            connection.sendRaw(event);
            connection.serveReads();
        };
        CountDownLatch release = new CountDownLatch(1);
        Queue<WatchEventType> busy = new ConcurrentLinkedQueue<>();
        Queue<WatchEventType> quiet = new ConcurrentLinkedQueue<>();
        try (FakeServer server = new FakeServer(flooding);
                BatonClient client = BatonClient.connect(options(server.address()))) {
            client.addWatch("/quiet", AddWatchMode.PERSISTENT, event -> quiet.add(event.type()));
            client.getData("/quiet", event -> quiet.add(event.type()));
            client.addWatch("/busy", AddWatchMode.PERSISTENT, event -> {
                awaitQuietly(release);
                busy.add(event.type());
            });

            watching.set(true);

            // The second reply follows the flood. A client that stopped reading would get it only with its next ping.
            BatonClient recipes = RecipeContext.of(client).client();
            recipes.getDataAsync("/x")
                    .thenCompose(first -> recipes.getDataAsync("/x"))
                    .get(10, TimeUnit.SECONDS);
            release.countDown();

            await().atMost(SECONDS_30).until(() -> quiet.size() == 2);
            assertThat(quiet).containsOnly(WatchEventType.NODE_DATA_CHANGED);
            assertThat(List.copyOf(busy))
                    .hasSizeBetween(65_000, events - 1)
                    .containsOnlyOnce(WatchEventType.EVENTS_DROPPED)
                    .endsWith(WatchEventType.EVENTS_DROPPED);

            int delivered = busy.size();
            caughtUp.set(true);
            client.getData("/x");
            await().atMost(SECONDS_30).until(() -> busy.size() == delivered + 1);
        }
    }

    @Test
    void callbacksRunOneAtATime() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try (FakeServer server = new FakeServer(FakeServer.wellBehavedAfter(asked));
                BatonClient client = BatonClient.connect(options(server.address()))) {
            AtomicInteger inside = new AtomicInteger();
            List<CompletableFuture<Boolean>> alone = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                alone.add(client.getDataAsync("/x").thenApply(node -> {
                    boolean first = inside.incrementAndGet() == 1;
                    Thread.yield();
                    inside.decrementAndGet();
                    return first;
                }));
            }
            asked.complete(null);
            for (CompletableFuture<Boolean> call : alone) {
                assertThat(call.get(30, TimeUnit.SECONDS)).isTrue();
            }
        }
    }

    @Test
    void errorsReachFuturesUnwrappedAndTheBlockingCallerWithItsOwnStack() {
        try (BatonClient client = BatonClient.connect(options("127.0.0.1:1"))) {
            BatonClient hasty = client.withTimeout(Duration.ofMillis(10));
            Throwable direct =
                    hasty.getDataAsync("/x").handle((node, error) -> error).join();
            assertThat(direct).isInstanceOf(DeadlineExceededException.class);
            assertThat(direct.getStackTrace()).isEmpty();
            assertThatThrownBy(() -> hasty.getData("/x"))
                    .isInstanceOf(BatonException.class)
                    .satisfies(error -> assertThat(error.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().startsWith(ClientDriverTest.class.getName())));
        }
    }

    @Test
    void anInternalErrorFailsAllRequests() throws Exception {
        try (FakeServer server = new FakeServer(connection -> {
            connection.handshake();
            connection.silence();
        })) {
            DriverConfig config = DriverConfigFactory.of(options(server.address()));
            SessionDriver driver = SessionDriver.start(config);
            RequestFuture<NodeData> before =
                    new RequestFuture<>((body, zxid) -> ResponseMapper.data(body), null, Caller.USER, () -> false);
            driver.submit(Operation.of(new GetData.Request("/x", false), "/x", "/x", Long.MAX_VALUE, before));
            RequestFuture<NodeData> fault =
                    new RequestFuture<>((body, zxid) -> ResponseMapper.data(body), null, Caller.USER, () -> false);
            List<Acl> cannotBeEncoded = List.of(new Acl(31, null));
            driver.submit(
                    Operation.of(new SetAcl.Request("/x", cannotBeEncoded, -1), "/x", "/x", Long.MAX_VALUE, fault));
            assertThatThrownBy(() -> fault.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(ClientClosedException.class);
            assertThatThrownBy(() -> before.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(ClientClosedException.class);
            driver.closeAsync().get(30, TimeUnit.SECONDS);
            assertThat(driver.state()).isEqualTo(ConnectionState.CLOSED);
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

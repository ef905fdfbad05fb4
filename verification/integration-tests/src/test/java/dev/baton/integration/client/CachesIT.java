package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.StreamIterator;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.TreeCacheListener;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.Gap;
import dev.baton.client.stream.StreamItem.Resynced;
import dev.baton.data.Stat;
import dev.baton.integration.harness.Pairing;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.FourLetterWords;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests event streams and caches over connections that break, on both servers. */
@Timeout(180)
@ExtendWith(ServerLogs.class)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.baton.integration.harness.Pairing#ofBaton")
class CachesIT {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Parameter
    Pairing pairing;

    /** A dedicated server, because this suite counts the packets that it receives. */
    private static ServerUnderTest server;

    private static AutoCloseable running;

    private FaultProxy proxy;
    private BatonClient watching;
    private BatonClient writing;
    private BatonClient writer;
    private String root;

    @BeforeParameterizedClassInvocation
    static void start(Pairing pairing) {
        if (pairing.isEnsemble()) {
            Part part = Part.of(pairing.serverKind());
            EnsembleUnderTest ensemble = EnsembleUnderTest.of(part, part, part).start();
            server = ensemble.member(ensemble.leader().orElseThrow() == 1 ? 2 : 1);
            running = ensemble;
        } else {
            server = pairing.serverKind().server().start();
            running = server;
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        running.close();
    }

    @BeforeEach
    void open() throws InterruptedException {
        proxy = FaultProxy.to(server.connectString());
        watching =
                BatonClient.connect(ClientOptions.of(proxy.connectString()).withSessionTimeout(Duration.ofSeconds(30)));
        writing = BatonClient.connect(server.connectString());
        writer = writing;
        root = "/caches-" + UUID.randomUUID();
        writer.create(root, bytes("0"));
    }

    @AfterEach
    void close() {
        watching.close();
        writing.close();
        proxy.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void whileCut(ThrowingCallable meanwhile) throws Throwable {
        proxy.refuse();
        proxy.cut();
        await("the client to notice the disconnection")
                .atMost(LIMIT)
                .until(() -> !watching.state().isConnected());
        meanwhile.call();
        proxy.heal();
        await("the client to reconnect").atMost(LIMIT).until(() -> watching.state() == ConnectionState.CONNECTED);
    }

    private List<String> items(StreamIterator stream, int count) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            StreamItem item = stream.next(LIMIT).orElseThrow(() -> new AssertionError("only " + texts));
            texts.add(text(item));
        }
        return texts;
    }

    private String text(StreamItem item) {
        if (item instanceof Change change) {
            return change.type() + " " + change.path().substring(root.length())
                    + (change.data() == null ? "" : "=" + new String(change.data(), StandardCharsets.UTF_8));
        }
        return item instanceof Gap gap ? "GAP " + gap.path().substring(root.length()) : "RESYNCED";
    }

    @Test
    void aStreamTellsWhatIsThereAndThenEveryChange() throws InterruptedException {
        writer.create(root + "/a", bytes("1"));
        try (WatchStream stream = WatchStream.on(watching, root).start();
                StreamIterator changes = stream.iterator()) {
            assertThat(items(changes, 3)).containsExactly("PRESENT =0", "PRESENT /a=1", "RESYNCED");
            Stat stat = writer.setData(root + "/a", bytes("2"));
            Change change = (Change) changes.next(LIMIT).orElseThrow();
            assertThat(text(change)).isEqualTo("DATA_CHANGED /a=2");
            assertThat(change.zxid()).isEqualTo(stat.mzxid());
            writer.create(root + "/a/b", bytes("3"));
            writer.delete(root + "/a/b");
            assertThat(items(changes, 2).get(0)).startsWith("CREATED /a/b");
            assertThat(stream.freshness().level()).isEqualTo(Freshness.Level.LIVE);
            stream.close();
            assertThatThrownBy(() -> changes.next(LIMIT)).isInstanceOf(NoSuchElementException.class);
        }
    }

    @Test
    void aStreamFindsWhatItMissedAndNamesTheGaps() throws Throwable {
        for (String name : List.of("/once", "/twice", "/gone", "/reborn")) {
            writer.create(root + name, bytes("0"));
        }
        try (WatchStream stream = WatchStream.on(watching, root).start();
                StreamIterator changes = stream.iterator()) {
            items(changes, 6);
            whileCut(() -> {
                writer.setData(root + "/once", bytes("1"));
                writer.setData(root + "/twice", bytes("1"));
                writer.setData(root + "/twice", bytes("2"));
                writer.delete(root + "/gone");
                writer.delete(root + "/reborn");
                writer.create(root + "/reborn", bytes("new"));
                writer.create(root + "/new", bytes("n"));
                writer.create(root + "/hidden", bytes("h"));
                writer.delete(root + "/hidden");
            });
            List<String> seen = new ArrayList<>();
            StreamItem last;
            do {
                last = changes.next(LIMIT).orElseThrow();
                seen.add(text(last));
            } while (!(last instanceof StreamItem.Resynced));
            assertThat(seen)
                    .contains(
                            "DATA_CHANGED /once=1",
                            "DATA_CHANGED /twice=2",
                            "DELETED /gone=0",
                            "DELETED /reborn=0",
                            "CREATED /reborn=new",
                            "CREATED /new=n")
                    .contains("GAP /twice", "GAP /gone", "GAP /reborn")
                    .as("the hidden node shows in its parent's count")
                    .contains("GAP ")
                    .doesNotContain("GAP /once", "GAP /new");
            assertThat(((Resynced) last).toZxid()).isGreaterThan(((Resynced) last).fromZxid());
        }
    }

    @Test
    void aSubscriberThatIsTooSlowIsToldOfTheGap() throws InterruptedException {
        CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
        List<String> seen = new java.util.concurrent.CopyOnWriteArrayList<>();
        try (WatchStream stream = WatchStream.on(watching, root, 8, java.util.concurrent.ForkJoinPool.commonPool())
                .start()) {
            stream.ready().join();
            stream.subscribe(new Flow.Subscriber<>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                    subscribed.complete(subscription);
                }

                @Override
                public void onNext(StreamItem item) {
                    seen.add(text(item));
                }

                @Override
                public void onError(Throwable error) {
                    seen.add("ERROR " + error);
                }

                @Override
                public void onComplete() {}
            });
            Flow.Subscription subscription = subscribed.join();
            for (int i = 1; i <= 100; i++) {
                writer.setData(root, bytes("v" + i));
            }
            watching.syncAsync(root).join();
            subscription.request(Long.MAX_VALUE);
            await().atMost(LIMIT).until(() -> seen.size() >= 10);
            writer.setData(root, bytes("last"));
            await().atMost(LIMIT).until(() -> seen.contains("DATA_CHANGED =last"));
            assertThat(seen).contains("GAP ");
            assertThat(seen.indexOf("GAP ")).isLessThan(seen.indexOf("DATA_CHANGED =last"));
        }
    }

    /**
     * CURATOR-476, CURATOR-609 and apache/curator#1246: a cache kept deleted znodes, or reported data that it had not
     * read.
     */
    @Test
    void aTreeCacheEqualsTheTreeAfterCutsAtAnyTime() throws Throwable {
        Random random = new Random(7);
        try (TreeCache cache = TreeCache.on(watching, root).start()) {
            for (int round = 0; round < 4; round++) {
                for (int i = 0; i < 40; i++) {
                    change(random);
                }
                whileCut(() -> {
                    for (int i = 0; i < 20; i++) {
                        change(random);
                    }
                });
            }
            await("the cache to equal the tree").atMost(LIMIT).untilAsserted(() -> {
                assertThat(cache.freshness().level()).isEqualTo(Freshness.Level.LIVE);
                assertThat(contents(cache)).isEqualTo(contents(root));
            });
            assertThat(cache.children(root))
                    .containsExactlyElementsOf(
                            writer.getChildren(root).names().stream().sorted().toList());
        }
    }

    private void change(Random random) throws InterruptedException {
        String path = root + "/" + random.nextInt(6);
        path += random.nextBoolean() ? "" : "/" + random.nextInt(3);
        try {
            switch (random.nextInt(3)) {
                case 0 -> writer.create(path, bytes("c" + random.nextInt()));
                case 1 -> writer.setData(path, bytes("s" + random.nextInt()));
                default -> writer.delete(path);
            }
        } catch (dev.baton.client.error.ServerErrorException refused) {
            // The random change does not apply to the current tree, so skip it.
        }
    }

    private static List<String> contents(TreeCache cache) {
        List<String> contents = new ArrayList<>();
        cache.snapshot()
                .forEach((path, node) -> contents.add(path + "=" + new String(node.data(), StandardCharsets.UTF_8) + " "
                        + node.stat().mzxid()));
        contents.sort(null);
        return contents;
    }

    private List<String> contents(String path) throws InterruptedException {
        List<String> contents = new ArrayList<>();
        var node = writer.getData(path);
        contents.add(path + "=" + new String(node.data(), StandardCharsets.UTF_8) + " "
                + node.stat().mzxid());
        for (String name : writer.getChildren(path).names()) {
            contents.addAll(contents(path + "/" + name));
        }
        contents.sort(null);
        return contents;
    }

    @Test
    void aListenerOfATreeCacheReceivesTheCurrentStateAndThenChanges() throws InterruptedException {
        List<String> seen = new java.util.concurrent.CopyOnWriteArrayList<>();
        writer.create(root + "/n", bytes("1"));
        try (TreeCache cache = TreeCache.on(watching, root).start()) {
            cache.addListener(new TreeCacheListener() {
                @Override
                public void onChange(StreamItem.Change change) {
                    seen.add(text(change));
                }

                @Override
                public void onResynced(StreamItem.Resynced resynced) {
                    seen.add(text(resynced));
                }
            });
            await().atMost(LIMIT).until(() -> seen.contains("RESYNCED"));
            writer.setData(root + "/n", bytes("2"));
            await().atMost(LIMIT).until(() -> seen.contains("DATA_CHANGED /n=2"));
            assertThat(cache.get(root + "/n").orElseThrow().data()).isEqualTo(bytes("2"));
            assertThat(seen).containsSubsequence("PRESENT /n=1", "RESYNCED", "DATA_CHANGED /n=2");
        }
    }

    @Test
    @Tag("extended")
    void anExpiredSessionIsFollowedByAFullComparison() throws InterruptedException {
        try (BatonClient shortLived = BatonClient.connect(
                        ClientOptions.of(proxy.connectString()).withSessionTimeout(Duration.ofSeconds(2)));
                TreeCache cache = TreeCache.on(shortLived, root).start()) {
            cache.ready().join();
            long session = shortLived.sessionId();
            proxy.refuse();
            proxy.cut();
            await().atMost(LIMIT).until(() -> shortLived.state() == ConnectionState.CONNECTING);
            writer.setData(root, bytes("changed"));
            proxy.heal();
            await().atMost(LIMIT).untilAsserted(() -> {
                assertThat(cache.freshness().level()).isEqualTo(Freshness.Level.LIVE);
                assertThat(cache.get(root).orElseThrow().data()).isEqualTo(bytes("changed"));
            });
            assertThat(shortLived.sessionId()).isNotEqualTo(session);
            writer.create(root + "/live", bytes("again"));
            await().atMost(LIMIT).until(() -> cache.get(root + "/live").isPresent());
        }
    }

    @Test
    void aNearCacheAnswersWithoutRequestsAndNeverWithWhatHasChanged() throws Throwable {
        writer.create(root + "/x", bytes("1"));
        try (NearCache cache = NearCache.on(watching, root, 10_000).start()) {
            await().atMost(LIMIT).until(() -> cache.freshness().level() == Freshness.Level.LIVE);
            assertThat(cache.getAsync(root + "/x")
                            .get(30, TimeUnit.SECONDS)
                            .orElseThrow()
                            .data())
                    .isEqualTo(bytes("1"));
            assertThat(cache.getAsync(root + "/none").get(30, TimeUnit.SECONDS)).isEmpty();
            long received = Long.parseLong(server.monitored("zk_packets_received"));
            for (int i = 0; i < 1_000; i++) {
                assertThat(cache.getAsync(root + "/x").isDone()).isTrue();
                assertThat(cache.getAsync(root + "/none").isDone()).isTrue();
            }
            assertThat(Long.parseLong(server.monitored("zk_packets_received")) - received)
                    .isLessThan(500);

            writer.setData(root + "/x", bytes("2"));
            writer.create(root + "/none", bytes("now"));
            watching.syncAsync(root).get(30, TimeUnit.SECONDS);
            assertThat(cache.getAsync(root + "/x")
                            .get(30, TimeUnit.SECONDS)
                            .orElseThrow()
                            .data())
                    .isEqualTo(bytes("2"));
            assertThat(cache.getAsync(root + "/none").get(30, TimeUnit.SECONDS)).isPresent();

            whileCut(() -> {
                assertThat(cache.freshness().level()).isEqualTo(Freshness.Level.STALE);
                assertThat(cache.getStale(root + "/x").orElseThrow().data()).isEqualTo(bytes("2"));
                writer.setData(root + "/x", bytes("3"));
            });
            assertThat(cache.getAsync(root + "/x")
                            .get(30, TimeUnit.SECONDS)
                            .orElseThrow()
                            .data())
                    .isEqualTo(bytes("3"));
            assertThat(cache.getAsync(root + "/none")
                            .get(30, TimeUnit.SECONDS)
                            .orElseThrow()
                            .data())
                    .isEqualTo(bytes("now"));

            AtomicInteger made = new AtomicInteger();
            for (int i = 0; i < 100; i++) {
                writer.create(root + "/big" + made.incrementAndGet(), new byte[500]);
                cache.getAsync(root + "/big" + i).get(30, TimeUnit.SECONDS);
            }
            assertThat(cache.size()).isLessThan(30);
        }
    }

    /**
     * Counts the packets that the server receives from all clients, which works because only this test uses the server.
     */
    @Test
    void aTreeCacheNeedsNoMoreRequestsAfterADisconnectionThanForItsFirstLoad() throws Throwable {
        int znodes = 2_000;
        List<CompletableFuture<?>> creations = new ArrayList<>();
        for (int i = 0; i < znodes; i++) {
            creations.add(writing.createAsync(root + "/" + i, bytes("x")));
        }
        creations.forEach(CompletableFuture::join);
        long before = packetsReceived();
        try (TreeCache cache = TreeCache.on(watching, root).start()) {
            cache.ready().join();
            long loaded = packetsReceived();
            whileCut(() -> {});
            await("the comparison").atMost(LIMIT).until(() -> cache.freshness().level() == Freshness.Level.LIVE);
            long compared = packetsReceived();
            assertThat(cache.snapshot()).hasSize(znodes + 1);
            // Allow a few extra packets for pings, the handshake and re-registering the watch.
            assertThat(compared - loaded).isLessThan(loaded - before + 20);
            assertThat(loaded - before).isLessThan(znodes / 2);
        }
    }

    private long packetsReceived() {
        return Long.parseLong(FourLetterWords.monitored(server.connectString(), "zk_packets_received"));
    }
}

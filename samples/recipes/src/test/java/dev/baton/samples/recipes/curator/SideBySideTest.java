package dev.baton.samples.recipes.curator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Participant;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the two snippets of each pair in the migration guide against each other, in both start orders. */
@BatonTest
@Tag("extended")
@Timeout(180)
class SideBySideTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** How long to watch a snippet to make sure that it stays blocked. */
    private static final Duration QUIET = Duration.ofMillis(300);

    enum Library {
        CURATOR,
        BATON;

        Library other() {
            return this == CURATOR ? BATON : CURATOR;
        }
    }

    /**
     * A namespace with special characters, so that the libraries would use different paths if either of them encoded or
     * decoded names.
     */
    private final String namespace = UUID.randomUUID() + "/Köln #7/订单|a%2Fb";

    private final List<Instance> instances = new ArrayList<>();
    private CuratorFramework curator;
    private BatonClient connection;
    private BatonClient baton;

    @BeforeEach
    void connect(@ConnectString String servers) {
        curator = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .namespace(namespace)
                .retryPolicy(new RetryOneTime(100))
                .build();
        curator.start();
        connection = BatonClient.connect(servers);
        baton = connection.namespace("/" + namespace);
    }

    @AfterEach
    void disconnect() {
        instances.forEach(Instance::shutDown);
        try {
            eventually(() -> instances.stream().allMatch(instance -> instance.run.isDone()));
        } finally {
            curator.close();
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CURATOR, mutex, countStock, /locks/stock, 1",
        "BATON, mutex, countStock, /locks/stock, 1",
        "CURATOR, multiLock, countStock, /locks/stock, 1",
        "BATON, multiLock, countStock, /locks/stock, 1",
        "CURATOR, semaphore, print, /semaphores/printers/leases, 3",
        "BATON, semaphore, print, /semaphores/printers/leases, 3",
        "CURATOR, leaderLatch, startReports, /leaders/reports, 1",
        "BATON, leaderLatch, startReports, /leaders/reports, 1",
        "CURATOR, leaderSelector, cleanUp, /leaders/cleanup, 1",
        "BATON, leaderSelector, cleanUp, /leaders/cleanup, 1"
    })
    void theLaterInstanceWaitsForItsTurn(Library first, String snippet, String work, String path, int holders) {
        for (int i = 0; i < holders; i++) {
            start(first, snippet).awaitCall(work);
        }

        Instance later = start(first.other(), snippet);

        awaitChildren(path, holders + 1);
        later.assertNoCall(work);
        instances.get(0).shutDown();
        later.awaitCall(work);
    }

    @ParameterizedTest
    @EnumSource
    void severalLocksDoNotDeadlock(Library first) throws Exception {
        // Hold both locks, so that each instance queues for the one that it takes first.
        var stock = new InterProcessMutex(curator, "/locks/stock");
        var prices = new InterProcessMutex(curator, "/locks/prices");
        stock.acquire();
        prices.acquire();
        Instance one = start(first, "multiLock");
        Instance other = start(first.other(), "multiLock");
        eventually(() -> childCount("/locks/stock") + childCount("/locks/prices") == 4);

        stock.release();
        prices.release();

        other.shutDown();
        one.finish();
        other.finish();
    }

    @ParameterizedTest
    @EnumSource
    void readersWaitForAWriterButNotForEachOther(Library first) throws Exception {
        var writer = new InterProcessReadWriteLock(curator, "/locks/prices").writeLock();
        writer.acquire();
        start(first, "readWriteLock").assertNoCall("readPrices");
        start(first.other(), "readWriteLock").assertNoCall("readPrices");

        writer.release();

        instances.forEach(reader -> reader.awaitCall("readPrices"));
    }

    @ParameterizedTest
    @EnumSource
    void theLeaderKeepsItsId(Library library) {
        start(library, "leaderLatch").awaitCall("startReports");

        try (LeaderLatch observer = LeaderLatch.on(baton, "/leaders/reports")) {
            assertThat(observer.participants()).extracting(Participant::id).containsExactly("shop-1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneInstanceOpensTheBarrierForBoth(Library first) throws Exception {
        Instance one = start(first, "barrier");
        one.awaitCall("prepare");
        Instance other = start(first.other(), "barrier");
        Shop.Step open = other.prepared.get();
        assertThat(one.run).isNotDone();

        open.run();

        eventually(() -> one.run.isDone() && other.run.isDone());
        one.finish();
        other.finish();
    }

    @ParameterizedTest
    @EnumSource
    void eachContinuesWithWhatTheOtherHasWritten(Library first) throws Exception {
        for (String city : List.of("berlin", "paris")) {
            baton.create("/stock/" + city, new byte[0], CreateOptions.DEFAULT.withParents());
        }
        for (String snippet : List.of("doubleBarrier", "simpleQueue", "nodes", "transaction")) {
            start(first, snippet).finish();
            start(first.other(), snippet).finish();
        }
        for (Library library : List.of(first, first.other())) {
            start(library, "sharedCount").finish();
            assertThat(baton.getData("/counters/visitors").data()).containsExactly(0, 0, 0, 7);
        }
        assertThat(start(first, "atomicLong").finish()).contains("log orders: 1");
        assertThat(start(first.other(), "atomicLong").finish()).contains("log orders: 2");
        assertThat(start(first, "sharedValue").finish()).contains("log open");
        assertThat(start(first.other(), "sharedValue").finish()).contains("log closed");
    }

    @ParameterizedTest
    @EnumSource
    void aCacheSeesTheOthersWrites(Library first) throws Exception {
        Instance cache = start(first, "cache");
        cache.awaitCall("awaitShutdown");

        start(first.other(), "sharedValue").finish();

        cache.awaitCall(first == Library.CURATOR ? "NODE_CREATED" : "/settings/banner");
    }

    @ParameterizedTest
    @CsvSource({
        "CURATOR, persistentNode, /shops",
        "BATON, persistentNode, /shops",
        "CURATOR, groupMember, /groups/shops",
        "BATON, groupMember, /groups/shops"
    })
    void theSuccessorTakesOverAZnode(Library first, String snippet, String parent) throws Exception {
        Instance predecessor = start(first, snippet);
        awaitChildren(parent, 1);
        long owner = baton.getData(parent + "/berlin").stat().ephemeralOwner();
        start(first.other(), snippet);
        await().during(QUIET).atMost(PATIENCE).until(() -> childCount(parent) == 1);

        predecessor.finish();

        eventually(() -> baton.exists(parent + "/berlin")
                .filter(stat -> stat.ephemeralOwner() != owner)
                .isPresent());
    }

    @ParameterizedTest
    @EnumSource
    void consumersDoNotShipTheSameOrder(Library first) throws Exception {
        putAsOneItem("order 0");
        start(first, "workQueue").awaitCall("ship order 0");

        Instance later = start(first.other(), "workQueue");

        later.awaitCall("ship");
        assertThat(later.calls).contains("ship order 1").doesNotContain("ship order 0");
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerShipsAllOrdersOfAnItem(Library library) throws Exception {
        putAsOneItem("order a", "order b");

        Instance consumer = start(library, "workQueue");
        consumer.workMayEnd.complete(true);

        consumer.awaitCall("ship order b");
    }

    @ParameterizedTest
    @EnumSource
    void bothFindBothServiceInstances(Library first) throws Exception {
        start(first, "discovery").awaitCall("10.0.0.7");
        start(first.other(), "discovery").awaitCall("10.0.0.7");

        var theirs = ServiceDiscoveryBuilder.builder(Void.class)
                .client(curator)
                .basePath("/services")
                .build();
        eventually(() -> theirs.queryForInstances("prices").size() == 2);
        eventually(() -> ServiceDiscovery.on(baton, "/services")
                        .queryForInstances("prices")
                        .size()
                == 2);
    }

    /** A payload for service discovery. */
    public static final class Machine {
        public int cores;
    }

    @Test
    void curatorReadsAnObjectPayloadOnlyWithItsClassName() throws Exception {
        ServiceDiscovery ours = ServiceDiscovery.on(baton, "/services");
        String typed = "{\"@class\":\"" + Machine.class.getName() + "\",\"cores\":8}";
        ours.register(ServiceInstance.of("Köln #7", "a|b c", "host", 1).withPayload(typed))
                .awaitRegistered(PATIENCE);
        ours.register(ServiceInstance.of("untyped", "a", "host", 1).withPayload("{\"cores\":8}"))
                .awaitRegistered(PATIENCE);

        var theirs = ServiceDiscoveryBuilder.builder(Machine.class)
                .client(curator)
                .basePath("/services")
                .build();

        assertThat(theirs.queryForInstance("Köln #7", "a|b c").getPayload().cores)
                .isEqualTo(8);
        assertThatThrownBy(
                        () -> assertThat(theirs.queryForInstance("untyped", "a").getPayload().cores)
                                .isEqualTo(8))
                .isInstanceOf(ClassCastException.class);
    }

    private void putAsOneItem(String... orders) throws Exception {
        QueueSerializer<byte[]> unchanged = new QueueSerializer<>() {
            @Override
            public byte[] serialize(byte[] item) {
                return item;
            }

            @Override
            public byte[] deserialize(byte[] data) {
                return data;
            }
        };
        Queue<byte[]> remaining = new ArrayDeque<>();
        List.of(orders).forEach(order -> remaining.add(order.getBytes(UTF_8)));
        try (var producer = QueueBuilder.builder(curator, null, unchanged, "/queues/orders")
                .putInBackground(false)
                .buildQueue()) {
            producer.start();
            producer.putMulti(remaining::poll);
        }
    }

    private int childCount(String path) {
        return baton.exists(path).map(stat -> stat.numChildren()).orElse(0);
    }

    private void awaitChildren(String path, int count) {
        eventually(() -> childCount(path) == count);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(PATIENCE).until(condition);
    }

    private Instance start(Library library, String snippet) {
        Instance instance = new Instance(library, snippet);
        instances.add(instance);
        new Thread(instance.run, library + "-" + snippet).start();
        return instance;
    }

    /** Runs one snippet with a shop that records all calls, and blocks in those that do exclusive work. */
    private final class Instance {
        final List<String> calls = new CopyOnWriteArrayList<>();
        final CompletableFuture<Shop.Step> prepared = new CompletableFuture<>();
        final CompletableFuture<Boolean> workMayEnd = new CompletableFuture<>();
        final CompletableFuture<Boolean> shutdown = new CompletableFuture<>();
        final FutureTask<Object> run;

        Instance(Library library, String snippet) {
            Object snippets =
                    library == Library.CURATOR ? new WithCurator(curator, shop()) : new WithBaton(baton, shop());
            run = new FutureTask<>(
                    () -> snippets.getClass().getDeclaredMethod(snippet).invoke(snippets));
        }

        private Shop shop() {
            Class<?>[] types = {Shop.class};
            return (Shop) Proxy.newProxyInstance(Shop.class.getClassLoader(), types, (proxy, method, arguments) -> {
                calls.add(method.getName() + (arguments == null ? "" : " " + arguments[0]));
                return switch (method.getName()) {
                    case "countStock", "readPrices", "print", "cleanUp", "ship" -> workMayEnd.join();
                    case "awaitShutdown" -> shutdown.join();
                    case "prepare" -> prepared.complete((Shop.Step) arguments[0]);
                    default -> "";
                };
            });
        }

        void awaitCall(String text) {
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(calls).anyMatch(call -> call.contains(text)));
        }

        void assertNoCall(String name) {
            await().during(QUIET)
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(calls).doesNotContain(name));
        }

        void shutDown() {
            workMayEnd.complete(true);
            shutdown.complete(true);
        }

        /** Lets the snippet run to completion, and returns its calls. */
        List<String> finish() throws Exception {
            shutDown();
            run.get();
            return calls;
        }
    }
}

package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.Perms;
import dev.baton.data.Stat;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.internal.node.NodeCleaner;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests how many requests recipes send, and which znodes they leave behind, when each path is used only once. The
 * servers here neither reap containers nor support TTLs, so anything that disappears was deleted by a client.
 */
class KeyedRecipesIT extends RecipeSuite {
    private static final String SERVERS = "dev.baton.testing.harness.ServerProduct#tested";
    private static final Map<ServerProduct, ServerUnderTest> RUNNING = new EnumMap<>(ServerProduct.class);
    private static final CreateOptions WITH_PARENTS = CreateOptions.DEFAULT.withParents();

    /** The ways to acquire a lock, with the number of round trips that each takes on a new path. */
    private enum Kind {
        MUTEX(1, (client, path) -> Mutex.on(client, path).acquire(LIMIT)),
        TRY(1, (client, path) -> Mutex.on(client, path).tryAcquire().orElseThrow()),
        NESTED(1, (client, path) -> Mutex.on(client, path + "/items/lock").acquire(LIMIT)),
        READER(
                1,
                (client, path) ->
                        DistributedReadWriteLock.on(client, path).readLock().acquire(LIMIT)),
        WRITER(
                1,
                (client, path) ->
                        DistributedReadWriteLock.on(client, path).writeLock().acquire(LIMIT)),
        COHORT(1, (client, path) -> CohortLock.of(Mutex.on(client, path), 2).acquire(LIMIT)),
        TRY_PERMIT(
                1,
                (client, path) ->
                        DistributedSemaphore.on(client, path, 2).tryAcquire().orElseThrow()),
        PERMIT(1, (client, path) -> DistributedSemaphore.on(client, path, 2).acquire(LIMIT)),
        PERMITS(1, (client, path) -> DistributedSemaphore.on(client, path, 2).acquire(2, LIMIT)),
        MULTI(
                2,
                (client, path) -> MultiLock.of(List.of(Mutex.on(client, path + "a"), Mutex.on(client, path + "b")))
                        .acquire(LIMIT));

        private interface Acquire {
            DistributedLease at(BatonClient client, String path) throws Exception;
        }

        private final int roundTrips;

        @SuppressWarnings("ImmutableEnumChecker") // the function field is stateless
        private final Acquire acquire;

        Kind(int roundTrips, Acquire acquire) {
            this.roundTrips = roundTrips;
            this.acquire = acquire;
        }
    }

    /** Records the creates and listings of a client. A request that starts after a reply begins a new round trip. */
    private static final class RoundTrips implements RequestListener {
        private final List<List<String>> rounds = new ArrayList<>();
        private boolean replied = true;

        private static boolean counts(String operation) {
            return operation.startsWith("create") || operation.startsWith("getChildren");
        }

        @Override
        public synchronized Pending onStart(String operation, String path) {
            if (counts(operation)) {
                if (replied) {
                    rounds.add(new ArrayList<>());
                }
                replied = false;
                String verb = operation.startsWith("create") ? "create " : "list ";
                rounds.get(rounds.size() - 1).add(path.contains("/_c_") ? "create participant" : verb + path);
            }
            return null;
        }

        @Override
        public synchronized void onEnd(String operation, String path, long elapsedNanos, BatonException error) {
            replied |= counts(operation);
        }

        synchronized List<List<String>> take() {
            List<List<String>> taken = List.copyOf(rounds);
            rounds.clear();
            return taken;
        }
    }

    @AfterAll
    static void stopServers() {
        RUNNING.values().forEach(ServerUnderTest::close);
        RUNNING.clear();
    }

    private static synchronized ServerUnderTest server(ServerProduct product) {
        return RUNNING.computeIfAbsent(
                product,
                absent -> product.server(ServerSettings.forSuites()
                                .withConfig("extendedTypesEnabled", "false")
                                .withProperty("znode.container.checkIntervalMs", "86400000"))
                        .start());
    }

    private BatonClient client(ServerProduct product) {
        return client(server(product).connectString(), LONG_SESSION);
    }

    private FaultProxy link(ServerProduct product) {
        return closing(FaultProxy.to(server(product).connectString()));
    }

    /**
     * Returns a separate client that has created the test's root znode, so that the client under test does not delete
     * it.
     */
    private BatonClient operator(ServerProduct product) {
        BatonClient operator = client(product);
        operator.create(path, null, WITH_PARENTS);
        return operator;
    }

    private static long useOnce(BatonClient client, String path) throws Exception {
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        get(held.releaseAsync());
        return held.fencingToken();
    }

    private void awaitLeft(BatonClient operator, String... names) {
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(operator.getChildren(path).names()).containsExactlyInAnyOrder(names));
    }

    private static List<Acl> anyoneMay(int permissions) {
        return List.of(new Acl(permissions, Acl.OPEN.get(0).id()));
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void aNewNameTakesOneRoundTripForEachLock(ServerProduct product) throws Exception {
        RoundTrips requests = new RoundTrips();
        FaultProxy link = link(product);
        BatonClient client = client(link, LONG_SESSION, requests);

        for (Kind kind : Kind.values()) {
            DistributedLease held = kind.acquire.at(client, path + "/" + kind);
            assertThat(requests.take()).as("%s", kind).hasSize(kind.roundTrips);

            link.hold(Direction.TO_CLIENT);
            release(held);
            assertThat(held.isHeld()).as("released without a reply").isFalse();
            link.heal();
            get(release(held));
        }
    }

    private static CompletableFuture<Void> release(DistributedLease held) {
        return held instanceof MultiLockHandle several ? several.releaseAsync() : ((LockHandle) held).releaseAsync();
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void onlyANewNameCostsACreateOfItsParent(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        RoundTrips requests = new RoundTrips();
        BatonClient client = client(link(product), LONG_SESSION, requests);
        closing(Mutex.on(client, path + "/held").acquire(LIMIT));
        requests.take();

        useOnce(client, path + "/new");
        assertThat(requests.take())
                .containsExactly(List.of("create " + path + "/new", "create participant", "list " + path + "/new"));

        operator.create(path + "/fixed", null);
        for (String name : List.of(path + "/new", path + "/fixed")) {
            // Retry, because after a long stall the client no longer assumes that the parent znode from the previous
            // acquisition still exists.
            await().atMost(LIMIT).pollDelay(Duration.ZERO).untilAsserted(() -> {
                useOnce(client, name);
                requests.take();
                useOnce(client, name);
                assertThat(requests.take()).containsExactly(List.of("create participant", "list " + name));
            });
        }
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void aClientThatIsNewToASemaphoreNeitherOvertakesNorBlocksTheQueue(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        // Simulates an earlier caller that has not created its permit yet.
        LockHandle head = Mutex.on(operator, path + "/locks").acquire(LIMIT);

        CompletableFuture<LockHandle> newcomer =
                DistributedSemaphore.on(client(product), path, 1).acquireAsync(LIMIT);

        await("a permit that was created and returned")
                .atMost(LIMIT)
                .until(() -> operator.exists(path + "/leases")
                        .filter(leases -> leases.cversion() > 0 && leases.numChildren() == 0)
                        .isPresent());
        assertThat(newcomer).isNotDone();
        head.release();
        assertHeld(get(newcomer));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource(SERVERS)
    void aNameThatIsUsedEveryFewSecondsKeepsItsParent(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        RoundTrips requests = new RoundTrips();
        BatonClient client = client(link(product), LONG_SESSION, requests);
        String name = path + "/regular/lock";

        useOnce(client, name);
        // It takes a few uses for the client to notice that the lock path is used regularly.
        await().atMost(LIMIT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            awaitCleanup(client);
            requests.take();
            useOnce(client, name);
            assertThat(requests.take()).containsExactly(List.of("create participant", "list " + name));
        });

        awaitLeft(operator);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource(SERVERS)
    void anAncestorIsRemovedAfterTheParentThatAnotherClientCreatedInIt(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        BatonClient creator = client(product);
        // Have each client create one level of the lock path, as can happen when they race for it.
        LockHandle first = Mutex.on(creator, path + "/order/first").acquire(LIMIT);
        LockHandle held = Mutex.on(client(product), path + "/order/lock").acquire(LIMIT);
        assertThat(Mutex.on(creator, path + "/order/lock").tryAcquire()).isEmpty();
        get(first.releaseAsync());
        awaitCleanup(creator);
        awaitCleanup(creator);

        held.release();

        awaitLeft(operator);
    }

    /**
     * Waits until the client's background cleanup has caught up, by using a new lock path once and waiting for its
     * deletion.
     */
    private void awaitCleanup(BatonClient client) throws Exception {
        String once = path + "/" + UUID.randomUUID();
        useOnce(client, once);
        await().atMost(LIMIT).until(() -> client.exists(once).isEmpty());
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void aParentNeedsNoPermissionIfItExists(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        operator.create(path + "/given", null);
        operator.setAcl(path, anyoneMay(Perms.READ));
        RoundTrips requests = new RoundTrips();
        BatonClient client = client(link(product), LONG_SESSION, requests);

        useOnce(client, path + "/given");

        assertThat(requests.take()).hasSize(1);
        assertThatThrownBy(() -> useOnce(client, path + "/missing")).isInstanceOf(NoAuthException.class);
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void nothingThatWasCreatedForAKeyStays(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        operator.create(path + "/namespace", null);
        BatonClient client = client(server(product).connectString() + path, LONG_SESSION);

        for (Kind kind : Kind.values()) {
            release(kind.acquire.at(client, "/" + kind));
            release(kind.acquire.at(client.namespace("/namespace"), "/" + kind));
        }
        for (int i = 0; i < 150; i++) { // enough names for more than one cleanup batch
            Mutex.on(client, "/orders/" + i).acquire(LIMIT).release();
        }
        try (LeaderLatch latch = LeaderLatch.on(client, "/election").start()) {
            assertThat(latch.await(LIMIT)).isTrue();
        }
        Mutex.on(client, "/cancelled").acquireAsync(LIMIT).thenAccept(LockHandle::release);
        CompletableFuture<LockHandle> attempt = Mutex.on(client, "/cancelled").acquireAsync(LIMIT);
        if (!attempt.cancel(false)) {
            get(attempt).release();
        }
        BatonClient failing = clientThatCannotCreateParticipants(server(product).connectString());
        assertThatThrownBy(() -> useOnce(failing, path + "/never-used")).isInstanceOf(IllegalArgumentException.class);

        awaitLeft(operator, "namespace");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(operator.countDescendants(path)).isOne());
        assertThat(server(product).fourLetterWord("wchp")).doesNotContain(path);
    }

    private BatonClient clientThatCannotCreateParticipants(String servers) {
        return closing(BatonClient.connect(ClientOptions.of(servers)
                .withOperationTimeout(LIMIT)
                .withAclProvider(node -> node.contains("/_c_") ? List.of() : Acl.OPEN)));
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void whatOthersHaveCreatedOrStillNeedStays(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        BatonClient client = client(product);
        CapturedLog log = closing(new CapturedLog(NodeCleaner.class));

        operator.create(path + "/given", null);
        useOnce(client, path + "/given");
        Mutex.on(client, path + "/kazoo", LockOptions.DEFAULT.withLayout(LockOptions.Layout.KAZOO))
                .acquire(LIMIT)
                .release();

        LockHandle replaced = Mutex.on(client, path + "/replaced").acquire(LIMIT);
        operator.transaction()
                .delete(replaced.participantPath())
                .delete(path + "/replaced")
                .create(path + "/replaced", null)
                .commit();
        get(replaced.releaseAsync());
        try (LockHandle held = Mutex.on(client, path + "/protected").acquire(LIMIT)) {
            operator.setAcl(path + "/protected", anyoneMay(Perms.ALL));
            assertHeld(held);
        }
        operator.create(path + "/no-delete", null, CreateOptions.DEFAULT.withAcl(anyoneMay(Perms.READ | Perms.CREATE)));
        useOnce(client, path + "/no-delete/a");
        useOnce(client, path + "/no-delete/b");

        FaultProxy link = link(product);
        BatonClient unlucky =
                clientThatCannotCreateParticipants(link.connectString()).namespace(path);
        unlucky.create("/warm", null);
        operator.delete(path + "/warm");
        link.loseReply(1);
        assertThatThrownBy(() -> useOnce(unlucky, "/reply-lost")).isInstanceOf(IllegalArgumentException.class);

        // The client deletes parent znodes in order, so once the parent of this last lock is gone, it has dealt with
        // all earlier ones.
        useOnce(client, path + "/last");
        awaitLeft(operator, "given", "kazoo", "replaced", "protected", "no-delete", "reply-lost");
        await().atMost(LIMIT).until(() -> log.warningsWith("cannot delete").size() == 1);
        await("a container that the server would remove")
                .atMost(LIMIT)
                .until(() -> operator.exists(path + "/reply-lost").orElseThrow().cversion() > 0);
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void stateInTheContainerOfANestedKeyIsNotRemovedWithThatKey(ServerProduct product) throws Throwable {
        BatonClient client = operator(product);
        Map<String, ThrowingConsumer<String>> writers = Map.of(
                "/counter", at -> DistributedCounter.on(client, at).incrementAndGet(),
                "/ids", at -> IdAllocator.on(client, at).next());

        for (var writer : writers.entrySet()) {
            String outer = path + writer.getKey();
            client.create(outer + "/user", null, WITH_PARENTS); // the parent is a container
            writer.getValue().accept(outer);
            client.delete(outer + "/user");
            assertThat(client.getChildren(outer).names())
                    .as("the children of %s, without which the server removes it", outer)
                    .isNotEmpty();
        }

        // A counter normally adds a child to keep its znode from being removed as a container. It does not if it
        // created the znode itself, or if the ACL forbids children.
        client.create(path + "/given", null, CreateOptions.DEFAULT.withAcl(anyoneMay(Perms.READ | Perms.WRITE)));
        for (String name : List.of("/given", "/own")) {
            DistributedCounter counter = DistributedCounter.on(client, path + name);
            counter.incrementAndGet();
            assertThat(counter.incrementAndGet()).isEqualTo(2);
            assertThat(client.getChildren(path + name).names()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void aZnodeThatIsTooLargeToReadDoesNotKeepTheRestOfItsBatch(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        BatonClient client =
                closing(BatonClient.connect(ClientOptions.of(server(product).connectString())
                        .withSessionTimeout(LONG_SESSION)
                        .withOperationTimeout(LIMIT)
                        .withMaxFrameBytes(8_192)));
        List<LockHandle> held = new ArrayList<>();
        for (String name : List.of("a", "b", "large", "c", "d")) {
            held.add(Mutex.on(client, path + "/" + name).acquire(LIMIT));
        }
        operator.setData(path + "/large", new byte[16_384]);

        held.forEach(LockHandle::release);

        awaitLeft(operator, "large");
    }

    @ParameterizedTest
    @MethodSource(SERVERS)
    void aClosingClientRemovesItsParents(ServerProduct product) {
        BatonClient operator = operator(product);
        // A closing client spends only a short time on this cleanup, which a stall can use up, so retry.
        await().atMost(LIMIT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            String name = path + "/" + UUID.randomUUID();
            try (BatonClient client = client(product)) {
                Mutex.on(client, name + "/lock").acquire(LIMIT).release();
            }
            assertThat(operator.exists(name)).isEmpty();
        });
    }

    /** Holds back a client's transaction that deletes parents, after the client has found them empty. */
    private static final class StalledRemoval implements RequestListener {
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final List<String> failures = new CopyOnWriteArrayList<>();
        private final FaultProxy link;

        StalledRemoval(FaultProxy link) {
            this.link = link;
        }

        @Override
        public void onEnd(String operation, String path, long elapsedNanos, BatonException error) {
            if (operation.equals("multiRead") && !begun.isDone()) {
                link.hold(Direction.TO_SERVER);
                begun.complete(null);
            }
        }

        @Override
        public Pending onStart(String operation, String path) {
            return error -> failures.add(error == null ? "" : error.getClass().getSimpleName());
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource(SERVERS)
    void contendersAndRemovalsRaceInBothOrders(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        FaultProxy creatorsLink = link(product);
        StalledRemoval removal = new StalledRemoval(creatorsLink);
        BatonClient creator = client(creatorsLink, LONG_SESSION, removal);
        FaultProxy slowLink = link(product);
        BatonClient slow = client(slowLink, LONG_SESSION);
        CuratorFramework slowCurator = curator(slowLink.connectString());
        CuratorFramework quickCurator = curator(server(product).connectString());

        List<LockHandle> first = new ArrayList<>();
        for (String name : List.of("curator-wins", "baton-wins", "curator-loses", "baton-loses", "own")) {
            first.add(Mutex.on(creator, path + "/" + name).acquire(LIMIT));
        }
        // Let the slow client find that the parent znode exists. On its next attempt it assumes that this is still
        // true, and does not create the parent.
        assertThat(Mutex.on(slow, path + "/baton-loses").tryAcquire()).isEmpty();
        await().atMost(LIMIT).until(() -> operator.countDescendants(path + "/baton-loses") == 1);
        slowLink.hold(Direction.TO_SERVER);
        CompletableFuture<LockHandle> batonLoser =
                Mutex.on(slow, path + "/baton-loses").acquireAsync(LIMIT);
        CompletableFuture<Long> curatorLoser = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        curatorLoser.complete(tokenOf(slowCurator, path + "/curator-loses"));
                    } catch (Throwable e) {
                        curatorLoser.completeExceptionally(e);
                    }
                })
                .start();
        long lastToken = first.get(first.size() - 1).fencingToken();
        first.forEach(LockHandle::release);

        get(removal.begun);
        InterProcessMutex curatorWinner = new InterProcessMutex(quickCurator, path + "/curator-wins");
        assertThat(curatorWinner.acquire(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        LockHandle batonWinner = Mutex.on(operator, path + "/baton-wins").acquire(LIMIT);
        CompletableFuture<LockHandle> own = Mutex.on(creator, path + "/own").acquireAsync(LIMIT);
        creatorsLink.heal();
        LockHandle ownAgain = get(own);
        awaitLeft(operator, "curator-wins", "baton-wins", "own");
        assertThat(removal.failures).contains("NotEmptyException");
        assertHeld(batonWinner);
        slowLink.heal();

        assertThat(List.of(
                        get(batonLoser).fencingToken(),
                        get(curatorLoser),
                        batonWinner.fencingToken(),
                        ownAgain.fencingToken()))
                .allMatch(token -> token > lastToken);
        assertThat(get(batonLoser).participantPath())
                .as("the numbers start again")
                .endsWith("0000000000");

        // The client that created a parent znode deletes it even if another client was the last to hold the lock.
        curatorWinner.release();
        batonWinner.release();
        get(ownAgain.releaseAsync());
        awaitLeft(operator, "curator-loses", "baton-loses");
    }

    private CuratorFramework curator(String servers) throws InterruptedException {
        CuratorFramework curator =
                closing(CuratorFrameworkFactory.newClient(servers, 60_000, 60_000, new RetryNTimes(3, 10)));
        curator.start();
        curator.blockUntilConnected();
        return curator;
    }

    /** Acquires a lock with Curator, and returns the czxid of its znode. */
    private static long tokenOf(CuratorFramework curator, String path) throws Exception {
        InterProcessMutex mutex = new InterProcessMutex(curator, path);
        assertThat(mutex.acquire(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return curator.checkExists()
                .forPath(mutex.getParticipantNodes().iterator().next())
                .getCzxid();
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource(SERVERS)
    void aNameThatOthersKeepUsingKeepsItsParentAndALostSessionDelaysNoRemoval(ServerProduct product) throws Exception {
        BatonClient operator = operator(product);
        FaultProxy link = link(product);
        BatonClient creator = client(link, SHORT_SESSION);
        LockHandle busy = Mutex.on(creator, path + "/busy").acquire(LIMIT);
        LockHandle lost = Mutex.on(creator, path + "/lost").acquire(LIMIT);
        Stat created = operator.exists(path + "/busy").orElseThrow();
        get(busy.releaseAsync());
        useOnce(operator, path + "/busy");
        timeOutSession(link, creator);
        get(lost.lost());

        await().atMost(LIMIT).until(() -> {
            useOnce(operator, path + "/busy");
            return operator.exists(path + "/lost").isEmpty();
        });

        assertThat(operator.exists(path + "/busy").orElseThrow().czxid()).isEqualTo(created.czxid());
    }
}

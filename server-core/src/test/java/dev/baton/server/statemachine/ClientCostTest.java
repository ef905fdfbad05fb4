package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAllChildrenNumber;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.Sync;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Checks that the time and the memory that one client can make the server spend are bounded. */
class ClientCostTest {
    private static final int EPHEMERAL = CreateMode.EPHEMERAL.flag();
    private static final int TXN_BYTES_MAX = 2 << 20;

    private TestServer server = new TestServer();
    private TestClient client = server.connect(40_000);

    private void restartWith(long watchBytesMax, long workBytes) {
        MemoryBudget memory = ServerLimits.DEFAULTS
                .memory()
                .with(Share.WATCHES, watchBytesMax)
                .with(Share.WORK, workBytes);
        server = new TestServer(TestServer.config().withLimits(ServerLimits.DEFAULTS.withMemory(memory)));
        client = server.connect(40_000);
    }

    private static <T> List<T> listOf(int count, IntFunction<T> element) {
        return IntStream.range(0, count).mapToObj(element).toList();
    }

    private static Multi.Request multi(int count, IntFunction<OpRequest> operation) {
        return new Multi.Request(listOf(count, operation));
    }

    private static Create.Request create(String path, List<Acl> acl, int flags) {
        return new Create.Request(path, null, acl, flags);
    }

    /** Returns one of 177,147 strings with the same {@link String#hashCode}. */
    private static String colliding(int index) {
        StringBuilder text = new StringBuilder();
        for (int digit = 0, rest = index; digit < 11; digit++, rest /= 3) {
            text.append(List.of("an", "bO", "c0").get(rest % 3));
        }
        return text.toString();
    }

    private static int sizeOf(TxnEntry entry) {
        WireWriter out = new WireWriter();
        entry.encode(out);
        return out.size();
    }

    /** Each of these tests takes a fraction of a second, but would take many seconds if the work were quadratic. */
    @Nested
    class Time {
        /** Measures CPU time, which is not affected by other load on the machine. */
        private void assertCheap(Runnable work) {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            work.run();
            long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
            assertThat(Duration.ofNanos(nanos)).isLessThan(Duration.ofSeconds(3));
        }

        @Test
        void watchesOnCollidingPaths() {
            List<String> paths = listOf(38_000, i -> "/" + colliding(i));
            assertCheap(() -> {
                client.ok(new SetWatches.Request(0, List.of(), paths, List.of()));
                client.drop();
            });
        }

        @Test
        void anAclWithCollidingIds() {
            List<Acl> acl = listOf(25_000, i -> new Acl(Perms.ALL, new AclId("digest", colliding(i) + ":x")));
            assertCheap(() -> client.call(create("/a", acl, 0)));
        }

        @Test
        void znodesWithCollidingAcls() {
            Multi.Request creates = multi(
                    15_000, i -> create("/" + i, List.of(new Acl(1, new AclId("digest", colliding(i) + ":x"))), 0));
            assertCheap(() -> client.ok(creates));
        }

        @Test
        void ephemeralZnodesWithCollidingNames() {
            Multi.Request creates = multi(22_000, i -> create("/" + colliding(i), Acl.OPEN, EPHEMERAL));
            assertCheap(() -> {
                client.ok(creates);
                client.closeSession();
            });
        }

        @Test
        void readsOfAZnodeWithALongAcl() {
            client.ok(create("/a", listOf(16_000, i -> new Acl(Perms.ALL, new AclId("digest", i + ":x"))), 0));
            MultiRead.Request reads = new MultiRead.Request(listOf(30_000, i -> new GetData.Request("/a", false)));
            assertCheap(() -> client.ok(reads));
        }

        @Test
        void childrenOfAZnodeWithMuchData() {
            client.ok(new Create.Request("/a", new byte[1_000_000], Acl.OPEN, 0));
            assertCheap(() -> {
                client.ok(multi(20_000, i -> create("/a/" + i, Acl.OPEN, EPHEMERAL)));
                client.closeSession();
            });
        }
    }

    @Test
    void expensiveReadsAreSpreadOverTurnsWhileOtherClientsGoOn() {
        TestClient other = server.connect();
        client.create("/a");
        client.ok(multi(10_000, i -> create("/a/" + i, Acl.OPEN, 0)));
        // Queue the reads behind a write, so that they all become ready at the same moment, when that write is applied.
        server.autoPersist = false;
        client.send(new SetData.Request("/a", null, -1));
        for (int i = 0; i < 200; i++) {
            client.send(new GetAllChildrenNumber.Request("/a"));
        }
        server.autoPersist = true;
        server.persist();
        int answered = client.receive().size();
        assertThat(answered).isBetween(2, 50);

        assertThat(other.errorOf(new Ping.Request())).isEqualTo(ErrorCode.OK);
        other.create("/b");
        other.send(new Exists.Request("/b", false));
        server.step(Server::deadline);
        assertThat(other.receive()).as("a cheap read in the next turn").hasSize(1);
        answered += client.receive().size();
        assertThat(answered).isLessThan(100);

        server.run(0);
        assertThat(answered + client.receive().size()).isEqualTo(201);
    }

    @Test
    void theServerStopsReadingFromAConnectionWhoseWaitingRequestsAreLarge() {
        server.autoPersist = false;
        client.send(new SetData.Request("/", null, -1));
        client.send(new Exists.Request("/" + "x".repeat(1_000_000), false));
        assertThat(server.pauses).containsExactly(client.channel);
        server.persist();
        assertThat(server.resumes).containsExactly(client.channel);
    }

    @Test
    void theConnectionWithTheMostWatchesIsClosedWhenWatchesTakeTooMuchMemory() {
        restartWith(100_000, 1 << 20);
        TestClient modest = server.connect();
        for (int i = 0; i < 4; i++) {
            client.call(new Exists.Request("/" + i + "x".repeat(10_000), true));
        }
        assertThat(client.closed()).isFalse();

        modest.call(new Exists.Request("/" + "y".repeat(10_000), true));

        assertThat(client.closeReason()).isEqualTo(CloseReason.TOO_MANY_WATCHES);
        assertThat(modest.closed()).isFalse();
        assertThat(server.server.view().serverStats().watchCount()).isEqualTo(1);
        assertThat(server.events.startingWith("limitReached")).hasSize(1);
    }

    @Test
    void watchesThatFireReleaseTheirMemory() {
        restartWith(100_000, 1 << 20);
        for (int i = 0; i < 50; i++) {
            String path = "/" + i + "x".repeat(10_000);
            client.call(new Exists.Request(path, true));
            client.create(path);
        }
        assertThat(client.closed()).isFalse();
    }

    @Test
    void aConnectionCannotCollectHugeIdentities() {
        Auth.Request auth = new Auth.Request(0, "digest", TestClient.bytes("u".repeat(1_000_000) + ":p"));
        assertThat(client.errorOf(auth)).isEqualTo(ErrorCode.AUTH_FAILED);
    }

    @Test
    void anAclCannotNameAnIdThatNoConnectionCanHave() {
        List<Acl> acl = List.of(new Acl(Perms.ALL, new AclId("digest", "u".repeat(100_000) + ":x")));
        assertThat(client.errorOf(create("/a", acl, 0))).isEqualTo(ErrorCode.INVALID_ACL);
    }

    @Test
    void closingASessionWithLongPathsMakesATransactionThatEveryMemberAccepts() {
        for (int i = 0; i < 5; i++) {
            client.create("/" + i + "x".repeat(1_000_000), EPHEMERAL);
        }
        client.closeSession();

        TxnEntry close = server.log.get(server.log.size() - 1);
        assertThat(sizeOf(close)).isLessThan(TXN_BYTES_MAX);
        assertThat(((CloseSessionTxn) close.txn()).paths()).hasSize(2);
        assertThat(server.connect()
                        .<GetChildren.Response>ok(new GetChildren.Request("/", false))
                        .children())
                .containsExactly("zookeeper");
        assertThat(server.events.startingWith("sessionEnded"))
                .singleElement()
                .asString()
                .contains("false, 5, ");
    }

    @Test
    void aSessionCannotOwnMoreThanTheLeaderCanDelete() {
        restartWith(1 << 20, 65_000);
        String parent = client.create("/" + "x".repeat(10_000));
        for (int i = 0; i < 4; i++) {
            client.create(parent + "/" + i, EPHEMERAL);
        }
        assertThat(client.errorOf(create(parent + "/4", Acl.OPEN, EPHEMERAL))).isEqualTo(ErrorCode.SYSTEM_ERROR);
        assertThat(server.events.startingWith("limitReached")).hasSize(1);

        client.create(parent + "/persistent");
        server.connect().create(parent + "/ofAnother", EPHEMERAL);
        client.delete(parent + "/0");
        client.create(parent + "/4", EPHEMERAL);
    }

    @Test
    void aWriteWhoseAclExpandsBeyondWhatMembersAcceptIsRefused() {
        client.auth("u".repeat(10_000) + ":p");
        List<Acl> many = listOf(300, perms -> new Acl(perms, AclId.AUTH));

        assertThat(List.of(
                        create("/a", many, 0),
                        new SetAcl.Request("/", many, -1),
                        multi(300, i -> create("/" + i, Acl.CREATOR_ALL, 0))))
                .allSatisfy(write -> assertThat(client.errorOf(write)).isEqualTo(ErrorCode.BAD_ARGUMENTS));

        assertThat(server.log).allMatch(entry -> sizeOf(entry) < TXN_BYTES_MAX);
        client.ok(multi(100, i -> create("/" + i, Acl.CREATOR_ALL, 0)));
    }

    @Test
    void aMultiCannotMakeTheServerCountASubtreeAgainAndAgain() {
        client.create("/zookeeper/quota/a");
        String statistics = "/zookeeper/quota/a/zookeeper_stats";
        Multi.Request recounts =
                multi(1_000, i -> i % 2 == 0 ? create(statistics, Acl.OPEN, 0) : new Delete.Request(statistics, -1));
        assertThat(client.errorOf(recounts)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }

    /** Sends a write repeatedly while nothing commits, and returns how many were proposed. All must be answered later. */
    private long proposedOf(int count, OpRequest write) {
        long before = server.lastAppended();
        server.autoPersist = false;
        for (int i = 0; i < count; i++) {
            client.send(write);
        }
        long proposed = server.lastAppended() - before;
        server.persist();
        assertThat(client.receive()).hasSize(count);
        return proposed;
    }

    @Test
    void largeWritesThatFailCountWithTheSizeOfTheirRequests() {
        assertThat(proposedOf(50, new SetData.Request("/missing", new byte[1 << 20], -1)))
                .isLessThanOrEqualTo(16);
    }

    @Test
    void smallWritesThatCheckALongAclCountWithTheirWork() {
        client.ok(create("/a", listOf(16_000, i -> new Acl(Perms.ALL, new AclId("digest", i + ":x"))), 0));
        assertThat(proposedOf(200, new SetData.Request("/a", null, -1))).isLessThan(100);
    }

    @Test
    void smallWritesThatCountASubtreeCountWithTheirWork() {
        client.create("/a");
        client.ok(multi(20_000, i -> create("/a/" + i, Acl.OPEN, 0)));
        String statistics = client.create("/zookeeper/quota/a") + "/zookeeper_stats";
        OpRequest recount =
                new Multi.Request(List.of(create(statistics, Acl.OPEN, 0), new Delete.Request(statistics, -1)));
        assertThat(proposedOf(200, recount)).isLessThan(100);
    }

    @Test
    void aQuotaThatWouldSlowDownEveryWriteIsRefused() {
        String quota = client.create("/zookeeper/quota/a");
        String limits = quota + "/zookeeper_limits";
        byte[] padded = TestClient.bytes("count=" + "0".repeat(100_000));
        assertThat(client.errorOf(new Create.Request(limits, padded, Acl.OPEN, 0)))
                .isEqualTo(ErrorCode.BAD_ARGUMENTS);
        client.create(limits);
        assertThat(client.errorOf(new SetData.Request(limits, padded, -1))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        client.set(limits, "count=N,bytes=N=;byteHardLimit=N;countHardLimit=N".replace("N", "" + Long.MAX_VALUE));

        for (int depth = 2; depth <= 32; depth++) {
            quota = client.create(quota + "/a");
        }
        assertThat(client.errorOf(create(quota + "/a", Acl.OPEN, 0))).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(server.events.startingWith("limitReached")).isNotEmpty();
    }

    @Test
    void aClientThatKeepsReconnectingLeavesNoSyncsBehindWhileCommitsStall() {
        server.autoPersist = false;
        client.send(create("/a", Acl.OPEN, 0));
        TestClient resumed = server.open();
        resumed.resume(client.session, 40_000);
        WeakReference<OpRequest> abandoned = sendSync(resumed);
        TestClient last = server.open();
        last.resume(client.session, 40_000);
        last.send(new Sync.Request("/"));

        System.gc();
        assertThat(abandoned.get()).isNull();
        server.persist();
        assertThat(last.receiveTexts()).containsExactly("1 OK");
    }

    private static WeakReference<OpRequest> sendSync(TestClient sender) {
        OpRequest sync = new Sync.Request("/" + "x".repeat(60_000));
        sender.server.step(server -> server.request(sender.channel, 1, sync, TestClient.sizeOf(sync)));
        return new WeakReference<>(sync);
    }

    @Test
    void waitingRequestsCountWithTheirDecodedSize() {
        server.autoPersist = false;
        client.send(create("/a", Acl.OPEN, 0));
        for (int i = 0; i < 20; i++) {
            client.send(new SetWatches.Request(0, listOf(250, n -> "/"), List.of(), List.of()));
        }
        assertThat(server.pauses).containsExactly(client.channel);
    }

    @Test
    void containersWithLongPathsAreCollectedAFewAtATime() {
        String parent = client.create("/" + "x".repeat(500_000));
        for (int i = 0; i < 12; i++) {
            client.ok(new CreateContainer.Request(parent + "/" + i, null, Acl.OPEN, CreateMode.CONTAINER.flag()));
        }
        DataTree tree = new DataTree();
        server.log.forEach(entry -> tree.apply(entry.header(), entry.txn(), TreeListener.NONE));

        assertThat(tree.reapable(Long.MAX_VALUE, 1, 1_000).paths()).hasSize(9);
    }
}

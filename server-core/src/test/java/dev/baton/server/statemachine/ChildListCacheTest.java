package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.Counter;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that replies share the bytes of a long child list, and that the cache is neither stale nor unbounded. */
class ChildListCacheTest {
    private static final int SOFT = 50_000;
    private static final int REPLY_BYTES = 1_000_000;
    private static final int CACHE_BYTES = REPLY_BYTES / 4;
    private static final int NAME_BYTES = 10_000;
    private static final GetChildren.Request LIST = new GetChildren.Request("/p", false);

    private static final ServerConfig SMALL = TestServer.config()
            .withReaper(new ReaperPolicy(1_000, 0, 0))
            .withLimits(new ServerLimits(100, SOFT, 200_000, 100, 1 << 20, 8, 100)
                    .withCachedChildrenMin(2)
                    .withMemory(ServerLimits.DEFAULTS.memory().with(Share.REPLIES, REPLY_BYTES * 3 / 2)));

    private TestServer server = new TestServer(SMALL);
    private TestClient client = server.connect(40_000);

    private void useDefaultLimits() {
        server = new TestServer();
        client = server.connect(40_000);
    }

    private void createParent(String... names) {
        client.create("/p");
        Arrays.stream(names).forEach(name -> client.create("/p/" + name));
    }

    private void createLongNames(String parent, int count) {
        client.create(parent);
        IntStream.range(0, count).forEach(i -> client.create(parent + "/" + i + "x".repeat(NAME_BYTES)));
    }

    private List<String> list(String path) {
        return client.<GetChildren.Response>ok(new GetChildren.Request(path, false))
                .children();
    }

    /** Lists twice, so that the list is known to be cached afterwards. */
    private void assertListed(String... names) {
        assertThat(list("/p")).containsExactlyInAnyOrder(names);
        long before = hits();
        assertThat(list("/p")).containsExactlyInAnyOrder(names);
        assertThat(hits()).isEqualTo(before + 1);
    }

    private long hits() {
        return server.server.view().serverStats().counters().get(Counter.LIST_HITS);
    }

    private long cachedBytes() {
        return server.server.committedTree().childLists().sizeBytes();
    }

    private static Multi.Request multi(OpRequest... ops) {
        return new Multi.Request(List.of(ops));
    }

    private static Create.Request create(String path) {
        return TestClient.createRequest(path, 0);
    }

    private static Delete.Request delete(String path) {
        return new Delete.Request(path, -1);
    }

    @Test
    void allKindsOfListingSendTheSameArrays() {
        createParent("a", "b");
        List<List<byte[]>> sent = new ArrayList<>();
        for (OpRequest request :
                List.of(LIST, new GetChildren2.Request("/p", false), new MultiRead.Request(List.of(LIST)))) {
            List<byte[]> pieces = new ArrayList<>();
            ClientChannel channel = new ClientChannel(100, new RemoteClient(IpAddress.of(new byte[4]), 1, List.of())) {
                @Override
                protected void append(byte[] piece) {
                    pieces.add(piece);
                    super.append(piece);
                }
            };
            server.step(s -> s.opened(channel));
            TestClient reader = new TestClient(server, channel);
            reader.connect(40_000);
            reader.ok(request);
            sent.add(pieces);
        }

        assertThat(sent)
                .allSatisfy(
                        pieces -> assertThat(pieces.get(1)).isSameAs(sent.get(0).get(1)));
    }

    @Test
    void aMultiReadIsTheSameWithAndWithoutTheCache() {
        GetData.Request data = new GetData.Request("/p", false);
        OpRequest read =
                new MultiRead.Request(List.of(data, LIST, new GetChildren.Request("/none", false), LIST, data));
        createParent("a", "b");
        client.send(read);
        byte[] shared = client.receiveBytes().get(0);
        assertThat(hits()).isOne();

        useDefaultLimits();
        createParent("a", "b");
        client.send(read);

        assertThat(client.receiveBytes()).containsExactly(shared);
        assertThat(cachedBytes()).isZero();
    }

    @Test
    void aListOfSeveralPiecesIsCompleteWhileItGrowsAndShrinks() {
        useDefaultLimits();
        List<String> names =
                IntStream.range(0, 6_000).mapToObj(i -> i + "é".repeat(i % 131)).toList();
        client.create("/p");
        client.ok(multi(names.stream().map(name -> create("/p/" + name)).toArray(OpRequest[]::new)));
        assertThat(list("/p").stream().sorted().toList())
                .isEqualTo(names.stream().sorted().toList());

        client.ok(multi(
                names.stream().skip(2_000).map(name -> delete("/p/" + name)).toArray(OpRequest[]::new)));

        List<String> rest = list("/p");
        assertThat(rest.stream().sorted().toList())
                .isEqualTo(names.stream().limit(2_000).sorted().toList());
        assertThat(list("/p")).isEqualTo(rest);
        assertThat(hits()).isOne();
    }

    @Test
    void thePermissionTheStatAndTheWatchBelongToEachRequest() {
        createParent("a", "b");
        assertListed("a", "b");
        client.set("/p", "changed");

        GetChildren2.Response listed = client.ok(new GetChildren2.Request("/p", true));
        assertThat(listed.stat().version()).isOne();
        assertThat(hits()).isEqualTo(2);

        client.ok(new SetAcl.Request("/p", List.of(new Acl(Perms.CREATE, AclId.ANYONE)), -1));
        assertThat(client.errorOf(LIST)).isEqualTo(ErrorCode.NO_AUTH);
        client.ok(new MultiRead.Request(List.of(LIST)));
        assertThat(hits()).as("lists sent without permission").isEqualTo(2);
        assertThat(server.server.view().serverStats().watchCount()).isOne();
    }

    @Test
    void createsAndDeletesChangeTheList() {
        createParent("a", "b");
        assertListed("a", "b");
        client.create("/p/c");
        assertListed("a", "b", "c");
        client.delete("/p/a");
        assertListed("b", "c");
        client.ok(multi(delete("/p/b"), create("/p/d")));
        assertListed("c", "d");
    }

    @Test
    void deletionsByTheServerChangeTheList() {
        createParent("a", "b");
        TestClient closing = server.connect();
        closing.create("/p/closed", CreateMode.EPHEMERAL.flag());
        server.connect(10_000).create("/p/expired", CreateMode.EPHEMERAL.flag());
        client.ok(new CreateTtl.Request("/p/ttl", null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL.flag(), 100));
        assertListed("a", "b", "closed", "expired", "ttl");
        closing.closeSession();
        assertListed("a", "b", "expired", "ttl");
        server.run(2_000);
        assertListed("a", "b", "expired");
        server.run(15_000);
        assertListed("a", "b");
    }

    @Test
    void aParentThatIsCreatedAgainWithTheSameCountersHasItsOwnList() {
        createParent("a", "b");
        assertListed("a", "b");

        client.ok(multi(delete("/p/a"), delete("/p/b"), delete("/p"), create("/p"), create("/p/c"), create("/p/d")));

        assertThat(cachedBytes()).isZero();
        assertListed("c", "d");
    }

    /**
     * A restore, a snapshot from the leader and a truncated log all rebuild the tree, which must not reuse the old
     * tree's cached lists.
     */
    @Test
    void aRebuiltTreeWithTheSameZxidsHasItsOwnLists() {
        createParent("a", "b");
        assertListed("a", "b");
        TestServer old = server;
        useDefaultLimits();
        createParent("c", "d");
        DataTree other = new DataTree();
        server.log.forEach(entry -> other.apply(entry.header(), entry.txn(), TreeListener.NONE));
        long restored = 1_000;
        other.closeAllSessions(restored);

        server = old;
        server.step(s -> s.restore(restored));
        server.step(s -> s.treeRebuilt(old.tokenOf(restored), other));
        server.step(s -> s.persisted(old.tokenOf(restored)));
        client = server.connect();

        assertThat(cachedBytes()).isZero();
        assertListed("c", "d");
    }

    @Test
    void theLeastRecentlyUsedListMakesRoom() {
        List.of("/a", "/b", "/c").forEach(parent -> createLongNames(parent, 10));
        List.of("/a", "/b", "/a", "/c").forEach(this::list);
        assertThat(cachedBytes()).isBetween(20L * NAME_BYTES, (long) CACHE_BYTES);

        list("/a");
        assertThat(hits()).isEqualTo(2);
        list("/b");
        assertThat(hits()).isEqualTo(2);
    }

    @Test
    void aListThatIsTooLargeForTheCacheArrivesAndDisplacesNothing() {
        createParent("a", "b");
        createLongNames("/large", 30);
        list("/p");

        assertThat(list("/large")).hasSize(30);

        list("/p");
        assertThat(hits()).isOne();
    }

    @Test
    void theLargestReplyTakesTheMemoryOfTheCache() {
        createLongNames("/p", 20);
        createLongNames("/large", 95);
        list("/p");

        client.send(new GetChildren.Request("/large", false));

        assertThat(client.channel.outboundBytes() + cachedBytes()).isBetween(95L * NAME_BYTES, (long) REPLY_BYTES);
    }

    @Test
    void slowReadersOfOldListsStayWithinTheLimitTogetherWithTheCache() {
        createLongNames("/p", 20);
        List<TestClient> readers =
                Stream.generate(() -> server.connect(40_000)).limit(10).toList();
        for (TestClient reader : readers) {
            client.create("/p/n", CreateMode.PERSISTENT_SEQUENTIAL.flag());
            reader.send(LIST);
            long held = readers.stream()
                    .mapToLong(each -> each.channel.outboundBytes())
                    .sum();
            assertThat(held + cachedBytes()).isLessThanOrEqualTo(REPLY_BYTES);
        }

        for (TestClient reader : readers) {
            assertThat(reader.receiveTexts()).containsExactly("1 OK");
            server.run(10);
        }
        assertThat(hits()).as("the readers that had to wait share one list").isEqualTo(6);
    }

    @Test
    void aListStaysWhileItIsReadAndGoesWithinAMinuteAfterwards() {
        createParent("a", "b");
        for (int read = 0; read < 6; read++) {
            server.run(20_000);
            list("/p");
        }
        assertThat(hits()).isEqualTo(5);

        server.run(60_000);

        assertThat(cachedBytes()).isZero();
    }
}

package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.WatchEventType;
import dev.baton.server.stats.ConnectionStats;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.ExpiryBucket;
import dev.baton.server.stats.Latency;
import dev.baton.server.stats.PathWatchers;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.SessionEphemerals;
import dev.baton.server.stats.SessionWatches;
import dev.baton.server.stats.Summary;
import dev.baton.server.stats.WatchSummary;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Ping;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ViewTest {
    private final TestServer server = new TestServer();
    private final ServerView view = server.server.view();
    private final TestClient a = server.connect(10_000);
    private final TestClient b = server.connect(20_000);

    @Test
    void countsWhatTheServerDoes() {
        a.create("/a");
        a.create("/e", 1);
        a.call(new Exists.Request("/missing", true));
        a.call(new dev.baton.wire.op.Delete.Request("/missing", -1));
        b.create("/missing");
        server.advanceMillis(1_500);
        server.step(Server::deadline);
        ServerStats stats = view.serverStats();
        assertThat(stats.lastZxid()).isEqualTo(6);
        assertThat(stats.nodeCount()).isEqualTo(7);
        assertThat(stats.ephemeralCount()).isEqualTo(1);
        assertThat(stats.connectionCount()).isEqualTo(2);
        assertThat(stats.sessionCount()).isEqualTo(2);
        assertThat(stats.outstandingCount()).isZero();
        assertThat(stats.receivedCount()).isEqualTo(7);
        assertThat(stats.sentCount()).isEqualTo(8);
        assertThat(stats.uptimeMillis()).isEqualTo(1_500);
        assertThat(stats.counters().get(Counter.PROPOSALS)).isEqualTo(6);
        assertThat(stats.counters().get(Counter.COMMITS)).isEqualTo(6);
        assertThat(stats.counters().get(Counter.FAILED_WRITES)).isEqualTo(1);
        assertThat(stats.counters().get(Counter.WATCH_EVENTS)).isEqualTo(1);
        assertThat(stats.proposalBytes().max())
                .isGreaterThanOrEqualTo(stats.proposalBytes().min());
        view.resetServerStats();
        assertThat(view.serverStats().receivedCount()).isZero();
        assertThat(view.serverStats().counters().get(Counter.PROPOSALS)).isEqualTo(6);
    }

    @Test
    void latencyIsFromArrivalToAnswer() {
        // Creating a session counts as an update too, as in Apache ZooKeeper.
        assertThat(view.summaries().update().count()).isEqualTo(2);
        view.resetServerStats();
        server.autoPersist = false;
        a.send(TestClient.createRequest("/a", 0));
        server.advanceMillis(30);
        a.send(TestClient.createRequest("/b", 0));
        assertThat(view.serverStats().outstandingCount()).isEqualTo(2);
        server.advanceMillis(10);
        server.persist();
        assertThat(view.serverStats().latency()).isEqualTo(new Latency(10, 25, 40));
        assertThat(view.summaries().update()).isEqualTo(new Summary(2, 50, 10, 40, 10, 40, 40, 40, 40));
        assertThat(view.writeStages().log().count()).isEqualTo(2);
        assertThat(view.writeStages().log().sum()).as("microseconds").isEqualTo(50_000);
        assertThat(view.writeStages().quorum().sum()).isZero();
        ConnectionStats connection = view.connections().get(0);
        assertThat(connection.lastOperation()).isEqualTo("CREA");
        assertThat(connection.lastLatencyMillis()).isEqualTo(10);
        assertThat(connection.lastXid()).isEqualTo(2);
        assertThat(connection.timeoutMillis()).isEqualTo(10_000);
        assertThat(connection.sessionId()).isEqualTo(a.id());
    }

    @Test
    void countsTheWatchersOfEachEvent() {
        for (TestClient client : List.of(a, b)) {
            client.call(new Exists.Request("/a", true));
            client.ok(new GetChildren.Request("/", true));
        }
        a.create("/a");
        a.set("/a", "unwatched");
        a.ok(new AddWatch.Request("/a", 1));
        a.set("/a", "x");
        Map<WatchEventType, Summary> watchers = view.summaries().watchers();
        assertThat(watchers)
                .isEqualTo(Map.of(
                        WatchEventType.NODE_CREATED, Summary.of(2),
                        WatchEventType.NODE_CHILDREN_CHANGED, Summary.of(2),
                        WatchEventType.NODE_DATA_CHANGED, Summary.of(1)));
    }

    @Test
    void listsConnectionsInOrderAndResetsThem() {
        a.call(new Ping.Request());
        TestClient unnamed = server.open();
        assertThat(view.connections()).hasSize(3);
        assertThat(view.connections().get(0).receivedCount()).isEqualTo(2);
        assertThat(view.connections().get(2).client()).isEqualTo(unnamed.channel.peer());
        assertThat(view.connections().get(2).sessionId()).isZero();
        assertThat(view.connections().get(2).lastOperation()).isEqualTo("NA");
        assertThat(unnamed.channel.peer()).hasToString("/127.0.0.1:40003");
        view.resetConnectionStats();
        assertThat(view.connections().get(0).receivedCount()).isZero();
    }

    @Test
    void listsSessionsByExpiryAndTheirEphemerals() {
        a.create("/z", 1);
        a.create("/y", 1);
        List<ExpiryBucket> buckets = view.sessions();
        assertThat(buckets.stream().map(ExpiryBucket::sessionIds)).containsExactly(List.of(a.id()), List.of(b.id()));
        assertThat(buckets.get(0).expiresAtMillis() - server.wallMillis).isBetween(10_000L, 12_000L);
        assertThat(view.ephemerals()).containsExactly(new SessionEphemerals(a.id(), List.of("/y", "/z")));
    }

    @Test
    void listsDataWatchesByPathAndSession() {
        a.ok(new GetData.Request("/", true));
        a.ok(new AddWatch.Request("/x", 0));
        b.ok(new AddWatch.Request("/x", 1));
        b.ok(new GetChildren.Request("/", true));
        assertThat(view.watchSummary()).isEqualTo(new WatchSummary(2, 2, 3));
        assertThat(view.serverStats().watchCount()).isEqualTo(5);
        assertThat(view.watchesByPath())
                .containsExactly(
                        new PathWatchers("/", List.of(a.id())), new PathWatchers("/x", List.of(a.id(), b.id())));
        assertThat(view.watchesBySession())
                .containsExactly(
                        new SessionWatches(a.id(), List.of("/", "/x")), new SessionWatches(b.id(), List.of("/x")));
    }

    @Test
    void remembersTheDigestOfEvery128thState() {
        while (server.lastAppended() < 260) {
            a.set("/", "x");
        }
        assertThat(view.digests().stream().map(ZxidDigest::zxid)).containsExactly(128L, 256L);
        assertThat(view.digests().get(0).digest())
                .isEqualTo(server.log.get(127).digest().treeDigest());
    }
}

package dev.baton.recipes.internal.node;

import static dev.baton.recipes.Seeds.SEEDS;
import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.node.SimulatedClients.Started;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/**
 * Under random faults, a {@link NodeWatch} completes when its condition is met, and never because of an event alone.
 */
@Isolated("It reads the log of all recipes.")
class NodeWatchSimTest {
    @RegisterExtension
    final SimulatedClients clients = new SimulatedClients();

    private Started<CompletableFuture<NodeSnapshot>> untilGone(NodeWorld world) {
        return clients.start(
                world, client -> NodeWatch.awaitAsync(client, NodeWorld.PATH, snapshot -> !snapshot.exists(), true));
    }

    /** In apache/curator#1290, an unrelated event opened a barrier. */
    @Test
    void meetsTheConditionOnlyAfterTheZnodeIsGone() {
        int events = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            world.foreignWrite(bytes("closed"));
            var wait = untilGone(world);
            for (int i = world.random().nextInt(4); i > 0; i--) {
                world.shake(world.random().nextInt(30));
                world.foreignWrite(bytes("still closed " + i));
            }
            world.shake(30);
            world.settle();
            world.require(!wait.result().isDone(), "opened though the node was always there, seed " + seed);
            events += wait.side().watches() ? 1 : 0;
            world.foreignDelete();
            world.shake(world.random().nextInt(30));
            world.settle();
            world.require(opened(wait), "does not open, seed " + seed);
        }
        assertThat(events).isPositive();
    }

    /**
     * The watch must not miss the last change, even if it happens between a read and its watch, or during a
     * disconnection.
     */
    @Test
    void missesNoChange() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            var wait = clients.start(
                    world,
                    client -> NodeWatch.awaitChildrenAsync(
                            client,
                            NodeWorld.PATH,
                            snapshot -> snapshot.children().size() >= 3));
            List<String> children = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                world.shake(world.random().nextInt(20));
                children.add("member-" + i);
                world.foreignChildren(List.copyOf(children));
            }
            world.shake(world.random().nextInt(20));
            world.settle();
            world.require(opened(wait), "does not open, seed " + seed);
        }
    }

    @Test
    void cancellingAndClosingEndIt() {
        for (boolean closes : new boolean[] {false, true}) {
            for (int moves = 0; moves < 12; moves++) {
                NodeWorld world = new NodeWorld(moves);
                world.foreignWrite(bytes("closed"));
                var wait = untilGone(world);
                world.shake(moves);
                if (closes) {
                    wait.client().clientClosed();
                    assertThat(errorOf(wait.result())).isInstanceOf(ClientClosedException.class);
                } else {
                    assertThat(wait.result().cancel(false)).isTrue();
                }
                world.settle();
                assertThat(wait.side().finished).isTrue();
                assertThat(wait.client().watches).isZero();
            }
        }
    }

    private static boolean opened(Started<CompletableFuture<NodeSnapshot>> wait) {
        return wait.side().finished && errorOf(wait.result()) == null && wait.client().watches == 0;
    }

    private static Throwable errorOf(CompletableFuture<?> result) {
        assertThat(result).isDone();
        return result.handle((value, error) -> error).join();
    }

    /** The condition gets each snapshot, and none after it is met. */
    @Test
    void passesEachSnapshotToTheCondition() {
        NodeWorld world = new NodeWorld(1);
        List<List<String>> seen = new ArrayList<>();
        var wait = clients.start(
                world,
                client -> NodeWatch.awaitChildrenAsync(
                        client,
                        NodeWorld.PATH,
                        snapshot -> seen.add(snapshot.children())
                                && snapshot.children().size() >= 2));
        for (int i = 0; i < 4; i++) {
            world.foreignChildren(List.of("a", "b", "c").subList(0, i));
            world.settle();
        }
        assertThat(seen).containsExactly(List.of(), List.of("a"), List.of("a", "b"));
        assertThat(wait.result().getNow(null).children()).containsExactly("a", "b");
    }

    /** A listener gets each state at most once and in order, and always gets the last one, despite faults. */
    @Test
    void aListenerEndsWithTheLastState() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            List<Long> zxids = new ArrayList<>();
            clients.start(world, client -> NodeWatch.start(client, NodeWorld.PATH, node -> zxids.add(node.mzxid())));
            for (int i = 0; i < 3; i++) {
                world.shake(world.random().nextInt(20));
                world.foreignWrite(bytes("value " + i));
            }
            world.shake(world.random().nextInt(20));
            world.settle();
            assertThat(zxids)
                    .as("seed " + seed)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .endsWith(world.node.mzxid());
        }
    }

    /**
     * A read that takes several requests must be repeated if an event arrives between them, because its result may not
     * show the change.
     */
    @Test
    void aReadOfSeveralRequestsIsRepeatedAfterAnEvent() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("old"));
        List<String> seen = new ArrayList<>();
        NodeWorld.Side side = clients.start(
                        world,
                        client -> NodeWatch.follow(
                                client,
                                NodeWorld.PATH,
                                () -> client.getDataAsync(NodeWorld.PATH)
                                        .thenCompose(first -> client.getChildrenAsync(NodeWorld.PATH)
                                                .thenApply(second -> first.text())),
                                seen::add))
                .side();
        side.roundTrip();
        world.foreignWrite(bytes("new"));
        world.settle();
        assertThat(seen).containsExactly("old", "new");
    }

    /** The client retries after being denied, and logs that only once until it can read the znode. */
    @Test
    void aListenerStaysAfterARefusal() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(NodeWatch.class);
        logger.addAppender(log);
        try {
            NodeWorld world = new NodeWorld(1);
            world.declined = request -> request.op() == Op.READ;
            List<NodeSnapshot> seen = new ArrayList<>();
            NodeWorld.Side side = clients.start(world, client -> NodeWatch.start(client, NodeWorld.PATH, seen::add))
                    .side();
            for (int round = 0; round < 3; round++) {
                side.roundTrip();
                assertThat(log.list).hasSize(1);
                side.pauses.remove().run();
            }
            assertThat(side.attempts).containsExactly(1, 2, 3);
            world.declined = request -> false;
            side.roundTrip();
            assertThat(seen).containsExactly(NodeSnapshot.MISSING);

            world.declined = request -> request.op() == Op.READ;
            side.watcher.run();
            side.roundTrip();
            assertThat(log.list).as("refused anew").hasSize(2);
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aWaitFailsAfterARefusal() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == Op.SYNC_AND_READ;
        var wait = untilGone(world);
        wait.side().roundTrip();
        assertThat(errorOf(wait.result())).isInstanceOf(NoAuthException.class);
        assertThat(wait.side().finished).isTrue();
    }
}

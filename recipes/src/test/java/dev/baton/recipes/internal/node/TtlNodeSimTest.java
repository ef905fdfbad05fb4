package dev.baton.recipes.internal.node;

import static dev.baton.recipes.Seeds.SEEDS;
import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@link TtlNode} under all the faults of {@link NodeWorld}. */
class TtlNodeSimTest {
    @RegisterExtension
    final SimulatedClients clients = new SimulatedClients();

    /**
     * A client that maintains the znode and records its reports: the czxid if the znode is present, or the reason for
     * its absence.
     */
    private final class Keeper implements MaintainedNode.Listener {
        final SimulatedClients.Started<TtlNode> started;
        final NodeWorld.Side side;

        Keeper(NodeWorld world, String data) {
            started = clients.start(
                    world, client -> new TtlNode(client, NodeWorld.PATH, bytes(data), Duration.ofSeconds(1), this));
            side = started.side();
            started.result().start();
        }

        CompletableFuture<Void> setData(String data) {
            started.client().act(() -> {});
            return started.result().updateAsync(bytes(data));
        }

        void refresh() {
            started.client().timeOut();
        }

        @Override
        public void present(long czxid) {
            side.present = true;
            side.reports.add(czxid);
        }

        @Override
        public void absent(Absence reason) {
            side.present = false;
            side.reports.add(reason);
        }
    }

    /**
     * The client must recreate the znode and its child if both are deleted, as if their TTL had expired, or if only the
     * child is.
     */
    @Test
    void theZnodeExistsWhileTheClientKeepsIt() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            Keeper keeper = new Keeper(world, "a");
            world.shake(world.random().nextInt(60));
            var unused = keeper.setData("b");
            world.shake(world.random().nextInt(60));
            if (world.random().nextInt(3) > 0) {
                world.foreignDeleteBelow();
            }
            if (world.below.isEmpty() && world.random().nextBoolean()) {
                world.foreignDelete();
            }
            world.shake(world.random().nextInt(20));
            keeper.refresh();
            world.settle();
            world.require(keeper.side.present, "not present at the end, seed " + seed);
            world.require(NodeWorld.holds(world.node, "b"), "not as wished, seed " + seed);
            world.require(world.node.owner() == 0, "a session owns it, seed " + seed);
            world.require(world.below.containsKey("touch"), "nothing that keeps it, seed " + seed);
        }
    }

    /** A refresh must write only the child znode, which renews its time to live, and not the znode itself. */
    @Test
    void aRefreshWritesOnlyTheChild() {
        NodeWorld world = new NodeWorld(1);
        Keeper keeper = new Keeper(world, "a");
        world.settle();
        NodeSnapshot before = world.node;
        for (int refresh = 1; refresh <= 5; refresh++) {
            int version = world.below.get("touch").version();
            keeper.refresh();
            world.settle();
            assertThat(world.below.get("touch").version()).isEqualTo(version + 1);
        }
        assertThat(world.node).isEqualTo(before);
        assertThat(keeper.side.reports).hasSize(1);
    }

    /** When two clients maintain the same znode, it ends up with the last writer's data, and both stop writing. */
    @Test
    void twoClientsWithOneZnodeDoNotOverwriteEachOtherForEver() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            Keeper first = new Keeper(world, "first");
            world.shake(world.random().nextInt(30));
            Keeper second = new Keeper(world, "second");
            world.shake(world.random().nextInt(60));
            world.settle();
            world.require(first.side.present && second.side.present, "not both, seed " + seed);
            var unused = first.setData("third");
            world.settle();
            world.require(NodeWorld.holds(world.node, "third"), "not as wished last, seed " + seed);
        }
    }

    @Test
    void afterAStopTheZnodeStaysUntilItsTimeIsOver() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            Keeper keeper = new Keeper(world, "a");
            world.shake(world.random().nextInt(40));
            world.settle();
            keeper.started.client().act(() -> {});
            world.require(keeper.started.result().closeAsync().isDone(), "does not close, seed " + seed);
            world.require(keeper.side.finished, "does not finish, seed " + seed);
            world.settle();
            world.require(NodeWorld.holds(world.node, "a"), "gone, seed " + seed);
        }
    }

    /**
     * If the server rejects new data, the znode keeps its old data. If it rejects the creation, the client reports that
     * and retries with increasing backoff.
     */
    @Test
    void aRefusalIsReported() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == Op.CREATE_WITH_TTL;
        Keeper keeper = new Keeper(world, "a");
        for (int i = 0; i < 200; i++) {
            keeper.side.progress();
        }
        assertThat(keeper.side.attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
        assertThat(keeper.side.reports).containsExactly(Absence.REFUSED);
        assertThat(keeper.started.result().established()).isCompletedExceptionally();
        world.declined = request -> request.op() == Op.WRITE && request.data().length > 3;
        world.settle();
        assertThat(keeper.side.present).isTrue();
        CompletableFuture<Void> update = keeper.setData("too much");
        world.settle();
        assertThatThrownBy(() -> update.getNow(null)).hasCauseInstanceOf(NoAuthException.class);
        assertThat(NodeWorld.holds(world.node, "a")).isTrue();
        assertThat(keeper.side.present).isTrue();
    }

    /**
     * If the znode already had the desired data at startup, the client can fall back to that data after a rejected
     * update, although it never wrote it.
     */
    @Test
    void aRefusalDoesNotLoseAnExistingZnode() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("a"));
        world.declined = request -> request.data().length > 3;
        Keeper keeper = new Keeper(world, "a");
        world.settle();
        CompletableFuture<Void> update = keeper.setData("too much");
        world.settle();
        assertThatThrownBy(() -> update.getNow(null)).hasCauseInstanceOf(NoAuthException.class);
        assertThat(keeper.side.present).isTrue();

        world.foreignDelete();
        var unused = keeper.setData("too much again");
        world.settle();
        assertThat(NodeWorld.holds(world.node, "a")).isTrue();
        assertThat(keeper.side.present).isTrue();
    }

    @Test
    void aZnodeThatAnotherClientHasCreatedAgainIsReported() {
        NodeWorld world = new NodeWorld(1);
        Keeper keeper = new Keeper(world, "a");
        world.settle();
        world.node = NodeSnapshot.MISSING; // deleted and recreated before the client notices
        world.foreignWrite(bytes("a"));
        keeper.refresh();
        world.settle();
        assertThat(keeper.side.reports).endsWith(world.node.czxid()).hasSize(2);
    }

    /**
     * An update completes as soon as the znode has its data, even if other clients overwrite it immediately afterwards.
     */
    @Test
    void eachUpdateIsReportedEvenIfOthersWriteAtOnce() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            Keeper keeper = new Keeper(world, "a");
            world.settle();
            CompletableFuture<Void> update = keeper.setData("b");
            boolean had = false;
            for (int i = 0; i < 30; i++) {
                world.shake(1);
                if (NodeWorld.holds(world.node, "b")) {
                    had = true;
                    world.foreignWrite(bytes("x"));
                }
            }
            world.settle();
            world.require(had || NodeWorld.holds(world.node, "b"), "never written, seed " + seed);
            world.require(update.isDone() && !update.isCompletedExceptionally(), "never told, seed " + seed);
        }
    }
}

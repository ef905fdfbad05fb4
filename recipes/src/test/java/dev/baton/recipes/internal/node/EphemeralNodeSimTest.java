package dev.baton.recipes.internal.node;

import static dev.baton.recipes.Seeds.SEEDS;
import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.statemachine.EphemeralNodeMachine;
import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests {@link EphemeralNodeMachine} under all the faults of {@link NodeWorld}. */
class EphemeralNodeSimTest {
    private static Function<NodeCommands, EphemeralNodeMachine> machine(String data, boolean takesOver, boolean brief) {
        return commands -> new EphemeralNodeMachine(commands, NodeWorld.PATH, bytes(data), takesOver, brief);
    }

    @Test
    void theZnodeExistsAfterTheFaultsEnd() {
        int deleted = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(machine("a", false, seed % 2 == 0));
            world.shake(world.random().nextInt(60));
            side.setData("b");
            if (world.random().nextBoolean()) {
                world.foreignDelete();
                deleted++;
            }
            world.shake(world.random().nextInt(60));
            world.settle();
            world.require(side.present, "not present at the end, seed " + seed);
            world.require(world.node.owner() == side.session, "not owned by the session, seed " + seed);
            world.require(NodeWorld.holds(world.node, "b"), "old data, seed " + seed);
        }
        assertThat(deleted).isGreaterThan(SEEDS / 4);
    }

    /**
     * Stopping must leave no znode behind, even if the reply to the create is late or lost. In CURATOR-146, 164 and
     * 181, an old or a wrong registration came back.
     */
    @Test
    void leavesNoNodeBehindWhenStopped() {
        int late = 0;
        // Few seeds have a create that arrives after the stop.
        for (long seed = 0; seed < 5 * SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(machine("a", false, seed % 2 == 0));
            world.shake(world.random().nextInt(40));
            side.stop(null);
            world.shake(world.random().nextInt(40));
            world.settle();
            world.require(side.finished, "never finishes, seed " + seed);
            world.require(!world.node.exists(), "ghost node, seed " + seed);
            late += world.lateServed;
        }
        assertThat(late).isPositive();
    }

    @Test
    void twoMachinesWithOneNameDoNotReplaceEachOtherForEver() {
        int displaced = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side first = world.add(machine("first", true, seed % 3 == 0));
            world.shake(world.random().nextInt(30));
            NodeWorld.Side second = world.add(machine("second", true, false));
            world.shake(world.random().nextInt(80));
            world.settle();
            world.require(first.present != second.present, "both or none present, seed " + seed);
            NodeWorld.Side owner = first.present ? first : second;
            world.require(world.node.owner() == owner.session, "the wrong one says it is present, seed " + seed);
            world.require(first.displaced + second.displaced <= 4, "they fight, seed " + seed);
            displaced += first.displaced + second.displaced;
            owner.stop(null);
            world.settle();
            NodeWorld.Side other = owner == first ? second : first;
            world.require(
                    other.present && world.node.owner() == other.session, "the other waits for ever, seed " + seed);
        }
        assertThat(displaced).isPositive();
    }

    @Test
    void theZnodeOfAnotherClientStaysUnlessTakeoverIsAllowed() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            world.foreignWrite(bytes("a stranger's"));
            NodeWorld.Side side = world.add(machine("a", false, seed % 2 == 0));
            world.shake(world.random().nextInt(60));
            world.settle();
            world.require(!side.present && side.displaced == 0, "took a stranger's node, seed " + seed);
            world.foreignDelete();
            world.settle();
            world.require(side.present, "did not come back, seed " + seed);
        }
    }

    /**
     * Edits by other clients are overwritten by default. If a merge function accepts them, they stay until the caller
     * sets new data.
     */
    @Test
    void anEditStaysIfTheMergerAcceptsIt() {
        int faults = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            boolean allowed = seed % 4 != 0;
            NodeWorld.Side side = world.add(machine("a", true, false));
            side.merger = (own, found) -> allowed ? found : null;
            world.shake(world.random().nextInt(30));
            world.settle();
            for (String edit : new String[] {"edited", "a", "edited"}) {
                world.foreignWrite(bytes(edit));
                world.settle();
                world.require(
                        NodeWorld.holds(world.node, allowed ? edit : "a"),
                        "not as edited to " + edit + ", seed " + seed);
            }
            long session = side.session;
            world.shake(world.random().nextInt(60));
            world.settle();
            faults += side.session == session ? 0 : 1;
            world.require(side.present, "not present after an edit, seed " + seed);
            world.require(NodeWorld.holds(world.node, allowed ? "edited" : "a"), "not as edited, seed " + seed);
            side.setData("b");
            world.settle();
            world.require(NodeWorld.holds(world.node, "b"), "not as wished after an edit, seed " + seed);
        }
        assertThat(faults).isPositive();
    }

    @Test
    void aLateWriteOfAnEarlierSessionIsNotAnEdit() {
        int late = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(machine("a", true, false));
            side.merger = (own, found) -> found;
            world.settle();
            side.setData("b");
            side.breakConnection();
            side.lose();
            side.setData("c");
            for (int steps = world.random().nextInt(12); steps > 0; steps--) {
                side.progress();
            }
            side.serveLate();
            world.settle();
            world.require(NodeWorld.holds(world.node, "c"), "old data, seed " + seed);
            late += world.lateServed;
        }
        assertThat(late).isPositive();
    }

    /** Without faults, watchers always see the final data. With faults, the znode may be deleted before they do. */
    @Test
    void writesTheFinalDataBeforeTheDeletion() {
        int said = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            boolean calm = seed % 2 == 0;
            NodeWorld.Side side = world.add(machine("a", true, false));
            world.shake(world.random().nextInt(40));
            if (calm) {
                world.settle();
                side.setData("never waited for");
            }
            side.stop(bytes("bye"));
            if (!calm) {
                world.shake(world.random().nextInt(40));
            }
            world.settle();
            world.require(side.finished, "never finishes, seed " + seed);
            world.require(!world.node.exists(), "ghost node, seed " + seed);
            world.require(!calm || NodeWorld.holds(world.removed, "bye"), "gone without a word, seed " + seed);
            said += NodeWorld.holds(world.removed, "bye") ? 1 : 0;
        }
        assertThat(said).isGreaterThan(SEEDS / 2);
    }

    /** Retries after a rejection must back off, or many clients that lack permission would overload the servers. */
    @Test
    void aRefusedMachineTriesLessAndLessOften() {
        for (NodeFailure objection : new NodeFailure[] {NodeFailure.REFUSED, NodeFailure.TRANSIENT}) {
            NodeWorld world = new NodeWorld(1);
            world.declined = request -> request.op() == Op.CREATE;
            world.objection = objection;
            NodeWorld.Side side = world.add(machine("a", false, false));
            for (int i = 0; i < 200; i++) {
                side.progress();
            }
            assertThat(side.attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
            assertThat(side.reports)
                    .filteredOn(Absence.REFUSED::equals)
                    .hasSize(objection == NodeFailure.REFUSED ? 1 : 0);
            world.declined = request -> false;
            world.settle();
            assertThat(side.present).isTrue();
        }
    }

    @Test
    void aRefusedWatchIsTriedLessAndLessOften() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == Op.WATCH;
        NodeWorld.Side side = world.add(machine("a", false, false));
        for (int i = 0; i < 200; i++) {
            side.progress();
        }
        assertThat(side.attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
        assertThat(side.present).isTrue();
        assertThat(side.reports).hasSize(1);
    }

    /**
     * After a rejected update, the znode keeps its data. The rejected data is discarded, or it would be rejected again
     * in the next session.
     */
    @Test
    void refusedDataLeaveTheZnodeUnchanged() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            world.declined = request -> request.data().length > 3;
            NodeWorld.Side side = world.add(machine("a", true, seed % 2 == 0));
            world.settle();
            world.shake(world.random().nextInt(20));
            side.setData("too much");
            world.shake(world.random().nextInt(40));
            world.settle();
            world.require(side.present && NodeWorld.holds(world.node, "a"), "not as it was, seed " + seed);
            world.require(
                    side.reports.stream().filter(NodeWorld.DECLINED::equals).count() == 1,
                    "not told once, seed " + seed);
            side.setData("b");
            world.settle();
            world.require(NodeWorld.holds(world.node, "b"), "does not go on, seed " + seed);
        }
    }

    /**
     * Stopping must delete the znode even if the server rejects the request in flight, since that rejection does not
     * mean that the znode is gone.
     */
    @Test
    void aStopDuringARefusalLeavesNoZnode() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            world.declined = request -> request.op() == Op.WRITE && request.data().length > 3
                    || request.op() == Op.WATCH && world.random().nextBoolean();
            NodeWorld.Side side = world.add(machine("a", true, false));
            world.shake(world.random().nextInt(30));
            side.setData("too much");
            world.shake(world.random().nextInt(4));
            side.stop(null);
            world.settle();
            world.require(side.finished, "never finishes, seed " + seed);
            world.require(!world.node.exists(), "left behind, seed " + seed);
        }
    }

    /**
     * The loss of a session must be reported even if the disconnection has already been reported, because the znode may
     * still exist after a mere disconnection.
     */
    @Test
    void reportsALostSessionAfterTheDisconnection() {
        NodeWorld world = new NodeWorld(1);
        NodeWorld.Side side = world.add(machine("a", false, false));
        world.settle();
        side.reports.clear();
        side.breakConnection();
        side.lose();
        world.settle();
        assertThat(side.reports).hasSize(3).startsWith(Absence.SUSPENDED, Absence.SESSION_LOST);
        side.reports.clear();
        side.breakConnection();
        world.settle();
        assertThat(side.reports).hasSize(2).startsWith(Absence.SUSPENDED);
    }
}

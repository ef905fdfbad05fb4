package dev.baton.recipes.internal.node;

import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeEvents;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.internal.statemachine.TtlNodeMachine;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** {@link TtlNodeMachine} with all faults of {@link NodeWorld}. */
class TtlNodeSimTest {
    private static final int SEEDS = Integer.getInteger("baton.recipes.seeds", 250);

    private static Function<NodeCommands, NodeEvents> upkeep(String data) {
        return commands -> new TtlNodeMachine(commands, NodeWorld.PATH, bytes(data), 1_000);
    }

    /** The test deletes both znodes, as after their time to live, or only the child. */
    @Test
    void theZnodeExistsWhileTheMachineRuns() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(upkeep("a"));
            world.shake(world.random().nextInt(60));
            side.setData("b");
            world.shake(world.random().nextInt(60));
            if (world.random().nextInt(3) > 0) {
                world.foreignDeleteBelow();
            }
            if (world.below.isEmpty() && world.random().nextBoolean()) {
                world.foreignDelete();
            }
            world.shake(world.random().nextInt(20));
            side.refresh();
            world.settle();
            world.require(side.present, "not present at the end, seed " + seed);
            world.require(NodeWorld.holds(world.node, "b"), "not as wished, seed " + seed);
            world.require(world.node.owner() == 0, "a session owns it, seed " + seed);
            world.require(world.below.containsKey("touch"), "nothing that keeps it, seed " + seed);
        }
    }

    /** Each refresh writes the child, which renews its time to live, and not the znode. */
    @Test
    void aRefreshWritesOnlyTheChild() {
        NodeWorld world = new NodeWorld(1);
        NodeWorld.Side side = world.add(upkeep("a"));
        world.settle();
        NodeSnapshot before = world.node;
        for (int refresh = 1; refresh <= 5; refresh++) {
            int version = world.below.get("touch").version();
            side.refresh();
            world.settle();
            assertThat(world.below.get("touch").version()).isEqualTo(version + 1);
        }
        assertThat(world.node).isEqualTo(before);
        assertThat(side.reports).hasSize(1);
    }

    /** The znode has the data of the last writer, and both machines stop writing. */
    @Test
    void twoMachinesWithOneZnodeDoNotOverwriteEachOtherForEver() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side first = world.add(upkeep("first"));
            world.shake(world.random().nextInt(30));
            NodeWorld.Side second = world.add(upkeep("second"));
            world.shake(world.random().nextInt(60));
            world.settle();
            world.require(first.present && second.present, "not both, seed " + seed);
            first.setData("third");
            world.settle();
            world.require(NodeWorld.holds(world.node, "third"), "not as wished last, seed " + seed);
        }
    }

    @Test
    void afterAStopTheZnodeStaysUntilItsTimeIsOver() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(upkeep("a"));
            world.shake(world.random().nextInt(40));
            world.settle();
            side.stop(null);
            world.require(side.finished, "does not finish, seed " + seed);
            world.settle();
            world.require(NodeWorld.holds(world.node, "a"), "gone, seed " + seed);
        }
    }

    /**
     * The znode keeps its data. If there never was one, the machine reports the refusal and tries less and less often.
     */
    @Test
    void aRefusalIsReported() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == Op.CREATE_WITH_TTL;
        NodeWorld.Side side = world.add(upkeep("a"));
        for (int i = 0; i < 200; i++) {
            side.progress();
        }
        assertThat(side.attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
        assertThat(side.reports).hasSize(2).endsWith(Absence.REFUSED);
        world.declined = request -> request.op() == Op.WRITE && request.data().length > 3;
        world.settle();
        assertThat(side.present).isTrue();
        side.reports.clear();
        side.setData("too much");
        world.settle();
        assertThat(side.reports).contains(NodeWorld.DECLINED);
        assertThat(NodeWorld.holds(world.node, "a")).isTrue();
        assertThat(side.present).isTrue();
    }

    /** The machine finds the wanted data, so it knows them although it has not written them. */
    @Test
    void aRefusalDoesNotLoseAnExistingZnode() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("a"));
        world.declined = request -> request.data().length > 3;
        NodeWorld.Side side = world.add(upkeep("a"));
        world.settle();
        side.setData("too much");
        world.settle();
        assertThat(side.reports).contains(NodeWorld.DECLINED);
        assertThat(side.present).isTrue();

        world.foreignDelete();
        side.setData("too much again");
        world.settle();
        assertThat(NodeWorld.holds(world.node, "a")).isTrue();
        assertThat(side.present).isTrue();
    }

    @Test
    void aZnodeThatAnotherMachineHasCreatedAgainIsReported() {
        NodeWorld world = new NodeWorld(1);
        NodeWorld.Side side = world.add(upkeep("a"));
        world.settle();
        world.node = NodeSnapshot.MISSING; // before this one looks
        world.foreignWrite(bytes("a"));
        side.refresh();
        world.settle();
        assertThat(side.reports).endsWith(world.node).hasSize(2);
    }

    /** The machine reports an update when the znode has it, even if other clients write before the round ends. */
    @Test
    void eachUpdateIsReportedEvenIfOthersWriteAtOnce() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(upkeep("a"));
            world.settle();
            side.setData("b");
            for (int i = 0; i < 30; i++) {
                world.shake(1);
                if (NodeWorld.holds(world.node, "b")) {
                    world.foreignWrite(bytes("x"));
                }
            }
            world.settle();
            world.require(
                    side.reports.stream()
                            .anyMatch(report -> report instanceof NodeSnapshot there && NodeWorld.holds(there, "b")),
                    "never told, seed " + seed);
        }
    }
}

package dev.baton.recipes.internal.node;

import static dev.baton.recipes.Seeds.SEEDS;
import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.statemachine.EphemeralNodeMachine;
import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link EphemeralNodeMachine#sequential} under all the faults of {@link NodeWorld}, which also checks that no
 * session ever has two znodes.
 */
class SequentialNodeSimTest {
    private static Function<NodeCommands, EphemeralNodeMachine> presence(NodeWorld world, String data) {
        UUID id = new UUID(world.random().nextLong(), world.random().nextLong());
        return commands -> EphemeralNodeMachine.sequential(commands, NodeWorld.PATH + "/name", bytes(data), id);
    }

    private static void requirePresent(NodeWorld world, NodeWorld.Side side, String data, long seed) {
        NodeSnapshot node = world.below.getOrDefault(side.name, NodeSnapshot.MISSING);
        world.require(side.present, "not present, seed " + seed);
        world.require(NodeWorld.holds(node, data), "not as told, seed " + seed);
        world.require(node.owner() == side.session, "not owned by the session, seed " + seed);
    }

    @Test
    void eachMachineHasOneZnodeAfterTheFaultsEnd() {
        int found = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side first = world.add(presence(world, "first"));
            NodeWorld.Side second = world.add(presence(world, "second"));
            world.shake(world.random().nextInt(80));
            first.setData("changed");
            if (world.random().nextBoolean()) {
                world.foreignDeleteBelow();
            }
            world.shake(world.random().nextInt(80));
            world.settle();
            requirePresent(world, first, "changed", seed);
            requirePresent(world, second, "second", seed);
            world.require(world.below.size() == 2, "not one for each: " + world.below + ", seed " + seed);
            found += world.foundByName;
        }
        assertThat(found).as("unknown creations that had been done").isGreaterThan(SEEDS / 100);
    }

    @Test
    void aDeletedZnodeReturnsWithTheSameName() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(presence(world, "a"));
            world.shake(world.random().nextInt(20));
            world.settle();
            String name = side.name;
            for (int round = 0; round < 3; round++) {
                world.foreignDeleteBelow();
                world.shake(world.random().nextInt(20));
                world.settle();
                requirePresent(world, side, "a", seed);
                world.require(side.name.equals(name), "another name than " + name + ", seed " + seed);
            }
        }
    }

    /** Stopping must leave no znode behind, even if the reply to the create is late or lost. */
    @Test
    void leavesNoNodeBehindWhenStopped() {
        int found = 0;
        int late = 0;
        // Few seeds have a create that arrives after the stop.
        for (long seed = 0; seed < 5 * SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(presence(world, "a"));
            world.shake(world.random().nextInt(40));
            int before = world.foundByName;
            side.stop(seed % 2 == 0 ? bytes("bye") : null);
            world.shake(world.random().nextInt(40));
            world.settle();
            world.require(side.finished, "never finishes, seed " + seed);
            world.require(world.below.isEmpty(), "ghost node, seed " + seed);
            found += world.foundByName - before;
            late += world.lateServed;
        }
        assertThat(found).isPositive();
        assertThat(late).isPositive();
    }

    /** Other clients see the znode of the former session or the new one, but never both. */
    @Test
    void aZnodeOfTheFormerSessionIsReplacedInOneTransaction() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            NodeWorld.Side side = world.add(presence(world, "a"));
            world.settle();
            long before = world.below.get(side.name).czxid();
            side.breakConnection();
            side.lose();
            while (!side.present) {
                world.require(world.below.size() == 1, "none or two, seed " + seed);
                side.progress();
            }
            world.require(world.below.size() == 1, "none or two, seed " + seed);
            requirePresent(world, side, "a", seed);
            world.require(world.below.get(side.name).czxid() > before, "the former, seed " + seed);
        }
    }
}

package dev.baton.recipes.internal.statemachine;

import static dev.baton.recipes.internal.statemachine.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link CasLoop} reports the true outcome of each change, with random faults. */
class CasLoopSimTest {
    private static final int SEEDS = Integer.getInteger("baton.recipes.seeds", 250);

    private static byte[] increment(NodeSnapshot present) {
        String text = new String(present.bytes(), StandardCharsets.UTF_8);
        return bytes(String.valueOf((text.isEmpty() ? 0 : Integer.parseInt(text)) + 1));
    }

    @Test
    void aCounterIncludesAllSettledChangesAndAtMostTheUnknownOnes() {
        int unknownInAll = 0;
        int settledInAll = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            List<NodeWorld.Side> sides = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                NodeSnapshot cached = world.random().nextInt(3) == 0 ? world.node : null;
                sides.add(world.add(new CasLoop(CasLoopSimTest::increment, CasLoop.WriteIdentity.AMBIGUOUS, cached)));
                world.shake(world.random().nextInt(25));
            }
            if (world.random().nextInt(4) == 0) {
                sides.get(0).tell(new NodeInput.Stop());
            }
            world.shake(world.random().nextInt(40));
            world.settle();
            int settled = count(sides, NodeNotice.Kind.SETTLED);
            int unknown = count(sides, NodeNotice.Kind.UNKNOWN);
            int value =
                    world.node.exists() ? Integer.parseInt(new String(world.node.bytes(), StandardCharsets.UTF_8)) : 0;
            world.require(sides.stream().allMatch(side -> side.finished), "waits for ever, seed " + seed);
            world.require(
                    settled <= value && value <= settled + unknown,
                    "value " + value + " of " + settled + " settled and " + unknown + " unknown, seed " + seed);
            unknownInAll += unknown;
            settledInAll += settled;
        }
        assertThat(unknownInAll).isPositive();
        assertThat(settledInAll).isGreaterThan(3 * SEEDS);
    }

    /**
     * If no other client writes the same data, the loop recognises a write whose reply was lost, unless a later write
     * has hidden it.
     */
    @Test
    void distinctChangesAreMadeOnceOrNotAtAll() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            List<NodeWorld.Side> sides = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                String token = "<" + i + ">";
                sides.add(world.add(new CasLoop(
                        snapshot -> bytes(new String(snapshot.bytes(), StandardCharsets.UTF_8) + token),
                        CasLoop.WriteIdentity.DISTINCT,
                        null)));
                world.shake(world.random().nextInt(25));
            }
            world.shake(world.random().nextInt(40));
            world.settle();
            String text = new String(world.node.bytes(), StandardCharsets.UTF_8);
            for (int i = 0; i < 3; i++) {
                int times = text.split("<" + i + ">", -1).length - 1;
                NodeNotice.Kind end = end(sides.get(i));
                world.require(
                        end == NodeNotice.Kind.SETTLED ? times == 1 : times <= 1,
                        "change " + i + " was made " + times + " times, told " + end + ", seed " + seed);
            }
        }
    }

    @Test
    void repeatableChangesNeverEndUnknown() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            List<NodeWorld.Side> sides = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                String value = "value " + i;
                sides.add(world.add(new CasLoop(snapshot -> bytes(value), CasLoop.WriteIdentity.REPEATABLE, null)));
                world.shake(world.random().nextInt(25));
            }
            world.settle();
            world.require(count(sides, NodeNotice.Kind.SETTLED) == 3, "not all settled, seed " + seed);
        }
    }

    @Test
    void aChangeThatReturnsNullWritesNothing() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("as it is"));
        NodeSnapshot before = world.node;
        NodeWorld.Side side = world.add(new CasLoop(snapshot -> null, CasLoop.WriteIdentity.AMBIGUOUS, null));
        world.settle();
        assertThat(side.notices).containsExactly(new NodeNotice.Settled(before, before, false));
        assertThat(world.node).isEqualTo(before);
    }

    /** A write that must fail costs all clients a sync of the server's log, so the loop never writes on a guess. */
    @Test
    void afterAConflictItWritesOnlyAfterAConfirmedRead() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("1"));
        NodeSnapshot stale = world.node;
        world.foreignWrite(bytes("2"));
        CasLoop loop = new CasLoop(CasLoopSimTest::increment, CasLoop.WriteIdentity.AMBIGUOUS, stale);
        assertThat(step(loop, new NodeInput.SessionUp(1))).isEmpty();
        var guess = (NodeOutput.Write) step(loop, new NodeInput.Start()).get(0);

        List<NodeOutput> afterOne = step(loop, new NodeInput.Failed(guess.ticket(), NodeFailure.CONFLICT));
        assertThat(afterOne).containsExactly(new NodeOutput.Read(guess.ticket() + 1, NodeOutput.Form.DATA, true));
        List<NodeOutput> again = step(loop, new NodeInput.Seen(guess.ticket() + 1, world.node));
        assertThat(again).hasSize(1);
        var second = (NodeOutput.Write) again.get(0);
        assertThat(second.version()).isEqualTo(world.node.version());
        assertThat(second.data()).isEqualTo(bytes("3"));

        List<NodeOutput> afterTwo = step(loop, new NodeInput.Failed(second.ticket(), NodeFailure.CONFLICT));
        assertThat(afterTwo).containsExactly(new NodeOutput.Pause(second.ticket() + 1, 1, true));
        assertThat(step(loop, new NodeInput.PauseOver(second.ticket() + 1)))
                .containsExactly(new NodeOutput.Read(second.ticket() + 2, NodeOutput.Form.DATA, true));
    }

    @Test
    void aThrottledLoopTriesLessAndLessOften() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == NodeWorld.Op.CREATE_PERSISTENT;
        world.objection = NodeFailure.TRANSIENT;
        NodeWorld.Side side = world.add(new CasLoop(CasLoopSimTest::increment, CasLoop.WriteIdentity.AMBIGUOUS, null));
        for (int i = 0; i < 100; i++) {
            side.progress();
        }
        assertThat(side.attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
        world.declined = request -> false;
        world.settle();
        assertThat(end(side)).isEqualTo(NodeNotice.Kind.SETTLED);
    }

    private static List<NodeOutput> step(CasLoop loop, NodeInput input) {
        List<NodeOutput> out = new ArrayList<>();
        loop.step(input, out);
        return out;
    }

    private static NodeNotice.Kind end(NodeWorld.Side side) {
        assertThat(side.notices).hasSize(1);
        return side.notices.get(0).kind();
    }

    private static int count(List<NodeWorld.Side> sides, NodeNotice.Kind kind) {
        return (int) sides.stream().filter(side -> end(side) == kind).count();
    }
}

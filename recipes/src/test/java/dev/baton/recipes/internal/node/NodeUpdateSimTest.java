package dev.baton.recipes.internal.node;

import static dev.baton.recipes.Seeds.SEEDS;
import static dev.baton.recipes.internal.node.NodeWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.recipes.internal.node.NodeUpdate.Result;
import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.node.SimulatedClients.Started;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that {@link NodeUpdate} reports the true outcome of each change under random faults. */
class NodeUpdateSimTest {
    @RegisterExtension
    final SimulatedClients clients = new SimulatedClients();

    private enum End {
        SETTLED,
        UNKNOWN,
        FAILED
    }

    private Started<CompletableFuture<Result>> start(NodeWorld world, NodeUpdate.Change change) {
        return clients.start(
                world, client -> NodeUpdate.runAsync(client, "test", NodeWorld.PATH, change, Duration.ofSeconds(1)));
    }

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
            List<Started<CompletableFuture<Result>>> sides = new ArrayList<>();
            for (int i = 0; i < 4; i++) {

                sides.add(start(world, NodeUpdateSimTest::increment));
                world.shake(world.random().nextInt(25));
            }
            if (world.random().nextInt(4) == 0) {
                sides.get(0).client().timeOut();
            }
            world.shake(world.random().nextInt(40));
            world.settle();
            int settled = count(sides, End.SETTLED);
            int unknown = count(sides, End.UNKNOWN);
            int value =
                    world.node.exists() ? Integer.parseInt(new String(world.node.bytes(), StandardCharsets.UTF_8)) : 0;
            world.require(sides.stream().allMatch(side -> side.side().finished), "waits for ever, seed " + seed);
            world.require(
                    settled <= value && value <= settled + unknown,
                    "value " + value + " of " + settled + " settled and " + unknown + " unknown, seed " + seed);
            unknownInAll += unknown;
            settledInAll += settled;
        }
        assertThat(unknownInAll).isPositive();
        assertThat(settledInAll).isGreaterThan(3 * SEEDS);
    }

    @Test
    void distinctChangesAreMadeOnceOrNotAtAll() {
        for (long seed = 0; seed < SEEDS; seed++) {
            NodeWorld world = new NodeWorld(seed);
            List<Started<CompletableFuture<Result>>> sides = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                String token = "<" + i + ">";
                sides.add(start(
                        world, snapshot -> bytes(new String(snapshot.bytes(), StandardCharsets.UTF_8) + token)));
                world.shake(world.random().nextInt(25));
            }
            world.shake(world.random().nextInt(40));
            world.settle();
            String text = new String(world.node.bytes(), StandardCharsets.UTF_8);
            for (int i = 0; i < 3; i++) {
                int times = text.split("<" + i + ">", -1).length - 1;
                End end = end(sides.get(i));
                world.require(
                        end == End.SETTLED ? times == 1 : times <= 1,
                        "change " + i + " was made " + times + " times, told " + end + ", seed " + seed);
            }
        }
    }

    @Test
    void aChangeThatReturnsNullWritesNothing() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("as it is"));
        NodeSnapshot before = world.node;
        var update = start(world, snapshot -> null);
        world.settle();
        assertThat(update.result()).isCompletedWithValue(new Result(before, false));
        assertThat(world.node).isEqualTo(before);
    }

    /**
     * Even a failing write costs the server a log sync that delays all clients, so the update never writes
     * speculatively.
     */
    @Test
    void afterAConflictItWritesOnlyAfterAConfirmedRead() {
        NodeWorld world = new NodeWorld(1);
        world.foreignWrite(bytes("1"));
        NodeWorld.Side side = start(world, NodeUpdateSimTest::increment).side();
        assertThat(side.requests).extracting(NodeWorld.Request::op).containsExactly(Op.SYNC_AND_READ);
        side.roundTrip();
        world.foreignWrite(bytes("2"));
        assertThat(side.requests).extracting(NodeWorld.Request::op).containsExactly(Op.WRITE);

        side.roundTrip();
        assertThat(side.requests).extracting(NodeWorld.Request::op).containsExactly(Op.SYNC_AND_READ);
        side.roundTrip();
        assertThat(side.requests).hasSize(1);
        assertThat(side.requests.peek().version()).isEqualTo(world.node.version());
        assertThat(side.requests.peek().data()).isEqualTo(bytes("3"));

        world.foreignWrite(bytes("3"));
        side.roundTrip();
        assertThat(side.requests).isEmpty();
        assertThat(side.attempts).containsExactly(SimulatedClients.CONTENTION);
        side.pauses.remove().run();
        assertThat(side.requests).extracting(NodeWorld.Request::op).containsExactly(Op.SYNC_AND_READ);
    }

    @Test
    void paysForAQuorumOnlyIfItDoesNotWrite() {
        NodeWorld world = new NodeWorld(1);
        var writes = start(world, NodeUpdateSimTest::increment);
        var keeps = start(world, snapshot -> null);
        world.settle();
        assertThat(writes.client().quorumSyncs).isZero();
        assertThat(keeps.client().quorumSyncs).isOne();
    }

    /** A read without a sync can be stale, so it must not be the basis for skipping a write. */
    @Test
    void leavesTheZnodeAsItIsOnlyAfterASync() {
        NodeWorld world = new NodeWorld(1);
        var update = start(world, snapshot -> null);
        assertThat(update.side().requests).extracting(NodeWorld.Request::op).containsExactly(Op.SYNC_AND_READ);
    }

    @Test
    void aTimeoutHasAnUnknownOutcomeOnlyDuringAWrite() {
        NodeWorld world = new NodeWorld(1);
        var reading = start(world, NodeUpdateSimTest::increment);
        var writing = start(world, NodeUpdateSimTest::increment);
        writing.side().roundTrip();
        reading.client().timeOut();
        writing.client().timeOut();
        assertThat(errorOf(reading)).isInstanceOf(DeadlineExceededException.class);
        assertThat(errorOf(writing)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aThrottledUpdateTriesLessAndLessOften() {
        NodeWorld world = new NodeWorld(1);
        world.declined = request -> request.op() == Op.CREATE_PERSISTENT;
        world.objection = NodeFailure.TRANSIENT;
        var update = start(world, NodeUpdateSimTest::increment);
        for (int i = 0; i < 100; i++) {
            update.side().progress();
        }
        assertThat(update.side().attempts).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
        world.declined = request -> false;
        world.settle();
        assertThat(end(update)).isEqualTo(End.SETTLED);
    }

    private static Throwable errorOf(Started<CompletableFuture<Result>> update) {
        assertThat(update.result()).isDone();
        return update.result().handle((result, error) -> error).join();
    }

    private static End end(Started<CompletableFuture<Result>> update) {
        Throwable error = errorOf(update);
        if (error == null) {
            return End.SETTLED;
        }
        assertThat(error).isInstanceOfAny(OutcomeUnknownException.class, DeadlineExceededException.class);
        return error instanceof OutcomeUnknownException ? End.UNKNOWN : End.FAILED;
    }

    private static int count(List<Started<CompletableFuture<Result>>> sides, End kind) {
        return (int) sides.stream().filter(side -> end(side) == kind).count();
    }
}

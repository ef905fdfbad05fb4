package dev.baton.server;

import static org.awaitility.Awaitility.await;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests changing the member lists in the configuration files, by restarting the members one by one while clients write.
 * No acknowledged write may be lost.
 */
@Timeout(300)
@Order(1) // This class takes the longest, so it starts first.
@Tag("extended")
class RollingListChangeTest {
    private static final long[] THREE = {1, 2, 3};
    private static final long[] FIVE = {1, 2, 3, 4, 5};

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;
    private EnsembleWriters writers;

    @BeforeEach
    void begin() {
        ensemble = new ChangingEnsemble(dir);
        writers = new EnsembleWriters(ensemble);
    }

    @AfterEach
    void end() throws InterruptedException {
        writers.stop();
        ensemble.close();
    }

    private void start(long... ids) {
        for (long id : ids) {
            ensemble.start(id, ids);
        }
        ensemble.awaitServing(ids);
        for (long id : ids) {
            writers.writeThrough(id);
        }
    }

    private void restartOneByOne(List<Long> order, long... listed) {
        for (long id : order) {
            ensemble.stop(id);
            ensemble.start(id, listed);
            ensemble.awaitServing(id);
            writers.awaitProgress();
        }
    }

    private void nothingIsLost(long... members) throws InterruptedException {
        ensemble.awaitServing(members);
        writers.awaitProgress();
        writers.stop();
        for (long id : members) {
            writers.assertNothingLost(id);
        }
    }

    private List<Long> withLeaderLast(long leader) {
        List<Long> order = new ArrayList<>(List.of(1L, 2L, 3L));
        order.remove(leader);
        order.add(leader);
        return order;
    }

    @Test
    void fromThreeToFiveWithTheLeaderLast() throws Exception {
        start(THREE);
        ensemble.start(4, FIVE);
        ensemble.start(5, FIVE);
        ensemble.awaitServing(4, 5);
        restartOneByOne(withLeaderLast(ensemble.awaitServing(THREE)), FIVE);
        nothingIsLost(FIVE);
    }

    @Test
    void fromThreeToFiveWithTheLeaderFirst() throws Exception {
        start(THREE);
        List<Long> order = withLeaderLast(ensemble.awaitServing(THREE));
        Collections.reverse(order);
        ensemble.start(4, FIVE);
        ensemble.start(5, FIVE);
        restartOneByOne(order, FIVE);
        nothingIsLost(FIVE);
    }

    /**
     * Returns the seeds for the restart order: one in which an old member starts first, and one in which a new member
     * does. {@code -Dbaton.full=true} runs six.
     */
    static LongStream orders() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("baton.full") ? 6 : 2);
    }

    /** The members restart in any order, without waiting for each other. */
    @ParameterizedTest
    @MethodSource("orders")
    void fromThreeToFiveInAnyOrderWithoutWaiting(long seed) throws Exception {
        start(THREE);
        List<Long> order = new ArrayList<>(List.of(1L, 2L, 3L, 4L, 5L));
        Collections.shuffle(order, new Random(seed));
        for (long id : order) {
            if (id <= THREE.length) {
                ensemble.stop(id);
            }
            ensemble.start(id, FIVE);
        }
        nothingIsLost(FIVE);
    }

    @Test
    void fromFiveToThree() throws Exception {
        start(FIVE);
        restartOneByOne(withLeaderLast(3), THREE);
        ensemble.stop(4, 5);
        nothingIsLost(THREE);
    }

    @Test
    void aMemberIsReplacedByOneWithALargeNumber() throws Exception {
        start(THREE);
        ensemble.stop(3);
        long[] replaced = {1, 2, 1004};
        ensemble.start(1004, replaced);
        restartOneByOne(List.of(1L, 2L), replaced);
        nothingIsLost(replaced);
    }

    /** Two of three members are lost forever, so the former list has no quorum. */
    @Test
    void anOperatorCanForceANewList() throws Exception {
        start(THREE);
        writers.awaitProgress();
        writers.stop();
        // Member 1 is a follower and may lag, so make sure that it has all writes before the others stop.
        writers.assertNothingLost(1);
        ensemble.stop(THREE);
        long[] replaced = {1, 4, 5};
        for (long id : replaced) {
            ensemble.start(id, replaced);
        }
        await().during(Duration.ofSeconds(4))
                .atMost(ChangingEnsemble.LIMIT)
                .until(() -> !ensemble.server(1).status().isServing());
        ensemble.stop(1);
        ensemble.start(1, ensemble.list(replaced), options -> options.with(OptionTable.FORCE_MEMBERS, true));
        ensemble.awaitServing(replaced);
        writers.assertNothingLost(5);
        ensemble.stop(1);
        ensemble.start(1, replaced);
        ensemble.awaitServing(replaced);
    }

    /**
     * The membership is first changed by reconfiguration. Edited files then replace one member, which never returns,
     * and reconfiguration is allowed again afterwards.
     */
    @Test
    void aListOfFilesStaysInForceWhenTransactionsMayChangeItAgain() throws Exception {
        UnaryOperator<ServerOptions> dynamic = options -> options.with(OptionTable.RECONFIG_ENABLED, true);
        startDynamic(THREE);
        ensemble.stop(THREE);
        long[] replaced = {1, 4, 5};
        EnsembleConfig list = ensemble.list(replaced);
        for (long id : replaced) {
            ensemble.start(id, list, options -> options.with(OptionTable.FORCE_MEMBERS, true));
        }
        ensemble.awaitServing(replaced);
        for (int round = 0; round < 2; round++) {
            ensemble.stop(replaced);
            for (long id : replaced) {
                ensemble.start(id, list, dynamic);
            }
            ensemble.awaitServing(replaced);
        }
        writers.assertNothingLost(5);
    }

    /**
     * Two of three members are lost forever, and the operator forces a new list without disabling
     * {@code reconfigEnabled}.
     */
    @Test
    void anOperatorCanForceANewListWhereTransactionsChangeIt() throws Exception {
        startDynamic(THREE);
        ensemble.stop(THREE);
        long[] replaced = {1, 4, 5};
        EnsembleConfig list = ensemble.list(replaced);
        ensemble.start(
                1,
                list,
                options -> options.with(OptionTable.RECONFIG_ENABLED, true).with(OptionTable.FORCE_MEMBERS, true));
        ensemble.start(4, list, options -> options.with(OptionTable.RECONFIG_ENABLED, true));
        ensemble.start(5, list, options -> options.with(OptionTable.RECONFIG_ENABLED, true));
        ensemble.awaitServing(replaced);
        writers.assertNothingLost(5);
        ensemble.stop(1);
        ensemble.start(1, list, options -> options.with(OptionTable.RECONFIG_ENABLED, true));
        ensemble.awaitServing(replaced);
    }

    /** Starts members with dynamic reconfiguration enabled, and stops the writers after a few writes. */
    private void startDynamic(long... ids) throws InterruptedException {
        for (long id : ids) {
            ensemble.start(id, ensemble.list(ids), options -> options.with(OptionTable.RECONFIG_ENABLED, true));
        }
        ensemble.awaitServing(ids);
        writers.writeThrough(ids[0]);
        writers.awaitProgress();
        writers.stop();
    }

    /**
     * Only the moved member's own file has its new address. The others must still reach it, even if it becomes the
     * leader.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aMemberThatHasMovedRejoins(long moved) throws Exception {
        start(THREE);
        ensemble.stop(moved);
        ensemble.move(moved);
        ensemble.start(moved, THREE);
        ensemble.awaitServing(THREE);
        writers.stop();
        for (long other : THREE) {
            if (other != moved) {
                ensemble.stop(other);
                ensemble.awaitServing(moved);
                ensemble.startWithFormerList(other);
                ensemble.awaitServing(THREE);
            }
        }
        writers.assertNothingLost(moved);
    }

    /**
     * Only the new members 4 and 5 and one old member are running. They must not elect a leader, because the other old
     * members could be committing writes without them.
     */
    @Test
    void aMajorityOfOnlyTheNewListElectsNoLeader() throws Exception {
        start(THREE);
        writers.awaitProgress();
        ensemble.start(4, FIVE);
        ensemble.start(5, FIVE);
        ensemble.awaitServing(4, 5);
        writers.stop();
        ensemble.stop(1, 2, 3);
        ensemble.start(1, FIVE);
        await().during(Duration.ofSeconds(4))
                .atMost(ChangingEnsemble.LIMIT)
                .until(() -> !ensemble.server(1).status().isServing());
        ensemble.start(2, FIVE);
        ensemble.awaitServing(1, 2, 4, 5);
        writers.assertNothingLost(4);
    }
}

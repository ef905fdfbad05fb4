package dev.baton.recipes.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.statemachine.ContentionWorld.Move;
import dev.baton.recipes.internal.statemachine.ContentionWorld.Rules;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests every interleaving of requests, replies, events and a limited number of faults among a few participants. In
 * every reachable state there is at most one holder, and holders follow each other in token order. In every terminal
 * state, each participant has a result and no znode is left. This rules out lost events, which would leave a
 * participant waiting in a terminal state.
 *
 * <p>The asserted state counts are lower bounds, which show that the search went as far as expected.
 * {@code -Dbaton.full=true} also searches larger models.
 */
@Order(1) // This class takes the longest, so it starts first.
@Execution(ExecutionMode.CONCURRENT)
class ContentionInterleavingsTest {
    private static final String FULL = "baton.full";

    /**
     * The number of participants into which faults are injected. One is normally enough, because faults in another,
     * identical participant would only yield symmetric histories.
     */
    private static final int FAULTY = Boolean.getBoolean(FULL) ? 2 : 1;

    @Test
    void fourParticipantsWithoutFaults() {
        assertThat(Interleavings.explore(Rules.mutex(4), 0, true, 0, EnumSet.noneOf(Move.class)))
                .isGreaterThan(2_000);
    }

    @Test
    @Tag("extended")
    void threeParticipantsOneOfWhichVanishes() {
        assertThat(Interleavings.explore(Rules.mutex(3), 1, true, 1, EnumSet.of(Move.GIVE_UP)))
                .isGreaterThan(8_000);
    }

    @Test
    void twoParticipantsWithOneFaultOfAnyKind() {
        assertThat(Interleavings.explore(Rules.mutex(2), 2, true, 1, EnumSet.allOf(Move.class)))
                .isGreaterThan(50_000);
    }

    @Test
    void oneParticipantWithSeveralFaultsOfAnyKind() {
        int faults = Boolean.getBoolean(FULL) ? 3 : 2;
        assertThat(Interleavings.explore(Rules.mutex(1), 1, true, faults, EnumSet.allOf(Move.class)))
                .isGreaterThan(1_000);
    }

    /** CURATOR-211 and python-zk/kazoo#650: readers miscounted, or blocked writers forever. */
    @Test
    void readersAndWritersWithoutFaults() {
        for (String letters : List.of("WRW", "RWR", "RRW", "WRR", "WWR", "RWRR")) {
            assertThat(Interleavings.explore(Rules.readWrite(letters), 0, true, 0, EnumSet.noneOf(Move.class)))
                    .isGreaterThan(100);
        }
    }

    /** In python-zk/kazoo#430 and #650, readers and writers, or non-blocking attempts, blocked each other. */
    @Test
    @Tag("extended")
    void aReaderAndAWriterWithOneFaultOfAnyKind() {
        assertThat(Interleavings.explore(Rules.readWrite("RW"), 2, true, 1, EnumSet.allOf(Move.class)))
                .isGreaterThan(10_000);
    }

    /** CURATOR-621: the writers behind a downgraded writer did not see it. */
    @Test
    void aWriterBecomesAReaderWhileOthersWait() {
        for (String letters : List.of("WW", "WR", "WWR", "WRW")) {
            assertThat(Interleavings.explore(Rules.readWrite(letters), 1, true, 1, EnumSet.of(Move.DOWNGRADE)))
                    .isGreaterThan(100);
        }
    }

    @Test
    void limitedHolders() {
        assertThat(Interleavings.explore(Rules.limited(3, 2), 0, true, 0, EnumSet.noneOf(Move.class)))
                .isGreaterThan(300);
        assertThat(Interleavings.explore(Rules.limited(3, 1), 1, true, 1, EnumSet.of(Move.GIVE_UP)))
                .isGreaterThan(1_000);
    }

    @Test
    @Tag("extended")
    void limitedHoldersWithOneFaultOfAnyKind() {
        assertThat(Interleavings.explore(Rules.limited(2, 1), FAULTY, true, 1, EnumSet.allOf(Move.class)))
                .isGreaterThan(10_000);
    }

    @Test
    void twoParticipantsThatDoNotWaitWithOneFaultOfAnyKind() {
        assertThat(Interleavings.explore(Rules.mutex(2), FAULTY, false, 1, EnumSet.allOf(Move.class)))
                .isGreaterThan(10_000);
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void fourParticipantsOneOfWhichVanishes() {
        assertThat(Interleavings.explore(Rules.mutex(4), 1, true, 1, EnumSet.of(Move.GIVE_UP)))
                .isGreaterThan(80_000);
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void threeParticipantsOneOfWhichLosesItsConnection() {
        assertThat(Interleavings.explore(Rules.mutex(3), 1, true, 1, EnumSet.of(Move.BREAK)))
                .isGreaterThan(80_000);
    }
}

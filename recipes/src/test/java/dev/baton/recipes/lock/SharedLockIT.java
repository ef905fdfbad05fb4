package dev.baton.recipes.lock;

import static dev.baton.recipes.lock.RaceParticipant.BATON;
import static dev.baton.recipes.lock.RaceParticipant.CURATOR;
import static dev.baton.recipes.lock.RaceParticipant.KAZOO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.lock.FencedLedger.Entry;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests clients of Baton, Curator and kazoo that compete for one path with shared layouts, under the faults of a {@link
 * MixedClientRace}.
 */
@Timeout(SharedLockIT.LONG_VARIANT_SECONDS)
@Order(1) // This class takes the longest, so it starts first.
@Tag("extended")
class SharedLockIT {
    /** The test timeout, long enough for a run with {@code -Dbaton.lock.holders=10000}. */
    static final int LONG_VARIANT_SECONDS = 1_200;

    private static final int LIMIT = 2;

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    private final String path = "/shared-" + UUID.randomUUID();

    @AfterAll
    static void endThreads() {
        THREADS.shutdownNow();
    }

    private static List<RaceParticipant.Entry> twoOfEach(RaceParticipant.Entry one, RaceParticipant.Entry other) {
        return List.of(one, other, one, other);
    }

    /** Runs a race, checks that it had no illegitimate holders, and returns its ledger. */
    private static FencedLedger race(
            BackEnd on, int limit, List<RaceParticipant.Entry> entries, TestReporter reporter, String... paths)
            throws Exception {
        long start = System.nanoTime();
        int holders = Integer.getInteger("baton.lock.holders", 101);
        // In a short race each fault happens once. In a long race the faults must not take most of the time.
        int holdersPerFault = holders > 1_000 ? 40 : holders / 10;
        FencedLedger ledger = new FencedLedger(limit);
        try (MixedClientRace race = new MixedClientRace(on, ledger, holders, holdersPerFault, entries)) {
            race.run();
            reporter.publishEntry(
                    "race on " + on,
                    ledger.size() + " holders, " + race.faults() + ", refused " + race.refused() + ", "
                            + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) + " ms");
            assertThat(race.refused()).isEmpty();
            assertThat(ledger.size()).isGreaterThanOrEqualTo(holders);
            for (String path : paths) {
                race.awaitEmpty(path);
            }
        }
        return ledger;
    }

    private static void assertTurns(FencedLedger ledger, String one, String other) {
        assertThat(ledger.handOvers(one, other)).isGreaterThan(ledger.size() / 10);
        assertThat(ledger.handOvers(other, one)).isGreaterThan(ledger.size() / 10);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void mutexesExcludeEachOther(BackEnd kind, TestReporter reporter) throws Exception {
        var entries = twoOfEach(BatonRaceParticipant.mutex(path), CuratorRaceParticipant.mutex(path));
        assertTurns(race(kind, 1, entries, reporter, path), BATON, CURATOR);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void kazoosLocksAndOursExcludeEachOther(BackEnd kind, TestReporter reporter) throws Exception {
        var entries = twoOfEach(
                BatonRaceParticipant.mutex(path, LockOptions.Layout.KAZOO), CuratorRaceParticipant.kazoosLock(path));
        assertTurns(race(kind, 1, entries, reporter, path), BATON, KAZOO);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void writersAreAlone(BackEnd kind, TestReporter reporter) throws Exception {
        var entries = twoOfEach(BatonRaceParticipant.readWriteLock(path), CuratorRaceParticipant.readWriteLock(path));
        FencedLedger ledger = race(kind, entries.size(), entries, reporter, path);
        assertTurns(ledger, BATON, CURATOR);
        assertThat(ledger.insideMax()).as("readers at a time").isGreaterThan(1);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void noMorePermitsAreTakenThanTheLimit(BackEnd kind, TestReporter reporter) throws Exception {
        var entries =
                twoOfEach(BatonRaceParticipant.semaphore(path, LIMIT), CuratorRaceParticipant.semaphore(path, LIMIT));
        FencedLedger ledger = race(kind, LIMIT, entries, reporter, path + "/leases", path + "/locks");
        assertTurns(ledger, BATON, CURATOR);
        assertThat(ledger.insideMax()).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void latchesElectOneLeader(BackEnd kind, TestReporter reporter) throws Exception {
        var entries = twoOfEach(BatonRaceParticipant.latch(path), CuratorRaceParticipant.latch(path));
        assertTurns(race(kind, 1, entries, reporter, path), BATON, CURATOR);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void selectorsElectOneLeader(BackEnd kind, TestReporter reporter) throws Exception {
        var entries =
                twoOfEach(BatonRaceParticipant.selector(path, THREADS), CuratorRaceParticipant.selector(path, THREADS));
        assertTurns(race(kind, 1, entries, reporter), BATON, CURATOR);
    }

    /** Proves that a race can detect a violation, by granting two permits where only one holder is allowed. */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void theRaceReportsTwoHoldersAtATime(BackEnd kind) throws Exception {
        List<RaceParticipant.Entry> entries =
                twoOfEach(BatonRaceParticipant.semaphore(path, LIMIT), BatonRaceParticipant.semaphore(path, LIMIT));
        try (MixedClientRace race = new MixedClientRace(kind, new FencedLedger(1), 60, Integer.MAX_VALUE, entries)) {
            race.run();
            assertThat(race.refused()).containsOnlyKeys(BATON);
            assertThat(race.refused().get(BATON)).first().asString().contains("still held");
        }
    }

    /** Proves that the ledger can reject a token. */
    @Test
    void theLedgerRejectsOldTokens() {
        FencedLedger ledger = new FencedLedger(1);
        Entry old = new Entry(BATON, 5, true);
        Entry newer = new Entry(CURATOR, 7, true);
        assertThat(ledger.enter(old)).isNull();
        assertThat(ledger.enter(newer)).isNull();
        assertThat(ledger.leave(old)).isEqualTo(newer);
        assertThat(ledger.enter(new Entry(BATON, 6, true))).isEqualTo(newer);
        assertThat(ledger.leave(newer)).isNull();
    }

    @Test
    void theLedgerRejectsAHolderAboveTheLimit() {
        FencedLedger ledger = new FencedLedger(2);
        List<Entry> sharing =
                List.of(new Entry(BATON, 5, false), new Entry(BATON, 3, false), new Entry(CURATOR, 4, false));
        sharing.forEach(entry -> assertThat(ledger.enter(entry)).isNull());
        assertThat(ledger.leave(sharing.get(1))).isEqualTo(sharing.get(2));
        Entry writer = new Entry(CURATOR, 8, true);
        assertThat(ledger.enter(writer)).isNull();
        assertThat(ledger.leave(sharing.get(0))).isEqualTo(writer);
        assertThat(ledger.enter(new Entry(BATON, 7, false))).isEqualTo(writer);
        assertThat(ledger.enter(new Entry(BATON, 9, false))).isNull();
        assertThat(ledger.leave(writer)).isNotNull();
    }
}

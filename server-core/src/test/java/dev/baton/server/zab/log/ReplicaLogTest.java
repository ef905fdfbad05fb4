package dev.baton.server.zab.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReplicaLogTest {
    private static final long E1 = Zxid.start(1);
    private static final long E2 = Zxid.start(2);

    @Test
    void anEntryIsAppliedOnceItIsCommittedAlthoughTheOwnDiskIsLate() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 100, 1 << 20);
        log.append(entry(E1 + 1), 1);
        log.append(entry(E1 + 2), 2);
        assertThat(log.takeApplicable()).isNull();
        log.commit(E1 + 1);
        assertThat(log.takeApplicable().zxid()).isEqualTo(E1 + 1);
        assertThat(log.takeApplicable()).isNull();
        log.verify();
    }

    /**
     * Entries must not be applied while the storage rebuilds the tree, because the old tree is then discarded along
     * with anything applied to it.
     */
    @Test
    void nothingIsAppliedWhileTheTreeIsMadeAnew() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 100, 1 << 20);
        log.reset(E1 + 5, 1);
        log.append(entry(E1 + 6), 2);
        log.commit(E1 + 6);
        assertThat(log.takeApplicable()).isNull();
        log.persistedUpTo(1);
        assertThat(log.takeApplicable().zxid()).isEqualTo(E1 + 6);
        log.verify();
    }

    /** Learners get entries that were evicted from the in-memory window from the log on disk. */
    @Test
    void theWindowKeepsWhatTheDiskDoesNotHave() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 2, 1 << 20);
        for (int i = 1; i <= 5; i++) {
            log.append(entry(E1 + i), i);
            log.commit(E1 + i);
            log.takeApplicable();
        }
        assertThat(log.windowFloor()).isZero();
        log.persistedUpTo(5);
        log.append(entry(E1 + 6), 6);
        assertThat(log.windowFloor()).isEqualTo(E1 + 4);
        log.verify();
    }

    @Test
    void theBacklogIsWhatWaitsForTheDisk() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 2, 1 << 20);
        byte[] large = new byte[1 << 20];
        int full = (int) (ReplicaLog.BACKLOG_BYTES_MAX / large.length);
        for (int i = 1; i <= full; i++) {
            assertThat(log.isBacklogFull()).isFalse();
            log.append(new LogEntry(E1 + i, large), i);
        }
        assertThat(log.isBacklogFull()).isTrue();
        log.persistedUpTo(1);
        assertThat(log.isBacklogFull()).isFalse();
        log.append(new LogEntry(E1 + full + 1, large), full + 1);
        log.truncate(E1 + full - 1, full + 2);
        assertThat(log.isBacklogFull()).isFalse();
    }

    /** A proposal that would leave a gap must not enter the log. */
    @Test
    void zk4925_aGapIsRefused() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(E1 + 5), 100, 1 << 20);
        assertThatThrownBy(() -> log.append(entry(E1 + 7), 1)).isInstanceOf(InvariantViolationException.class);
        assertThatThrownBy(() -> log.append(entry(E2 + 2), 1)).isInstanceOf(InvariantViolationException.class);
        assertThatThrownBy(() -> log.append(entry(E1 + 5), 1)).isInstanceOf(InvariantViolationException.class);
        log.append(entry(E2 + 1), 1);
        assertThat(log.last()).isEqualTo(E2 + 1);
    }

    @Test
    void whatIsCommittedCannotBeCut() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 100, 1 << 20);
        log.append(entry(E1 + 1), 1);
        log.append(entry(E1 + 2), 2);
        log.commit(E1 + 1);
        assertThatThrownBy(() -> log.truncate(0, 3)).isInstanceOf(InvariantViolationException.class);
        assertThatThrownBy(() -> log.reset(0, 3)).isInstanceOf(InvariantViolationException.class);
        log.truncate(E1 + 1, 3);
        assertThat(log.last()).isEqualTo(E1 + 1);
    }

    /**
     * After a truncation, the same zxids can return with other content. Completions of the old entries must not count
     * for the new ones.
     */
    @Test
    void aCutForgetsWhatWasOnItsWayToTheDisk() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 100, 1 << 20);
        log.append(entry(E1 + 1), 1);
        log.append(entry(E1 + 2), 2);
        log.truncate(E1 + 1, 3);
        log.append(entry(E2 + 1), 4);
        log.persistedUpTo(2);
        assertThat(log.persisted()).isEqualTo(E1 + 1);
        log.persistedUpTo(3);
        assertThat(log.persisted()).isEqualTo(E1 + 1);
        log.persistedUpTo(4);
        assertThat(log.persisted()).isEqualTo(E2 + 1);
        log.verify();
    }

    @Test
    void theWindowKeepsWhatIsNotAppliedAndForgetsTheOldest() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 4, 1 << 20);
        for (int i = 1; i <= 10; i++) {
            log.append(entry(E1 + i), i);
        }
        assertThat(log.windowFloor()).isZero();
        log.persistedUpTo(10);
        log.commit(E1 + 8);
        while (log.takeApplicable() != null) {
            log.verify();
        }
        assertThat(log.windowFloor()).isEqualTo(E1 + 6);
        assertThat(log.entryAfter(E1 + 6).zxid()).isEqualTo(E1 + 7);
        assertThat(log.entryAfter(E1 + 10)).isNull();
        assertThatThrownBy(() -> log.entryAfter(E1 + 5)).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void aHistoryIsWhatASetOfNumbersWouldBe() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            long floor = random.nextInt(3) == 0 ? 0 : Zxid.of(1, random.nextInt(4));
            ZxidRanges history = ZxidRanges.startingAt(floor);
            TreeSet<Long> model = new TreeSet<>();
            model.add(floor);
            for (int step = 0; step < 40; step++) {
                change(random, history, model);
                assertThat(history.last()).as("seed %s: %s", seed, history).isEqualTo(model.last());
                long probe = Zxid.of(random.nextInt(6), random.nextInt(12));
                if (probe >= model.first()) {
                    assertThat(history.contains(probe)).isEqualTo(model.contains(probe));
                    assertThat(history.floorOf(probe)).isEqualTo(model.floor(probe));
                }
            }
        }
    }

    private static void change(Random random, ZxidRanges history, TreeSet<Long> model) {
        switch (random.nextInt(8)) {
            case 0 -> {
                long cut = model.stream()
                        .skip(random.nextInt(model.size()))
                        .findFirst()
                        .orElseThrow();
                history.truncate(cut);
                model.tailSet(cut, false).clear();
            }
            case 1 -> {
                long forget = model.stream()
                        .skip(random.nextInt(model.size()))
                        .findFirst()
                        .orElseThrow();
                history.forgetUpTo(forget);
                model.headSet(forget, false).clear();
            }
            default -> {
                long last = model.last();
                long next = random.nextInt(5) == 0 ? Zxid.of(Zxid.epoch(last) + 1, 1) : last + 1;
                history.append(next);
                model.add(next);
            }
        }
    }

    private static LogEntry entry(long zxid) {
        return new LogEntry(zxid, new byte[] {(byte) zxid});
    }

    @Test
    void committedEntriesBehindAStalledDiskStayWithinTheMemoryOfTheWindow() {
        ReplicaLog log = new ReplicaLog(ZxidRanges.startingAt(0), 100, 20 << 20);
        byte[] large = new byte[1 << 20];
        for (int i = 1; i <= 20; i++) {
            assertThat(log.isBacklogFull()).isFalse();
            log.append(new LogEntry(E1 + i, large), i);
            log.commit(E1 + i);
        }
        assertThat(log.isBacklogFull()).isTrue();
    }
}

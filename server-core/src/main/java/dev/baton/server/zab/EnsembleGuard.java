package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Tracks which ensemble this member's history belongs to, and prevents the member from replacing that history with
 * another ensemble's.
 *
 * <p>Members agree on the identity in the same way as on the history. A leader adopts the latest identity known to its
 * quorum, or chooses a new one, and followers persist it before the epoch. The identity is confirmed once a quorum has
 * it on disk, counting only members that support identities. A confirmed identity never changes.
 */
final class EnsembleGuard {
    /** The minimum interval between repeated log messages about a persistent problem. */
    static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    private static final long STORE_MARKS_NANOS = 5_000_000_000L;

    private final ZabContext context;
    private final Map<String, Long> quietUntil = new HashMap<>();
    private final EnsembleRecord found;
    private EnsembleRecord stored;
    private EnsembleRecord ensemble;
    private long marksSeen;
    private long marksStoredAt = Long.MIN_VALUE;
    private long storeMarksAt = Election.NEVER;

    EnsembleGuard(ZabContext context, EnsembleRecord found) {
        this.context = context;
        this.found = found;
        this.stored = found;
        this.ensemble = found;
    }

    /** Returns the ensemble record that was in the data directory at startup. */
    EnsembleRecord found() {
        return found;
    }

    /** Returns the identity of the ensemble, which a leader gives to its followers. Apache's protocol has none. */
    EnsembleId id() {
        return context.config.isBaton() ? ensemble.id() : EnsembleId.NONE;
    }

    /**
     * Returns the identity of the only ensemble that this member may join. Returns {@link EnsembleId#NONE} if the
     * member has no transactions, since it then has nothing to lose and may join any ensemble.
     */
    EnsembleId boundId() {
        return context.log.last() == Zxid.NONE ? EnsembleId.NONE : id();
    }

    /**
     * Returns the ensemble identity that this member reports to a leader. Returns {@link EnsembleId#NONE} if this
     * member has data that it wrote in standalone mode, because a leader that adopted its identity would wrongly appear
     * to have that data.
     */
    EnsembleId idForLeader() {
        return ensemble.hasStandaloneData() ? EnsembleId.NONE : boundId();
    }

    /** Returns whether this member has data that it wrote in standalone mode and that no ensemble has adopted. */
    boolean hasStandaloneData() {
        return ensemble.hasStandaloneData();
    }

    /**
     * Returns whether {@code other} is definitely a different ensemble, whose members must not exchange votes with this
     * one.
     */
    boolean isForeign(EnsembleId other) {
        return other.isConfirmed() && boundId().isConfirmed() && boundId().differsFrom(other);
    }

    /** Returns whether this member's data belongs to a different ensemble than the leader's. */
    boolean mustNotFollow(EnsembleId leader) {
        return boundId().isConfirmed() && boundId().differsFrom(leader);
    }

    /**
     * Returns whether this member has transactions from standalone mode that the leader cannot have. Only a leader with
     * the same identity can have them, and Apache ZooKeeper members send no identity.
     */
    boolean hasUnsharedHistory(EnsembleId leader) {
        return ensemble.hasStandaloneData()
                && boundId().isKnown()
                && leader.value() != boundId().value();
    }

    /**
     * Returns whether this member ran standalone after being part of an ensemble. The transactions that it wrote then
     * may have the same zxids as different transactions in that ensemble.
     */
    boolean hasForkedHistory(EnsembleId leader) {
        return hasUnsharedHistory(leader) && ensemble.standaloneSince() > Zxid.NONE;
    }

    /**
     * Chooses the identity of the ensemble that this member is about to lead: the latest identity known to its quorum,
     * or else a new one. A leader with an empty log never adopts a learner's identity, because it does not have the
     * data that the identity stands for.
     */
    void lead(long epoch, Collection<EnsembleId> learners) {
        EnsembleId best = ensemble.id();
        if (!best.isConfirmed() && context.log.last() != Zxid.NONE) {
            for (EnsembleId learner : learners) {
                if (learner.isKnown() && (!best.isKnown() || learner.epoch() > best.epoch())) {
                    best = learner;
                }
            }
        }
        if (!best.isKnown()) {
            best = new EnsembleId(context.config.newEnsembleId(), epoch);
        }
        // Tag an unconfirmed ensemble identity with this epoch, so that the next leader prefers it to identities that
        // earlier leaders chose.
        ensemble = ensemble.withId(best.isConfirmed() || !best.isKnown() ? best : new EnsembleId(best.value(), epoch));
    }

    /**
     * Adopts the ensemble identity that a leader sends with its history. If the leader sends no identity, this member
     * drops any identity that it derived from its own standalone data, because other followers may have derived a
     * different one.
     */
    void follow(EnsembleId leader) {
        EnsembleId own = ensemble.id();
        boolean keeps =
                leader.isKnown() ? own.isConfirmed() && !own.differsFrom(leader) : !ensemble.hasStandaloneData();
        ensemble = ensemble.withId(keeps ? own : leader).shared();
        save();
    }

    /**
     * Returns the ensemble identity that this leader sends to its learners. An identity derived from standalone data is
     * sent as unconfirmed, even though this member regards it as final, because a quorum may never store it: Apache
     * ZooKeeper members do not.
     */
    EnsembleId idForLearners(long epoch) {
        EnsembleId own = ensemble.id();
        return ensemble.hasStandaloneData() && own.isKnown() ? new EnsembleId(own.value(), epoch) : own;
    }

    /** Records that a quorum has adopted this leader's history. */
    void established(long epoch) {
        ensemble = ensemble.withId(idForLearners(epoch)).shared();
        save();
    }

    /** Records that a quorum has the ensemble identity on disk. */
    void confirm(EnsembleId id) {
        ensemble = ensemble.withId(id.confirmed());
        save();
    }

    /** Persists any changes. Later storage operations wait for that, unless only marks have risen. */
    void save() {
        EnsembleConfig active = context.active();
        EnsembleConfig pending = context.pending();
        if (context.config.reconfiguration() != null) {
            ensemble = ensemble.withConfigs(
                    active.version() == 0 ? null : active,
                    pending == null || pending.isFromTransaction() ? null : pending);
        }
        if (!ensemble.equals(stored)) {
            context.ready.add(new StorageOp.SaveEnsemble(ensemble, haveOnlyMarksRisen()));
            stored = ensemble;
        }
    }

    /** A voter's first mark, and one that shows this member's own loss, must not be forgotten in a crash. */
    private boolean haveOnlyMarksRisen() {
        SortedMap<Long, HistoryEnd> before = stored.reported();
        return ensemble.withReported(before).equals(stored)
                && before.keySet().equals(ensemble.reported().keySet())
                && ensemble.reported().entrySet().stream()
                        .allMatch(mark ->
                                mark.getValue().compareTo(before.getOrDefault(mark.getKey(), HistoryEnd.NONE)) >= 0)
                && !context.election.histories().hasLostData(context.self());
    }

    /**
     * Persists the voters' high-water marks, which are used to detect data loss, if they have changed. To avoid an
     * fsync for every write, they are stored at most every five seconds. They are stored immediately if an epoch has
     * changed or if this member has lost data, which it must still know after a crash.
     */
    void storeMarks() {
        ReportedHistories histories = context.election.histories();
        long now = context.nowNanos();
        if (histories.changeCount() != marksSeen) {
            marksSeen = histories.changeCount();
            boolean urgent = hasNewEpoch(histories.marks())
                    || histories.hasLostData(context.self())
                            && !histories
                                    .mark(context.self())
                                    .equals(ensemble.reported().get(context.self()));
            storeMarksAt = urgent ? now : marksStoredAt + STORE_MARKS_NANOS;
        }
        if (now >= storeMarksAt) {
            storeMarksAt = Election.NEVER;
            marksStoredAt = now;
            ensemble = ensemble.withReported(histories.marks());
            save();
        }
    }

    private boolean hasNewEpoch(SortedMap<Long, HistoryEnd> marks) {
        SortedMap<Long, HistoryEnd> kept = ensemble.reported();
        return marks.entrySet().stream()
                .anyMatch(mark -> mark.getValue().epoch()
                        != kept.getOrDefault(mark.getKey(), HistoryEnd.NONE).epoch());
    }

    /** Returns when {@link #storeMarks()} must next be called, even if no other event occurs. */
    long deadlineNanos() {
        return storeMarksAt;
    }

    /** Logs a problem, at most once a minute for each distinct key. */
    void report(Severity severity, String key, String text) {
        long now = context.nowNanos();
        Long quiet = quietUntil.get(key);
        if (quiet == null || now >= quiet) {
            quietUntil.put(key, now + LOG_INTERVAL_NANOS);
            context.ready.reportProblem(severity, text);
        }
    }
}

package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Knows to which ensemble this member's history belongs. It keeps the member from replacing that history by the history
 * of another ensemble.
 *
 * <p>The members agree on the identity in the same way as on the history. A leader takes the latest identity that its
 * quorum knows, or chooses a new one. Followers make it durable before the epoch. The identity is confirmed once a
 * quorum has it on disk. Only members that know identities count for this quorum. A confirmed identity never changes.
 */
final class EnsembleGuard {
    private static final long REPEAT_NANOS = 60_000_000_000L;
    private static final long KEEP_REPORTS_NANOS = 10_000_000_000L;
    private static final long RETRY_NANOS_MIN = 100_000_000;
    private static final int RETRY_DOUBLINGS_MAX = 10;

    private final ZabContext context;
    private final Map<String, Long> quietUntil = new HashMap<>();
    private final EnsembleRecord found;
    private EnsembleRecord stored;
    private EnsembleRecord ensemble;
    private long reportsKeptAt;
    private long refusedLeader = ZabContext.NOBODY;
    private long refusedUntil;
    private int refusals;

    EnsembleGuard(ZabContext context, EnsembleRecord found) {
        this.context = context;
        this.found = found;
        this.stored = found;
        this.ensemble = found;
    }

    /** Returns the record that the data directory had at the start. */
    EnsembleRecord found() {
        return found;
    }

    /** Returns the identity of the ensemble, which a leader gives to its followers. */
    EnsembleId id() {
        return ensemble.id();
    }

    /**
     * Returns the identity that binds this member. A member without a transaction has nothing to lose, so it may join
     * any ensemble.
     */
    EnsembleId binding() {
        return context.log.last() == Zxid.NONE ? EnsembleId.NONE : ensemble.id();
    }

    /**
     * Returns the identity that this member sends to a leader. A member with data that it wrote alone sends none. If
     * the leader took over the identity of such data, it would seem to know the data.
     */
    EnsembleId idForLeader() {
        return ensemble.isAlone() ? EnsembleId.NONE : binding();
    }

    /**
     * Returns whether {@code other} certainly is another ensemble. Its members and this member must not vote for each
     * other.
     */
    boolean isForeign(EnsembleId other) {
        return other.isConfirmed() && binding().isConfirmed() && binding().differsFrom(other);
    }

    /** Returns whether this member has data that a leader of this ensemble does not know. */
    boolean mustNotFollow(EnsembleId leader) {
        return binding().isConfirmed() && binding().differsFrom(leader);
    }

    /**
     * Returns whether this member has transactions from a time when it served alone, and the leader cannot know them.
     * Only a leader that names the same identity can know them. Members of Apache ZooKeeper name none.
     */
    boolean hasUnsharedHistory(EnsembleId leader) {
        return ensemble.isAlone()
                && binding().isKnown()
                && leader.value() != binding().value();
    }

    /**
     * Returns whether unshared transactions may have the same zxids as other transactions of the ensemble that this
     * member left.
     */
    boolean hasForkedHistory(EnsembleId leader) {
        return hasUnsharedHistory(leader) && ensemble.aloneSince() > Zxid.NONE;
    }

    /**
     * Takes the latest identity that a quorum knows for the ensemble that this member is about to lead, or a new one. A
     * leader without data does not take the identity of a learner, because it does not know the learner's data.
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
        ensemble = ensemble.withId(best.isConfirmed() || !best.isKnown() ? best : new EnsembleId(best.value(), epoch));
    }

    /**
     * Takes the identity that a leader sends together with its history. Under a leader without one, this member gives up
     * the identity of data that it wrote alone. Other followers can have another one.
     */
    void follow(EnsembleId leader) {
        EnsembleId own = ensemble.id();
        boolean keeps = leader.isKnown() ? own.isConfirmed() && !own.differsFrom(leader) : !ensemble.isAlone();
        ensemble = ensemble.withId(keeps ? own : leader).shared();
        save();
    }

    /**
     * Returns the identity that this leader sends to its learners. Data that it wrote alone have a final identity only
     * for itself. Members of Apache ZooKeeper store none, so other members may not know it later.
     */
    EnsembleId idForLearners(long epoch) {
        EnsembleId own = ensemble.id();
        return ensemble.isAlone() && own.isKnown() ? new EnsembleId(own.value(), epoch) : own;
    }

    /** Records that a quorum has the history of this leader. */
    void established(long epoch) {
        ensemble = ensemble.withId(idForLearners(epoch)).shared();
        save();
    }

    /** Records that a quorum has the identity on disk. */
    void confirm(EnsembleId id) {
        ensemble = ensemble.withId(id.confirmed());
        save();
    }

    /** Writes changes to the disk, before everything that this member gives to the storage thread later. */
    void save() {
        EnsembleConfig active = context.active();
        EnsembleConfig pending = context.pending();
        if (context.lists.areByFiles() || context.isReconfiguring()) {
            ensemble = ensemble.withConfigs(
                    active.version() == 0 ? null : active, pending == null || isInHistory(pending) ? null : pending);
        }
        if (!ensemble.equals(stored)) {
            stored = ensemble;
            context.ready.add(new StorageOp.SaveEnsemble(ensemble));
        }
    }

    /**
     * Stores how far the histories of the voters have reached: at once if the epoch of one has changed, and otherwise at
     * most every ten seconds. So this costs no sync for each write. After a restart, this member may not know the last
     * seconds of another one.
     */
    void keepReports() {
        SortedMap<Long, HistoryEnd> known = context.election.histories().reported();
        SortedMap<Long, HistoryEnd> kept = ensemble.reported();
        boolean newEpoch = known.entrySet().stream()
                .anyMatch(entry -> entry.getValue().epoch()
                        != kept.getOrDefault(entry.getKey(), HistoryEnd.NONE).epoch());
        if (newEpoch || context.nowNanos() >= reportsKeptAt + KEEP_REPORTS_NANOS) {
            reportsKeptAt = context.nowNanos();
            ensemble = ensemble.withReported(known);
            save();
        }
    }

    /**
     * Handles what a notification says about the histories of the voters. A late notification can show less than its
     * sender has now, so the sender counts as incomplete only if it says so itself.
     */
    void onReport(long from, Notification notification) {
        HistoryReport report = notification.report();
        if (report != null && report.isIncomplete(from)) {
            reportIncomplete(from);
        }
        reportIncomplete(context.self());
        keepReports();
    }

    /** Reports a member that has returned with less than it had. */
    void reportIncomplete(long member) {
        ReportedHistories histories = context.election.histories();
        if (histories.isIncomplete(member)) {
            report(
                    Severity.WARN,
                    "incomplete " + member,
                    (member == context.self() ? "this member" : "member " + member) + " has returned with less than it"
                            + " had: " + histories.present(member) + " instead of "
                            + histories.reported().get(member) + ". Its disk is new, or an old copy. It does not help"
                            + " to elect a leader until it has the data of one.");
        }
    }

    /** Reports which members are necessary to elect a leader that has all acknowledged transactions. */
    void reportNeeded(SortedSet<Long> needed) {
        if (!needed.isEmpty()) {
            context.quorum().voters().forEach(this::reportIncomplete);
            report(
                    Severity.WARN,
                    "needed " + needed,
                    "no leader can be elected without members " + needed
                            + ", because only they can have all acknowledged"
                            + " transactions. Start them. If their data are lost, see 'No quorum' in the runbook.");
        }
    }

    /** Warns when an ensemble continues with the best history that remains. */
    void reportLost() {
        ReportedHistories histories = context.election.histories();
        if (histories.isBestRemaining()) {
            report(
                    Severity.WARN,
                    "lost",
                    "every voter has returned, and too few have all the data that they had. The ensemble continues with"
                            + " the latest history that remains, which can lack acknowledged transactions. The voters"
                            + " had " + histories.reported() + ".");
        }
    }

    /** Returns whether a transaction has changed the members. Otherwise a leader has proposed the list with its epoch. */
    private static boolean isInHistory(EnsembleConfig list) {
        return Zxid.counter(list.version()) != 0;
    }

    /** Reports an event to the operator, and repeats it at most once a minute while it lasts. */
    void report(Severity severity, String key, String text) {
        long now = context.nowNanos();
        Long quiet = quietUntil.get(key);
        if (quiet == null || now >= quiet) {
            quietUntil.put(key, now + REPEAT_NANOS);
            context.ready.reportProblem(severity, text);
        }
    }

    /** Reports that a member of another ensemble takes part in the election. */
    void reportForeign(long peer, EnsembleId other, boolean leads) {
        if (leads) {
            reportKept(peer, "ensemble " + other);
        } else {
            report(
                    Severity.WARN,
                    "foreign " + peer,
                    "member " + peer + " belongs to ensemble " + other + " and this member to ensemble " + binding()
                            + ". They do not vote for each other, and keep their data. To unite them, see 'No quorum' in"
                            + " the runbook.");
        }
    }

    /** Reports that this member does not follow a leader, because it would lose data. */
    void reportKept(long leader, String whose) {
        report(
                Severity.ERROR,
                "kept " + leader,
                "this member stays out of the ensemble and keeps its data: member " + leader + " leads " + whose
                        + ", which does not know the transactions up to " + Zxid.format(context.log.last())
                        + " of this member (ensemble " + binding() + "). To join with the data of the others, stop this"
                        + " member, move its directory version-2 away, and start it again. To go on with the data of"
                        + " this member, stop all members, move the directories version-2 of the others away, and"
                        + " start all of them.");
    }

    /**
     * Records that this member has left a leader that it cannot follow. It tries again at once, and then after longer
     * and longer pauses.
     */
    void refuse(long leader) {
        refusals = leader == refusedLeader ? Math.min(refusals + 1, RETRY_DOUBLINGS_MAX) : 0;
        refusedLeader = leader;
        long pause = refusals == 0 ? 0 : Math.min(RETRY_NANOS_MIN << refusals, context.config.initLimitNanos());
        refusedUntil = context.nowNanos() + pause;
    }

    /** Records that this member serves, as the leader or under one. */
    void onServing() {
        refusedLeader = ZabContext.NOBODY;
    }

    /**
     * Returns the time from which this member may follow {@code leader} again. It is in the past if the member may do
     * so now.
     */
    long refusedUntil(long leader) {
        return leader == refusedLeader ? refusedUntil : Long.MIN_VALUE;
    }
}

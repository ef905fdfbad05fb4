package dev.baton.server.zab;

import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.election.WaitReason;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the operator about data loss, and about any deliberate delay in establishing a leader: whom this
 * member is waiting for, for how long, and how to end the wait. The log and the status output show the same text. The
 * protocol does not depend on this class.
 */
final class WaitReporter {
    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final String RUNBOOK = "See 'No quorum' in the runbook.";

    /**
     * A reminder added to advice about moving data away: both data directories must be moved, because a member refuses
     * to start with only one of them.
     */
    private static final String BOTH_DIRECTORIES = "If dataLogDir is set, move its version-2 directory away too.";

    /**
     * The advice for a non-voter that has data. It can never be elected, so wiping the voters would not bring its data
     * back.
     */
    private static final String RESTORE_FROM_HERE =
            "To continue with this member's data, which has no vote, run 'baton restore' on its"
                    + " dataDir and install the result on all members.";

    private final ZabContext context;

    /** The connected members whose last notification named another ensemble. */
    private final SortedSet<Long> foreign = new TreeSet<>();

    /** The leader that this member refuses to follow, and the explanation, which includes the time so far. */
    private long refusedLeader = ZabContext.NOBODY;

    private Supplier<String> refusal = () -> "";
    private @Nullable WaitReason reason;

    /** When this member first started waiting after it last served. Failed elections in between do not reset it. */
    private long since = NOT_WAITING;

    /** A summary of the situation that the logged advice is based on, kept to detect when that situation changes. */
    private String situation = "";

    private long situationSince;
    private long reportAt = Election.NEVER;

    WaitReporter(ZabContext context) {
        this.context = context;
    }

    // ---- events ----

    /** Records why this member is currently not electing a leader. The reason is null if nothing holds it back. */
    void onWait(@Nullable WaitReason now) {
        reason = now;
        reportAt = Election.NEVER;
        if (now == null) {
            situation = "";
            return;
        }
        beginWait();
        boolean hasAdvice = now.cause() != WaitReason.Cause.TRANSFER;
        String next = "wait " + now + (hasAdvice ? " " + absent(now.awaited()) + " " + foreign : "");
        if (!next.equals(situation)) {
            situation = next;
            situationSince = context.nowNanos();
        }
        // Log advice only if the situation persists. Even in a healthy ensemble, votes arrive one at a time, so brief
        // waits are normal.
        reportAt = situationSince + context.config.startWaitNanos();
        if (context.nowNanos() >= reportAt) {
            context.guard.report(hasAdvice ? Severity.WARN : Severity.INFO, situation, "this member " + describe(now));
            reportAt = context.nowNanos() + EnsembleGuard.LOG_INTERVAL_NANOS;
        }
    }

    private void beginWait() {
        if (since == NOT_WAITING) {
            since = context.nowNanos();
        }
    }

    /** Returns when {@link #onWait} will next have something to log. */
    long deadlineNanos() {
        return reportAt;
    }

    void onServing() {
        since = NOT_WAITING;
        refusedLeader = ZabContext.NOBODY;
    }

    /** Records that a member of this ensemble has sent a notification. */
    void onMember(long peer, boolean looking) {
        foreign.remove(peer);
        if (looking && peer == refusedLeader) {
            refusedLeader = ZabContext.NOBODY;
        }
    }

    /** Forgets what was known about an unreachable member, because it may return with a different disk. */
    void onUnreachable(long peer) {
        onMember(peer, true);
    }

    /** Reports a peer that belongs to another ensemble. */
    void onForeign(long peer, EnsembleId other, boolean leads) {
        onMember(peer, !leads);
        foreign.add(peer);
        if (leads) {
            onRefused(peer, "ensemble " + other);
        } else {
            warnOfForeign(peer, other);
        }
    }

    /** Warns about a peer that belongs to another ensemble and is not its leader. */
    void warnOfForeign(long peer, EnsembleId other) {
        context.guard.report(
                Severity.WARN,
                "foreign " + peer,
                "member " + peer + " belongs to ensemble " + other + " and this member to ensemble "
                        + context.guard.boundId()
                        + ". They do not vote for each other, and keep their data. To merge them, see 'No quorum'"
                        + " in the runbook.");
    }

    /** Reports that this member refuses to follow a leader, because it would lose data. */
    void onRefused(long leader, String ensemble) {
        refuse(leader, () -> describeKeptData(ensemble));
    }

    /** Reports that this member refuses to follow a leader, because that leader's ensemble does not list it. */
    void onUninvited(long leader) {
        refuse(
                leader,
                () -> "stays out of the ensemble and takes none of its data: member " + leader
                        + " leads an ensemble whose members have no entry server." + context.self()
                        + ". If this server is meant to join it, set joinUnlisted=true in this server's file and"
                        + " restart it. Otherwise, remove that ensemble's server entries from the file, and delete"
                        + " this server's version-2 directory, which records them.");
    }

    private void refuse(long leader, Supplier<String> explanation) {
        refusedLeader = leader;
        refusal = explanation;
        beginWait();
        context.guard.report(Severity.ERROR, "refused to follow " + leader, "this member " + explanation.get());
    }

    /** Warns if a member has returned with less data than it had. */
    void warnIfDataLost(long member) {
        ReportedHistories histories = context.election.histories();
        if (histories.hasLostData(member)) {
            context.guard.report(
                    Severity.WARN,
                    "lost " + member,
                    (member == context.self() ? "this member" : "member " + member)
                            + " has returned with less data than it had: " + histories.historyOf(member)
                            + " instead of "
                            + histories.mark(member)
                            + ". Its disk is new, was restored from an old copy, or has lost a log file. It will get the"
                            + " missing data from the leader. Until then, keep the other members running.");
        }
    }

    /** Warns if this member is about to lead a history that may lack acknowledged writes. */
    void warnIfWritesMayBeLost(LongPredicate promised) {
        ReportedHistories histories = context.election.histories();
        if (histories.mayLackWrites(promised)) {
            SortedSet<Long> missing = histories.missingFrom(promised);
            context.ready.reportProblem(
                    Severity.WARN,
                    "the ensemble continues with the latest history that remains, which may lack"
                            + " acknowledged transactions: data was lost on " + name(histories.votersWithLostData())
                            + (missing.isEmpty() ? "" : ", and forceMembers=true ignores " + name(missing))
                            + ". The history is " + histories.historyOf(context.self()) + ", and the voters had "
                            + histories.marks() + ".");
        }
    }

    /** Warns if this member is about to start a new, empty ensemble although another member has or had data. */
    void warnIfDataMayExist() {
        SortedSet<Long> unheard = context.election.unheardVoters();
        if (!unheard.isEmpty()) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "starting a new ensemble without data before this member has heard from " + name(unheard)
                            + ". This is harmless at the very first start. If one of them has data, stop all members,"
                            + " move the other members' version-2 directories away, and start all of them. "
                            + BOTH_DIRECTORIES);
        } else if (context.election.hasHeardOfData()) {
            context.ready.reportProblem(
                    Severity.WARN, "starting a new ensemble without data, although a member had data before.");
        }
    }

    // ---- descriptions ----

    /**
     * Returns what this member is waiting for, or null if it is not waiting deliberately.
     *
     * @param looking whether it is looking for a leader
     */
    @Nullable
    Wait current(boolean looking) {
        if (refusedLeader != ZabContext.NOBODY) {
            return new Wait(new TreeSet<>(List.of(refusedLeader)), refusal.get());
        }
        if (reason != null && context.nowNanos() >= since + context.config.startWaitNanos()) {
            return new Wait(reason.awaited(), describe(reason));
        }
        if (looking && !foreign.isEmpty()) {
            return new Wait(
                    new TreeSet<>(foreign),
                    "will not elect a leader with " + name(foreign) + ", and will wait indefinitely. "
                            + adviceOnForeign(foreign) + (hasVote() ? "" : RESTORE_FROM_HERE + " ") + RUNBOOK);
        }
        return null;
    }

    private String describeKeptData(String ensemble) {
        return "stays out of the ensemble and keeps its data: member " + refusedLeader + " leads " + ensemble
                + ", which lacks this member's transactions up to " + Zxid.format(context.log.last())
                + " (ensemble " + context.guard.boundId() + "). This member has waited " + waitedSeconds()
                + " s, and will wait indefinitely. To join and use the other members' data, stop this"
                + " member, move its version-2 directory away, and start it again. "
                + (hasVote()
                        ? "To continue with this member's data, stop all members, move the other members'"
                                + " version-2 directories away, and start all of them."
                        : RESTORE_FROM_HERE)
                + " " + BOTH_DIRECTORIES;
    }

    private boolean hasVote() {
        return context.isVoter(context.self());
    }

    private String describe(WaitReason wait) {
        SortedSet<Long> awaited = wait.awaited();
        String waited = "has waited " + waitedSeconds() + " s for " + (awaited.isEmpty() ? "data" : name(awaited));
        String unlimited = waited + ", and there is no time limit. ";
        return switch (wait.cause()) {
            case UNHEARD ->
                waited + ", which may have data. It waits at most "
                        + TimeUnit.NANOSECONDS.toSeconds(context.config.emptyStartWaitNanos())
                        + " s after its start, and then starts a new ensemble without data. To stop waiting"
                        + " sooner, start " + name(awaited) + ".";
            case LOST_DATA ->
                unlimited + "Data was lost on "
                        + name(context.election.histories().votersWithLostData())
                        + ", so some acknowledged writes may exist only on " + name(awaited) + ". " + advice(awaited);
            case DATA_ELSEWHERE ->
                unlimited + "The members that are present have no data, but another member had some. "
                        + advice(awaited);
            case NEW_ENSEMBLE ->
                unlimited + "The members that are present have no data. They start a new ensemble only when all"
                        + " members are running, because a missing one may have data. Start " + name(awaited)
                        + ", or check the network.";
            case OTHER_LIST ->
                unlimited
                        + "The membership is changing, so an election needs a quorum of both the old and the new list. "
                        + advice(awaited);
            case TRANSFER ->
                waited + " to receive its history. It has been elected, and serves once a quorum has that history."
                        + " There is no time limit while the transfer makes progress.";
            case MUST_NOT_BEGIN_EMPTY ->
                unlimited + "The members that are present have no data, and db.autocreate=false. Start a member that"
                        + " has the data, or check whether the disks are mounted. To begin with an empty database,"
                        + " create the file 'initialize' in each member's dataLogDir, or in its dataDir if it has none,"
                        + " and restart them.";
        };
    }

    /** Returns what the operator can do about each of the awaited members. */
    private String advice(SortedSet<Long> awaited) {
        SortedSet<Long> absent = absent(awaited);
        SortedSet<Long> strangers = new TreeSet<>(awaited);
        strangers.retainAll(foreign);
        StringBuilder text = new StringBuilder(strangers.isEmpty() ? "" : adviceOnForeign(strangers));
        for (long member : awaited) {
            if (!absent.contains(member) && !strangers.contains(member)) {
                text.append("Member " + member + " is running, and normally joins the election within syncLimit. ");
            }
        }
        if (!absent.isEmpty()) {
            text.append("Start " + name(absent) + ", or check the log and the network of a member that is already"
                    + " running. A member whose disk is lost can start with an empty one. Only if a machine is gone"
                    + " for good, restart the running members with forceMembers=true. This discards the writes that"
                    + " only this machine had. ");
        }
        return text + RUNBOOK;
    }

    private static String adviceOnForeign(SortedSet<Long> members) {
        return "The data of " + name(members)
                + " belongs to another ensemble. Stop the members whose data you do not want, move their"
                + " version-2 directories away, and start them again. " + BOTH_DIRECTORIES + " ";
    }

    private SortedSet<Long> absent(SortedSet<Long> members) {
        SortedSet<Long> absent = new TreeSet<>(members);
        absent.removeIf(member -> foreign.contains(member) || context.election.isAnswering(member, context.nowNanos()));
        return absent;
    }

    private long waitedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(context.nowNanos() - since);
    }

    private static String name(Collection<Long> members) {
        return (members.size() == 1 ? "member " : "members ")
                + String.join(", ", members.stream().map(String::valueOf).toList());
    }
}

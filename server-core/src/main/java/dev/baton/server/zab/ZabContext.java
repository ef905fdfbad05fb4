package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ReplicaLog;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by all roles: the log, the epochs, the storage tokens, the connections and the election. Roles
 * modify it through its methods, which also add the resulting work to {@link Ready}.
 */
final class ZabContext {
    /** A local client's {@code sync}, and the zxid that this member must apply before it replies. */
    record LocalSync(PeerMessage.Request request, long zxid) {}

    /** The server ID that denotes no member, for example when there is no leader. */
    static final long NOBODY = -1;

    /** How many times in a row an observer tries to connect to a follower before it falls back to the leader. */
    private static final int MASTER_ATTEMPTS = 6;

    final ZabConfig config;
    final Ready ready;
    final ReplicaLog log;
    final Election election;
    final EnsembleGuard guard;
    final MemberLists lists;
    final JoinBackoff backoff = new JoinBackoff(this);
    final WaitReporter waits = new WaitReporter(this);

    /** The peers with an open quorum connection that this member may use. */
    final SortedSet<Long> connectedPeers = new TreeSet<>();

    /** Learners that connected before this member knew whether it leads. */
    final SortedMap<Long, PeerMessage.LearnerInfo> earlyLearners = new TreeMap<>();

    /**
     * Whether this member will ask the next leader for a snapshot, for example because it could not perform a requested
     * truncation.
     */
    boolean snapshotNeeded;

    /** Whether this member's data differs from that of a quorum. It stays true until a snapshot replaces the data. */
    boolean diverged;

    /** Whether this member must stay out of the ensemble because repeated snapshots have failed to repair its data. */
    boolean staysOut;

    /** Whether the server has dropped its tree to make room for loading a snapshot. */
    boolean treeDropped;

    /** The approximate size of a snapshot of the tree. */
    long snapshotBytes = Long.MAX_VALUE;

    /**
     * The last zxid of a log segment that could not be read for a learner. Learners that need that segment get a
     * snapshot instead.
     */
    long unreadableUpTo = Zxid.NONE;

    /**
     * A leader whose epoch is older than one that this member has promised. This member may follow it only as a
     * non-voter.
     */
    private long overtakenLeader = NOBODY;

    /** The server drains this queue after each event, so it stays short. */
    final ArrayDeque<RoleChange> roleChanges = new ArrayDeque<>();

    /** The syncs that a quorum has confirmed, in request order. */
    final ArrayDeque<LocalSync> localSyncs = new ArrayDeque<>();

    /** The token of the last storage operation that builds a new tree, or 0. */
    long treeToken;

    /** The number of learners that this member has synchronized with a snapshot and from the log, respectively. */
    long snapshotSyncCount;

    long logSyncCount;

    /**
     * The number of times that this observer has chosen an observer master. The first field counts the current run of
     * attempts, and the second counts all attempts since startup.
     */
    private int masterAttempts;

    private long masterTurns;

    private long acceptedEpoch;
    private long currentEpoch;
    private final StorageProgress storage = new StorageProgress();
    private long nowNanos;
    private @Nullable TransitionReason leaving;
    private long successor = NOBODY;

    ZabContext(ZabConfig config, PersistentZabState state, Ready ready) {
        this.config = config;
        this.ready = ready;
        this.log = new ReplicaLog(
                state.history(), config.window().entriesMax(), config.window().bytesMax());
        this.acceptedEpoch = state.acceptedEpoch();
        this.currentEpoch = state.currentEpoch();
        this.lists = new MemberLists(this, state.ensemble());
        this.guard = new EnsembleGuard(this, state.ensemble());
        this.election = new Election(config.self(), active(), config.election(), this::sendVote);
        // A snapshot with neither an epoch nor a log was copied from another member while there was no leader (see
        // SafetyCopy). It is unverified, so the next leader must replace it.
        snapshotNeeded =
                currentEpoch == 0 && Zxid.epoch(log.last()) > 0 && log.history().floor() == log.last();
        boolean newDisk = acceptedEpoch == 0 && log.last() == Zxid.NONE;
        election.histories().restore(state.ensemble().reported(), newDisk, lists.areForced());
        lists.onRestart(state.ensemble());
    }

    private void sendVote(long to, Notification notification) {
        EnsembleId own = guard.boundId();
        Notification vote = lists.withLists(notification);
        if (config.isBaton()) {
            vote = vote.with(election.histories().report(history()));
        }
        send(to, new PeerMessage.Election(own.isConfirmed() ? vote.of(own) : vote));
    }

    void setTime(long now) {
        nowNanos = now;
    }

    /** Returns the time at which the current turn of the event loop began. */
    long nowNanos() {
        return nowNanos;
    }

    long self() {
        return config.self();
    }

    /** Returns the effective quorum: that of the active configuration, joined with that of the pending one, if any. */
    QuorumVerifier quorum() {
        return lists.quorum();
    }

    /** Returns whether a member is a voter in the active or the pending configuration. */
    boolean isVoter(long sid) {
        return quorum().isVoter(sid);
    }

    /**
     * Returns whether this member acts as an observer. One that is a voter in the pending configuration does not, since
     * its acknowledgments may be needed.
     */
    boolean isObserver() {
        return active().isObserver(self()) && !quorum().isVoter(self());
    }

    /** Returns whether any voter is known to run Apache ZooKeeper. */
    boolean isMixed() {
        return quorum().voters().stream().anyMatch(election::isApache);
    }

    /** Returns the active configuration. */
    EnsembleConfig active() {
        return lists.active();
    }

    /**
     * Returns the pending configuration, which has been proposed but is not known to be committed, or null if there is
     * none.
     */
    @Nullable
    EnsembleConfig pending() {
        return lists.pending();
    }

    long acceptedEpoch() {
        return acceptedEpoch;
    }

    long currentEpoch() {
        return currentEpoch;
    }

    boolean isDurable(long token) {
        return storage.isDurable(token);
    }

    /**
     * Marks the storage as permanently busy after a failure. That keeps this member out of elections, because
     * {@link LookingState} does not vote while storage operations are pending.
     */
    void failStorage() {
        storage.next(nowNanos);
    }

    /** Returns whether the storage thread has completed everything. */
    boolean isStorageIdle() {
        return storage.isIdle();
    }

    /**
     * Returns when the storage will time out unless it completes an operation. Returns {@link Election#NEVER} while it
     * is idle, and on a standalone server, which no other server could replace.
     */
    long storageOverdueAt() {
        return storage.isIdle() || config.isStandalone()
                ? Election.NEVER
                : storage.waitingSince() + backoff.stepLimitNanos();
    }

    /** Returns when the storage last completed an operation or received work after being idle. */
    long storageWaitingSince() {
        return storage.waitingSince();
    }

    void send(long to, PeerMessage message) {
        ready.add(new PeerCommand.Send(to, message));
    }

    /** Sends a message once all storage operations up to {@code token} are durable. */
    void sendAfter(long token, long to, PeerMessage message) {
        ready.addAfter(token, new PeerCommand.Send(to, message));
    }

    void trace(String event) {
        ready.reportProblem(Severity.INFO, event);
    }

    /** Returns the zxid of this leader's next proposal. A standalone server continues the epoch of its log. */
    long nextZxid() {
        long last = log.last();
        return config.isStandalone() || Zxid.epoch(last) == currentEpoch ? Zxid.next(last) : Zxid.of(currentEpoch, 1);
    }

    /** Appends an entry to the log, and records the configuration that it proposes, if any. */
    void append(LogEntry entry) {
        lists.onProposal(entry);
        long token = storage.next(nowNanos);
        log.append(entry, token);
        ready.add(new StorageOp.Append(token, entry.zxid(), entry.bytes()));
    }

    HistoryEnd history() {
        return new HistoryEnd(currentEpoch, log.last());
    }

    /**
     * Records how far this member's history currently reaches. If other members report that it once reached further, it
     * has lost data.
     */
    void recordOwnHistory() {
        election.histories().recordHistory(self(), history());
    }

    /** Records that this member has the history of an established leader on disk, and tells the other members. */
    void established(long leader, long epoch) {
        backoff.onServing();
        masterAttempts = 0;
        snapshotNeeded = false;
        election.established(epoch);
        election.histories().onServing(leader, new HistoryEnd(epoch, log.persisted()));
        election.sendReports();
        waits.onServing();
    }

    /**
     * Raises this member's high-water mark, which is used to detect data loss, to its last committed and durable
     * transaction. Returns whether the mark changed.
     */
    boolean reportCommitted() {
        long kept = Math.min(log.persisted(), log.committed());
        recordOwnHistory();
        return election.histories().raise(self(), new HistoryEnd(currentEpoch, kept));
    }

    /**
     * Returns the last zxid in the log that this member knows to be committed, and so must never discard. The commit
     * point is lost on restart, so this also considers the high-water mark that this member has stored on disk.
     */
    long knownCommitted() {
        HistoryEnd mark = election.histories().mark(self());
        boolean inLog = mark.epoch() == currentEpoch && mark.zxid() <= log.last();
        return inLog ? Math.max(mark.zxid(), log.committed()) : log.committed();
    }

    long setEpochs(long accepted, long current) {
        election.histories().onPromise();
        acceptedEpoch = accepted;
        currentEpoch = current;
        long token = storage.next(nowNanos);
        ready.add(new StorageOp.SetEpochs(token, accepted, current));
        return token;
    }

    void truncate(long zxid) {
        reportTruncated(zxid);
        long token = storage.next(nowNanos);
        // The tree can contain uncommitted entries, for example after recovery has replayed the whole log. Applied
        // transactions cannot be undone, so the tree must be rebuilt if it contains any of the truncated entries.
        boolean rebuild = log.applied() > zxid;
        if (rebuild) {
            treeToken = token;
        }
        log.truncate(zxid, token);
        lists.onTruncated(zxid);
        ready.add(new StorageOp.Truncate(token, zxid, rebuild));
    }

    /** Replaces the log and the tree with the snapshot that the storage has received. */
    void installSnapshot(long zxid) {
        if (diverged) {
            ready.reportProblem(
                    Severity.WARN,
                    "replacing the diverged data of this member with a snapshot at " + Zxid.format(zxid)
                            + ". The old files move to version-2/baton-diverged.* and are never deleted automatically.");
        } else if (!config.isStandalone()) {
            long floor = log.history().floor();
            reportReplaced(Zxid.counter(floor) + log.history().countBetween(floor, log.last()), "SNAP", zxid);
        }
        treeToken = storage.next(nowNanos);
        log.reset(zxid, treeToken);
        // The pending configuration goes with the old log. If the snapshot contains it, treeRebuilt brings it back.
        lists.onTruncated(Zxid.NONE);
        snapshotNeeded = false;
        ready.add(new StorageOp.InstallSnapshot(treeToken, zxid, diverged));
        treeDropped = false;
        setDiverged(false);
    }

    /** Sets whether this member's data has diverged. A diverged member is treated like one that has lost data. */
    void setDiverged(boolean differs) {
        diverged = differs;
        snapshotNeeded |= differs;
        election.histories().setDiverged(differs);
    }

    /** Rebuilds the tree from this member's own files if it was dropped for a snapshot that never came. */
    void restoreTree() {
        if (treeDropped) {
            treeDropped = false;
            treeToken = storage.next(nowNanos);
            log.reload(treeToken);
            ready.add(new StorageOp.Truncate(treeToken, log.last(), /* rebuildTree= */ true));
        }
    }

    /**
     * Logs a truncation. A leader that fails under load nearly always leaves uncommitted proposals behind, so this is a
     * warning only if there is a sign that the entries may have been committed.
     */
    private void reportTruncated(long zxid) {
        long transactions = log.history().countBetween(zxid, log.last());
        boolean routine = guard.boundId().isConfirmed()
                && zxid >= knownCommitted()
                && election.histories().votersWithLostData().isEmpty();
        if (!routine) {
            reportReplaced(transactions, "TRUNC", zxid);
        } else if (transactions > 0) {
            ready.reportProblem(
                    Severity.INFO,
                    "discarding uncommitted transactions=" + transactions + " by=TRUNC after " + Zxid.format(zxid)
                            + ", which is normal after a leader change. Their files are kept in"
                            + " version-2/baton-replaced.* until autopurge removes them.");
        }
    }

    /**
     * Logs that the leader's history is replacing entries in this member's log. The message is a warning if the
     * leader's history may not contain all of those entries. The logged count is a lower bound, because a snapshot does
     * not show how many entries earlier epochs had.
     */
    private void reportReplaced(long transactions, String by, long zxid) {
        if (transactions > 0) {
            boolean contained = isContainedIn(zxid);
            ready.reportProblem(
                    contained ? Severity.INFO : Severity.WARN,
                    "the leader's history " + (contained ? "contains" : "replaces") + " transactions=" + transactions
                            + " up to " + Zxid.format(log.last()) + " by=" + by + " at " + Zxid.format(zxid)
                            + (contained ? "" : ". It contains all committed ones, unless voters have lost their data")
                            + ". Their files are kept in version-2/baton-replaced.* until autopurge removes them.");
        }
    }

    /**
     * Returns whether a history of the same ensemble that ends at {@code zxid} is certain to contain all of this
     * member's entries. That holds within an epoch, because an epoch has only one leader and all members log its
     * entries in the same order.
     */
    private boolean isContainedIn(long zxid) {
        return guard.boundId().isConfirmed()
                && Zxid.epoch(log.last()) == Zxid.epoch(zxid)
                && Zxid.counter(log.last()) <= Zxid.counter(zxid);
    }

    /** Records that everything up to {@code token} is durable, and releases the messages that waited for that. */
    void persisted(long token) {
        InvariantViolationException.unless(
                token <= storage.lastToken(), () -> "storage completed the unknown token " + token);
        ready.persisted(token);
        storage.completed(token, nowNanos);
        log.persistedUpTo(token);
    }

    /** Answers a local client once this member has applied {@code zxid}. */
    void answerSync(PeerMessage.Request request, long zxid) {
        localSyncs.add(new LocalSync(request, zxid));
    }

    void disconnect(long peer, TransitionReason reason) {
        earlyLearners.remove(peer);
        if (connectedPeers.remove(peer)) {
            close(peer, reason);
        }
    }

    /** Closes the quorum connection to a peer, or cancels the attempt to open it. */
    void close(long peer, TransitionReason reason) {
        ready.disconnect(new PeerCommand.Disconnect(peer, reason));
    }

    void role(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        RoleChange change = new RoleChange(role, phase, leader, epoch, reason);
        roleChanges.add(change);
        if (!config.isStandalone()) {
            ready.reportRole(change);
        }
    }

    /** Leaves the role after the current event and starts an election. If called repeatedly, the first reason wins. */
    void leave(TransitionReason reason) {
        if (leaving == null) {
            leaving = reason;
        }
    }

    /**
     * Leaves the role like {@link #leave}, but without an election, because the current leader has named a successor.
     */
    void stepDownFor(long leader, TransitionReason reason) {
        if (leaving == null) {
            successor = leader;
        }
        leave(reason);
    }

    /** Returns and clears the successor named by the previous leader, or returns -1 if there is none. */
    long takeSuccessor() {
        long named = successor;
        successor = NOBODY;
        return named;
    }

    /**
     * Disconnects from a leader in order to rejoin as a non-voter. This member has promised a later epoch, so it must
     * not acknowledge anything to this leader, but it may still learn from it.
     */
    void leaveToRejoinWithoutVote(long leader) {
        overtakenLeader = leader;
        leave(TransitionReason.EPOCH_OVERTAKEN);
    }

    /**
     * Returns whether this member may follow a leader only as a non-voter, and clears that state. Called once, when the
     * member starts following.
     */
    boolean takeNonVoting(long leader) {
        boolean nonVoting = leader == overtakenLeader;
        overtakenLeader = NOBODY;
        return nonVoting;
    }

    /**
     * Returns the member that this observer connects to next. Followers are tried round-robin, starting at an offset
     * that depends on the observer's ID. Returns the leader if there are no observer masters or several attempts have
     * failed.
     */
    long chooseMaster(long leader) {
        List<Long> followers = active().voters().stream()
                .filter(voter -> voter != leader && voter != self())
                .toList();
        if (config.observerMasterPort() == 0 || followers.isEmpty() || masterAttempts == MASTER_ATTEMPTS) {
            masterAttempts = 0;
            return leader;
        }
        masterAttempts++;
        return followers.get(Math.floorMod(self() + masterTurns++, followers.size()));
    }

    boolean isLeaving() {
        return leaving != null;
    }

    @Nullable
    TransitionReason takeLeaving() {
        TransitionReason reason = leaving;
        leaving = null;
        return reason;
    }
}

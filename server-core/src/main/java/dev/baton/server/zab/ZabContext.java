package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.HistoryReport;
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
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state that outlives a phase: the log, the epochs, the tokens of the storage thread, the connections and the
 * election. Phases change it through its methods, which also add the necessary work to {@link Ready}.
 */
final class ZabContext {
    /** A {@code sync} of a local client, and the zxid that this member must apply before it replies. */
    record LocalSync(PeerMessage.Request request, long zxid) {}

    /** Stands for no leader. */
    static final long NOBODY = -1;

    /** The number of followers that an observer tries in a row before it tries the leader. */
    private static final int MASTER_ATTEMPTS = 6;

    final ZabConfig config;
    final Ready ready;
    final ReplicaLog log;
    final Election election;
    final EnsembleGuard guard;
    final MemberLists lists;

    /** The peers with an open quorum connection that this member may use. */
    final SortedSet<Long> connectedPeers = new TreeSet<>();

    /** Learners that connected before this member knew whether it leads. */
    final SortedMap<Long, PeerMessage.LearnerInfo> earlyLearners = new TreeMap<>();

    /**
     * Whether a leader demanded a truncation that this member cannot do. It then asks the next leader for a snapshot.
     */
    boolean snapshotNeeded;

    /**
     * A leader with an older epoch than one that this member has promised. This member may follow it only without a
     * vote.
     */
    private long overtakenLeader = NOBODY;

    // The server takes these results after each event, so the queues stay short.
    final ArrayDeque<Long> snapshotRequests = new ArrayDeque<>();
    final ArrayDeque<PeerCommand.Disconnect> disconnects = new ArrayDeque<>();
    final ArrayDeque<RoleChange> roleChanges = new ArrayDeque<>();

    /** The syncs that a quorum has confirmed, in the order of their requests. */
    final ArrayDeque<LocalSync> localSyncs = new ArrayDeque<>();

    /** The token of the last storage operation that builds a new tree, or 0. */
    long treeToken;

    /** The numbers of learners that this member has synchronised by a snapshot, and by a part of the log. */
    long snapshotSyncCount;

    long logSyncCount;

    /** How often this observer has chosen a follower: since it last served, and since its start. */
    private int masterAttempts;

    private long masterTurns;

    private long acceptedEpoch;
    private long currentEpoch;
    private final StorageProgress storage = new StorageProgress();
    private long nowNanos;
    private @Nullable TransitionReason leaving;
    private long successor = NOBODY;

    /** The former leader, if this member left it because of its silence. The next election needs it. */
    private OptionalLong suspect = OptionalLong.empty();

    private EnsembleConfig active;
    private @Nullable EnsembleConfig pending;
    private QuorumVerifier quorum;

    ZabContext(ZabConfig config, PersistentZabState state, Ready ready) {
        this.config = config;
        this.ready = ready;
        this.log = new ReplicaLog(
                state.history(), config.window().entriesMax(), config.window().bytesMax());
        this.acceptedEpoch = state.acceptedEpoch();
        this.currentEpoch = state.currentEpoch();
        this.lists = new MemberLists(config);
        this.active = lists.inForce(state.ensemble());
        this.quorum = QuorumVerifier.of(active);
        this.guard = new EnsembleGuard(this, state.ensemble());
        this.election = new Election(config.self(), active, config.election(), this::sendVote);
        boolean newDisk = acceptedEpoch == 0 && log.last() == Zxid.NONE;
        election.histories().restore(state.ensemble().reported(), newDisk, lists.areForced());
        ZabConfig.Reconfiguration changes = config.reconfiguration();
        if (lists.areByFiles()) {
            election.believeListsOfLeaders();
        } else if (changes != null) {
            election.relayVotes();
        }
        // A configuration that a leader has proposed with its epoch is in no log. It may be in force, too.
        EnsembleConfig lastSeen = changes == null
                ? null
                : ZabConfig.latest(changes.lastSeen(), state.ensemble().pending());
        if (lastSeen != null && lastSeen.version() > active.version()) {
            configure(active, lastSeen);
        } else if (lists.areByFiles()) {
            configure(active, null);
        }
    }

    private void sendVote(long to, Notification notification) {
        EnsembleId own = guard.binding();
        Notification vote = lists.withLists(notification, active);
        if (PeerFeatures.has(config.features(), PeerFeatures.HISTORY_REPORTS)) {
            vote = vote.with(new HistoryReport(history(), election.histories().reported()));
        }
        send(to, new PeerMessage.Election(own.isConfirmed() ? vote.of(own) : vote));
    }

    void setTime(long now) {
        nowNanos = now;
    }

    /** Returns the time of the present turn. */
    long nowNanos() {
        return nowNanos;
    }

    long self() {
        return config.self();
    }

    /**
     * Returns the quorum that decides: one of the configuration in force, and also of the pending one if there is one.
     */
    QuorumVerifier quorum() {
        return quorum;
    }

    /** Returns whether a member is a voter in the configuration in force or in the pending one. */
    boolean isVoter(long sid) {
        return quorum.isVoter(sid);
    }

    /**
     * Returns whether this member observes. A future voter of a pending configuration does not, since its
     * acknowledgements may be necessary.
     */
    boolean isObserver() {
        return active.isObserver(self()) && !quorum.isVoter(self());
    }

    /** Returns the configuration in force. */
    EnsembleConfig active() {
        return active;
    }

    /** Returns a later configuration that was proposed, and whose commit this member has not received. */
    @Nullable
    EnsembleConfig pending() {
        return pending;
    }

    /** Returns whether the configuration may change by transactions. */
    boolean isReconfiguring() {
        return config.reconfiguration() != null && !lists.areByFiles();
    }

    /** Returns the configuration in a message, or null if there is none or the configuration cannot change. */
    @Nullable
    EnsembleConfig parse(String text) {
        return config.reconfiguration() == null ? null : Notification.parseConfig(text);
    }

    /**
     * Takes note of a proposed configuration. This member may miss its commit. So from now on, it commits nothing
     * without a quorum of that configuration.
     */
    void see(EnsembleConfig next) {
        EnsembleConfig last = pending == null ? active : pending;
        if (next.version() > last.version()) {
            configure(active, next);
        }
    }

    /** Activates a committed configuration, and forgets earlier ones. Returns whether the members have changed. */
    boolean activate(EnsembleConfig next) {
        if (next.version() <= active.version()) {
            return false;
        }
        boolean changed = !active.hasSameEntries(next);
        boolean superseded = pending != null && pending.version() <= next.version();
        configure(next, superseded ? null : pending);
        guard.save();
        return changed;
    }

    /** Forgets the pending configuration if it is no longer part of the history. It was never committed. */
    private void dropPendingBehind(long zxid) {
        if (pending != null && pending.version() > zxid && !lists.areByFiles()) {
            configure(active, null);
        }
    }

    /**
     * Takes over the configuration with which the leader's epoch begins. A later pending configuration that is not in
     * this member's log comes from an abandoned history.
     */
    void adoptConfiguration(@Nullable EnsembleConfig fromLeader) {
        if (fromLeader == null) {
            return;
        }
        if (pending != null
                && pending.version() > fromLeader.version()
                && !log.history().contains(pending.version())) {
            configure(active, null);
        }
        see(fromLeader);
    }

    private void configure(EnsembleConfig inForce, @Nullable EnsembleConfig next) {
        active = inForce;
        pending = next;
        QuorumVerifier present = QuorumVerifier.of(inForce);
        quorum = lists.withFile(
                inForce, next, next == null ? present : new JointQuorum(present, QuorumVerifier.of(next)));
        if (quorum.isVoter(self()) && !inForce.isVoter(self())) {
            // Other members may wait for the vote of this member, although they cannot elect it.
            election.relayVotes();
        }
        election.configure(inForce, quorum);
        ready.add(new EnsembleConfigChange(inForce, next, lists.areByFiles()));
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
     * Treats the storage from now on as one that never completes its last operation. {@link LookingState} does not vote
     * while the storage has work.
     */
    void failStorage() {
        storage.next(nowNanos);
    }

    /** Returns whether the storage thread has completed everything. */
    boolean isStorageIdle() {
        return storage.isIdle();
    }

    /**
     * Returns the time at which the storage thread has had work, but has completed nothing, for too long. Returns
     * {@link Election#NEVER} while it has no work, and on a standalone server, which no other server can replace.
     */
    long storageOverdueAt() {
        return storage.isIdle() || config.isStandalone()
                ? Election.NEVER
                : storage.waitingSince() + config.syncLimitNanos();
    }

    void send(long to, PeerMessage message) {
        ready.add(new PeerCommand.Send(to, message));
    }

    /** Sends a message once everything up to {@code token} is durable. */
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

    /** Appends an entry to the log, and takes note of the configuration in it. */
    void append(LogEntry entry) {
        EnsembleConfig next = isReconfiguring() ? entry.ensembleConfig() : null;
        if (next != null) {
            see(next);
        }
        long token = storage.next(nowNanos);
        log.append(entry, token);
        ready.add(new StorageOp.Append(token, entry.zxid(), entry.bytes()));
    }

    private HistoryEnd history() {
        return new HistoryEnd(currentEpoch, log.last());
    }

    /** Records the history that this member has now. Others may report that it had more. */
    void showHistory() {
        election.histories().show(self(), history());
    }

    /**
     * Records that this member has the history of an established leader on its disk, and reports it to the other members.
     */
    void established(long epoch) {
        masterAttempts = 0;
        election.established(epoch);
        reportCommitted();
        guard.keepReports();
        election.sendReports();
    }

    /** Records the transactions that this member cannot lose any more. Returns whether there are new ones. */
    boolean reportCommitted() {
        long kept = Math.min(log.persisted(), log.committed());
        return election.histories().report(self(), new HistoryEnd(currentEpoch, kept));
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
        reportReplaced(log.history().countBetween(zxid, log.last()), "TRUNC", zxid);
        long token = storage.next(nowNanos);
        boolean rebuild = log.applied() > zxid;
        if (rebuild) {
            treeToken = token;
        }
        log.truncate(zxid, token);
        dropPendingBehind(zxid);
        ready.add(new StorageOp.Truncate(token, zxid, rebuild));
    }

    /** Replaces log and tree by the snapshot that waits in the storage. */
    void installSnapshot(long zxid) {
        if (!config.isStandalone()) {
            long floor = log.history().floor();
            reportReplaced(Zxid.counter(floor) + log.history().countBetween(floor, log.last()), "SNAP", zxid);
        }
        treeToken = storage.next(nowNanos);
        log.reset(zxid, treeToken);
        dropPendingBehind(zxid);
        snapshotNeeded = false;
        ready.add(new StorageOp.InstallSnapshot(treeToken, zxid));
    }

    /**
     * Reports that the leader's history replaces entries, and warns if it can lack some of them. The number is a minimum:
     * of the entries below a snapshot, only the last counter is known, so earlier epochs may have had more.
     */
    private void reportReplaced(long transactions, String by, long zxid) {
        if (transactions > 0) {
            boolean contained = isContainedIn(zxid);
            ready.reportProblem(
                    contained ? Severity.INFO : Severity.WARN,
                    "the leader's history " + (contained ? "contains" : "replaces") + " transactions=" + transactions
                            + " up to " + Zxid.format(log.last()) + " by=" + by + " at " + Zxid.format(zxid)
                            + ". Their files are kept in version-2/baton-replaced.* until autopurge removes them.");
        }
    }

    /**
     * Returns whether a history of the same ensemble up to {@code zxid} certainly has all entries of this member. An
     * epoch has one leader, so its entries have one order.
     */
    private boolean isContainedIn(long zxid) {
        return guard.binding().isConfirmed()
                && Zxid.epoch(log.last()) == Zxid.epoch(zxid)
                && Zxid.counter(log.last()) <= Zxid.counter(zxid);
    }

    /** Records that everything up to {@code token} is durable, and releases the messages that waited for that. */
    void persisted(long token) {
        InvariantViolationException.unless(
                token <= storage.lastToken(), () -> "the storage reports the unknown token " + token);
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
        PeerCommand.Disconnect command = new PeerCommand.Disconnect(peer, reason);
        ready.forget(peer);
        ready.add(command);
        disconnects.add(command);
    }

    void role(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        RoleChange change = new RoleChange(role, phase, leader, epoch, reason);
        roleChanges.add(change);
        if (!config.isStandalone()) {
            ready.reportRole(change);
        }
    }

    /** Ends the phase after the present event, and begins an election. The first reason counts. */
    void leave(TransitionReason reason) {
        if (leaving == null) {
            leaving = reason;
        }
    }

    /**
     * Ends the phase as {@link #leave} does, but without an election, because the present leader names the next one.
     */
    void stepDownFor(long leader, TransitionReason reason) {
        if (leaving == null) {
            successor = leader;
        }
        leave(reason);
    }

    /** Returns the leader that the former one has named for the next phase, or -1 if there is none. */
    long takeSuccessor() {
        long named = successor;
        successor = NOBODY;
        return named;
    }

    /**
     * Leaves a leader in order to return without a vote. This member has promised a later epoch. So it must acknowledge
     * nothing to this leader, but it may learn from it.
     */
    void leaveToRejoinWithoutVote(long leader) {
        overtakenLeader = leader;
        leave(TransitionReason.EPOCH_OVERTAKEN);
    }

    /**
     * Returns whether this member may follow a leader only without a vote. A member asks once, when it begins to
     * follow.
     */
    boolean takeWithoutVote(long leader) {
        boolean without = leader == overtakenLeader;
        overtakenLeader = NOBODY;
        return without;
    }

    /**
     * Returns the member from which this observer learns next. The followers take turns, and each observer begins with
     * another one. The result is the leader if there are no observer masters, or if several attempts have failed.
     */
    long chooseMaster(long leader) {
        List<Long> followers = active.voters().stream()
                .filter(voter -> voter != leader && voter != self())
                .toList();
        if (config.observerMasterPort() == 0 || followers.isEmpty() || masterAttempts == MASTER_ATTEMPTS) {
            masterAttempts = 0;
            return leader;
        }
        masterAttempts++;
        return followers.get(Math.floorMod(self() + masterTurns++, followers.size()));
    }

    /** Leaves a leader that is silent although the connection is open. */
    void leaveSilent(long leader) {
        suspect = OptionalLong.of(leader);
        leave(TransitionReason.LEADER_SILENT);
    }

    OptionalLong takeSilentLeader() {
        OptionalLong taken = suspect;
        suspect = OptionalLong.empty();
        return taken;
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

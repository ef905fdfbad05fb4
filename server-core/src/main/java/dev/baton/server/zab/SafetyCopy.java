package dev.baton.server.zab;

import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies another voter's tree to a member that has lost all its data, while neither has a leader. Without the copy, the
 * last remaining data would disappear with that voter's disk, for example in a rolling update without persistent
 * volumes.
 *
 * <p>The copy cannot change the result of an election in which any voter still has its own data. It is stored without
 * an epoch, as if a crash had interrupted the member's first synchronization. The member therefore still counts as
 * having lost data, and can win an election only against empty members. The election continues during the transfer, and
 * electing a leader cancels the transfer.
 *
 * <p>Each member plays both parts: it can request a copy from one <em>source</em>, and serve requests from others.
 *
 * @protocol quorum-wire.md#packets-that-only-baton-has
 */
final class SafetyCopy {
    private final ZabContext context;

    /** The members that are connected in order to copy this member's tree. */
    private final SortedSet<Long> receivers = new TreeSet<>();

    private long source = ZabContext.NOBODY;

    /** The ensemble identity of the member being copied from, or null until that member has replied. */
    private @Nullable EnsembleId ensemble;

    private boolean snapshotAwaited;

    /** The time of the next attempt, or the timeout of the current one. */
    private long deadline = Election.NEVER;

    SafetyCopy(ZabContext context) {
        this.context = context;
    }

    /**
     * Returns whether a message asks for a copy of this member's data. Its sender is not a learner, so the message must
     * not be handled as if it were.
     */
    static boolean isRequest(PeerMessage message) {
        return message instanceof PeerMessage.LearnerInfo info && info.requests(PeerMessage.LearnerInfo.SAFETY_COPY);
    }

    // ---- the source ----

    /**
     * Sends the tree to a voter that has asked for it, or closes the connection if this member has no trustworthy tree.
     */
    void onRequest(long from) {
        boolean usable = context.isStorageIdle()
                && !context.diverged
                && !context.guard.hasStandaloneData()
                && Zxid.epoch(context.log.applied()) > 0;
        if (usable && context.isVoter(from) && receivers.add(from)) {
            context.send(
                    from,
                    new PeerMessage.LeaderInfo(
                            Zxid.NONE,
                            PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                            PeerVersion.CURRENT,
                            context.guard.id()));
            context.ready.requestSnapshot(from);
        } else {
            receivers.remove(from);
            context.disconnect(from, TransitionReason.NOT_LEADING);
        }
    }

    // ---- the receiver ----

    /**
     * Schedules copying another voter's data, if that has become possible. The delay lets an ordinary election finish
     * first.
     */
    void consider(long nowNanos) {
        if (source == ZabContext.NOBODY && deadline == Election.NEVER && bestSource() != ZabContext.NOBODY) {
            deadline = nowNanos + context.config.startWaitNanos();
        }
    }

    /**
     * Returns the voter whose data this member should copy, or {@link ZabContext#NOBODY} if no copy is allowed or
     * possible.
     */
    private long bestSource() {
        // Only a member without data may request a copy, so a copy never overwrites anything. The member must also be
        // known to have reached some epoch in the past. The copy is stored with epoch 0, so the member then still
        // counts as having lost data.
        boolean mayCopy = context.log.last() == Zxid.NONE
                && context.currentEpoch() == 0
                && context.election.histories().mark(context.self()).epoch() > 0
                && context.config.isBaton()
                && context.isStorageIdle();
        return mayCopy ? context.election.bestLookingVoter().orElse(ZabContext.NOBODY) : ZabContext.NOBODY;
    }

    long deadlineNanos() {
        return deadline;
    }

    void onDeadline(long nowNanos) {
        if (nowNanos < deadline) {
            return;
        }
        if (source != ZabContext.NOBODY) {
            closeSource(TransitionReason.SYNC_FAILED);
            retryLater(nowNanos);
            return;
        }
        long best = bestSource();
        deadline = Election.NEVER;
        if (best != ZabContext.NOBODY && !context.connectedPeers.contains(best)) {
            source = best;
            deadline = nowNanos + context.config.syncLimitNanos();
            context.ready.add(new PeerCommand.Connect(source, 0));
        }
    }

    void onPeerUp(long peer) {
        if (peer == source) {
            context.send(
                    source,
                    new PeerMessage.LearnerInfo(
                            /* observer= */ false,
                            Zxid.NONE,
                            context.self(),
                            PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                            0,
                            PeerVersion.CURRENT,
                            EnsembleId.NONE,
                            PeerMessage.LearnerInfo.SAFETY_COPY));
        }
    }

    void onPeerDown(long nowNanos, long peer) {
        receivers.remove(peer);
        if (peer == source) {
            retryLater(nowNanos);
        }
    }

    /** Returns whether the connection to a peer is being used to copy data, in either direction. */
    boolean usesConnectionTo(long peer) {
        return peer == source || receivers.contains(peer);
    }

    /**
     * Handles a message on a connection that carries a copy. The source sends its identity followed by SNAP; the
     * receiver sends nothing after its request.
     */
    void onMessage(long nowNanos, long from, PeerMessage message) {
        if (from == source && ensemble == null && message instanceof PeerMessage.LeaderInfo info) {
            ensemble = info.ensemble();
        } else if (from == source && ensemble != null && !snapshotAwaited && message instanceof PeerMessage.Snap snap) {
            onSnap(nowNanos, snap.zxid());
        } else {
            context.disconnect(from, TransitionReason.PROTOCOL_VIOLATION);
            onPeerDown(nowNanos, from);
        }
    }

    private void onSnap(long nowNanos, long zxid) {
        // Accept the copy only if its epoch is not above the highest one known here. If this member later leads, the
        // epoch that it chooses is then certain to be above the copy's.
        ReportedHistories histories = context.election.histories();
        if (zxid > Zxid.NONE && Zxid.epoch(zxid) <= histories.highestEpoch()) {
            snapshotAwaited = true;
        } else {
            closeSource(TransitionReason.SYNC_FAILED);
            retryLater(nowNanos);
        }
    }

    /** Extends the timeout while the snapshot is arriving. After the last chunk, only local storage work remains. */
    void onSnapshotProgress(long nowNanos, long peer, boolean complete) {
        if (snapshotAwaited && peer == source) {
            deadline = complete ? Election.NEVER : nowNanos + context.config.syncLimitNanos();
        }
    }

    /** Installs the copied snapshot, and votes again with the new last zxid. */
    void onSnapshotReceived(long peer, long zxid) {
        if (!snapshotAwaited || peer != source || ensemble == null) {
            return;
        }
        context.guard.follow(ensemble);
        // Store epoch 0 explicitly. Without an epoch file, recovery would assume the snapshot's epoch, and this member
        // would no longer count as having lost data, although the copy may lack writes that it once acknowledged.
        context.setEpochs(context.acceptedEpoch(), 0);
        context.installSnapshot(zxid);
        // The copied data has not been verified against a quorum's digest, so ask the next leader for a snapshot. If
        // the copy were corrupt and kept, this member and its source could outvote the member with the correct data.
        context.snapshotNeeded = true;
        context.trace("this member has copied the data of member " + peer + " up to " + Zxid.format(zxid)
                + " while it waits for a leader. The ensemble uses the copy only if no voter has kept its own data.");
        context.leave(TransitionReason.DATA_COPIED);
    }

    private void retryLater(long nowNanos) {
        source = ZabContext.NOBODY;
        ensemble = null;
        snapshotAwaited = false;
        deadline = nowNanos + context.config.syncLimitNanos();
    }

    private void closeSource(TransitionReason reason) {
        // Close unconditionally, so that a connection attempt that is still in progress is cancelled too.
        context.connectedPeers.remove(source);
        context.close(source, reason);
    }

    /** Closes all copy connections, so that the next role does not mistake them for learner connections. */
    void cancel() {
        List.copyOf(receivers).forEach(receiver -> context.disconnect(receiver, TransitionReason.LEFT));
        if (source != ZabContext.NOBODY) {
            closeSource(TransitionReason.LEFT);
        }
    }
}

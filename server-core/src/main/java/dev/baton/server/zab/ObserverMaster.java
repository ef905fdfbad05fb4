package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;

/**
 * Lets a follower serve observers in place of the leader. An instance exists only while the follower is serving, so it
 * deals with a single epoch and takes part in no agreement. Its {@link LearnerStream} sends only committed entries.
 *
 * <p>{@link FollowingState} forwards the observers' syncs to the leader. The server forwards their writes,
 * revalidations and active sessions.
 *
 * @protocol quorum-wire.md#7-phase-3-broadcast
 */
final class ObserverMaster {
    private final ZabContext context;
    private final long epoch;
    private final ConnectedLearners observers;
    private final LearnerStream stream;

    /** The ensemble identity received from the leader. */
    private EnsembleId ensemble;

    private long pingAt;

    ObserverMaster(ZabContext context, long epoch, EnsembleId ensemble) {
        this.context = context;
        this.epoch = epoch;
        this.ensemble = ensemble;
        observers = new ConnectedLearners(context);
        stream = new LearnerStream(context, epoch);
        // Mark the stream as established, so that it sends only committed entries. This follower's log may end with
        // uncommitted ones, which observers must not receive.
        stream.onEstablished();
        pingAt = context.nowNanos();
    }

    ConnectedLearners observers() {
        return observers;
    }

    /** Handles a message from an observer. If the message is not allowed, closes the connection and returns false. */
    boolean onMessage(long nowNanos, long from, PeerMessage message) {
        LearnerProgress observer = observers.find(from);
        if (observer == null) {
            if (message instanceof PeerMessage.LearnerInfo info && info.sid() == from) {
                onObserverInfo(nowNanos, info);
            } else {
                drop(from, TransitionReason.PROTOCOL_VIOLATION);
            }
            return false;
        }
        observer.heard(nowNanos, message);
        boolean allowed = switch (message.kind()) {
            case ACK_EPOCH -> onAckEpoch(observer, (PeerMessage.AckEpoch) message);
            case ACK -> onNewLeaderAck(nowNanos, observer, ((PeerMessage.Ack) message).zxid());
            case PONG, REQUEST, REVALIDATE -> observer.isSynced();
            case PROGRESS -> true;
            case SIDE -> observer.takesSideMessages();
            default -> false;
        };
        if (!allowed) {
            context.trace("observer " + observer + " sent " + message);
            drop(from, TransitionReason.PROTOCOL_VIOLATION);
        }
        return allowed;
    }

    private void onObserverInfo(long nowNanos, PeerMessage.LearnerInfo info) {
        if (!info.observer() || context.isVoter(info.sid())) {
            drop(info.sid(), TransitionReason.NOT_LEADING);
        } else if (context.lists.areDynamic()
                        && info.configVersion() > context.active().version()
                || info.protocolVersion() < PeerMessage.LearnerInfo.PROTOCOL_VERSION) {
            drop(info.sid(), TransitionReason.CONFIG_TOO_NEW);
        } else {
            LearnerProgress observer = new LearnerProgress(info, context.config, nowNanos);
            observer.stage = LearnerProgress.Stage.EPOCH_PROPOSED;
            observer.ensembleConfirmed = ensemble.isConfirmed();
            observers.add(observer);
            context.send(
                    observer.id,
                    new PeerMessage.LeaderInfo(
                            Zxid.start(epoch),
                            PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                            observer.peerVersion,
                            ensemble));
        }
    }

    private boolean onAckEpoch(LearnerProgress observer, PeerMessage.AckEpoch ack) {
        if (observer.stage != LearnerProgress.Stage.EPOCH_PROPOSED) {
            return false;
        }
        observer.lastZxid = ack.lastZxid();
        observer.stage = LearnerProgress.Stage.EPOCH_ACKED;
        if (Zxid.epoch(ack.lastZxid()) > epoch) {
            drop(observer.id, TransitionReason.LEARNER_AHEAD);
        }
        return true;
    }

    /** Starts serving an observer that has acknowledged the history. Some observers repeat the ACK after UPTODATE. */
    private boolean onNewLeaderAck(long nowNanos, LearnerProgress observer, long zxid) {
        if (zxid != Zxid.start(epoch) || !observer.newLeaderSent()) {
            return false;
        }
        if (!observer.isSynced()) {
            observer.serve(nowNanos);
            context.send(observer.id, new PeerMessage.UpToDate());
        }
        return true;
    }

    /** Records that a quorum has the ensemble identity on disk. */
    void onConfirmed(EnsembleId confirmed) {
        ensemble = confirmed;
    }

    /** Records the leader designated by the configuration that was committed at {@code zxid}. */
    void onActivated(long zxid, long designatedLeader) {
        stream.onActivated(zxid, designatedLeader);
    }

    /** Sends each observer as much as it can take now. The follower calls this after every event. */
    void advance(long nowNanos) {
        for (LearnerProgress observer : observers.all()) {
            if (observer.stage == LearnerProgress.Stage.EPOCH_ACKED && !isAhead(observer)) {
                stream.begin(observer, nowNanos);
            }
        }
        stream.sendPending(observers, nowNanos).forEach(observer -> drop(observer.id, TransitionReason.FELL_BEHIND));
        if (ensemble.isConfirmed()) {
            observers.reportConfirmed(epoch, ensemble);
        }
    }

    /**
     * Returns whether an observer is ahead of this follower, because it previously received commits of this epoch from
     * a faster member. The observer must then wait until this follower catches up, because a TRUNC would remove
     * committed entries.
     */
    private boolean isAhead(LearnerProgress observer) {
        return observer.lastZxid > Math.max(Zxid.start(epoch), context.log.committed());
    }

    void onCongestion(long nowNanos, long peer, boolean congested) {
        LearnerProgress observer = observers.find(peer);
        if (observer != null) {
            observer.setCongested(congested, nowNanos);
        }
        advance(nowNanos);
    }

    /**
     * Resumes synchronizing an observer after a snapshot or a log segment, up to {@code zxid}, has been written to its
     * connection.
     */
    void onTransferEnded(long nowNanos, long peer, long zxid, boolean ok) {
        LearnerProgress observer = observers.find(peer);
        if (observer == null || observer.stage != LearnerProgress.Stage.TRANSFERRING) {
            return;
        }
        if (ok) {
            stream.onLoaded(observer, zxid, nowNanos);
        } else {
            stream.onLoadFailed(observer);
        }
        if (!ok || !context.connectedPeers.contains(peer)) {
            drop(peer, ok ? TransitionReason.FELL_BEHIND : TransitionReason.SYNC_FAILED);
        }
        advance(nowNanos);
    }

    void drop(long observer, TransitionReason reason) {
        context.disconnect(observer, reason);
        observers.remove(observer, reason);
    }

    void onDeadline(long nowNanos) {
        observers.overdue(nowNanos).forEach(observer -> drop(observer.id, TransitionReason.LEARNER_SILENT));
        if (nowNanos >= pingAt) {
            pingAt = nowNanos + context.config.leaderPolicy().observerPingNanos(context.config.tickNanos());
            for (LearnerProgress observer : observers.synced()) {
                observer.pinged(nowNanos);
                context.send(observer.id, new PeerMessage.Ping(context.log.committed()));
            }
        }
        advance(nowNanos);
    }

    long deadlineNanos() {
        if (observers.all().isEmpty()) {
            return Long.MAX_VALUE;
        }
        return observers.haveMore() ? Long.MIN_VALUE : Math.min(pingAt, observers.deadlineNanos());
    }
}

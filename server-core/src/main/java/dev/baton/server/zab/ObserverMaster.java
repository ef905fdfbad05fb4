package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;

/**
 * Serves observers on a follower, in place of the leader. It exists while the follower serves, so it knows one epoch and
 * agrees on nothing. Its {@link LearnerStream} sends only entries that the leader has committed.
 *
 * <p>{@link FollowingState} passes the syncs of observers to the leader. The server passes on their writes,
 * revalidations and active sessions.
 *
 * @protocol quorum-wire.md#7-phase-3-broadcast
 */
final class ObserverMaster {
    /**
     * The number of pings for each ping of the leader. The report of an active session takes two steps to the leader.
     * Clients rely on it to arrive within a third of their timeout, which can be two thirds of a tick.
     */
    private static final int PINGS_PER_LEADER_PING = 4;

    private final ZabContext context;
    private final long epoch;
    private final ConnectedLearners observers;
    private final LearnerStream stream;

    /** The identity that the leader has sent. */
    private EnsembleId ensemble;

    private long pingAt;

    ObserverMaster(ZabContext context, long epoch, EnsembleId ensemble) {
        this.context = context;
        this.epoch = epoch;
        this.ensemble = ensemble;
        observers = new ConnectedLearners(context);
        stream = new LearnerStream(context, epoch);
        stream.onEstablished();
        pingAt = context.nowNanos();
    }

    ConnectedLearners observers() {
        return observers;
    }

    /** Handles a message of an observer. Returns false if the observer must not send it, and closes its connection. */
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
        observer.heardAt = nowNanos;
        boolean allowed = switch (message.kind()) {
            case ACK_EPOCH -> onAckEpoch(observer, (PeerMessage.AckEpoch) message);
            case ACK -> onNewLeaderAck(nowNanos, observer, ((PeerMessage.Ack) message).zxid());
            case PONG, REQUEST, REVALIDATE -> observer.isSynced();
            case SAMPLE, STATE_CHANGE -> observer.exchangesTrends();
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
        } else if (context.isReconfiguring()
                        && info.configVersion() > context.active().version()
                || info.protocolVersion() < PeerMessage.LearnerInfo.PROTOCOL_VERSION) {
            drop(info.sid(), TransitionReason.CONFIG_TOO_NEW);
        } else {
            LearnerProgress observer = new LearnerProgress(info, info.features() & context.config.features(), nowNanos);
            observer.stage = LearnerProgress.Stage.EPOCH_PROPOSED;
            observer.ensembleConfirmed = ensemble.isConfirmed();
            observers.add(observer);
            context.send(
                    observer.id,
                    new PeerMessage.LeaderInfo(
                            Zxid.start(epoch), PeerMessage.LearnerInfo.PROTOCOL_VERSION, observer.features, ensemble));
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

    /** Begins to serve an observer that has the history. Some observers repeat the ACK after UPTODATE. */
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

    /** Records that a quorum has the identity of the ensemble on disk. */
    void onConfirmed(EnsembleId confirmed) {
        ensemble = confirmed;
    }

    /** Records the leader that the configuration in the entry {@code zxid} names, after its commit. */
    void onActivated(long zxid, long designatedLeader) {
        stream.onActivated(zxid, designatedLeader);
    }

    /** Sends each observer what it may get now. The follower calls this after each event. */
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
     * Returns whether an observer has entries of this epoch whose commits have not reached this follower. It got them
     * from a faster member. It waits for these commits, because a TRUNC would remove committed entries.
     */
    private boolean isAhead(LearnerProgress observer) {
        return observer.lastZxid > Math.max(Zxid.start(epoch), context.log.committed());
    }

    void onCongestion(long nowNanos, long peer, boolean congested) {
        LearnerProgress observer = observers.find(peer);
        if (observer != null) {
            observer.congested = congested;
            if (observer.stage == LearnerProgress.Stage.TRANSFERRING && !congested) {
                // While the observer receives a snapshot, there is no other sign of life.
                observer.heardAt = nowNanos;
            }
        }
        advance(nowNanos);
    }

    /** Continues after an observer's connection has taken a snapshot or a part of the log, up to {@code zxid}. */
    void onTransferEnded(long nowNanos, long peer, long zxid, boolean ok) {
        LearnerProgress observer = observers.find(peer);
        if (observer == null || observer.stage != LearnerProgress.Stage.TRANSFERRING) {
            return;
        }
        if (ok) {
            stream.onLoaded(observer, zxid, nowNanos);
        }
        if (!ok || !context.connectedPeers.contains(peer)) {
            drop(peer, TransitionReason.SYNC_FAILED);
        }
        advance(nowNanos);
    }

    void drop(long observer, TransitionReason reason) {
        context.disconnect(observer, reason);
        observers.remove(observer);
    }

    void onDeadline(long nowNanos) {
        observers.overdue(nowNanos).forEach(observer -> drop(observer.id, TransitionReason.LEARNER_SILENT));
        if (nowNanos >= pingAt) {
            pingAt = nowNanos + context.config.pingNanos() / PINGS_PER_LEADER_PING;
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

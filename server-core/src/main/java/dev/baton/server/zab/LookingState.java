package dev.baton.server.zab;

import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.PeerState;

/**
 * Takes part in an election. Learners may connect before this member knows that it leads. They wait for the result,
 * since a rejected learner would come back only after a pause.
 */
final class LookingState implements RoleState {
    private final ZabContext context;
    private final TransitionReason reason;
    private boolean waitingForStorage;

    LookingState(ZabContext context, TransitionReason reason) {
        this.context = context;
        this.reason = reason;
    }

    @Override
    public void enter(long nowNanos) {
        context.role(PeerState.LOOKING, ZabPhase.ELECTION, RoleChange.NO_LEADER, 0, reason);
        if (context.isStorageIdle()) {
            elect(nowNanos);
        } else {
            waitingForStorage = true;
            context.election.abstain();
        }
    }

    private void elect(long nowNanos) {
        // The vote names the end of the log, not the last applied entry: a logged entry may have been committed
        // (ZOOKEEPER-2845).
        if (reason == TransitionReason.QUORUM_SILENT) {
            context.election.startWithoutVote(nowNanos, context.log.last(), context.currentEpoch());
        } else {
            context.election.start(nowNanos, context.log.last(), context.currentEpoch());
        }
        context.takeSilentLeader().ifPresent(leader -> context.election.markSilent(nowNanos, leader));
    }

    @Override
    public void exit(TransitionReason reason) {}

    @Override
    public void onPeerUp(long nowNanos, long peer) {}

    @Override
    public void onPeerDown(long nowNanos, long peer) {
        context.earlyLearners.remove(peer);
    }

    @Override
    public boolean onMessage(long nowNanos, long from, PeerMessage message) {
        if (message instanceof PeerMessage.LearnerInfo info && info.sid() == from) {
            context.earlyLearners.put(from, info);
        } else {
            context.disconnect(from, TransitionReason.PROTOCOL_VIOLATION);
        }
        return false;
    }

    @Override
    public void onLookingPeer(long nowNanos, long peer) {}

    /**
     * Takes part in the election once everything that the vote names is durable. A healthy disk needs one sync for
     * this. A member whose disk does not respond could neither lead nor follow, since it cannot make a promise.
     */
    @Override
    public void onPersisted(long nowNanos) {
        if (waitingForStorage && context.isStorageIdle()) {
            waitingForStorage = false;
            elect(nowNanos);
        }
    }

    @Override
    public void onDeadline(long nowNanos) {
        context.election.onDeadline(nowNanos);
    }

    @Override
    public long deadlineNanos() {
        ElectionResult result = context.election.result();
        return result == null ? context.election.deadlineNanos() : context.guard.refusedUntil(result.leader());
    }

    @Override
    public void verify() {}

    @Override
    public String toString() {
        return "LOOKING for " + context.election.vote();
    }
}

package dev.baton.simulation.process;

import dev.baton.server.zab.LeaderPolicy;
import dev.baton.server.zab.broadcast.PingRounds;
import dev.baton.server.zab.log.ReplicaLog;

/** Makes a simulated server give its clients only the guarantees of Apache ZooKeeper. */
public enum ApacheLeaderPolicy implements LeaderPolicy {
    INSTANCE;

    @Override
    public long pingNanos(long tickNanos) {
        return tickNanos / 2;
    }

    @Override
    public long observerPingNanos(long tickNanos) {
        return pingNanos(tickNanos);
    }

    /** Answers without asking a quorum. The leader's own clients do not even wait for outstanding proposals. */
    @Override
    public void onSync(Sync sync, ReplicaLog log, PingRounds<Sync> rounds) {
        sync.answerAt(sync.isLocal() ? log.committed() : log.last());
    }

    @Override
    public void onForwardedRequest(Runnable renewSession) {
        // Only the learners' replies to pings renew their sessions.
    }
}

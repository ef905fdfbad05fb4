package dev.baton.server.zab;

import dev.baton.server.zab.broadcast.PingRounds;
import dev.baton.server.zab.log.ReplicaLog;

/**
 * The steps in which Baton guarantees more to clients than Apache ZooKeeper does. Every server uses {@link #DEFAULT}.
 * Only the simulator overrides them, to check that clients keep their own guarantees with either kind of server.
 */
public interface LeaderPolicy {
    /** Baton's behavior. */
    LeaderPolicy DEFAULT = new LeaderPolicy() {};

    /** A {@code sync} that has not been answered yet. */
    interface Sync {
        /** Returns whether the request comes from one of this member's own clients. */
        boolean isLocal();

        /** Has the client's server reply once it has applied {@code zxid}. */
        void answerAt(long zxid);
    }

    /** Returns the leader's longest ping interval, which is short enough to report a silent member within two seconds. */
    default long pingNanos(long tickNanos) {
        return Math.min(tickNanos / 2, 1_000_000_000);
    }

    /**
     * Returns the ping interval of an observer master. Session activity on an observer takes two hops to reach the
     * leader. Clients rely on it arriving within a third of their session timeout, which can be as short as two thirds
     * of a tick.
     */
    default long observerPingNanos(long tickNanos) {
        return pingNanos(tickNanos) / 4;
    }

    /** Handles a sync on the leader, which may have been deposed without knowing it and so has to ask a quorum. */
    default void onSync(Sync sync, ReplicaLog log, PingRounds<Sync> rounds) {
        rounds.ask(sync, log.last());
    }

    /**
     * Handles a forwarded write or sync by renewing its session. The client extends its lease when it gets the reply,
     * and the periodic report of session activity can be late if it passes through an observer master.
     */
    default void onForwardedRequest(Runnable renewSession) {
        renewSession.run();
    }
}

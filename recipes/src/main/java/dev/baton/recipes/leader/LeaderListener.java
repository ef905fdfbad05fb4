package dev.baton.recipes.leader;

/**
 * Receives a latch's current leadership, if any, and then each change in order. Register it with
 * {@link LeaderLatch#addListener(LeaderListener)}.
 *
 * <p>The listeners of a latch are called one at a time, on a thread that the client's other callbacks cannot hold up.
 * Blocking there delays the notice that the leadership has ended, so use {@link LeaderLatch#runWhileLeader(LeaderTask)} for blocking work.
 */
public interface LeaderListener {
    /** Called when this process becomes the leader. */
    void onElected(Leadership leadership);

    /**
     * Called when the leadership has ended and the client removes its znode. A re-election creates a new
     * {@link Leadership}.
     */
    void onEnded(Leadership leadership, EndReason reason);

    /**
     * Called when the client can no longer prove its leadership, because the session lease is about to expire. A
     * lost connection alone does not cause this call. It comes before the ensemble can expire the session and elect another leader,
     * {@linkplain dev.baton.recipes.DistributedLease except behind an observer master}. Stop any work that is not
     * protected by the fencing token.
     */
    default void onSuspended(Leadership leadership) {}

    /** Called after {@link #onSuspended} when the client has re-read its znode and the leadership continues. */
    default void onResumed(Leadership leadership) {}

    /**
     * Called when the ensemble rejects this participant, for example for lack of permission, or with a
     * {@link dev.baton.recipes.LayoutMismatchException}. The latch backs off and retries.
     */
    default void onElectionFailed(Throwable cause) {}
}

package dev.baton.recipes.leader;

/**
 * Receives the current leadership of a latch first, if there is one, and then each change, in order.
 * {@link LeaderLatch#addListener(LeaderListener)} registers it.
 *
 * <p>The calls come one at a time, on the client's callback thread. Use
 * {@link LeaderLatch#runWhileLeader(LeaderTask)} for work that blocks, since other callbacks wait for this one.
 */
public interface LeaderListener {
    /** This process leads now. */
    void onElected(Leadership leadership);

    /** The leadership has ended, and the client removes its znode. The next one is a new {@link Leadership}. */
    void onEnded(Leadership leadership, EndReason reason);

    /**
     * The client can no longer prove the leadership: the connection broke, or the session lease is about to end. This
     * call comes before the ensemble can elect another leader because this session ended. Stop work that is not
     * protected by the fencing token.
     */
    default void onSuspended(Leadership leadership) {}

    /** The client has read its znode again after {@link #onSuspended}, and the leadership continues. */
    default void onResumed(Leadership leadership) {}

    /**
     * The ensemble rejects this participant, for example because rights are missing. The latch tries again after a
     * pause.
     */
    default void onElectionFailed(Throwable cause) {}
}

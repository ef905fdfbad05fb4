package dev.baton.recipes.leader;

/** A task that runs while a {@link LeaderLatch} is the leader. See {@link LeaderLatch#runWhileLeader(LeaderTask)}. */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Does the leader's work. Returning gives up the leadership, so a task normally loops until it is interrupted.
     *
     * <p>The latch interrupts the thread when the leadership ends, or when its lease is about to expire. Return
     * promptly when interrupted: as long as the session is alive, no other leader is elected until the task has
     * returned. Pass {@link Leadership#fencingToken()} to every resource that the task writes to.
     *
     * @throws Exception if the work fails. The latch logs it, and gives up the leadership
     */
    void lead(Leadership leadership) throws Exception;
}

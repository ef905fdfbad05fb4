package dev.baton.recipes.scheduler;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many jobs run at once, and serves the others in the order in which they asked. A job is identified by the
 * callback that tells it of its turn, and holds at most one permit. Confined to the worker that these jobs share.
 */
final class JobPermits {
    private final int limit;

    // Nobody waits while a permit is free.
    private final Set<Runnable> holders = new HashSet<>();
    private final Set<Runnable> waiters = new LinkedHashSet<>();

    JobPermits(int limit) {
        this.limit = limit;
    }

    /**
     * Returns whether the job has a permit now. If not, it joins the line or keeps its place, and is called once it has
     * one.
     */
    boolean take(Runnable job) {
        boolean granted = holders.size() < limit || holders.contains(job);
        (granted ? holders : waiters).add(job);
        return granted;
    }

    /** Takes away the job's permit or its place in the line, if it has either. */
    void release(Runnable job) {
        waiters.remove(job);
        if (holders.remove(job) && !waiters.isEmpty()) {
            Runnable next = waiters.iterator().next();
            waiters.remove(next);
            holders.add(next);
            next.run();
        }
    }
}

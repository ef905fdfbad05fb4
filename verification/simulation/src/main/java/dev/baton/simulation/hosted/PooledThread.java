package dev.baton.simulation.hosted;

import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A pool thread, which runs tasks one at a time. */
final class PooledThread extends CooperativeThread {
    private final CooperativeScheduler scheduler;
    private final Deque<PooledThread> idle;

    /** The next task. The scheduler sets it before it gives the thread a turn. */
    @Nullable
    Runnable task;

    /** @param idle the pool to which the thread returns after each task */
    PooledThread(CooperativeScheduler scheduler, Deque<PooledThread> idle) {
        super(() -> {}, "worker");
        this.scheduler = scheduler;
        this.idle = idle;
    }

    @Override
    void act() {
        while (true) {
            Runnable now = task;
            task = null;
            if (now != null) {
                now.run();
            }
            // Clear any interrupt that was meant for the finished task.
            Thread.interrupted();
            idle.push(this);
            scheduler.rest(this);
        }
    }
}

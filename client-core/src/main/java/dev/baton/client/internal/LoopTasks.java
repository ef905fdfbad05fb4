package dev.baton.client.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the event loop tasks of one client without nesting them. If a task submits another one, the new task runs after
 * the first has returned, but before the event loop handles the next reply, event or call.
 *
 * <p>The owner must call {@link #run} from one thread at a time. Any thread may call {@link #isCurrent}.
 */
public final class LoopTasks {
    private static final SafeLogger LOG = SafeLogger.of(LoopTasks.class);

    private final Deque<Runnable> followUps = new ArrayDeque<>();

    // The thread that is running a task. Need not be volatile: threads only compare it with themselves, and each thread
    // always sees its own writes.
    private @Nullable Thread runner;

    /** Returns whether the calling thread is running one of these tasks. */
    public boolean isCurrent() {
        return runner == Thread.currentThread();
    }

    /**
     * Runs a task and any follow-up tasks that it submits, logging their exceptions. If called from within a task,
     * queues the new task as a follow-up instead.
     */
    public void run(Runnable task) {
        if (isCurrent()) {
            followUps.add(task);
            return;
        }
        runner = Thread.currentThread();
        try {
            for (Runnable next = task; next != null; next = followUps.poll()) {
                runGuarded(next);
            }
        } finally {
            runner = null;
        }
    }

    private static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            LOG.error("a task failed on the event loop", e);
        }
    }
}

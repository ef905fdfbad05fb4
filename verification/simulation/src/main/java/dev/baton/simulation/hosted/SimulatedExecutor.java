package dev.baton.simulation.hosted;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** An executor for tests that create no threads themselves. */
final class SimulatedExecutor extends AbstractExecutorService {
    /** The default executor, for callers that do not specify one. */
    static final Executor SHARED = task -> CooperativeScheduler.here().runSoon(task);

    private final int size;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final Deque<PooledThread> idle = new ArrayDeque<>();
    private final Set<Thread> busy = new HashSet<>();
    private int running;
    private boolean shut;

    SimulatedExecutor(int size) {
        this.size = size;
    }

    @Override
    public void execute(Runnable task) {
        if (shut) {
            throw new RejectedExecutionException("the executor is shut down");
        }
        if (running < size) {
            running++;
            // Each thread starts after its own delay, so tasks may start in a different order than they were submitted.
            CooperativeScheduler.here().runSoon(() -> work(task), idle);
        } else {
            waiting.add(task);
        }
    }

    private void work(Runnable first) {
        busy.add(Thread.currentThread());
        try {
            for (Runnable next = first; next != null; next = waiting.poll()) {
                next.run();
            }
        } finally {
            busy.remove(Thread.currentThread());
            running--;
        }
    }

    @Override
    public void shutdown() {
        shut = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shut = true;
        List<Runnable> left = new ArrayList<>(waiting);
        waiting.clear();
        busy.forEach(Thread::interrupt);
        return left;
    }

    @Override
    public boolean isShutdown() {
        return shut;
    }

    @Override
    public boolean isTerminated() {
        return shut && running == 0;
    }

    @Override
    public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
        return CooperativeScheduler.here().until(this::isTerminated, unit.toNanos(time));
    }
}

package dev.baton.simulation.instrument;

import dev.baton.simulation.context.SimContext;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A timer of a simulated process. It can be cancelled, but no thread can wait for it. */
final class SimTimer implements ScheduledFuture<Object> {
    private final SimContext context;
    private final long delayNanos;
    private final long at;
    private final Runnable action;
    private boolean cancelled;
    private boolean fired;

    SimTimer(SimContext context, long delayNanos, Runnable action) {
        this.context = context;
        this.delayNanos = delayNanos;
        this.at = context.now() + delayNanos;
        this.action = action;
    }

    long delayNanos() {
        return delayNanos;
    }

    void fire() {
        if (!cancelled) {
            fired = true;
            action.run();
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean inTime = !fired && !cancelled;
        cancelled |= inTime;
        return inTime;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isDone() {
        return cancelled || fired;
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return unit.convert(at - context.now(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }

    @Override
    public Object get() {
        throw new UnsupportedOperationException("blocking on a simulated timer is not supported");
    }

    @Override
    public Object get(long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException("blocking on a simulated timer is not supported");
    }
}

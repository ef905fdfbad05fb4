package dev.baton.simulation.process;

import dev.baton.server.driver.ServerClock;
import dev.baton.simulation.context.SimContext;

/** The clocks of one process: a monotonic clock that may run fast or slow, and a wall clock that may jump. */
final class ProcessClock implements ServerClock {
    private static final long WALL_START_MILLIS = 1_700_000_000_000L;
    private static final long PER_THOUSAND = 1_000;

    private final SimContext context;
    private long rate = PER_THOUSAND;
    private long sinceWorld;
    private long sinceLocal;
    private long wallShiftMillis;

    ProcessClock(SimContext context) {
        this.context = context;
    }

    @Override
    public long nanoTime() {
        return sinceLocal + (context.now() - sinceWorld) * rate / PER_THOUSAND;
    }

    @Override
    public long currentTimeMillis() {
        return WALL_START_MILLIS + context.now() / SimContext.MILLI + wallShiftMillis;
    }

    /** Returns the virtual time at which the monotonic clock reaches this value, rounded up. */
    long worldTimeOf(long nanos) {
        long left = nanos - sinceLocal;
        return left <= 0 ? sinceWorld : sinceWorld + (left * PER_THOUSAND + rate - 1) / rate;
    }

    /** Sets the speed of the monotonic clock relative to virtual time, where 1000 is normal speed. */
    void runAt(int perThousand) {
        sinceLocal = nanoTime();
        sinceWorld = context.now();
        rate = perThousand;
    }

    void jumpWall(long millis) {
        wallShiftMillis += millis;
    }
}

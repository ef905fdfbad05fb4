package dev.baton.server.driver;

import java.util.concurrent.TimeUnit;

/** Allows a fixed number of log lines per second and counts the suppressed ones. Not thread-safe. */
public final class LogRateLimiter {
    private final int perSecond;
    private long windowStart;
    private int used;
    private long suppressed;
    private boolean begun;

    public LogRateLimiter(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Returns whether the next line may be written. */
    public boolean tryPass() {
        long now = System.nanoTime();
        if (!begun || now - windowStart >= TimeUnit.SECONDS.toNanos(1)) {
            begun = true;
            windowStart = now;
            used = 0;
        }
        if (used < perSecond) {
            used++;
            return true;
        }
        suppressed++;
        return false;
    }

    /** Returns how many lines were suppressed since the last call. */
    public long takeSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }
}

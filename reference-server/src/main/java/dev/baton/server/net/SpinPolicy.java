package dev.baton.server.net;

/**
 * Decides whether an event loop polls its sockets again or sleeps. Sleeping and waking up takes longer than a busy
 * client needs for its next request. The loop polls only while about four in five recent attempts have found work.
 * Otherwise it sleeps immediately, apart from a rare attempt that shows whether polling pays off again.
 */
final class SpinPolicy {
    private static final int SCORE_MAX = 16;

    /**
     * How much a failed attempt at busy-polling lowers the score that decides whether to keep polling. One failure
     * outweighs several successes, because the pings of many idle sessions often arrive close together by chance.
     */
    private static final int MISS = 4;

    private static final int PROBE_EVERY = 64;

    private final long spinNanos;
    private int score = SCORE_MAX;
    private int sleepsSinceMiss;
    private long pollCount;
    private long spinUntilNanos;

    /** @param spinNanos how long the loop polls before it sleeps */
    SpinPolicy(long spinNanos) {
        this.spinNanos = spinNanos;
    }

    /** Returns whether the next poll of the sockets must be non-blocking. Otherwise the loop may sleep in it. */
    boolean polls(long nowNanos) {
        if (pollCount == 0) {
            if (score == 0 && sleepsSinceMiss < PROBE_EVERY) {
                sleepsSinceMiss++;
                return false;
            }
            spinUntilNanos = nowNanos + spinNanos;
        }
        if (nowNanos - spinUntilNanos < 0) {
            pollCount++;
            return true;
        }
        pollCount = 0;
        sleepsSinceMiss = 0;
        score = Math.max(0, score - MISS);
        return false;
    }

    /**
     * Records that the loop has found work. This counts in favor of busy-polling only if finding the work took more
     * than one poll, because the first poll happens anyway.
     */
    void foundWork() {
        if (pollCount > 1) {
            score = Math.min(SCORE_MAX, score + 1);
        }
        pollCount = 0;
    }
}

package dev.baton.server.net;

/**
 * Decides whether an event loop polls its sockets again or sleeps. To sleep and wake up takes longer than a busy client
 * needs for its next request. If the polls often find nothing, the loop sleeps at once and only rarely polls again. So
 * the thread of a quiet server sleeps.
 */
final class SpinPolicy {
    private static final int SCORE_MAX = 16;
    private static final int HIT = 2;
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

    /** Returns whether the next check of the sockets must return at once. Otherwise the loop may sleep in it. */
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
        score = Math.max(0, score - 1);
        return false;
    }

    /**
     * Notes that the last check has found work. The first poll proves nothing, since the loop would not have slept then.
     * With io_uring, it finds the completions of the loop's own writes.
     */
    void foundWork() {
        if (pollCount > 1) {
            score = Math.min(SCORE_MAX, score + HIT);
        }
        pollCount = 0;
    }
}

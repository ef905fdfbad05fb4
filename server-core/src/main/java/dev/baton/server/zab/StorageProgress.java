package dev.baton.server.zab;

/** Tracks which operations the storage thread has completed, and when it last made progress. */
final class StorageProgress {
    private long lastToken;
    private long durableToken;
    private long waitingSince;

    /** Allocates the token for the next storage operation. */
    long next(long nowNanos) {
        if (isIdle()) {
            waitingSince = nowNanos;
        }
        return ++lastToken;
    }

    /** Records that the storage thread has completed everything up to {@code token}. */
    void completed(long token, long nowNanos) {
        if (token > durableToken) {
            durableToken = token;
            waitingSince = nowNanos;
        }
    }

    long lastToken() {
        return lastToken;
    }

    boolean isDurable(long token) {
        return token <= durableToken;
    }

    /** Returns whether the storage thread has completed everything. */
    boolean isIdle() {
        return durableToken >= lastToken;
    }

    /** Returns when the storage thread last completed an operation or received work after being idle. */
    long waitingSince() {
        return waitingSince;
    }
}

package dev.baton.server.zab.election;

import java.util.concurrent.TimeUnit;

/**
 * Election settings. Times are in nanoseconds.
 *
 * @param finalizeWaitNanos how long a member waits for a better vote once a quorum agrees
 * @param resendMinNanos the initial interval at which a member resends its vote, which doubles each time
 * @param resendMaxNanos the maximum resend interval, and so the longest delay that a lost vote can cause
 * @param emptyStart when this member elects a candidate without data
 */
public record ElectionSettings(
        long finalizeWaitNanos, long resendMinNanos, long resendMaxNanos, EmptyStart emptyStart) {
    /** Which voters must agree before the members start a new, empty ensemble. */
    public enum EmptyStart {
        /** A quorum is enough, once the wait for the other voters has timed out. */
        QUORUM,
        /**
         * All voters must agree, so that new members never mistake an ensemble that they cannot reach for one that does
         * not exist.
         */
        ALL_VOTERS,
        /** The member never starts an empty ensemble, even if all voters agree. */
        NEVER
    }

    /** The default settings. Apache ZooKeeper has the same, except that it backs off to a minute. */
    public static final ElectionSettings DEFAULTS = new ElectionSettings(
            TimeUnit.MILLISECONDS.toNanos(200),
            TimeUnit.MILLISECONDS.toNanos(200),
            TimeUnit.SECONDS.toNanos(2),
            EmptyStart.QUORUM);

    public ElectionSettings {
        if (finalizeWaitNanos < 0 || resendMinNanos <= 0 || resendMaxNanos < resendMinNanos) {
            throw new IllegalArgumentException(
                    "invalid election timeouts: the finalize wait must not be negative, and the resend"
                            + " interval needs 0 < min <= max");
        }
    }

    /** Returns a copy with a different {@link #emptyStart()} rule. */
    public ElectionSettings withEmptyStart(EmptyStart rule) {
        return new ElectionSettings(finalizeWaitNanos, resendMinNanos, resendMaxNanos, rule);
    }
}

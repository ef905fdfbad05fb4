package dev.baton.server.zab.election;

/**
 * Election settings. Times are in nanoseconds.
 *
 * @param finalizeWaitNanos how long a member waits for a better vote once a quorum agrees
 * @param notifyMinNanos the initial interval at which a member resends its vote, which doubles each time
 * @param notifyMaxNanos the maximum resend interval
 * @param decideWhenReachableAgree whether an election finishes as soon as all connected voters agree, unless the
 *     previous one established no leader. All members must be Baton servers: Apache ZooKeeper always waits another 200
 *     ms, so a member that decided earlier would connect to a leader that is not ready yet
 * @param emptyStart when this member elects a candidate without data
 */
public record ElectionSettings(
        long finalizeWaitNanos,
        long notifyMinNanos,
        long notifyMaxNanos,
        boolean decideWhenReachableAgree,
        EmptyStart emptyStart) {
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

    private static final long MILLI = 1_000_000;

    /** The default settings, which match those of Apache ZooKeeper. */
    public static final ElectionSettings DEFAULTS =
            new ElectionSettings(200 * MILLI, 200 * MILLI, 60_000 * MILLI, false);

    public ElectionSettings {
        if (finalizeWaitNanos < 0 || notifyMinNanos <= 0 || notifyMaxNanos < notifyMinNanos) {
            throw new IllegalArgumentException(
                    "invalid election timeouts: the finalize wait must not be negative, and the notification"
                            + " interval needs 0 < min <= max");
        }
    }

    /** Creates the settings of a member that may start a new ensemble. */
    public ElectionSettings(
            long finalizeWaitNanos, long notifyMinNanos, long notifyMaxNanos, boolean decideWhenReachableAgree) {
        this(finalizeWaitNanos, notifyMinNanos, notifyMaxNanos, decideWhenReachableAgree, EmptyStart.QUORUM);
    }

    /** Returns whether this member never elects a candidate without data. */
    public boolean mustNotBeginEmpty() {
        return emptyStart == EmptyStart.NEVER;
    }

    /** Returns a copy that never elects a candidate without data; see {@link #mustNotBeginEmpty()}. */
    public ElectionSettings neverBeginningEmpty() {
        return withEmptyStart(EmptyStart.NEVER);
    }

    /** Returns a copy with a different {@link #emptyStart()} rule. */
    public ElectionSettings withEmptyStart(EmptyStart rule) {
        return new ElectionSettings(finalizeWaitNanos, notifyMinNanos, notifyMaxNanos, decideWhenReachableAgree, rule);
    }

    /**
     * Returns a copy that finishes an election as soon as all connected voters agree; see
     * {@link #decideWhenReachableAgree()}.
     */
    public ElectionSettings decidingWhenReachableAgree() {
        return new ElectionSettings(finalizeWaitNanos, notifyMinNanos, notifyMaxNanos, true, emptyStart);
    }
}

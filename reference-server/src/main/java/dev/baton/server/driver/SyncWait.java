package dev.baton.server.driver;

import dev.baton.server.zab.StorageOp;
import java.util.List;

/**
 * Decides whether the event loop keeps polling while a single write waits for the disk, so that the log thread does not
 * have to wake the loop up. The loop still serves its sockets and timers, so a stalled disk delays nothing else.
 *
 * <p>The loop sleeps as usual if several writes are waiting or if recent writes were slow, whether because of a slow
 * disk or because other processes need the core. Confined to the event loop.
 */
final class SyncWait {
    /**
     * The maximum time to busy-poll for a write. For longer waits, avoiding one wake-up saves too little to justify a
     * busy core.
     */
    static final long NANOS_MAX = 500_000;

    /** Caps the penalty that slow writes accumulate, so that a single disk stall does not disable polling for long. */
    private static final long DELAY_NANOS_MAX = 20_000_000;

    private long submittedToken;
    private long persistedToken;

    /** Whether exactly one log entry is waiting for the disk. */
    private boolean single;

    private long sinceNanos;

    /**
     * A penalty that slow writes accumulate. The event loop does not busy-poll until the penalty is back at 0. A slow
     * write adds twice the time by which it exceeded the polling limit, and a fast write subtracts its duration.
     */
    private long delayNanos;

    /** Records the storage operations that were submitted in one turn of the event loop. */
    void submitted(List<StorageOp> ops, long nowNanos) {
        single = persistedToken >= submittedToken
                && ops.size() == 1
                && ops.get(0).kind() == StorageOp.Kind.APPEND;
        sinceNanos = nowNanos;
        for (StorageOp op : ops) {
            submittedToken = Math.max(submittedToken, op.token());
        }
    }

    /** Records the last completion token delivered to the state machine. */
    void persisted(long token, long nowNanos) {
        persistedToken = token;
        if (single && token >= submittedToken) {
            single = false;
            long waited = nowNanos - sinceNanos;
            delayNanos += waited > NANOS_MAX ? 2 * (waited - NANOS_MAX) : -waited;
            delayNanos = Math.max(0, Math.min(DELAY_NANOS_MAX, delayNanos));
        }
    }

    /** Returns whether the pending fsync is likely to complete very soon. */
    boolean endsSoon(long nowNanos) {
        return single && delayNanos == 0 && nowNanos - sinceNanos < NANOS_MAX;
    }
}

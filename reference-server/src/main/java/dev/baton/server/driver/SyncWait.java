package dev.baton.server.driver;

import dev.baton.server.zab.StorageOp;
import java.util.List;

/**
 * Decides whether the event loop stays awake while a single write waits for the disk. Then the log thread need not wake
 * it. The loop serves its sockets and timers meanwhile, so a stalled disk delays nothing else.
 *
 * <p>The loop sleeps as usual if several writes wait, or if recent writes were slow. A slow disk causes that, and so
 * do other processes that need the core. Only the event loop uses this class.
 */
final class SyncWait {
    /** After a longer wait, the wake-up is too small a part to be worth a busy core. */
    static final long NANOS_MAX = 500_000;

    /** Limits how long one stall of the disk keeps the loop from staying awake. */
    private static final long DELAY_NANOS_MAX = 20_000_000;

    private long submittedToken;
    private long persistedToken;

    /** Whether exactly one entry waits for the disk, and since when. */
    private boolean single;

    private long sinceNanos;

    /** Grows by twice the time that a write takes beyond the limit, and falls by the time of each fast write. */
    private long delayNanos;

    /** Records the operations of a turn. */
    void submitted(List<StorageOp> ops, long nowNanos) {
        single = persistedToken >= submittedToken
                && ops.size() == 1
                && ops.get(0).kind() == StorageOp.Kind.APPEND;
        sinceNanos = nowNanos;
        for (StorageOp op : ops) {
            submittedToken = Math.max(submittedToken, op.token());
        }
    }

    /** Records the last token that the state machine has received. */
    void persisted(long token, long nowNanos) {
        persistedToken = token;
        if (single && token >= submittedToken) {
            single = false;
            long waited = nowNanos - sinceNanos;
            delayNanos += waited > NANOS_MAX ? 2 * (waited - NANOS_MAX) : -waited;
            delayNanos = Math.max(0, Math.min(DELAY_NANOS_MAX, delayNanos));
        }
    }

    /** Returns whether the report of the disk will probably come in a moment. */
    boolean endsSoon(long nowNanos) {
        return single && delayNanos == 0 && nowNanos - sinceNanos < NANOS_MAX;
    }
}

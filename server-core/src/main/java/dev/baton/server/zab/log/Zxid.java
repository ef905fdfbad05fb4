package dev.baton.server.zab.log;

/**
 * Utilities for transaction IDs (zxids). The high 32 bits are the epoch and the low 32 bits a counter. Zxids compare as
 * signed longs. No transaction has counter 0: {@code epoch << 32} denotes the start of that epoch.
 */
public final class Zxid {
    /** The zxid of an empty history, which precedes every transaction. */
    public static final long NONE = 0;

    /** The maximum value of a zxid's counter. */
    public static final long COUNTER_MAX = 0xffff_ffffL;

    private static final int EPOCH_SHIFT = 32;

    private Zxid() {}

    public static long of(long epoch, long counter) {
        return epoch << EPOCH_SHIFT | counter;
    }

    /** Returns the zxid that denotes the start of an epoch. */
    public static long start(long epoch) {
        return epoch << EPOCH_SHIFT;
    }

    public static long epoch(long zxid) {
        return zxid >> EPOCH_SHIFT;
    }

    public static long counter(long zxid) {
        return zxid & COUNTER_MAX;
    }

    /** Returns whether {@code zxid} denotes the start of an epoch rather than a transaction. */
    public static boolean isStart(long zxid) {
        return counter(zxid) == 0;
    }

    /**
     * Returns whether {@code next} may directly follow {@code last} in a history. It must have the next counter, or the
     * first one of a later epoch.
     */
    public static boolean follows(long next, long last) {
        return epoch(next) == epoch(last)
                ? counter(next) == counter(last) + 1
                : epoch(next) > epoch(last) && counter(next) == 1;
    }

    /**
     * Returns the zxid after {@code last} for a standalone server, rolling over to the next epoch when the counter is
     * exhausted.
     */
    public static long next(long last) {
        return counter(last) == COUNTER_MAX ? of(epoch(last) + 1, 1) : last + 1;
    }

    /** Formats a zxid in the usual hexadecimal form. */
    public static String format(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }
}

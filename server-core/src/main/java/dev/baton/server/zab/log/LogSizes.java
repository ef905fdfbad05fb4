package dev.baton.server.zab.log;

import java.util.Arrays;

/**
 * Tracks the size of a log in bytes, including the part that is only on disk. It keeps running totals at a bounded
 * number of sample points ("marks"): one for each recent entry, and sparser ones for older entries.
 */
final class LogSizes {
    private static final int MARKS_MIN = 16;
    private static final int MARKS_MAX = 4096;

    /**
     * Bounds the error of the size estimates. Two adjacent sample points are either one entry apart, or the bytes
     * between them are at most {@code 1/PRECISION} of the bytes that follow in the log.
     */
    private static final int PRECISION = 32;

    private long[] zxids = new long[MARKS_MIN];

    /** The running total at each sample point: the size of all entries up to and including that point's zxid. */
    private long[] totals = new long[MARKS_MIN];

    private int count;

    void append(long zxid, long bytes) {
        if (count >= MARKS_MAX) {
            thinOut();
        }
        if (count == zxids.length) {
            zxids = Arrays.copyOf(zxids, 2 * count);
            totals = Arrays.copyOf(totals, 2 * count);
        }
        zxids[count] = zxid;
        totals[count] = totalAt(count - 1) + bytes;
        count++;
    }

    /**
     * Returns the total size of the entries after {@code zxid}. The result may overestimate it, but never
     * underestimates it.
     */
    long bytesAfter(long zxid) {
        int found = Arrays.binarySearch(zxids, 0, count, zxid);
        return totalAt(count - 1) - totalAt(found >= 0 ? found : -found - 2);
    }

    /** Removes the entries after {@code zxid}. */
    void truncate(long zxid) {
        int found = Arrays.binarySearch(zxids, 0, count, zxid);
        int next = found >= 0 ? found : -found - 1;
        if (next < count) {
            // Move the next sample point back to this zxid. Its total may then overestimate the size, but never
            // underestimates it.
            zxids[next] = zxid;
            count = next + 1;
        }
    }

    private long totalAt(int index) {
        return index < 0 ? 0 : totals[index];
    }

    private void thinOut() {
        long total = totalAt(count - 1);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            boolean needed = i == count - 1 || totals[i + 1] - totalAt(kept - 1) > (total - totals[i + 1]) / PRECISION;
            if (needed) {
                zxids[kept] = zxids[i];
                totals[kept] = totals[i];
                kept++;
            }
        }
        count = kept;
    }
}

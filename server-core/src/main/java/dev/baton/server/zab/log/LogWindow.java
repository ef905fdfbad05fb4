package dev.baton.server.zab.log;

import org.jspecify.annotations.Nullable;

/**
 * The latest entries of a history, without gaps. Entries are added at the end, and removed at both ends. A search by
 * zxid takes logarithmic time.
 */
final class LogWindow {
    private static final int CAPACITY_MIN = 64;

    private @Nullable LogEntry[] ring = new LogEntry[CAPACITY_MIN];

    /** For each entry, the total size of all entries that were added before it. */
    private long[] offsets = new long[CAPACITY_MIN];

    private int head;
    private int size;
    private long sizeBytes;

    int size() {
        return size;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void add(LogEntry entry) {
        if (size == ring.length) {
            grow();
        }
        offsets[index(size)] = size == 0 ? 0 : offsets[head] + sizeBytes;
        ring[index(size)] = entry;
        size++;
        sizeBytes += entry.sizeBytes();
    }

    LogEntry oldest() {
        return get(0);
    }

    void removeOldest() {
        sizeBytes -= get(0).sizeBytes();
        ring[head] = null;
        head = index(1);
        size--;
    }

    /** Removes all entries after {@code zxid}. */
    void truncate(long zxid) {
        while (size > 0 && get(size - 1).zxid() > zxid) {
            sizeBytes -= get(size - 1).sizeBytes();
            ring[index(size - 1)] = null;
            size--;
        }
    }

    void clear() {
        ring = new LogEntry[CAPACITY_MIN];
        offsets = new long[CAPACITY_MIN];
        head = 0;
        size = 0;
        sizeBytes = 0;
    }

    /** Returns the first entry after {@code zxid}, or null if there is none. */
    @Nullable
    LogEntry firstAfter(long zxid) {
        int position = positionAfter(zxid);
        return position < size ? get(position) : null;
    }

    /** Returns the number of entries after {@code zxid}. */
    int countAfter(long zxid) {
        return size - positionAfter(zxid);
    }

    /** Returns the total size of the entries after {@code zxid}, in bytes. */
    long bytesAfter(long zxid) {
        int position = positionAfter(zxid);
        return position < size ? offsets[head] + sizeBytes - offsets[index(position)] : 0;
    }

    private int positionAfter(long zxid) {
        if (size == 0 || get(size - 1).zxid() <= zxid) {
            return size;
        }
        // Within an epoch, zxids have no gaps, so the distance from the first entry is usually the right index.
        long guess = zxid - get(0).zxid() + 1;
        if (guess > 0 && guess < size && get((int) guess - 1).zxid() == zxid) {
            return (int) guess;
        }
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).zxid() <= zxid) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private LogEntry get(int position) {
        LogEntry entry = ring[index(position)];
        if (entry == null) {
            throw new InvariantViolationException(
                    "the in-memory log window has no entry at position " + position + " of " + size);
        }
        return entry;
    }

    private int index(int position) {
        return (head + position) & (ring.length - 1);
    }

    private void grow() {
        @Nullable LogEntry[] larger = new LogEntry[ring.length * 2];
        long[] moreOffsets = new long[larger.length];
        for (int i = 0; i < size; i++) {
            larger[i] = get(i);
            moreOffsets[i] = offsets[index(i)];
        }
        offsets = moreOffsets;
        ring = larger;
        head = 0;
    }
}

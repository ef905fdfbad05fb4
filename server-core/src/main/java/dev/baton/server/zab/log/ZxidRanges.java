package dev.baton.server.zab.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The exact set of zxids in a log. Counters have no gaps, so one range for each epoch is enough. Nothing is known below
 * the {@linkplain #floor() floor}, where a snapshot replaces the log.
 *
 * <p>With these ranges, a leader can plan a synchronization without reading its disk. The log owns this mutable object.
 * Others must {@link #copy()} it.
 */
public final class ZxidRanges {
    /** The inclusive range of zxids in one epoch. */
    private static final class Range {
        private long first;
        private long last;

        Range(long first, long last) {
            this.first = first;
            this.last = last;
        }
    }

    private static final int RANGES_SHOWN = 3;

    private final List<Range> ranges;
    private long floor;
    private LogSizes sizes = new LogSizes();

    private ZxidRanges(long floor, List<Range> ranges) {
        this.floor = floor;
        this.ranges = ranges;
    }

    /** Returns an empty log that follows {@code zxid}, which is the zxid of a snapshot or {@link Zxid#NONE}. */
    public static ZxidRanges startingAt(long zxid) {
        return new ZxidRanges(zxid, new ArrayList<>());
    }

    /** Returns the zxid above which every transaction is in the log. Transactions up to it are only in the snapshot. */
    public long floor() {
        return floor;
    }

    /** Returns the zxid of the last transaction in the log, or the {@linkplain #floor() floor} if the log is empty. */
    public long last() {
        return ranges.isEmpty() ? floor : ranges.get(ranges.size() - 1).last;
    }

    /**
     * Adds the next transaction.
     *
     * @throws InvariantViolationException if it does not directly follow the last one
     */
    public void append(long zxid) {
        append(zxid, 0);
    }

    /** Adds the next transaction, along with the size of its log entry. */
    public void append(long zxid, int bytes) {
        InvariantViolationException.unless(
                Zxid.follows(zxid, last()),
                () -> "transaction " + Zxid.format(zxid) + " cannot follow " + Zxid.format(last()));
        sizes.append(zxid, bytes);
        if (!ranges.isEmpty() && Zxid.epoch(last()) == Zxid.epoch(zxid)) {
            ranges.get(ranges.size() - 1).last = zxid;
        } else {
            ranges.add(new Range(zxid, zxid));
        }
    }

    /**
     * Returns whether {@code zxid} is a transaction in the log, or the {@linkplain #floor() floor} that precedes the
     * first one.
     */
    public boolean contains(long zxid) {
        return zxid >= floor && floorOf(zxid) == zxid;
    }

    /**
     * Returns the highest zxid in this history that is at most {@code zxid}, which is either a transaction or the
     * floor.
     *
     * @param zxid a zxid at or above the floor
     */
    public long floorOf(long zxid) {
        InvariantViolationException.unless(
                zxid >= floor,
                () -> Zxid.format(zxid) + " is older than the known history, which starts at " + Zxid.format(floor));
        long found = floor;
        for (Range range : ranges) {
            if (range.first > zxid) {
                break;
            }
            found = Math.min(zxid, range.last);
        }
        return found;
    }

    /** Returns the number of transactions after {@code fromExclusive}, up to and including {@code toInclusive}. */
    public long countBetween(long fromExclusive, long toInclusive) {
        long count = 0;
        for (Range range : ranges) {
            long first = Math.max(range.first, fromExclusive + 1);
            long last = Math.min(range.last, toInclusive);
            count += Math.max(0, last - first + 1);
        }
        return count;
    }

    /**
     * Returns the total size of the entries between two zxids. For old entries in a long log, the result may be up to
     * 3% too high.
     */
    public long bytesBetween(long fromExclusive, long toInclusive) {
        return Math.max(0, sizes.bytesAfter(fromExclusive) - sizes.bytesAfter(toInclusive));
    }

    /**
     * Removes everything after {@code zxid}.
     *
     * @param zxid a zxid in this history
     */
    public void truncate(long zxid) {
        InvariantViolationException.unless(
                contains(zxid), () -> "cannot truncate at " + Zxid.format(zxid) + ", which is not in " + this);
        sizes.truncate(zxid);
        while (!ranges.isEmpty() && ranges.get(ranges.size() - 1).first > zxid) {
            ranges.remove(ranges.size() - 1);
        }
        if (!ranges.isEmpty() && ranges.get(ranges.size() - 1).last > zxid) {
            ranges.get(ranges.size() - 1).last = zxid;
        }
    }

    /**
     * Removes the zxids up to the given one, after old log files have been deleted. Does nothing if they were already
     * removed.
     */
    public void forgetUpTo(long zxid) {
        if (zxid <= floor) {
            return;
        }
        long newFloor = floorOf(zxid);
        while (!ranges.isEmpty() && ranges.get(0).last <= newFloor) {
            ranges.remove(0);
        }
        if (!ranges.isEmpty() && ranges.get(0).first <= newFloor) {
            ranges.get(0).first = newFloor + 1;
        }
        floor = newFloor;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("history(").append(Zxid.format(floor));
        int shown = Math.min(ranges.size(), RANGES_SHOWN);
        if (shown < ranges.size()) {
            text.append(", ").append(ranges.size() - shown).append(" more");
        }
        for (Range range : ranges.subList(ranges.size() - shown, ranges.size())) {
            text.append(", ").append(Zxid.format(range.first)).append("..").append(Zxid.format(range.last));
        }
        return text.append(')').toString();
    }
}

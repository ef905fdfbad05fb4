package dev.baton.simulation.disk;

import dev.baton.server.zab.log.LogEntry;
import dev.baton.simulation.context.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The log entries that follow a base zxid. Each entry has a chain number, which is a hash of the whole history up to
 * it. Two histories are the same up to a zxid if and only if their chain numbers at that zxid are equal.
 */
public final class ChainedLog {
    /** The hash value returned for a zxid that is not in this log. */
    public static final long UNKNOWN = 0;

    /** The hash of the empty history. */
    public static final long EMPTY = 1;

    private final List<LogEntry> entries = new ArrayList<>();
    private long[] chains = new long[64];
    private long baseZxid;
    private long baseChain = EMPTY;

    /** Returns the hash of a history after one more entry is appended. */
    public static long next(long chain, LogEntry entry) {
        long mixed = SeededRandom.mix(chain * 31 + entry.zxid()) * 31 + Arrays.hashCode(entry.bytes());
        return mixed == UNKNOWN ? EMPTY : mixed;
    }

    public long baseZxid() {
        return baseZxid;
    }

    public int size() {
        return entries.size();
    }

    public long lastZxid() {
        return entries.isEmpty() ? baseZxid : entries.get(entries.size() - 1).zxid();
    }

    public long lastChain() {
        return entries.isEmpty() ? baseChain : chains[entries.size() - 1];
    }

    /** Returns the hash of the history up to {@code zxid}, or {@link #UNKNOWN} if no entry here has this zxid. */
    public long chainAt(long zxid) {
        if (zxid == baseZxid) {
            return baseChain;
        }
        int index = indexOf(zxid);
        return index < 0 ? UNKNOWN : chains[index];
    }

    public boolean contains(long zxid) {
        return chainAt(zxid) != UNKNOWN;
    }

    /** Appends an entry. */
    public void add(LogEntry entry) {
        int index = entries.size();
        if (index == chains.length) {
            chains = Arrays.copyOf(chains, index * 2);
        }
        chains[index] = next(lastChain(), entry);
        entries.add(entry);
    }

    /** Returns the entries after the first zxid and up to the second. */
    public List<LogEntry> between(long afterZxid, long upToZxid) {
        return new ArrayList<>(
                entries.subList(firstAfter(afterZxid), Math.max(firstAfter(afterZxid), firstAfter(upToZxid))));
    }

    /** Removes the entries after {@code zxid}. */
    public void truncate(long zxid) {
        entries.subList(firstAfter(zxid), entries.size()).clear();
    }

    /** Removes all entries. A snapshot at {@code zxid} replaces them. */
    public void reset(long zxid, long chain) {
        entries.clear();
        baseZxid = zxid;
        baseChain = chain;
    }

    /** Makes this log equal to another one. */
    public void copyFrom(ChainedLog other) {
        entries.clear();
        entries.addAll(other.entries);
        chains = other.chains.clone();
        baseZxid = other.baseZxid;
        baseChain = other.baseChain;
    }

    private int indexOf(long zxid) {
        int index = firstAfter(zxid) - 1;
        return index >= 0 && entries.get(index).zxid() == zxid ? index : -1;
    }

    private int firstAfter(long zxid) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).zxid() <= zxid) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}

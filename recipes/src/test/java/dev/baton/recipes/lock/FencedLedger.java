package dev.baton.recipes.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The resource that a lock protects. It sees only fencing tokens.
 *
 * <p>A new holder with a higher token displaces the holders that may not hold the lock at the same time. The ledger
 * rejects writes from displaced holders and from those with lower tokens.
 *
 * <p>A limit above one models a semaphore, and exclusive and shared holders model a read-write lock. This class is
 * thread-safe.
 */
final class FencedLedger {
    /**
     * One acquisition by one holder.
     *
     * @param make the library of the holder's client
     * @param alone whether the holder excludes all others
     */
    record Entry(String make, long token, boolean alone) {
        @Override
        public String toString() {
            return make + " with 0x" + Long.toHexString(token);
        }
    }

    private static final Entry NOBODY = new Entry("nobody", 0, true);

    private final int limit;
    private final List<Entry> holders = new ArrayList<>();
    private final TreeMap<Long, Entry> inside = new TreeMap<>();

    /** The entries that have displaced a holder, by the token of the displaced holder. */
    private final Map<Long, Entry> displacedBy = new HashMap<>();

    private Entry newest = NOBODY;
    private Entry newestAlone = NOBODY;
    private int insideMax;

    /**
     * Creates an empty ledger.
     *
     * @param limit the maximum number of concurrent holders
     */
    FencedLedger(int limit) {
        this.limit = limit;
    }

    /**
     * Records the first write of a new holder. Returns null, or the newer entry that causes the write to be rejected.
     */
    synchronized @Nullable Entry enter(Entry entry) {
        if (entry.token() <= newestAlone.token()) {
            return newestAlone;
        }
        if (entry.alone() && entry.token() <= newest.token()) {
            return newest;
        }
        if (entry.alone() || inside.values().stream().anyMatch(Entry::alone)) {
            inside.keySet().forEach(token -> displacedBy.put(token, entry));
            inside.clear();
        } else if (inside.size() == limit) {
            displacedBy.put(inside.pollFirstEntry().getKey(), entry);
        }
        inside.put(entry.token(), entry);
        insideMax = Math.max(insideMax, inside.size());
        holders.add(entry);
        newest = entry.token() > newest.token() ? entry : newest;
        newestAlone = entry.alone() ? entry : newestAlone;
        notifyAll();
        return null;
    }

    /** Records the last write of a holder before it releases. Returns the entry that has displaced it, or null. */
    synchronized @Nullable Entry leave(Entry entry) {
        return inside.remove(entry.token()) == null ? displacedBy.remove(entry.token()) : null;
    }

    /** Removes a holder that will not write again. */
    synchronized void forget(long token) {
        inside.remove(token);
        displacedBy.remove(token);
    }

    /** Returns the number of holders so far. */
    synchronized int size() {
        return holders.size();
    }

    /** Waits until a second holder is present or the given holder has been displaced. Returns false on timeout. */
    synchronized boolean awaitOther(Entry entry, Duration atMost) throws InterruptedException {
        long until = System.nanoTime() + atMost.toNanos();
        while (inside.size() < 2 && !displacedBy.containsKey(entry.token())) {
            long left = until - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Returns the highest number of concurrent holders so far. */
    synchronized int insideMax() {
        return insideMax;
    }

    /** Returns how often a holder of one library followed a holder of the other. */
    synchronized long handOvers(String from, String to) {
        long count = 0;
        for (int i = 1; i < holders.size(); i++) {
            if (holders.get(i - 1).make().equals(from) && holders.get(i).make().equals(to)) {
                count++;
            }
        }
        return count;
    }
}

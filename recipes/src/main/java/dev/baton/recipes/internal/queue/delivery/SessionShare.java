package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.util.function.Supplier;

/**
 * Limits the items that one queue object holds, by the ephemeral znodes that its session can afford. Apache ZooKeeper
 * lists all of them in the transaction that closes the session. If that exceeds 2 MB, its servers can read it neither
 * from the leader nor from their logs, and the ensemble stops until an operator raises {@code jute.maxbuffer}. Baton's
 * server has no such limit, but may share an ensemble with Apache's. Confined to the event loop.
 */
final class SessionShare {
    /** What the queues of one client use together. */
    static final class Total {
        private long bytes;
    }

    /** Leaves room for the session's other znodes, such as tickets and locks. */
    private static final long TOTAL_BYTES_MAX = 1_750_000;

    private final Supplier<Total> total;
    private final int parentBytes;
    private final int nameLengthMax;
    private long ownBytes;

    /** @param parentBytes the length of the claims' parent, as the server sees it */
    SessionShare(Supplier<Total> total, int parentBytes, int nameLengthMax) {
        this.total = total;
        this.parentBytes = parentBytes;
        this.nameLengthMax = nameLengthMax;
    }

    /** Returns how many more items fit. A queue leaves a seventh of what the others leave to it, so it starves none. */
    int room() {
        long ownBytesMax = (TOTAL_BYTES_MAX - (total.get().bytes - ownBytes)) / 7 * 6;
        return (int) (Math.max(0, ownBytesMax - ownBytes) / bytesOf(nameLengthMax));
    }

    void add(String item) {
        change(bytesOf(item.length()));
    }

    void remove(String item) {
        change(-bytesOf(item.length()));
    }

    private void change(int bytes) {
        ownBytes += bytes;
        total.get().bytes += bytes;
    }

    private int bytesOf(int nameLength) {
        return QueueLayout.listedClaimBytes(parentBytes + "/".length() + nameLength);
    }
}

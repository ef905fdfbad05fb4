package dev.baton.server.zab.identity;

import java.util.Comparator;

/**
 * The end of a member's history, ordered as in an election: the later one wins.
 *
 * @param epoch the latest epoch whose leader's history the member has adopted
 * @param zxid the last transaction
 */
public record HistoryEnd(long epoch, long zxid) implements Comparable<HistoryEnd> {
    /** The end of an empty history. */
    public static final HistoryEnd NONE = new HistoryEnd(0, 0);

    private static final Comparator<HistoryEnd> ORDER =
            Comparator.comparingLong(HistoryEnd::epoch).thenComparingLong(HistoryEnd::zxid);

    @Override
    public int compareTo(HistoryEnd other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "epoch " + epoch + " up to 0x" + Long.toHexString(zxid);
    }
}

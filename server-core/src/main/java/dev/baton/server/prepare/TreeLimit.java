package dev.baton.server.prepare;

import dev.baton.server.tree.DataTree;
import java.util.function.BiConsumer;

/**
 * Rejects writes that would grow the tree once it has reached its share of the heap. Every member holds the same tree,
 * so running out of memory would stop all of them, and again on every restart.
 *
 * <p>Only applied transactions count. Proposals in flight have their own limit.
 */
final class TreeLimit {
    /**
     * The divisor that gives the reserve for essential writes, which may exceed the tree's size limit by one eighth.
     */
    private static final int LIMIT_PER_RESERVE = 8;

    private final DataTree tree;
    private final long bytesMax;
    private final BiConsumer<TxnContext, String> onLimit;

    TreeLimit(DataTree tree, long bytesMax, BiConsumer<TxnContext, String> onLimit) {
        this.tree = tree;
        this.bytesMax = bytesMax;
        this.onLimit = onLimit;
    }

    /**
     * Returns whether a write that grows the tree must be rejected, and reports the rejection if so.
     *
     * @param mayUseReserve whether the write may exceed the limit by a small reserve, because locks, elections or an
     *     operator's cleanup depend on this kind of write
     */
    boolean refuses(boolean mayUseReserve, TxnContext context) {
        long beyond = tree.heapBytes() - bytesMax;
        if (beyond < (mayUseReserve ? bytesMax / LIMIT_PER_RESERVE : 0)) {
            return false;
        }
        onLimit.accept(
                context,
                "refusing a write: the znodes have reached their limit of " + bytesMax
                        + " bytes of heap. Delete znodes ('baton du /' shows the largest subtrees),"
                        + " or increase the heap of all members");
        return true;
    }
}

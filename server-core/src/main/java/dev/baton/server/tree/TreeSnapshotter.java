package dev.baton.server.tree;

import dev.baton.wire.io.WireWriter;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Writes the body of a snapshot in slices, between transactions. The result is the tree exactly as it was at
 * {@link DataTree#beginSnapshot}, because a znode's old state is written out before the tree changes it.
 *
 * <p>A cursor moves over the {@link ZnodeTable}, and one bit per slot records whether its znode is done. These rules
 * keep the snapshot exact:
 *
 * <ul>
 *   <li>A znode that is not done is written before it is changed or deleted. Any ancestors that are not done are
 *       written first, since the format requires parents before children. Those ancestors have not changed, or they
 *       would be done.
 *   <li>A znode created since the snapshot began counts as done, and is not included.
 *   <li>When a znode is deleted, the last znode in the table moves into its slot. If the moved znode is not done, the
 *       cursor goes back to that slot.
 * </ul>
 *
 * <p>ACL references may be reused in the meantime, but a znode that is not done still holds its original reference.
 *
 * <p>The old state stays in memory until it is emitted in later slices. All snapshots of a tree share one limit for it.
 * Beyond that, the tree cancels the newest snapshot, so that the oldest one can finish.
 */
public final class TreeSnapshotter {
    private static final String TERMINATOR = "/";

    /**
     * The target size of a slice in bytes. A slice ends with the first znode that takes it to this size. Copying a
     * slice takes well under a millisecond.
     */
    static final int SLICE_BYTES = 1 << 19;

    private static final int SLICE_ZNODES = 512;

    private final TreeStore store;
    private final long zxid;
    private final long digest;
    private final LongSupplier oldStateBytesMax;

    /** Full slices of znodes that were encoded early because they were about to change, waiting to be emitted. */
    private final ArrayDeque<byte[]> ahead = new ArrayDeque<>();

    /**
     * The most recently buffered bytes, which are not in {@link #ahead} yet: at first the sessions and ACLs, and then
     * znodes that were encoded ahead of a change.
     */
    private final WireWriter latest = new WireWriter();

    private long oldStateBytes;

    /**
     * The number of buffered bytes that are exempt from the snapshots' memory limit: the sessions and ACLs at the start
     * of this snapshot.
     */
    private long uncountedBytes;

    private final WireWriter slice = new WireWriter(0);

    /** The slots whose znodes have been written or are excluded from the snapshot. */
    private final BitSet done = new BitSet();

    /** The first slot that may still need to be written. All znodes before it are done. */
    private int cursor;

    private byte[] path = new byte[256];
    private long nodesWritten;
    private boolean ended;

    TreeSnapshotter(TreeStore store, LongSupplier oldStateBytesMax) {
        this.store = store;
        this.oldStateBytesMax = oldStateBytesMax;
        zxid = store.lastZxid;
        digest = store.digest();
    }

    /**
     * Captures the sessions and ACLs. The store calls this once, after registering this snapshot.
     *
     * @param alone whether no other snapshot is running. If so, the captured bytes do not count toward the snapshots'
     *     memory limit; otherwise a tree with many sessions or ACLs could never be snapshotted
     */
    void begin(boolean alone) {
        store.sessions.write(latest);
        store.acls.write(latest);
        if (alone) {
            uncountedBytes = latest.size();
        } else {
            keep(latest.size());
        }
    }

    /** Returns the tree's last zxid at the start of the snapshot. */
    public long zxid() {
        return zxid;
    }

    /** Returns the tree's digest at the start of the snapshot. */
    public long digest() {
        return digest;
    }

    /**
     * Passes the next slices to the receiver: a quarter of the buffered slices, which hold the old state of changed
     * znodes, plus one more. If each turn of the event loop sent only one slice, the buffer would grow under heavy
     * writes, even for a fast receiver.
     *
     * @return whether more remains; if false, the body is complete and this object must not be used again
     * @throws IllegalStateException if the snapshot {@linkplain #hasEnded() has ended}
     */
    public boolean emitTurn(Consumer<byte[]> receiver) {
        for (int left = ahead.size() / 4; left > 0; left--) {
            byte[] old = ahead.remove();
            release(old.length);
            receiver.accept(old);
        }
        slice.clear(2 * SLICE_BYTES);
        boolean more = emitSlice(SLICE_ZNODES, slice);
        receiver.accept(slice.toByteArray());
        return more;
    }

    /**
     * Appends the next part of the body: first any znodes that were buffered because they changed, then up to
     * {@code znodesMax} more znodes, stopping early at {@link #SLICE_BYTES}.
     *
     * @return whether more remains; if false, the body is complete and this object must not be used again
     * @throws IllegalStateException if the snapshot {@linkplain #hasEnded() has ended}
     */
    public boolean emitSlice(int znodesMax, WireWriter out) {
        if (ended) {
            throw new IllegalStateException("the snapshot is no longer in progress");
        }
        byte[] old = ahead.poll();
        if (old != null) {
            out.writeBytes(old, 0, old.length);
            release(old.length);
            return true;
        }
        int sizeMax = out.size() + SLICE_BYTES;
        out.writeBytes(latest.array(), 0, latest.size());
        release(latest.size());
        latest.clear(SLICE_BYTES);
        long countMax = nodesWritten + znodesMax;
        ZnodeTable znodes = store.znodes;
        cursor = done.nextClearBit(cursor);
        while (cursor < znodes.size() && nodesWritten < countMax && out.size() < sizeMax) {
            write(firstToWrite(znodes.get(cursor)), out);
            cursor = done.nextClearBit(cursor);
        }
        if (cursor < znodes.size()) {
            return true;
        }
        out.writeString(TERMINATOR);
        cancel();
        return false;
    }

    /**
     * Returns whether the snapshot is complete or was cancelled. The tree cancels a snapshot that has buffered too many
     * copies of changed znodes.
     */
    public boolean hasEnded() {
        return ended;
    }

    /** Cancels the snapshot, which then ignores changes to the tree. Does nothing if the snapshot has already ended. */
    public void cancel() {
        if (!ended) {
            ended = true;
            release(uncountedBytes + oldStateBytes);
            ahead.clear();
            latest.clear(0);
            store.endSnapshot(this);
        }
    }

    /**
     * Buffers a copy of a znode that is about to be changed or deleted, unless it has already been written. If the
     * snapshots then exceed their memory limit, the newest one is cancelled.
     */
    void changing(Znode node) {
        while (!done.get(node.slot) && !ended) {
            int before = latest.size();
            write(firstToWrite(node), latest);
            int written = latest.size() - before;
            if (latest.size() >= SLICE_BYTES) {
                ahead.add(latest.toByteArray());
                latest.clear();
            }
            keep(written);
        }
    }

    /** Excludes a newly created znode from the snapshot. The znode must already have a slot. */
    void created(Znode node) {
        done.set(node.slot);
    }

    /** Prepares for the removal of a znode from its slot. The last znode will take over the slot. */
    void removing(Znode node) {
        int last = store.znodes.size() - 1;
        boolean lastIsDone = done.get(last);
        done.set(node.slot, lastIsDone);
        done.clear(last);
        if (!lastIsDone) {
            cursor = Math.min(cursor, node.slot);
        }
    }

    private void keep(long bytes) {
        oldStateBytes += bytes;
        store.keepOldState(bytes, oldStateBytesMax.getAsLong());
    }

    private void release(long bytes) {
        long counted = Math.max(0, bytes - uncountedBytes);
        uncountedBytes -= bytes - counted;
        oldStateBytes -= counted;
        store.releaseOldState(counted);
    }

    /** Returns the highest ancestor of a znode that has not been written yet, or the znode itself if there is none. */
    private Znode firstToWrite(Znode node) {
        Znode first = node;
        for (Znode up = node.parent; up != null && !done.get(up.slot); up = up.parent) {
            first = up;
        }
        return first;
    }

    private void write(Znode node, WireWriter out) {
        int length = node.pathLength();
        if (length > path.length) {
            path = new byte[2 * length];
        }
        node.copyPath(path, length);
        out.writeInt(length);
        out.writeBytes(path, 0, length);
        node.writeData(out);
        out.writeLong(node.aclRef);
        out.writeLong(node.czxid);
        out.writeLong(node.mzxid);
        out.writeLong(node.ctime);
        out.writeLong(node.mtime);
        out.writeInt(node.version);
        out.writeInt(node.cversion);
        out.writeInt(node.aversion);
        out.writeLong(node.owner);
        out.writeLong(node.pzxid);
        done.set(node.slot);
        nodesWritten++;
    }
}

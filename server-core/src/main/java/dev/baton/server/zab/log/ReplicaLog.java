package dev.baton.server.zab.log;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The log of one member, as ZAB sees it: the {@link ZxidRanges}, a window of recent entries, and four positions.
 *
 * <pre>
 *    floor  ...  windowFloor ... applied ... committed ... last
 *                      persisted anywhere from windowFloor on
 * </pre>
 *
 * <ul>
 *   <li>{@code last}: the member has accepted the proposal, and the entry is on its way to the disk.
 *   <li>{@code persisted}: the storage thread has reported that the entry is on this disk.
 *   <li>{@code committed}: the entry is committed. It may be missing on this disk, if a quorum of others has it.
 *   <li>{@code applied}: the tree has received the entry.
 * </ul>
 *
 * <p>The tree receives each committed entry once, in order. A quorum then has the entry on disk, so a slow disk of this
 * member delays no client.
 *
 * <p>The tree can also contain uncommitted entries. This happens after a restart or the installation of a snapshot,
 * during a long synchronization, and in a new leader that sends its tree to a learner.
 * Then {@code applied} is ahead of {@code committed} until the next
 * leader is established. Until then, the member serves no client.
 *
 * <p>The window keeps every entry that is not applied or not persisted. It keeps older entries up to its limits, but
 * only while they are {@linkplain #shrinkWindow recent or needed}.
 */
public final class ReplicaLog {
    /** The maximum number of bytes waiting for the disk. A healthy disk writes this much in about a second. */
    public static final long BACKLOG_BYTES_MAX = 64L << 20;

    /** The memory that an entry takes besides its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /**
     * The number of entries by which a member must lag to count as far behind: half of the entries that are kept in
     * memory by default.
     */
    private static final int LAG_ENTRIES_MAX = 50_000;

    /** A pending storage operation, and the bytes that it holds in memory. */
    private record Pending(long token, long zxid, long bytes) {}

    private final int windowEntriesMax;
    private final long windowBytesMax;
    private final LogWindow window = new LogWindow();
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long backlogBytes;
    private ZxidRanges history;
    private long windowFloor;
    private long persisted;
    private long committed;
    private long applied;

    /** The zxid up to which uncommitted entries may be applied to the tree. */
    private long released = Zxid.NONE;

    /**
     * The token of the last truncation or snapshot installation that is still in progress, or 0. The storage may
     * replace the tree when it completes.
     */
    private long rebuildToken;

    /**
     * Creates the log of a member that has just started. All its entries are on disk and applied to the tree.
     *
     * @param recovered the zxids in the log. The caller must not use this object afterwards
     * @param windowEntriesMax the maximum number of applied entries that the window keeps for learners
     * @param windowBytesMax the maximum total size of these entries
     */
    public ReplicaLog(ZxidRanges recovered, int windowEntriesMax, long windowBytesMax) {
        this.history = recovered;
        this.windowEntriesMax = windowEntriesMax;
        this.windowBytesMax = windowBytesMax;
        windowFloor = recovered.last();
        persisted = recovered.last();
        applied = recovered.last();
        // Treat nothing as committed, not even the snapshot: it may have come from a leader that no quorum followed.
        committed = Zxid.NONE;
    }

    /** Returns the zxids in the log. The caller must not change them. */
    public ZxidRanges history() {
        return history;
    }

    public long last() {
        return history.last();
    }

    public long persisted() {
        return persisted;
    }

    public long committed() {
        return committed;
    }

    public long applied() {
        return applied;
    }

    /** Returns the zxid after which all entries are in the in-memory window. */
    public long windowFloor() {
        return windowFloor;
    }

    /** Appends an entry that the storage thread will persist under {@code token}. */
    public void append(LogEntry entry, long token) {
        history.append(entry.zxid(), entry.sizeBytes());
        window.add(entry);
        addPending(token, entry.zxid(), entry.sizeBytes() + ENTRY_OVERHEAD_BYTES);
        trim();
    }

    /** Records that the storage thread has completed everything up to {@code token}. */
    public void persistedUpTo(long token) {
        if (token >= rebuildToken) {
            rebuildToken = 0;
        }
        Pending next = pending.peek();
        while (next != null && next.token() <= token) {
            persisted = next.zxid();
            backlogBytes -= next.bytes();
            pending.remove();
            next = pending.peek();
        }
    }

    /**
     * Records that everything up to {@code zxid} is committed. Earlier zxids have no effect.
     *
     * @param zxid a zxid in the history
     */
    public void commit(long zxid) {
        if (zxid > committed) {
            InvariantViolationException.unless(
                    history.contains(zxid), () -> "cannot commit " + Zxid.format(zxid) + ": not in the log " + history);
            committed = zxid;
        }
    }

    /**
     * Allows all durable entries, committed or not, to be applied to the tree, as a restart would. If a later leader
     * truncates them, the storage rebuilds the tree.
     */
    public void releaseUncommitted() {
        released = persisted;
    }

    /**
     * Returns the next entry that may be applied to the tree and marks it as applied, or returns null if there is none.
     * While the storage is truncating the log or installing a snapshot, only durable entries are returned.
     */
    public @Nullable LogEntry takeApplicable() {
        // A committed entry normally need not wait for the local disk. It must while the storage is rebuilding the
        // tree, or it would be applied to a tree that is about to be replaced.
        long limit = Math.max(released, rebuildToken == 0 ? committed : Math.min(committed, persisted));
        if (applied >= limit) {
            return null;
        }
        LogEntry entry = window.firstAfter(applied);
        if (entry == null || entry.zxid() > limit) {
            throw new InvariantViolationException("the next entry to apply after " + Zxid.format(applied)
                    + " is missing from the in-memory log window, which starts after "
                    + Zxid.format(windowFloor));
        }
        applied = entry.zxid();
        trim();
        return entry;
    }

    /**
     * Returns the entry after {@code zxid}.
     *
     * @param zxid a zxid at or above {@link #windowFloor()}
     * @return the next entry, or null if {@code zxid} is the last one
     */
    public @Nullable LogEntry entryAfter(long zxid) {
        InvariantViolationException.unless(
                zxid >= windowFloor,
                () -> Zxid.format(zxid) + " is older than the in-memory log window, which starts after "
                        + Zxid.format(windowFloor));
        return window.firstAfter(zxid);
    }

    /**
     * Removes all entries after {@code zxid}. The storage thread does the same on disk. If the tree contains some of
     * them, the storage rebuilds it before it reports the token.
     */
    public void truncate(long zxid, long token) {
        InvariantViolationException.unless(
                zxid >= committed,
                () -> "cannot truncate the log to " + Zxid.format(zxid) + ": entries are committed up to "
                        + Zxid.format(committed));
        history.truncate(zxid);
        window.truncate(zxid);
        windowFloor = Math.min(windowFloor, zxid);
        rebuildToken = token;
        released = Zxid.NONE;
        while (!pending.isEmpty() && pending.getLast().zxid() > zxid) {
            backlogBytes -= pending.removeLast().bytes();
        }
        applied = Math.min(applied, zxid);
        if (persisted > zxid) {
            persisted = zxid;
        }
        // Earlier appends are still in flight. Once the truncation completes, everything up to zxid is durable.
        if (!pending.isEmpty() || persisted < zxid) {
            addPending(token, zxid, 0);
        }
    }

    private void addPending(long token, long zxid, long bytes) {
        pending.add(new Pending(token, zxid, bytes));
        backlogBytes += bytes;
    }

    /** Replaces the whole log with a snapshot at {@code zxid}, which is durable when {@code token} completes. */
    public void reset(long zxid, long token) {
        InvariantViolationException.unless(
                zxid >= committed,
                () -> "cannot install a snapshot at " + Zxid.format(zxid) + ": entries are committed up to "
                        + Zxid.format(committed));
        history = ZxidRanges.startingAt(zxid);
        window.clear();
        windowFloor = zxid;
        rebuildToken = token;
        released = Zxid.NONE;
        pending.clear();
        backlogBytes = 0;
        addPending(token, zxid, 0);
        persisted = Math.min(persisted, zxid);
        applied = zxid;
    }

    /** Records that the disk no longer has the entries up to {@code zxid}. */
    public void forgetUpTo(long zxid) {
        history.forgetUpTo(Math.min(zxid, applied));
    }

    /** Records that the storage is rebuilding the tree from the whole log, which must be durable. */
    public void reload(long token) {
        rebuildToken = token;
        applied = last();
        trim();
    }

    /**
     * Drops old entries that nobody needs. Young garbage collections copy the window again and again, so a full one
     * causes long pauses.
     *
     * @param neededAfter the zxid after which entries must stay, as far as the window's limits allow
     * @param tailBytes how much memory the latest entries may take even if nobody needs them
     */
    public void shrinkWindow(long neededAfter, long tailBytes) {
        while (window.sizeBytes() + (long) ENTRY_OVERHEAD_BYTES * window.size() > tailBytes
                && window.oldest().zxid() <= Math.min(neededAfter, droppableUpTo())) {
            dropOldest();
        }
    }

    /** Returns the memory used by entries that are waiting to be written to disk. */
    public long backlogBytes() {
        return backlogBytes;
    }

    /** Returns whether so many bytes are waiting for the disk that more would risk running out of memory. */
    public boolean isBacklogFull() {
        // Committed entries must fit into the memory for the window. The leader limits the others, and may need this
        // disk to commit them.
        long uncommittedBytes =
                window.bytesAfter(committed) + (long) ENTRY_OVERHEAD_BYTES * window.countAfter(committed);
        return backlogBytes > Math.min(BACKLOG_BYTES_MAX, lagBytesMax() + uncommittedBytes);
    }

    private long lagBytesMax() {
        // Enforce a minimum. Otherwise a very small in-memory log would throttle writes whenever a member is slightly
        // behind.
        return Math.min(BACKLOG_BYTES_MAX, Math.max(windowBytesMax, BACKLOG_BYTES_MAX / 4));
    }

    /**
     * Returns whether a member that has stored everything up to {@code zxid} is lagging dangerously. A member is
     * dropped if its lag exceeds the maximum disk backlog or the size of the in-memory log, so this method returns true
     * at half of either limit.
     */
    public boolean isFarBehind(long zxid) {
        return window.countAfter(zxid) >= LAG_ENTRIES_MAX || window.bytesAfter(zxid) >= lagBytesMax() / 2;
    }

    /** Throws an exception unless the log's positions (applied, committed, persisted and last) are consistent. */
    public void verify() {
        InvariantViolationException.unless(
                history.floor() <= applied
                        && applied <= Math.max(committed, Math.max(persisted, history.floor()))
                        && persisted <= last()
                        && committed <= last()
                        && windowFloor <= applied
                        && windowFloor <= Math.max(persisted, history.floor())
                        && (window.size() > 0 || windowFloor == last()),
                () -> "inconsistent log positions: " + this);
    }

    private void trim() {
        while (window.size() > 0
                && (window.size() > windowEntriesMax || window.sizeBytes() > windowBytesMax)
                && window.oldest().zxid() <= droppableUpTo()) {
            dropOldest();
        }
    }

    private long droppableUpTo() {
        return Math.min(applied, persisted);
    }

    private void dropOldest() {
        windowFloor = window.oldest().zxid();
        window.removeOldest();
    }

    @Override
    public String toString() {
        return history + " windowFloor=" + Zxid.format(windowFloor) + " applied=" + Zxid.format(applied) + " committed="
                + Zxid.format(committed) + " persisted=" + Zxid.format(persisted) + " last=" + Zxid.format(last());
    }
}

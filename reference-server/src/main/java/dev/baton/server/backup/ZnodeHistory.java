package dev.baton.server.backup;

import dev.baton.data.Stat;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.StoredZnode;
import dev.baton.server.tree.ZnodeLifetime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of one znode: its most recent changes, in zxid order.
 *
 * @param beforeZxid the zxid of the state that precedes the listed changes
 * @param before the znode in that state, or null if it did not exist. Its stat has no information about children
 * @param left the number of older changes that were omitted from the list
 * @param lastZxid the last transaction that this history covers. A member's in-memory state can be ahead of its disk
 */
public record ZnodeHistory(
        long beforeZxid, @Nullable ZnodeState before, List<Change> changes, int left, long lastZxid) {
    /** The maximum number of changes kept in a znode's history. */
    static final int CHANGES_MAX = 100;

    /** The maximum total data size of the changes. The newest change is always included. */
    private static final long DATA_BYTES_MAX = 4 << 20;

    /**
     * Reads the history of a znode. Only the result is kept in memory, so a running server can afford this.
     *
     * @param upTo the last transaction to read
     * @throws StorageException if the files are damaged
     */
    public static ZnodeHistory read(History history, String path, long upTo) throws IOException {
        Reading reading = new Reading(history.range().snapshotZxid(), stateOf(path, history.first(path)));
        // A snapshot from Apache ZooKeeper can contain changes after the zxid in its name.
        long first = Math.max(
                reading.beforeZxid,
                reading.before == null ? 0 : reading.before.stat().mzxid());
        history.forEachChange(first + 1, upTo, change -> {
            if (change.path().equals(path)) {
                reading.add(change);
            }
        });
        return new ZnodeHistory(
                reading.beforeZxid,
                reading.before,
                List.copyOf(reading.changes),
                reading.left,
                Math.min(upTo, history.range().lastZxid()));
    }

    private static @Nullable ZnodeState stateOf(String path, @Nullable StoredZnode found) {
        if (found == null) {
            return null;
        }
        StoredStat stat = found.stat();
        long owner = stat.ephemeralOwner();
        Stat shown = new Stat(
                stat.czxid(),
                stat.mzxid(),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                0,
                stat.aversion(),
                sessionOf(owner),
                lengthOf(found.data()),
                0,
                0);
        return new ZnodeState(path, found.data(), found.acl(), shown, owner);
    }

    /**
     * Collects a znode's newest changes while the log is read. Older changes are applied to the znode's starting state
     * instead of being listed.
     */
    private static final class Reading {
        private final Deque<Change> changes = new ArrayDeque<>();
        private long beforeZxid;
        private @Nullable ZnodeState before;
        private long dataBytes;
        private int left;

        Reading(long beforeZxid, @Nullable ZnodeState before) {
            this.beforeZxid = beforeZxid;
            this.before = before;
        }

        void add(Change change) {
            changes.add(change);
            dataBytes += lengthOf(change.data());
            while (changes.size() > CHANGES_MAX || dataBytes > DATA_BYTES_MAX && changes.size() > 1) {
                Change oldest = changes.remove();
                dataBytes -= lengthOf(oldest.data());
                beforeZxid = oldest.zxid();
                before = after(before, oldest);
                left++;
            }
        }
    }

    /**
     * Returns the znode as of the given transaction, or null if it did not exist.
     *
     * @throws StorageException if this history begins later
     */
    public @Nullable ZnodeState at(long zxid) {
        if (zxid < beforeZxid) {
            throw new StorageException("The history of this znode begins at 0x" + Long.toHexString(beforeZxid)
                    + ". For earlier states, use a backup with 'baton undo'.");
        }
        ZnodeState state = before;
        for (Change change : changes) {
            if (change.zxid() <= zxid) {
                state = after(state, change);
            }
        }
        return state;
    }

    /** Returns the znode's latest state, or null if it no longer exists. */
    public @Nullable ZnodeState newest() {
        return at(Long.MAX_VALUE);
    }

    /** Returns the part of this znode's history that follows its last ACL change. */
    public ZnodeHistory sinceLastAclChange() {
        int first = 0;
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).acl() != null) {
                first = i;
            }
        }
        if (first == 0 && (changes.isEmpty() || changes.get(0).acl() == null)) {
            return this;
        }
        long zxid = changes.get(first).zxid();
        return new ZnodeHistory(zxid, at(zxid), changes.subList(first + 1, changes.size()), left + first + 1, lastZxid);
    }

    private static @Nullable ZnodeState after(@Nullable ZnodeState state, Change change) {
        long zxid = change.zxid();
        long time = change.time().toEpochMilli();
        if (change.operation().equals("create") && change.acl() != null) {
            int length = lengthOf(change.data());
            long session = sessionOf(change.owner());
            Stat stat = new Stat(zxid, zxid, time, time, 0, 0, 0, session, length, 0, 0);
            return new ZnodeState(change.path(), change.data(), change.acl(), stat, change.owner());
        }
        if (state == null) {
            return null;
        }
        Stat stat = state.stat();
        return switch (change.operation()) {
            case "setData" ->
                new ZnodeState(
                        state.path(),
                        change.data(),
                        state.acl(),
                        new Stat(
                                stat.czxid(),
                                zxid,
                                stat.ctime(),
                                time,
                                stat.version() + 1,
                                0,
                                stat.aversion(),
                                stat.ephemeralOwner(),
                                lengthOf(change.data()),
                                0,
                                0),
                        state.owner());
            case "setAcl" ->
                new ZnodeState(
                        state.path(),
                        state.data(),
                        change.acl() == null ? state.acl() : change.acl(),
                        stat,
                        state.owner());
            default -> null;
        };
    }

    private static long sessionOf(long owner) {
        return ZnodeLifetime.of(owner) == ZnodeLifetime.EPHEMERAL ? owner : 0;
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}

package dev.baton.server.backup;

import dev.baton.data.Acl;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.StoredZnode;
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
 */
public record ZnodeHistory(long beforeZxid, @Nullable State before, List<Change> changes, int left) {
    /** The maximum number of changes kept in a znode's history. */
    static final int CHANGES_MAX = 100;

    /** The maximum total data size of the changes. The newest change is always included. */
    private static final long DATA_BYTES_MAX = 4 << 20;

    /** A znode's data and ACL, with the zxid and the time of the last change to its data. */
    public record State(long zxid, long timeMillis, byte @Nullable [] data, List<Acl> acl) {}

    /**
     * Reads the history of a znode. Only the result is kept in memory, so a running server can afford this.
     *
     * @param upTo the last transaction to read
     * @throws StorageException if the files are damaged
     */
    public static ZnodeHistory read(History history, String path, long upTo) throws IOException {
        Reading reading = new Reading(history.range().snapshotZxid(), stateOf(history.first(path)));
        // A snapshot from Apache ZooKeeper can contain changes after the zxid in its name.
        long first = Math.max(reading.beforeZxid, reading.before == null ? 0 : reading.before.zxid());
        history.forEachChange(first + 1, upTo, change -> {
            if (change.path().equals(path)) {
                reading.add(change);
            }
        });
        return new ZnodeHistory(reading.beforeZxid, reading.before, List.copyOf(reading.changes), reading.left);
    }

    private static @Nullable State stateOf(@Nullable StoredZnode found) {
        return found == null
                ? null
                : new State(found.stat().mzxid(), found.stat().mtime(), found.data(), found.acl());
    }

    /**
     * Collects a znode's newest changes while the log is read. Older changes are applied to the znode's starting state
     * instead of being listed.
     */
    private static final class Reading {
        private final Deque<Change> changes = new ArrayDeque<>();
        private long beforeZxid;
        private @Nullable State before;
        private long dataBytes;
        private int left;

        Reading(long beforeZxid, @Nullable State before) {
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

    /** Returns the znode as of the given transaction, or null if it did not exist. */
    private @Nullable State at(long zxid) {
        State state = before;
        for (Change change : changes) {
            if (change.zxid() <= zxid) {
                state = after(state, change);
            }
        }
        return state;
    }

    /** Returns the znode's latest state, or null if it no longer exists. */
    public @Nullable State newest() {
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
        return new ZnodeHistory(zxid, at(zxid), changes.subList(first + 1, changes.size()), left + first + 1);
    }

    private static @Nullable State after(@Nullable State state, Change change) {
        long zxid = change.zxid();
        long time = change.time().toEpochMilli();
        if (change.operation() == Change.Operation.CREATE && change.acl() != null) {
            return new State(zxid, time, change.data(), change.acl());
        }
        if (state == null) {
            return null;
        }
        return switch (change.operation()) {
            case SET_DATA -> new State(zxid, time, change.data(), state.acl());
            case SET_ACL ->
                new State(
                        state.zxid(),
                        state.timeMillis(),
                        state.data(),
                        change.acl() == null ? state.acl() : change.acl());
            default -> null;
        };
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}

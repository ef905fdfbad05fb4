package dev.baton.server.backup;

import dev.baton.data.Acl;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.StoredZnode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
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

    /**
     * Returns the part of this history that follows the last state whose ACL refuses a reader, or null if it refuses
     * even the znode's last state.
     */
    public @Nullable ZnodeHistory readablePart(Predicate<List<Acl>> mayRead) {
        ZnodeHistory part = this;
        State state = before;
        boolean readable = state == null || mayRead.test(state.acl());
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            boolean wasReadable = readable;
            // The ACL is unknown if the znode's creation is missing, as it can be after a fuzzy snapshot.
            boolean isKnown = state != null || change.operation() == Change.Operation.CREATE;
            state = after(state, change);
            readable = isKnown && (state == null ? wasReadable : mayRead.test(state.acl()));
            if (!wasReadable && change.operation() == Change.Operation.CREATE) {
                // A new znode has no earlier state to hide, so its creation can be listed.
                part = new ZnodeHistory(change.zxid() - 1, null, changes.subList(i, changes.size()), left + i);
            } else if (!wasReadable) {
                part = new ZnodeHistory(change.zxid(), state, changes.subList(i + 1, changes.size()), left + i + 1);
            }
        }
        return readable ? part : null;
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

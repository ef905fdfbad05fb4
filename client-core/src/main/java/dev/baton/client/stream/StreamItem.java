package dev.baton.client.stream;

import dev.baton.data.InternalApi;
import dev.baton.data.Stat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One item of a stream of changes. */
public sealed interface StreamItem {
    /** The type of a change. */
    enum ChangeType {
        /** The znode existed when the stream began. */
        PRESENT,
        CREATED,
        DATA_CHANGED,
        DELETED
    }

    /**
     * A change to a znode. While the client is connected, the stream reports each change exactly once, in transaction
     * order.
     *
     * @param type what happened
     * @param path the path of the znode
     * @param zxid the transaction, or {@link #ZXID_UNKNOWN} for a deletion during a disconnection
     * @param stat the stat that the client read after the change, or null if the znode no longer existed by then. Its
     *     mzxid is greater than {@code zxid} if the znode had changed again; the stream reports those changes too. For a
     *     deletion, it is the last stat that the client has read, or null if the znode was gone before the first read
     * @param data the data that was read together with the stat
     */
    record Change(
            ChangeType type,
            String path,
            long zxid,
            @Nullable Stat stat,
            byte @Nullable [] data) implements StreamItem {
        /** The value of {@link #zxid()} if the transaction is not known. */
        public static final long ZXID_UNKNOWN = -1;

        @InternalApi
        public Change {
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(path, "path");
        }

        /** Returns a description that omits the data. */
        @Override
        public String toString() {
            return type + " " + path + " zxid=0x" + Long.toHexString(zxid);
        }
    }

    /**
     * Indicates that the stream may have missed changes to a znode, as well as short-lived znodes below it. The missed
     * transactions are after {@code fromZxid}, up to and including {@code toZxid}. The current state is reported by
     * separate changes.
     */
    record Gap(String path, long fromZxid, long toZxid) implements StreamItem {
        @InternalApi
        public Gap {
            Objects.requireNonNull(path, "path");
        }
    }

    /**
     * Indicates that the stream has caught up, after starting or after a disconnection. All differences have been
     * reported before this item.
     *
     * @param fromZxid the last transaction that the stream reflected before it resynced; 0 at the start
     * @param toZxid the last transaction that the stream reflects now
     */
    record Resynced(long fromZxid, long toZxid) implements StreamItem {
        @InternalApi
        public Resynced {}
    }
}

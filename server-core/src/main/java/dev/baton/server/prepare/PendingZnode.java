package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a znode once all proposals so far are applied. Immutable: each change creates a new instance.
 *
 * @param zxid the last proposal that changed the znode, or 0 if it is unchanged
 * @param path the path, which is "/" for the root
 * @param stat the stat, or null if the znode will not exist
 * @param content the znode's data
 * @param digest the znode's contribution to the tree's digest
 */
record PendingZnode(
        long zxid,
        String path,
        @Nullable StoredStat stat,
        Content content,
        List<Acl> acl,
        int childCount,
        long digest) {

    /**
     * The data of a znode.
     *
     * @param inTree whether the data is unchanged by proposals, and so is read from the tree instead of stored here
     */
    record Content(boolean inTree, byte @Nullable [] bytes, int length) {
        static final Content NONE = new Content(false, null, 0);

        static Content of(byte @Nullable [] data) {
            return data == null ? NONE : new Content(false, data, data.length);
        }
    }

    static PendingZnode absent(long zxid, String path) {
        return new PendingZnode(zxid, path, null, Content.NONE, List.of(), 0, 0);
    }

    boolean exists() {
        return stat != null;
    }

    /** Returns the stat of a znode that is known to exist. */
    StoredStat live() {
        if (stat == null) {
            throw new IllegalStateException("absent: " + path);
        }
        return stat;
    }

    boolean isEphemeral() {
        return stat != null && ZnodeLifetime.of(stat.ephemeralOwner()) == ZnodeLifetime.EPHEMERAL;
    }

    boolean isEphemeralOf(long sessionId) {
        return stat != null && stat.ephemeralOwner() == sessionId;
    }
}

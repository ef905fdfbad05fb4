package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode after all proposals so far, or its absence. Immutable: each change makes a new value.
 *
 * @param zxid the last proposal that changed it; 0 if it is as in the tree
 * @param path with "/" for the root
 * @param stat null if the znode will not exist
 * @param content its data
 * @param digest its part of the tree's digest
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

package dev.baton.server.backup;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a znode at a point in time.
 *
 * @param owner the session that owns an ephemeral znode, or 0 for a persistent one; containers and TTL nodes use the
 *     values described in {@link dev.baton.server.tree.ZnodeLifetime}
 */
public record ZnodeState(String path, byte @Nullable [] data, List<Acl> acl, Stat stat, long owner) {
    /** Returns whether both znodes have the same data and ACL. */
    public boolean hasContentOf(ZnodeState other) {
        return Arrays.equals(data, other.data) && acl.equals(other.acl);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ZnodeState state
                && path.equals(state.path)
                && stat.equals(state.stat)
                && owner == state.owner
                && hasContentOf(state);
    }

    @Override
    public int hashCode() {
        return path.hashCode() * 31 + stat.hashCode();
    }
}

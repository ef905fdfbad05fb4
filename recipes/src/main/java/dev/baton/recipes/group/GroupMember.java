package dev.baton.recipes.group;

import dev.baton.data.InternalApi;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group.
 *
 * @param id the member's id, which is unique in the group
 * @param data the member's data; callers must not modify this array
 * @param fencingToken the zxid that created the member's znode; a member that joins later has a larger one
 */
public record GroupMember(String id, byte[] data, long fencingToken) {
    @InternalApi
    public GroupMember {}

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupMember that
                && id.equals(that.id)
                && Arrays.equals(data, that.data)
                && fencingToken == that.fencingToken;
    }

    @Override
    public int hashCode() {
        return 31 * id.hashCode() + Long.hashCode(fencingToken);
    }

    @Override
    public String toString() {
        return "GroupMember[" + id + ", " + data.length + " bytes, token=" + fencingToken + "]";
    }
}

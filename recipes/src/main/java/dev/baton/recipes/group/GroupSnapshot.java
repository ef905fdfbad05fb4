package dev.baton.recipes.group;

import dev.baton.data.InternalApi;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a group's members.
 *
 * @param members the members, sorted by id
 * @param current whether the client has read all members since the last reconnection; otherwise these are the last
 *     known members
 */
public record GroupSnapshot(List<GroupMember> members, boolean current) {
    @InternalApi
    public GroupSnapshot {
        members = List.copyOf(members);
    }

    /** Returns the member with this id. */
    public Optional<GroupMember> find(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Returns the ids of all members, in order. */
    public List<String> ids() {
        return members.stream().map(GroupMember::id).toList();
    }
}

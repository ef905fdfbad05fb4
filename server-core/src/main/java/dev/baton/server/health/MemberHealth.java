package dev.baton.server.health;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is known about one member.
 *
 * @param name the member's name in messages: its server ID, or its address if the ID is not certain
 * @param conditions what the member reports about itself, or null if that is unknown, as for Apache ZooKeeper
 * @param problem a short reason why the member is not known to be available, or null
 */
public record MemberHealth(
        long id,
        String name,
        boolean voter,
        Presence presence,
        @Nullable Set<Condition> conditions,
        @Nullable String problem) {
    /** Returns whether the member is known to have a condition. */
    public boolean has(Condition condition) {
        return conditions != null && conditions.contains(condition);
    }

    /** Returns whether the member is known to be available to the ensemble right now. */
    public boolean isAvailable() {
        return presence == Presence.SERVING && !has(Condition.NO_CONTACT);
    }
}

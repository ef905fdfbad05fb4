package dev.baton.server.stats;

import dev.baton.server.health.Condition;
import dev.baton.server.health.MemberHealth;
import dev.baton.server.health.Presence;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of another member, as this member sees it.
 *
 * @param address the member's host and quorum port
 * @param conditions what the member reports about itself, or null if that is unknown
 * @param problem a short reason why the member is not known to be available, or null if it is
 * @param sinceMillis how long it has been in this state
 * @param lagCount the number of transactions that the member has not acknowledged, or {@link #NO_LAG}
 * @param lagMillis how long an acknowledgment has been outstanding, or {@link #NO_LAG}
 * @param lastProblem the most recent problem since startup, even if resolved, or null if there was none
 */
public record MemberStatus(
        long id,
        String address,
        boolean voter,
        Presence presence,
        @Nullable Set<Condition> conditions,
        @Nullable String problem,
        long sinceMillis,
        long lagCount,
        long lagMillis,
        @Nullable String lastProblem) {
    /** Indicates that a member's lag is unknown, because it is not a learner of this member. */
    public static final long NO_LAG = -1;

    /** Returns whether the member is reachable, or null if that is unknown. */
    public @Nullable Boolean reachable() {
        return presence == Presence.UNKNOWN ? null : Boolean.valueOf(presence != Presence.MISSING);
    }

    public MemberHealth health() {
        return new MemberHealth(id, Long.toString(id), voter, presence, conditions, problem);
    }
}

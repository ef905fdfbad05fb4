package dev.baton.server.admin.contract;

import dev.baton.server.health.Condition;
import dev.baton.server.health.Presence;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code members}. A member describes itself in the fields that begin with {@code self}, and lists the
 * others. {@code baton console} is no member, so it leaves those fields null and lists all.
 *
 * @param leader the leader's ID, or -1
 * @param ready whether clients are served
 */
public record Members(
        @Nullable Long self,
        @Nullable String selfAddress,
        @Nullable Boolean selfVoter,
        @Nullable Collection<Condition> selfConditions,
        long leader,
        boolean ready,
        List<Row> members) {

    /**
     * A member. A null stands for what is unknown, and for no problem.
     *
     * @param sinceMillis how long it has been in this state
     * @param probe what {@code baton console} has learned from the member itself
     */
    public record Row(
            @Nullable Long id,
            String address,
            boolean voter,
            boolean leader,
            Presence state,
            @Nullable Boolean reachable,
            @Nullable Collection<Condition> conditions,
            @Nullable String problem,
            @Nullable String lastProblem,
            @Nullable Long sinceMillis,
            @Nullable Long lagTransactions,
            @Nullable Long lagMillis,
            @Nullable Probe probe) {}

    /** What a member reports when it is asked directly. A null stands for what it has not told. */
    public record Probe(
            @Nullable String role,
            @Nullable String version,
            @Nullable Long connections,
            @Nullable Double syncMillis,
            @Nullable Double diskFreeBytes,
            @Nullable Double heapBytes,
            @Nullable Double heapMaxBytes) {}
}

package dev.baton.server.admin.contract;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code sessions}.
 *
 * @param missing null if the list has the connections of one member. If it has those of all, a line for each member
 *     that could not be asked
 */
public record Sessions(List<Session> sessions, @Nullable List<String> missing) {
    /**
     * A session. A null stands for what is unknown: only the member that has its connection knows the client.
     *
     * @param member that member's ID or address, in a list of all members' connections
     */
    public record Session(
            String sessionId,
            long ephemerals,
            @Nullable Long expiresAt,
            @Nullable String member,
            @Nullable String client,
            @Nullable Long established,
            @Nullable Long sessionTimeout,
            @Nullable String lastOperation,
            @Nullable Double avgLatency,
            @Nullable Long maxLatency) {}
}

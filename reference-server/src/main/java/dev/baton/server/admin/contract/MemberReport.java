package dev.baton.server.admin.contract;

import dev.baton.server.health.Condition;
import dev.baton.server.stats.ServerMode;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * What a server says about itself. The four-letter word {@code srvr} says the same in prose.
 *
 * @param version such as {@code 3.9.5-COMMIT, built on ...} or {@code 3.9.5-baton-0.1.0, built on ...}; null while the
 *     server has no role
 * @param zxid the last transaction that the server has applied, or -1
 * @param connections the number of client connections, or null
 * @param catchingUp whether the server has found its leader, and is still receiving data
 * @param waiting whom the server is waiting for in order to protect data, for how long, and how to end the wait, as a
 *     clause to follow its address
 * @param dataProblem how the server's data differs from that of others, with the remedy
 * @param networkProblem the server's failing connections to others, as a clause to follow its address
 */
public record MemberReport(
        ServerMode mode,
        @Nullable String version,
        long zxid,
        @Nullable Long connections,
        Collection<Condition> conditions,
        boolean catchingUp,
        @Nullable String waiting,
        @Nullable String dataProblem,
        @Nullable String networkProblem) {
    /** The response to most commands while a member has no leader, in Apache ZooKeeper's wording. */
    public static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";
}

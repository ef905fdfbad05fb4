package dev.baton.server.admin.contract;

import dev.baton.server.health.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code member_summary}: a server, and its view of the ensemble.
 *
 * @param timeMillis the server's clock
 * @param report null if the server sends {@code srvr} instead
 * @param srvr the text of the four-letter word, which only servers of the last release send
 * @param clientPort the port, or -1 if there is none. The same goes for {@code secureClientPort}
 * @param config the configuration in force; empty for a standalone server
 * @param fileConfig the member list in the server's own file
 * @param leader the leader's ID, or -1. Like {@code members}, it is null for a standalone server
 * @param members the other members
 */
public record MemberSummary(
        long serverId,
        long timeMillis,
        @Nullable MemberReport report,
        @Nullable String srvr,
        int clientPort,
        int secureClientPort,
        String config,
        String fileConfig,
        @Nullable Integer spareVoters,
        List<Verdict.Finding> findings,
        @Nullable Long leader,
        @Nullable List<Members.Row> members) {}

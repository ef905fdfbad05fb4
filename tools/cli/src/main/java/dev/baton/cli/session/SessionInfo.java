package dev.baton.cli.session;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Ephemerals;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.server.admin.contract.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A connected session, as reported by the member that holds its connection.
 *
 * @param client the client's address and port
 * @param member that member's server ID or address
 */
public record SessionInfo(long id, String client, String member, long timeout, long ephemerals, long maxLatency) {

    /** Matches a line of {@code cons} output that has a session: address, session ID, timeout and maximum latency. */
    private static final Pattern CONNECTION =
            Pattern.compile("/(\\S+?)\\[\\d+]\\(.*?sid=0x([0-9a-f]+),.*?to=(\\d+),.*?maxlat=(\\d+)");

    public String hexId() {
        return TextFormat.hex(id);
    }

    /** Returns the address of the client without its port. */
    String host() {
        int colon = client.lastIndexOf(':');
        return colon < 0 ? client : client.substring(0, colon);
    }

    /**
     * The connected sessions of an ensemble.
     *
     * @param missing one line for each member whose sessions could not be listed
     */
    public record Listing(List<SessionInfo> sessions, List<String> missing) {
        /** Prints the missing members, and returns the exit code for a command that has otherwise succeeded. */
        int report(BatonCommand baton) {
            missing.forEach(baton.output()::printNote);
            return missing.isEmpty() ? ExitCode.OK : ExitCode.VOTER_MISSING;
        }
    }

    /**
     * Lists the connected sessions of all members. A member without an admin HTTP endpoint is queried on its client
     * port.
     *
     * @throws CommandException if no member reports its sessions
     */
    public static Listing list(ServerAccess access, EnsembleState ensemble) {
        List<SessionInfo> sessions = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<Long> unseen = ensemble.unlocated();
        CommandException refusal = null;
        int answers = 0;
        int unnamedAnswers = 0;
        for (MemberState state : ensemble.members()) {
            Member member = state.member();
            if (member == null
                    && !state.isAnswering()
                    && unseen.isEmpty()
                    && !ensemble.namedMembers().isEmpty()) {
                // Skip an unresponsive server that is not a member. Every member is known at another address,
                // so this one must be obsolete.
                continue;
            }
            try {
                add(access, state, sessions);
                answers++;
                unnamedAnswers += member == null ? 1 : 0;
            } catch (CommandException e) {
                refusal = refusal == null || e.exitCode() == ExitCode.NO_RIGHT ? e : refusal;
                missing.add("Incomplete: the sessions of " + state.describe() + " are missing. " + e.getMessage());
            }
        }
        if (answers == 0 && refusal != null) {
            throw new CommandException(
                    refusal.exitCode(), "Cannot list the sessions of any member. " + refusal.getMessage());
        }
        if (unseen.size() > unnamedAnswers) {
            missing.add("Incomplete: not all of the members " + unseen + " were found, so sessions are missing."
                    + " List all servers in --connect.");
        }
        return new Listing(sessions, missing);
    }

    private static void add(ServerAccess access, MemberState state, List<SessionInfo> out) {
        AdminClient admin = state.admin();
        if (admin != null) {
            addFromAdminHttp(admin, state.name(), out);
        } else if (!state.isAnswering()) {
            throw new CommandException(ExitCode.NOT_CONNECTED, "The server is unreachable: " + state.problem() + ".");
        } else if (state.role() != null) {
            // A member that has no role has no clients either, and would refuse to list them.
            addFromFourLetterWords(access, state, state.name(), out);
        }
    }

    private static void addFromFourLetterWords(
            ServerAccess access, MemberState state, String member, List<SessionInfo> out) {
        String connections = FourLetterWord.require(access, state.address(), "cons");
        Map<Long, List<String>> ephemerals = Ephemerals.of(access, state);
        Matcher matcher = CONNECTION.matcher(connections);
        while (matcher.find()) {
            long id = Long.parseUnsignedLong(matcher.group(2), 16);
            out.add(new SessionInfo(
                    id,
                    matcher.group(1),
                    member,
                    Long.parseLong(matcher.group(3)),
                    ephemerals.getOrDefault(id, List.of()).size(),
                    Long.parseLong(matcher.group(4))));
        }
    }

    private static void addFromAdminHttp(AdminClient admin, String member, List<SessionInfo> out) {
        Map<Long, List<String>> ephemerals = Ephemerals.of(admin);
        Map<String, @Nullable Object> connections = admin.get("connections");
        for (String kind : List.of("connections", "secure_connections")) {
            for (Object item : connections.get(kind) instanceof List<?> items ? items : List.of()) {
                if (item instanceof Map<?, ?> connection
                        && connection.get("session_id") instanceof Long id
                        && id != 0) {
                    out.add(new SessionInfo(
                            id,
                            String.valueOf(connection.get("remote_socket_address")),
                            member,
                            number(connection, "session_timeout"),
                            ephemerals.getOrDefault(id, List.of()).size(),
                            number(connection, "max_latency")));
                }
            }
        }
    }

    private static long number(Map<?, ?> object, String name) {
        return object.get(name) instanceof Number number ? number.longValue() : 0;
    }
}

package dev.baton.cli.session;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.Ephemerals;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A session with a connection, as the member that has the connection reports it.
 *
 * @param client address and port of the client
 * @param member the number or the address of the member
 */
record SessionInfo(long id, String client, String member, long timeout, long ephemerals, long maxLatency) {
    private static final Duration WORD_WAIT = Duration.ofSeconds(5);

    /** A line of {@code cons} that belongs to a session: address, session, timeout and longest latency. */
    private static final Pattern CONNECTION =
            Pattern.compile("/(\\S+?)\\[\\d+]\\(.*?sid=0x([0-9a-f]+),.*?to=(\\d+),.*?maxlat=(\\d+)");

    String hexId() {
        return "0x" + Long.toHexString(id);
    }

    /** Returns the address of the client without its port. */
    String host() {
        int colon = client.lastIndexOf(':');
        return colon < 0 ? client : client.substring(0, colon);
    }

    /**
     * Returns the connected sessions of all members. A member without admin HTTP can answer on its client port.
     *
     * @throws CommandException if no member tells its sessions. If only some do, a note names the others
     */
    static List<SessionInfo> ofEnsemble(BatonCommand baton) throws InterruptedException {
        List<SessionInfo> sessions = new ArrayList<>();
        int answers = 0;
        for (MemberState state : EnsembleProbe.require(baton).members()) {
            AdminClient admin = state.admin();
            Member member = state.member();
            String name = member == null ? state.address().toString() : Long.toString(member.id());
            if (admin != null) {
                answers++;
                addFromAdminHttp(admin, name, sessions);
            } else if (addFromFourLetterWords(baton, state, name, sessions)) {
                answers++;
            } else {
                baton.printNote(
                        "The sessions of " + state.address() + " are missing: it answers neither over its admin HTTP"
                                + " nor to the four-letter words cons and dump.");
            }
        }
        if (answers == 0) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "No member shows its sessions. Set the address of the admin HTTP with --admin, for example"
                            + " --admin http://{host}:8080.");
        }
        return sessions;
    }

    /** Reads the answers to {@code cons} and {@code dump}. Returns false if the server does not give them. */
    private static boolean addFromFourLetterWords(
            BatonCommand baton, MemberState state, String member, List<SessionInfo> out) {
        try {
            int millis = (int) baton.timeout(WORD_WAIT).toMillis();
            String connections = FourLetterWord.ask(state.address(), "cons", baton.tls(), millis);
            String dump = FourLetterWord.ask(state.address(), "dump", baton.tls(), millis);
            if (FourLetterWord.isRefused(connections) || FourLetterWord.isRefused(dump)) {
                return false;
            }
            Map<Long, List<String>> ephemerals = Ephemerals.of(dump);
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
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void addFromAdminHttp(AdminClient admin, String member, List<SessionInfo> out) {
        Map<Long, List<String>> ephemerals = Ephemerals.of(admin);
        Map<String, @Nullable Object> connections = admin.get("connections");
        for (String kind : List.of("connections", "secure_connections")) {
            if (connections.get(kind) instanceof List<?> list) {
                for (Object item : list) {
                    if (item instanceof Map<?, ?> connection && number(connection, "session_id") != 0) {
                        long id = number(connection, "session_id");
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
    }

    private static long number(Map<?, ?> object, String name) {
        return object.get(name) instanceof Number number ? number.longValue() : 0;
    }
}

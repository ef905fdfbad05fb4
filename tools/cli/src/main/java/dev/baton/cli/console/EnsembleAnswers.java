package dev.baton.cli.console;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Ephemerals;
import dev.baton.cli.ensemble.Health;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.cli.session.SessionInfo;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.server.admin.contract.About;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.HealthReport;
import dev.baton.server.admin.contract.Members;
import dev.baton.server.admin.contract.Sessions;
import dev.baton.server.admin.contract.Sessions.Session;
import dev.baton.server.admin.contract.VotingView;
import dev.baton.server.health.Presence;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the console's commands for a whole ensemble. It queries the members, and forwards
 * other commands to the leader's admin HTTP endpoint. Not thread-safe.
 */
final class EnsembleAnswers implements AutoCloseable {
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int OPERATORS_MAX = 8;
    private static final Duration CONNECTION_WAIT = Duration.ofSeconds(2);

    /** The console commands that Apache ZooKeeper lacks and that this class cannot emulate. */
    private static final List<String> BATON_ONLY = List.of(
            "backups",
            "events",
            "expire_session",
            "history",
            "limits",
            "log_level",
            "move_leader",
            "settings",
            "slow",
            "trends");

    private final BatonCommand baton;
    private final String displayName;
    private EnsembleState ensemble = new EnsembleState(List.of(), List.of());
    private long probedNanos;
    private boolean isApache;

    /** The clients of the operators who have signed in, by credentials. Each browser tab can have its own. */
    private final Map<String, BatonClient> operatorClients = new ConcurrentHashMap<>();

    EnsembleAnswers(BatonCommand baton, String displayName) {
        this.displayName = displayName;
        this.baton = baton;
    }

    /**
     * Returns the response to a read-only command.
     *
     * @param operator the identity that the operator has entered in the console, or null
     */
    Map<String, @Nullable Object> read(String name, Map<String, String> parameters, @Nullable AuthInfo operator)
            throws InterruptedException {
        return switch (name) {
            case "about" -> Fields.of(about());
            case "health" -> Fields.of(HealthReport.of(Health.of(ensemble()).verdict()));
            case "members" -> Fields.of(memberList());
            case "monitor" -> monitor();
            case "voting_view" -> Fields.of(votingView());
            case "locks" -> locks(operator);
            case "sessions" ->
                isApache() ? Fields.of(sessions()) : leader(operator).get(withParameters(name, parameters));
            case "configuration" -> configuration(operator);
            // Forward only what the pages need. Not every GET is harmless: one of them takes a snapshot.
            case "backups",
                    "connections",
                    "events",
                    "history",
                    "last_snapshot",
                    "limits",
                    "settings",
                    "slow",
                    "trends" -> leader(operator).get(withParameters(name, parameters));
            default -> throw new CommandException(ExitCode.VERSION, "Unknown command: " + name);
        };
    }

    /** Runs a modifying command by forwarding it to the leader. */
    Map<String, @Nullable Object> change(String name, Map<String, String> parameters, @Nullable AuthInfo operator)
            throws InterruptedException {
        if (!Set.of("expire_session", "log_level", "move_leader").contains(name)) {
            throw new CommandException(ExitCode.VERSION, "Unknown command: " + name);
        }
        return leader(operator).post(withParameters(name, parameters));
    }

    private static String withParameters(String name, Map<String, String> parameters) {
        return name
                + parameters.entrySet().stream()
                        .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&", parameters.isEmpty() ? "" : "?", ""));
    }

    /** Returns the state of the members, cached for a second because one page needs it for several commands. */
    private EnsembleState ensemble() throws InterruptedException {
        if (ensemble.members().isEmpty() || System.nanoTime() - probedNanos > PROBE_NANOS) {
            ensemble = EnsembleProbe.runBriefly(baton.access(), ensemble.namedMembers());
            probedNanos = System.nanoTime();
        }
        return ensemble;
    }

    /**
     * Returns a connected client, or fails promptly if there is no connection. A request would otherwise block until
     * the session timeout, and a health query queued behind it could not report the outage in the meantime.
     */
    BatonClient client(@Nullable AuthInfo operator) throws InterruptedException {
        BatonClient client = clientOf(operator);
        if (client.state() == ConnectionState.CONNECTING) {
            var unused = client.awaitConnected(CONNECTION_WAIT);
        }
        ConnectionState state = client.state();
        // In a final state, a request fails immediately and with a better message, such as a failed authentication.
        if (!state.isConnected() && !state.isFinal()) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "Not connected to any server. The Overview page shows the state of each member.");
        }
        return client;
    }

    /** Returns a client with the credentials that the operator has signed in with, or else with those of the command. */
    private BatonClient clientOf(@Nullable AuthInfo operator) throws InterruptedException {
        if (operator == null) {
            return baton.client();
        }
        String credentials = operator.scheme() + " " + new String(operator.credentials(), StandardCharsets.UTF_8);
        if (operatorClients.size() == OPERATORS_MAX && !operatorClients.containsKey(credentials)) {
            close();
        }
        return operatorClients.computeIfAbsent(
                credentials, key -> BatonClient.connect(baton.access().clientOptions(operator)));
    }

    /** Closes the operators' sessions. Unlike the other methods, this one can be called from any thread. */
    @Override
    public void close() {
        operatorClients.values().forEach(BatonClient::close);
        operatorClients.clear();
    }

    /**
     * Returns whether the leader runs Apache ZooKeeper. During an election, returns the previous result, so that the
     * set of console pages does not keep changing.
     */
    private boolean isApache() throws InterruptedException {
        MemberState leading = leading();
        if (leading != null) {
            isApache = leading.isApache();
        }
        return isApache;
    }

    private About about() throws InterruptedException {
        List<String> unsupported = new ArrayList<>(isApache() ? BATON_ONLY : List.of());
        List<MemberState> members = ensemble().members();
        if (members.size() == 1 && members.get(0).isStandalone()) {
            unsupported.add("members");
        }
        AdminClient admin =
                MemberState.findLeader(members).map(MemberState::admin).orElse(null);
        ServerAccess access = baton.access();
        return new About(
                displayName,
                members.stream().map(state -> state.address().host()).toList(),
                access.servers(),
                access.tls() != null,
                access.admin(),
                admin == null ? null : admin.url(),
                access.login(),
                unsupported);
    }

    /** Lists the connected sessions of all members, as {@code baton sessions} does. */
    private Sessions sessions() {
        SessionInfo.Listing listing = SessionInfo.list(baton.access(), ensemble);
        List<Session> sessions = listing.sessions().stream()
                .map(one -> new Session(
                        one.hexId(),
                        one.ephemerals(),
                        null,
                        one.member(),
                        one.client(),
                        null,
                        one.timeout(),
                        null,
                        null,
                        one.maxLatency()))
                .toList();
        return new Sessions(sessions, listing.missing());
    }

    /** Returns the leader's main settings. Many Apache ZooKeeper servers offer them only as a four-letter word. */
    private Map<String, @Nullable Object> configuration(@Nullable AuthInfo operator) throws InterruptedException {
        MemberState leading = leading();
        if (leading == null || leading.admin() != null) {
            return leader(operator).get("configuration");
        }
        String text = FourLetterWord.require(baton.access(), leading.address(), "conf");
        Map<String, @Nullable Object> settings = new LinkedHashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> settings.put(pair[0], pair[1]));
        return settings;
    }

    private @Nullable MemberState leading() throws InterruptedException {
        return MemberState.findLeader(ensemble().members()).orElse(null);
    }

    private AdminClient leader(@Nullable AuthInfo operator) throws InterruptedException {
        MemberState leading = leading();
        AdminClient admin = leading == null ? null : leading.admin();
        if (admin == null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    leading == null
                            ? "No leader is reachable. The Overview page shows the state of each member."
                            : "Cannot reach the admin HTTP API of the leader " + leading.address() + ". "
                                    + (ensemble.notes().isEmpty()
                                            ? "Set its address with --admin."
                                            : String.join(" ", ensemble.notes())));
        }
        return operator == null ? admin : admin.withAuth(operator);
    }

    private Members memberList() throws InterruptedException {
        MemberState leading = leading();
        if (leading != null && !leading.isLeader()) {
            throw new CommandException(ExitCode.FAILED, "This is a standalone server, not a member of an ensemble.");
        }
        List<Members.Row> rows =
                ensemble.members().stream().map(state -> rowOf(state, leading)).toList();
        return new Members(null, null, null, null, leading == null ? -1 : leading.id(), leading != null, rows);
    }

    private Members.Row rowOf(MemberState state, @Nullable MemberState leading) {
        Member member = state.member();
        String problem = problemOf(state);
        // As in a member's own console: without a leader, a response is all that can be expected.
        boolean reachable = leading == null ? state.isAnswering() : state.isServing() && problem == null;
        Presence answering = state.isServing() ? Presence.SERVING : Presence.ANSWERING;
        MemberState port = ensemble.silentPortOf(state);
        long lag = leading == null || state.isLeader() ? -1 : state.lag(leading);
        return new Members.Row(
                member == null ? null : member.id(),
                state.address().toString(),
                member == null || member.voter(),
                state.isLeader(),
                state.isCatchingUp() ? Presence.JOINING : reachable ? answering : Presence.MISSING,
                reachable,
                state.conditions(),
                problem == null && port != null ? "client port: " + port.problem() : problem,
                null,
                null,
                lag < 0 ? null : lag,
                null,
                new Members.Probe(
                        state.role(),
                        state.version(),
                        state.connections(),
                        state.syncMillis(),
                        state.diskFreeBytes(),
                        state.heapBytes(),
                        state.heapBytesMax()));
    }

    private @Nullable String problemOf(MemberState state) {
        if (state.isSeparate(ensemble.members())) {
            return "running standalone, with data that the others do not have";
        }
        if (state.isWithoutQuorum() && !state.isCatchingUp()) {
            return state.reasonForAbsence();
        }
        if (state.isOutOfContact()) {
            return "no contact with the others";
        }
        return Objects.toString(state.problem(), null);
    }

    private Map<String, @Nullable Object> monitor() throws InterruptedException {
        MemberState leading = leading();
        Map<String, @Nullable Object> answer = new LinkedHashMap<>(leading == null ? Map.of() : leading.metrics());
        answer.put("server_state", leading == null || leading.isBlocked() ? "not-serving" : leading.role());
        return answer;
    }

    /**
     * Lists the locks. A Baton leader reports them itself. With Apache ZooKeeper, they are derived from the ephemeral
     * znodes that the leader lists.
     */
    private Map<String, @Nullable Object> locks(@Nullable AuthInfo operator) throws InterruptedException {
        MemberState leading = leading();
        if (leading == null || !leading.isApache()) {
            return leader(operator).get("locks");
        }
        Stream<String> ephemerals =
                Ephemerals.of(baton.access(), leading).values().stream().flatMap(List::stream);
        return Fields.of(LockAnswers.read(client(operator), ephemerals));
    }

    private VotingView votingView() throws InterruptedException {
        List<MemberState> states = ensemble().members();
        if (ensemble.namedMembers().isEmpty()) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "The members are unknown, because no server has listed them. The Overview page shows the state of each"
                            + " server.");
        }
        // A member may match no server, for example if the list has no client ports.
        return VotingView.of(
                ensemble.namedMembers().stream().map(Member::entry).toList(),
                entry -> states.stream()
                        .filter(state -> state.id() == entry.serverId())
                        .map(state -> state.address().toString())
                        .findFirst()
                        .orElse(""));
    }
}

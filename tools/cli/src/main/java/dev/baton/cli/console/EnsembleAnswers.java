package dev.baton.cli.console;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Ephemerals;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the console's commands for a whole ensemble. It asks the members, reads znodes with a client, and passes other
 * commands to the admin HTTP of the leader. Not thread-safe.
 */
final class EnsembleAnswers {
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BatonCommand baton;
    private EnsembleState ensemble = new EnsembleState(List.of(), List.of());
    private long probedNanos;

    EnsembleAnswers(BatonCommand baton) {
        this.baton = baton;
    }

    /**
     * Returns the answer to a command that only reads.
     *
     * @param operator the identity that the operator has entered in the console, or null
     */
    Map<String, @Nullable Object> read(String name, Map<String, String> parameters, @Nullable AuthInfo operator)
            throws InterruptedException {
        try {
            return switch (name) {
                case "members" -> memberList();
                case "monitor" -> monitor();
                case "voting_view" -> votingView();
                case "znode" -> {
                    boolean children = !"false".equals(parameters.get("children"));
                    yield ZnodeAnswers.znode(client(), parameters.getOrDefault("path", "/"), children);
                }
                case "locks" -> locks(operator);
                default -> leader(operator).get(withParameters(name, parameters));
            };
        } catch (NoNodeException e) {
            throw new CommandException(ExitCode.NO_ZNODE, String.valueOf(e.getMessage()));
        } catch (BatonException e) {
            throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Lets the leader execute a command that changes something. */
    Map<String, @Nullable Object> change(String name, Map<String, String> parameters, @Nullable AuthInfo operator)
            throws InterruptedException {
        return leader(operator).post(withParameters(name, parameters));
    }

    private static String withParameters(String name, Map<String, String> parameters) {
        return name
                + parameters.entrySet().stream()
                        .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&", parameters.isEmpty() ? "" : "?", ""));
    }

    /** Returns the state of the members. One page needs it for several commands, so it stays for a second. */
    private List<MemberState> members() throws InterruptedException {
        if (ensemble.members().isEmpty() || System.nanoTime() - probedNanos > PROBE_NANOS) {
            ensemble = EnsembleProbe.runBriefly(baton, ensemble.namedMembers());
            probedNanos = System.nanoTime();
        }
        return ensemble.members();
    }

    private BatonClient client() throws InterruptedException {
        return baton.client();
    }

    private @Nullable MemberState leading() throws InterruptedException {
        return MemberState.findLeader(members()).orElse(null);
    }

    private AdminClient leader(@Nullable AuthInfo operator) throws InterruptedException {
        MemberState leading = leading();
        AdminClient admin = leading == null ? null : leading.admin();
        if (admin == null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "This needs the admin HTTP of the leader, which does not answer. Set its address with --admin.");
        }
        return operator == null ? admin : admin.withAuth(operator);
    }

    private Map<String, @Nullable Object> memberList() throws InterruptedException {
        MemberState leading = leading();
        if (leading != null && !leading.isLeader()) {
            throw new CommandException(ExitCode.FAILED, "This is a standalone server, not a member of an ensemble.");
        }
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (MemberState state : members()) {
            Member member = state.member();
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            boolean isSeparate = state.isSeparate(members());
            row.put("id", member == null ? null : member.id());
            row.put("address", state.address());
            row.put("voter", member == null || member.voter());
            row.put("leader", state.isLeader());
            row.put("role", state.role());
            row.put("reachable", state.isServing() && !state.isBlocked() && !isSeparate);
            row.put("problem", isSeparate ? "serves alone, with data that the others do not have" : state.problem());
            long lag = leading == null || state.isLeader() ? -1 : state.lag(leading);
            row.put("lag_transactions", lag < 0 ? null : lag);
            row.put("sync_millis", state.syncMillis());
            row.put("connections", state.metric("num_alive_connections"));
            row.put("disk_free_bytes", state.metric("baton_disk_free_bytes{dir=\"dataLogDir\"}"));
            row.put("version", state.version());
            rows.add(row);
        }
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        Member first = leading == null ? null : leading.member();
        answer.put("self", null);
        answer.put("leader", first == null ? -1 : first.id());
        answer.put("ready", leading != null);
        answer.put("members", rows);
        return answer;
    }

    private Map<String, @Nullable Object> monitor() throws InterruptedException {
        MemberState leading = leading();
        Map<String, @Nullable Object> answer = new LinkedHashMap<>(leading == null ? Map.of() : leading.metrics());
        answer.put("server_state", leading == null || leading.isBlocked() ? "not-serving" : leading.role());
        return answer;
    }

    /** Baton's servers answer this themselves. For others, the client reads the ephemeral znodes that the leader lists. */
    private Map<String, @Nullable Object> locks(@Nullable AuthInfo operator) throws InterruptedException {
        MemberState leading = leading();
        String version = leading == null ? null : leading.version();
        if (leading == null || version != null && version.startsWith("baton")) {
            return leader(operator).get("locks");
        }
        return ZnodeAnswers.locks(
                client(), Ephemerals.of(baton, leading).values().stream().flatMap(List::stream));
    }

    private Map<String, @Nullable Object> votingView() throws InterruptedException {
        Map<String, @Nullable Object> voters = new TreeMap<>();
        for (MemberState state : members()) {
            Member member = state.member();
            if (member != null && member.voter()) {
                voters.put(
                        Long.toString(member.id()),
                        Map.of(
                                "server_addresses", List.of(member.host() + ":" + member.quorumPort()),
                                "election_addresses", List.of(member.host() + ":" + member.electionPort()),
                                "client_address", state.address()));
            }
        }
        return new LinkedHashMap<>(Map.of("current_config", voters));
    }
}

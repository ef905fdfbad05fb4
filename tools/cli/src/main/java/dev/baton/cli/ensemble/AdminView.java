package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.Problem;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble as a Baton member sees it.
 *
 * @param admin the admin port through which the member was asked
 * @param summary the member's response to {@code member_summary}
 */
record AdminView(AdminClient admin, Map<String, @Nullable Object> summary) {
    static final String COMMAND = "member_summary";

    /** Returns whether the member is in contact with a leader, and so can relay commands. */
    boolean relays() {
        MemberState own = stateAt(admin.address());
        return own.isServing() && !own.isOutOfContact() && !own.isStandalone();
    }

    /** Returns the configuration in force; empty for a standalone server. */
    String config() {
        return String.valueOf(summary.get("config"));
    }

    List<Member> members() {
        return Member.ofConfig(config());
    }

    /**
     * Returns the leader's view, or this member's own if it has no leader. Every member that is shown as serving has
     * confirmed that just now.
     *
     * @param given the servers in the connect string
     * @return null if a serving member cannot be asked, because it has just failed or runs Apache ZooKeeper
     */
    @Nullable
    EnsembleState read(ServerQueries queries, List<MemberState> given) throws InterruptedException {
        Map<Long, AdminView> views = new HashMap<>(Map.of(number("server_id"), this));
        AdminView source = this;
        if (relays()) {
            if (!relay(queries, List.of(number("leader")), views)) {
                return null;
            }
            source = Objects.requireNonNull(views.get(number("leader")));
            List<Long> serving = AdminClient.objects(source.summary, "members")
                    .filter(other -> Presence.SERVING.label().equals(other.get("state")))
                    .map(other -> Long.valueOf(String.valueOf(other.get("id"))))
                    .toList();
            if (!relay(queries, serving, views)) {
                return null;
            }
        }
        List<Member> list = source.members().stream()
                .map(member -> withRealHost(member, views.values()))
                .toList();
        List<MemberState> states = new ArrayList<>();
        for (Member member : list) {
            AdminView own = views.get(member.id());
            MemberState state = own == null
                    ? source.stateOfAbsent(member, addressOf(member, list, given, queries.usesTls()))
                    : own.stateAt(new ServerAddress(member.hostForClients(), own.clientPort(queries.usesTls())));
            states.add(state.withMember(member));
        }
        if (list.isEmpty()) {
            states.add(stateAt(given.get(0).address()));
        }
        return new EnsembleState(list, states, null, source.verdict(), given, List.of());
    }

    /** Adds the views of members, and returns whether all of them have answered. */
    private boolean relay(ServerQueries queries, List<Long> ids, Map<Long, AdminView> views)
            throws InterruptedException {
        List<Long> asked = ids.stream().filter(id -> !views.containsKey(id)).toList();
        queries.askAll(asked, false, id -> admin.forMember(id).tryGet(COMMAND))
                .forEach((id, answer) -> answer.ifPresent(json -> views.put(id, new AdminView(admin, json))));
        return views.keySet().containsAll(ids);
    }

    /** In containers, a member often lists itself with a wildcard host. The files of the others have its name. */
    private static Member withRealHost(Member member, Collection<AdminView> views) {
        Stream<Member> entries = views.stream()
                .flatMap(view -> Member.ofConfig(String.valueOf(view.summary.get("file_config"))).stream());
        return Stream.concat(Stream.of(member), entries)
                .filter(entry -> entry.id() == member.id() && !entry.hasWildcardHost())
                .findFirst()
                .orElse(member);
    }

    private static ServerAddress addressOf(Member member, List<Member> list, List<MemberState> given, boolean tls) {
        return given.stream()
                .map(MemberState::address)
                .filter(server -> member.equals(Member.at(server, list, tls, -1)))
                .findFirst()
                .orElse(Objects.requireNonNullElse(
                        member.clientFor(tls), new ServerAddress(member.entry().host(), ServerAddress.NO_PORT)));
    }

    private int clientPort(boolean tls) {
        long plain = number("client_port");
        long secure = number("secure_client_port");
        return (int) (plain < 0 || tls && secure > 0 ? secure : plain);
    }

    private MemberState stateAt(ServerAddress address) {
        return MemberState.of(address, String.valueOf(summary.get("srvr")), true);
    }

    private MemberState stateOfAbsent(Member member, ServerAddress address) {
        Map<?, ?> seen = AdminClient.objects(summary, "members")
                .filter(other -> Long.valueOf(member.id()).equals(other.get("id")))
                .findFirst()
                .orElseThrow();
        Problem problem = Problem.of(
                seen.get("problem") instanceof String text ? text : "running, but cannot be asked without a leader");
        return Presence.JOINING.label().equals(seen.get("state"))
                ? new MemberState(address, member, Srvr.CATCHING_UP, problem, Map.of(), null, true)
                : MemberState.unreachable(address, problem);
    }

    private Verdict verdict() {
        List<Verdict.Finding> findings = AdminClient.objects(summary, "findings")
                .map(finding -> new Verdict.Finding(
                        Verdict.Level.valueOf(
                                String.valueOf(finding.get("level")).toUpperCase(Locale.ROOT)),
                        String.valueOf(finding.get("sentence")),
                        String.valueOf(finding.get("detail")),
                        Condition.ofLabel(String.valueOf(finding.get("condition")))))
                .toList();
        long spare = number("spare_voters");
        return new Verdict(findings, spare < 0 ? null : (int) spare);
    }

    /** Returns a number in the summary, or -1. */
    long number(String name) {
        return summary.get(name) instanceof Number number ? number.longValue() : -1;
    }
}

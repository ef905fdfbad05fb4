package dev.baton.cli.ensemble;

import dev.baton.cli.CommandException;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.Problem;
import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.admin.contract.MemberSummary;
import dev.baton.server.admin.contract.Members;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.stats.ServerMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble as a Baton member sees it.
 *
 * @param admin the admin port through which the member was asked
 * @param summary the member's response to {@code member_summary}
 */
record AdminView(AdminClient admin, MemberSummary summary) {
    /** What is known about a member that cannot be asked yet, because its leader is still sending it data. */
    private static final MemberReport CATCHING_UP =
            new MemberReport(ServerMode.NOT_SERVING, null, -1, null, List.of(), true, null, null, null);

    static AdminView of(AdminClient admin) {
        return new AdminView(admin, admin.get("member_summary", MemberSummary.class));
    }

    /** Returns whether the member is in contact with a leader, and so can relay commands. */
    boolean relays() {
        MemberState own = stateAt(admin.address());
        return own.isServing() && !own.isOutOfContact() && !own.isStandalone();
    }

    /** Returns the configuration in force; empty for a standalone server. */
    String config() {
        return summary.config();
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
        Map<Long, AdminView> views = new HashMap<>(Map.of(summary.serverId(), this));
        AdminView source = this;
        if (relays()) {
            Long leader = summary.leader();
            if (leader == null || !relay(queries, List.of(leader), views)) {
                return null;
            }
            source = Objects.requireNonNull(views.get(leader));
            List<Long> serving = source.others()
                    .filter(other -> other.state() == Presence.SERVING)
                    .map(Members.Row::id)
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
        Verdict verdict = new Verdict(source.summary.findings(), source.summary.spareVoters());
        return new EnsembleState(list, states, null, verdict, given, List.of());
    }

    /** Adds the views of members, and returns whether all of them have answered. */
    private boolean relay(ServerQueries queries, List<Long> ids, Map<Long, AdminView> views)
            throws InterruptedException {
        List<Long> asked = ids.stream().filter(id -> !views.containsKey(id)).toList();
        queries.askAll(asked, false, this::ask).forEach((id, view) -> view.ifPresent(found -> views.put(id, found)));
        return views.keySet().containsAll(ids);
    }

    private Optional<AdminView> ask(long id) {
        try {
            return Optional.of(of(admin.forMember(id)));
        } catch (CommandException e) {
            return Optional.empty();
        }
    }

    /** In containers, a member often lists itself with a wildcard host. The files of the others have its name. */
    private static Member withRealHost(Member member, Collection<AdminView> views) {
        Stream<Member> entries = views.stream().flatMap(view -> Member.ofConfig(view.summary.fileConfig()).stream());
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
        int plain = summary.clientPort();
        int secure = summary.secureClientPort();
        return plain < 0 || tls && secure > 0 ? secure : plain;
    }

    private MemberState stateAt(ServerAddress address) {
        MemberReport report = summary.srvr() == null ? summary.report() : Srvr.parse(summary.srvr());
        return report == null
                ? MemberState.unreachable(address, Problem.of("its admin port reports no state"))
                : MemberState.of(address, report, true);
    }

    private MemberState stateOfAbsent(Member member, ServerAddress address) {
        Members.Row seen = others().filter(other -> Objects.equals(other.id(), member.id()))
                .findFirst()
                .orElseThrow();
        Problem problem =
                Problem.of(Objects.requireNonNullElse(seen.problem(), "running, but cannot be asked without a leader"));
        return seen.state() == Presence.JOINING
                ? new MemberState(address, member, CATCHING_UP, problem, Map.of(), null, true)
                : MemberState.unreachable(address, problem);
    }

    private Stream<Members.Row> others() {
        return summary.members() == null ? Stream.of() : summary.members().stream();
    }
}

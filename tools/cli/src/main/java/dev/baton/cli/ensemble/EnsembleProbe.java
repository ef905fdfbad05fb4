package dev.baton.cli.ensemble;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.Problem;
import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.stats.ServerMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state of an ensemble, in one of two ways. If a Baton admin port answers, the result is its {@link AdminView}.
 * Otherwise, or if a server answers that this view does not cover, it is the {@link SrvrView}. Roles, states and the
 * verdict always come from only one of them.
 */
public final class EnsembleProbe {
    private EnsembleProbe() {}

    /**
     * Returns the state of the ensemble, and waits only briefly for a server once another one has answered.
     *
     * @param lastList the members to ask if no server lists them now
     */
    public static EnsembleState runBriefly(ServerAccess access, List<Member> lastList) throws InterruptedException {
        return run(access, new ServerQueries(access, true), List.of(), lastList);
    }

    /**
     * Returns the state of the ensemble, and gives each server the full timeout. This is for commands that would do the
     * wrong thing if they mistook a slow member for a missing one.
     *
     * @param others the servers to ask besides those in the connect string
     * @param lastList the members to ask if no server lists them now
     */
    public static EnsembleState runPatiently(ServerAccess access, List<ServerAddress> others, List<Member> lastList)
            throws InterruptedException {
        return run(access, new ServerQueries(access, false), others, lastList);
    }

    /** Like {@link #runPatiently}, but prints the notes, and fails if no server is listening. */
    public static EnsembleState require(BatonCommand baton) throws InterruptedException {
        ServerAccess access = baton.access();
        baton.output().expectResponse(access);
        EnsembleState ensemble = runPatiently(access, List.of(), List.of());
        ensemble.notes().forEach(baton.output()::printNote);
        if (ensemble.members().stream().noneMatch(MemberState::isAnswering)) {
            access.requireListener();
        }
        return ensemble;
    }

    /** Returns the state of a single server, which need not be a member. */
    public static MemberState ask(ServerAccess access, ServerAddress server) {
        return new ServerQueries(access, false).srvr(server);
    }

    /** Returns why a server does not let this machine open a session and read, or null if it does. */
    public static @Nullable Problem trySession(ServerAccess access, ServerAddress server) {
        return new ServerQueries(access, false).config(server).problem();
    }

    /** Returns the IDs of the voters that a server has read from its own file, or none if it does not tell. */
    public static Set<Long> votersInFileOf(ServerAccess access, ServerAddress server) {
        return Member.ofConfig(new ServerQueries(access, false).config(server).text()).stream()
                .filter(Member::voter)
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    private static EnsembleState run(
            ServerAccess access, ServerQueries queries, List<ServerAddress> others, List<Member> lastList)
            throws InterruptedException {
        List<ServerAddress> connect = ServerAddress.parse(access.servers());
        List<MemberState> given =
                queries.srvr(Stream.concat(connect.stream(), others.stream()).toList());
        List<MemberState> clientPorts = given.stream()
                .filter(state -> connect.contains(state.address()))
                .toList();
        AdminPorts ports = new AdminPorts(access, queries);
        ports.find(given);
        AdminView view = ports.bestView();
        EnsembleState ensemble = view == null ? null : view.read(queries, given);
        // The other addresses may repeat a server of the connect string, under another name or on another network.
        List<MemberState> viewed = ensemble == null ? List.of() : ensemble.members();
        List<MemberState> witnesses = given.stream()
                .filter(state -> connect.contains(state.address())
                        || connect.stream().noneMatch(state::isAt)
                                && viewed.stream()
                                        .noneMatch(member -> member.isAt(state.address()) && member.hasModeOf(state)))
                .toList();
        if (ensemble != null && covers(ensemble, witnesses, queries)) {
            // The view does not show why clients on this machine cannot connect.
            boolean noneAnswers = clientPorts.stream().noneMatch(MemberState::isAnswering);
            clientPorts.stream()
                    .filter(port -> noneAnswers || port.hasProblem(Problem.Kind.TLS))
                    // The diagnosis of a serving member has the reason already.
                    .filter(port -> viewed.stream().noneMatch(state -> state.isServing() && state.isAt(port.address())))
                    .forEach(port -> queries.note("Cannot query " + port.address() + ": " + port.problem() + "."));
        } else {
            String lastConfig = lastList.stream().map(Member::line).collect(Collectors.joining("\n"));
            ensemble = SrvrView.read(
                    queries, given, view == null ? lastConfig : view.config(), ports::idAt, connect.size() == 1);
            ports.find(
                    ensemble.members().stream().filter(MemberState::isAnswering).toList());
        }
        List<MemberState> members = ports.attachTo(ensemble.members());
        return new EnsembleState(
                ensemble.namedMembers(), members, ensemble.groups(), ensemble.verdict(), clientPorts, queries.notes());
    }

    /**
     * Returns whether a member's view accounts for every server that answers. A member knows nothing about servers that
     * are cut off from it, which may have a quorum or a leader of their own.
     */
    private static boolean covers(EnsembleState view, List<MemberState> given, ServerQueries queries)
            throws InterruptedException {
        List<ServerMode> modes = new ArrayList<>(modesOf(view.members()));
        for (ServerMode mode : modesOf(given)) {
            if (!modes.remove(mode)) {
                return false;
            }
        }
        List<ServerAddress> missing = view.members().stream()
                .filter(state -> !state.isAnswering())
                .map(MemberState::address)
                .toList();
        return queries.srvr(missing).stream().noneMatch(MemberState::isAnswering);
    }

    private static List<ServerMode> modesOf(List<MemberState> states) {
        return states.stream()
                .flatMap(state -> Stream.ofNullable(state.report()))
                .map(MemberReport::mode)
                .toList();
    }
}

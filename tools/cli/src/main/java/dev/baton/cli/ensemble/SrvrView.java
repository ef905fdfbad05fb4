package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.ServerQueries.Config;
import dev.baton.cli.net.Problem;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Condition;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The ensemble as its client ports show it, which also works with Apache ZooKeeper. Each address in the connect string
 * and in the member list is asked with {@code srvr}. Reading that list takes a session, which also shows whether clients
 * can write.
 */
final class SrvrView {
    private SrvrView() {}

    /**
     * @param given the servers in the connect string
     * @param knownConfig the member list to use if no session can read it
     * @param ids the ID that each server reports, or -1
     * @param mayBeProxy whether the first server may be a load balancer or a tunnel that leads to one of the members
     */
    static EnsembleState read(
            ServerQueries queries,
            List<MemberState> given,
            String knownConfig,
            ToLongFunction<ServerAddress> ids,
            boolean mayBeProxy)
            throws InterruptedException {
        List<MemberState> sources = sourcesOf(given);
        boolean leaderMayHang =
                MemberState.findLeader(given).isEmpty() && given.stream().anyMatch(MemberState::hasTimedOut);
        Map<MemberState, Config> sessions =
                queries.askAll(sources, leaderMayHang, source -> queries.config(source.address()));
        Map<ServerAddress, Problem> problems = new HashMap<>();
        List<Member> list = Member.ofConfig(knownConfig);
        String text = knownConfig;
        for (MemberState source : sources) {
            Config config = sessions.getOrDefault(source, Config.withoutSession(Problem.TIMED_OUT));
            Problem problem = config.problem();
            if (!config.text().isEmpty()) {
                list = Member.ofConfig(config.text()).stream()
                        .map(member -> member.listedBy(source.address()))
                        .toList();
                text = config.text();
            } else if (problem != null && problem.kind() == Problem.Kind.REFUSED) {
                // The server may well accept writes from clients that have credentials.
                queries.note("Cannot read the member list from " + source.address() + ": " + problem + ".");
            } else if (problem != null
                    && (problem.kind() == Problem.Kind.TIMEOUT
                            || !source.has(Condition.CONNECTIONS_PER_ADDRESS_AT_LIMIT))) {
                // A refusal at that limit concerns only this machine.
                problems.put(source.address(), problem);
            }
        }
        List<MemberState> states =
                ask(queries, given.stream().map(MemberState::address).toList(), list, ids);
        states.replaceAll(state -> state.isServing() ? state.withProblem(problems.get(state.address())) : state);
        if (mayBeProxy
                && !list.isEmpty()
                && new EnsembleState(list, states).unlocated().isEmpty()) {
            // Every member has its own row, so the proxy would pass for a removed member or a second leader.
            states.removeIf(state -> state.id() < 0
                    && state.isAt(given.get(0).address())
                    && state.problem() == null
                    && !state.isStandalone());
        }
        QuorumVerifier groups = text.contains("group.") ? QuorumVerifier.of(EnsembleConfig.parse(text)) : null;
        return new EnsembleState(list, states, groups, null, given, List.of());
    }

    /** Returns the servers to read the list from. While the members' files differ, only the leader's is in force. */
    private static List<MemberState> sourcesOf(List<MemberState> given) {
        List<MemberState> open = given.stream()
                .filter(state -> state.role() != null && !state.refusesClients())
                .toList();
        List<MemberState> leaders = open.stream().filter(MemberState::isLeader).toList();
        return leaders.isEmpty() ? open : leaders;
    }

    /** Returns one state per server, ordered by server ID. Servers that the list does not name come last. */
    private static List<MemberState> ask(
            ServerQueries queries, List<ServerAddress> given, List<Member> list, ToLongFunction<ServerAddress> ids)
            throws InterruptedException {
        List<ServerAddress> listed = new ArrayList<>();
        for (Member member : list) {
            ServerAddress client = member.clientFor(queries.usesTls());
            if (client != null && !member.hasWildcardHost() && !given.contains(client)) {
                listed.add(client);
            }
        }
        // The given servers are asked again. The session was a transaction, so they would otherwise appear to lag.
        // There are two rounds, so that a server with two names does not count one query as a client of its own.
        List<MemberState> answers = Stream.concat(queries.srvr(given).stream(), queries.srvr(listed).stream())
                .map(state -> state.withMember(
                        Member.at(state.address(), list, queries.usesTls(), ids.applyAsLong(state.address()))))
                // Of two addresses of one server, keep the one that answers, or else the one that is valid elsewhere.
                .sorted(Comparator.comparing((MemberState state) -> !state.isAnswering())
                        .thenComparing(state -> state.address().host().equals("localhost")))
                .toList();
        // Silence at a listed address means nothing if TLS needs another port, or from behind a tunnel.
        boolean listApplies = (!queries.usesTls()
                        || list.stream()
                                .allMatch(
                                        member -> member.entry().secureClient().isPresent()))
                && answers.stream()
                        .anyMatch(state -> state.id() >= 0 && (state.isAnswering() || given.contains(state.address())));
        List<MemberState> states = new ArrayList<>();
        for (MemberState state : answers) {
            boolean counts = listApplies || state.isAnswering() || given.contains(state.address());
            // Two servers on one host can match the same entry. Neither may hide the other, which could be a leader.
            boolean isWitness = state.isAnswering()
                    && given.contains(state.address())
                    && states.stream().noneMatch(other -> other.isAt(state.address()));
            if (isWitness || counts && states.stream().noneMatch(state::isSameServer)) {
                states.add(state);
            }
        }
        states.sort(Comparator.comparing(MemberState::id, Long::compareUnsigned));
        return states;
    }
}

package dev.baton.cli.ensemble;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches servers to members. A server can have several names, and the member list need not contain client addresses.
 */
final class MemberMatch {
    private final List<Member> list;
    private final List<Server> asked;
    private final List<Server> found = new ArrayList<>();

    /**
     * A server that the probe has queried.
     *
     * @param state the server's state, which is linked to a member only if the server's ID or address is certain
     * @param machine identifies the server's machine, regardless of the host name used
     * @param guessed whether the probe only guessed this address
     */
    record Server(MemberState state, String machine, boolean guessed) {
        private boolean isNamed() {
            return state.member() != null;
        }

        private boolean isSameAs(Server other) {
            Member member = other.state.member();
            return state.member() == null || member == null
                    ? machine.equals(other.machine)
                            && state.address().port() == other.state.address().port()
                    : state.member().id() == member.id();
        }
    }

    private MemberMatch(List<Member> list, List<Server> asked) {
        this.list = list;
        this.asked = asked;
    }

    /** Returns one state per server, ordered by server ID. Servers without an ID come last. */
    static List<MemberState> match(List<Member> list, List<Server> asked) {
        MemberMatch match = new MemberMatch(list, asked);
        asked.stream().filter(Server::isNamed).forEach(match::add);
        asked.stream().filter(server -> !server.isNamed()).forEach(match::add);
        list.stream().filter(match::isMissing).toList().forEach(match::assign);
        return match.found.stream()
                .filter(server -> server.isNamed() || server.state().isServing() || !server.guessed())
                .map(Server::state)
                .sorted(Comparator.comparingLong(MemberMatch::number))
                .toList();
    }

    static long number(MemberState state) {
        Member member = state.member();
        return member == null ? Long.MAX_VALUE : member.id();
    }

    /** Adds a server unless it is an alias of a known one. Of two aliases, the one that responds wins. */
    private void add(Server server) {
        for (int i = 0; i < found.size(); i++) {
            Server other = found.get(i);
            if (server.isSameAs(other)) {
                if (server.state().isServing() && !other.state().isServing()) {
                    found.set(i, named(server, other.state().member()));
                }
                return;
            }
        }
        found.add(server);
    }

    private boolean isMissing(Member member) {
        return found.stream().noneMatch(server -> number(server.state()) == member.id());
    }

    /** Matches a member with an unknown client address to a server, if that is the only one on the member's machine. */
    private void assign(Member member) {
        String machine = machineOf(member);
        boolean alone = list.stream()
                        .filter(this::isMissing)
                        .filter(one -> machineOf(one).equals(machine))
                        .count()
                == 1;
        List<Server> candidates = found.stream()
                .filter(server -> !server.isNamed() && server.machine().equals(machine))
                // Never match an observer to a voter, which would hide that the voter is missing.
                .filter(server ->
                        !member.voter() || !"observer".equals(server.state().role()))
                .sorted(Comparator.comparing(server -> !server.state().isServing()))
                .toList();
        if (alone && !candidates.isEmpty()) {
            Server server = candidates.get(0);
            found.set(found.indexOf(server), named(server, member));
        }
    }

    private String machineOf(Member member) {
        return asked.stream()
                .filter(server -> server.state().address().host().equals(member.hostForClients()))
                .map(Server::machine)
                .findFirst()
                .orElse(member.hostForClients());
    }

    private static Server named(Server server, @Nullable Member member) {
        MemberState state = server.state();
        return new Server(
                new MemberState(
                        state.address(), member, state.answer(), state.problem(), state.metrics(), state.admin()),
                server.machine(),
                server.guessed());
    }
}

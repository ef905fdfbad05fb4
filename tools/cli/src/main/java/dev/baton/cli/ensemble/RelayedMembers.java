package dev.baton.cli.ensemble;

import dev.baton.cli.CommandException;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.ServerQueries.Admin;
import dev.baton.cli.ensemble.ServerQueries.Config;
import dev.baton.cli.ensemble.ServerQueries.Srvr;
import dev.baton.cli.net.AdminClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Completes a probe's view of the members that this machine cannot reach directly. Admin ports listen on loopback by
 * default, and through a tunnel or a load balancer not even the client ports are reachable under their listed
 * addresses. In both cases, the queries are relayed through one reachable admin port, which is called the gateway.
 */
final class RelayedMembers {
    private final List<Member> list;
    private final ServerQueries queries;
    private final UnaryOperator<String> machineOf;

    /** The responses of one member, as obtained through the gateway's admin port. */
    private record Relayed(String srvr, Map<String, @Nullable Object> metrics) {}

    /**
     * An admin port that relays commands to the other members.
     *
     * @param id the server ID of the member that the port belongs to
     * @param local whether the port is on this machine, where commands may need no credentials
     * @param metrics the metrics of that member
     */
    record Gateway(AdminClient client, long id, boolean local, Map<String, @Nullable Object> metrics) {
        /**
         * Returns whether the relaying member or its leader is in contact with the given member, so that a relayed
         * query will be fast.
         */
        boolean hearsFrom(Member member) {
            return member.id() == id
                    || metrics.get("baton_member_reachable{member=\"" + member.id() + "\"}") instanceof Number number
                            && number.doubleValue() == 1;
        }
    }

    /** @param machineOf maps a host name to its machine, as {@link EnsembleProbe#machineOf} does */
    RelayedMembers(List<Member> list, ServerQueries queries, UnaryOperator<String> machineOf) {
        this.list = list;
        this.queries = queries;
        this.machineOf = machineOf;
    }

    /** Returns whether an address belongs to none of the listed members, as with a tunnel or a load balancer. */
    boolean isUnlisted(ServerAddress server) {
        return !list.isEmpty() && list.stream().noneMatch(member -> isListedAt(member, server));
    }

    private boolean isListedAt(Member member, ServerAddress server) {
        ServerAddress client = member.client();
        return machineOf.apply(member.hostForClients()).equals(machineOf.apply(server.host()))
                && (client == null || queries.usesTls() || client.port() == server.port());
    }

    /** Returns whether an admin port belongs to a Baton member of this ensemble, rather than of another one. */
    boolean canRelay(Admin admin) {
        Map<String, @Nullable Object> metrics = admin.metrics();
        return metrics != null
                && String.valueOf(metrics.get("version")).contains("-baton-")
                && !list.isEmpty()
                && hasSameVoters(admin.voters());
    }

    /**
     * Returns whether a server belongs to another ensemble. A different member list alone is not proof, because lists
     * also differ while the membership changes.
     *
     * @param itsList the members according to that server; empty if they are unknown
     */
    boolean isForeign(ServerAddress server, List<Member> itsList) {
        Set<String> ours = explicitVoters(list);
        Set<String> theirs = explicitVoters(itsList);
        // Disjoint lists alone do not prove a different ensemble. In an ensemble of two, each member may list itself
        // under a wildcard address, and so explicitly name only the other one.
        return isUnlisted(server)
                && !ours.isEmpty()
                && !theirs.isEmpty()
                && Collections.disjoint(ours, theirs)
                && !hasSameVoters(itsList);
    }

    private static Set<String> explicitVoters(List<Member> members) {
        return voters(members.stream().filter(one -> !one.hasWildcardHost()).toList(), Set.of());
    }

    private boolean hasSameVoters(List<Member> others) {
        // A member's own file can list it under a wildcard address, which then matches any host.
        Set<Long> wildcards = new HashSet<>();
        for (List<Member> members : List.of(list, others)) {
            members.stream().filter(Member::hasWildcardHost).forEach(member -> wildcards.add(member.id()));
        }
        return voters(list, wildcards).equals(voters(others, wildcards));
    }

    private static Set<String> voters(List<Member> members, Set<Long> wildcards) {
        return members.stream()
                .filter(Member::voter)
                .map(one -> one.id() + "=" + (wildcards.contains(one.id()) ? "" : one.host()) + ":" + one.quorumPort())
                .collect(Collectors.toSet());
    }

    /**
     * Determines which members the servers at unlisted addresses are, so that they are not reported as removed members.
     *
     * @param session opens a session at an address, and returns the ensemble configuration read through it together
     *     with the low byte of that server's ID
     */
    List<MemberState> identify(List<MemberState> found, Function<ServerAddress, Config> session) {
        List<MemberState> states = new ArrayList<>(found);
        for (MemberState state : found) {
            if (state.member() != null || !state.isServing() || state.isBlocked() || !isUnlisted(state.address())) {
                continue;
            }
            Member member = memberOf(session.apply(state.address()));
            if (member != null) {
                states.remove(state);
                MemberState listed = stateOf(member, states);
                if (listed == null || !listed.isAnswering()) {
                    states.remove(listed);
                    // Omit the admin port, because behind a load balancer it could belong to any member.
                    states.add(new MemberState(state.address(), member, state.answer(), null, Map.of(), null));
                }
            }
        }
        return sorted(states);
    }

    private @Nullable Member memberOf(Config session) {
        String text = session.text();
        return text == null || !hasSameVoters(Member.ofConfig(text))
                ? null
                : list.stream()
                        .filter(member -> (member.id() & 0xff) == session.serverIdByte())
                        .findFirst()
                        .orElse(null);
    }

    /**
     * Concurrently queries the members whose own admin port has not responded, by relaying through the gateway, which
     * is the admin port of one reachable member.
     *
     * @param port the client port to show for a member whose entry has none
     * @param brief whether to skip members that are probably down
     * @param relays false to query only the gateway's own member
     */
    List<MemberState> complete(
            List<MemberState> found, Gateway gateway, int port, boolean brief, boolean relays, Duration timeout)
            throws InterruptedException {
        // If this machine can reach the client ports of other hosts, the network is fine, so an unresponsive client
        // port is a real problem for clients too. A healthy state relayed by another member must not hide that.
        boolean reachesOthers = found.stream()
                .anyMatch(state -> isDirect(state)
                        && !EnsembleProbe.HERE.equals(
                                machineOf.apply(state.address().host())));
        Map<Member, FutureTask<Relayed>> tasks = new HashMap<>();
        for (Member member : list) {
            MemberState state = stateOf(member, found);
            boolean direct = state != null && isDirect(state);
            boolean known = state != null && direct && (state.admin() != null || state.isApache());
            boolean probablyDown = !direct && reachesOthers && !gateway.hearsFrom(member);
            if (!known && !(brief && probablyDown) && (relays || member.id() == gateway.id())) {
                tasks.put(member, start(gateway.client().forMember(member.id())));
            }
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        List<MemberState> states = new ArrayList<>(found);
        for (Member member : list) {
            MemberState state = stateOf(member, found);
            FutureTask<Relayed> task = tasks.get(member);
            Relayed relayed = task == null ? null : await(task, deadline);
            AdminClient admin = gateway.client().forMember(member.id());
            if (relayed != null) {
                states.remove(state);
                states.add(
                        state != null && (isDirect(state) || reachesOthers && state.isAnswering())
                                ? withAdmin(state, relayed.metrics(), admin)
                                : relayedState(member, state, relayed, admin, port, reachesOthers));
            } else if (state != null && state.admin() != null && gateway.local() && !state.isApache()) {
                // The member's own admin port may require credentials from this machine, whereas an admin port on this
                // machine would relay the command without them. Fall back to relaying if permission is denied.
                AdminClient own = state.admin();
                states.remove(state);
                states.add(withAdmin(
                        state, state.metrics(), own.url().equals(admin.url()) ? own : own.withFallback(admin)));
            }
        }
        return sorted(states);
    }

    private boolean isDirect(MemberState state) {
        return state.isAnswering() && !isUnlisted(state.address());
    }

    private MemberState relayedState(
            Member member,
            @Nullable MemberState before,
            Relayed relayed,
            AdminClient admin,
            int port,
            boolean reachesOthers) {
        ServerAddress client = member.client();
        ServerAddress address = client == null ? new ServerAddress(member.hostForClients(), port) : client;
        String unreachable = null;
        if (reachesOthers && before != null) {
            address = before.address();
            unreachable = before.problem();
        }
        Srvr srvr = queries.parseSrvr(address, relayed.srvr());
        String problem = before != null && before.isBlocked() ? before.problem() : srvr.problem();
        return new MemberState(address, member, srvr.lines(), problem, relayed.metrics(), admin, true, unreachable);
    }

    private static MemberState withAdmin(MemberState state, Map<String, @Nullable Object> metrics, AdminClient admin) {
        return new MemberState(state.address(), state.member(), state.answer(), state.problem(), metrics, admin);
    }

    private static FutureTask<Relayed> start(AdminClient admin) {
        FutureTask<Relayed> task = new FutureTask<>(
                () -> new Relayed(String.valueOf(admin.get("member_summary").get("srvr")), admin.get("monitor")));
        Thread thread = new Thread(task, "baton-probe");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    /**
     * Waits for a member's relayed responses. Returns null if there are none, in which case the member keeps the state
     * that the direct queries found.
     */
    private static @Nullable Relayed await(FutureTask<Relayed> task, long deadline) throws InterruptedException {
        try {
            return task.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            task.cancel(true);
            return null;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CommandException) {
                return null;
            }
            throw new IllegalStateException("a relayed query failed", e.getCause());
        }
    }

    private static @Nullable MemberState stateOf(Member member, List<MemberState> states) {
        return states.stream()
                .filter(state -> MemberMatch.number(state) == member.id())
                .findFirst()
                .orElse(null);
    }

    private static List<MemberState> sorted(List<MemberState> states) {
        return states.stream()
                .sorted(Comparator.comparingLong(MemberMatch::number))
                .toList();
    }
}

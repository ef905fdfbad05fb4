package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.server.health.Verdict;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an ensemble, as found by a probe.
 *
 * @param namedMembers the members in the ensemble's configuration; empty for a standalone server, or if no server has
 *     listed them
 * @param members the servers, ordered by server ID where it is known
 * @param groups the quorum rule if the configuration has groups or weights; null if a majority is a quorum
 * @param verdict the verdict of the member whose view this is, or null if the servers were asked with {@code srvr}
 * @param clientPorts what each address in the connect string has answered to {@code srvr}
 * @param notes the refusals and TLS failures that the operator must be told about
 */
public record EnsembleState(
        List<Member> namedMembers,
        List<MemberState> members,
        @Nullable QuorumVerifier groups,
        @Nullable Verdict verdict,
        List<MemberState> clientPorts,
        List<String> notes) {
    /** Creates the state of an ensemble in which a majority is a quorum. */
    public EnsembleState(List<Member> namedMembers, List<MemberState> members) {
        this(namedMembers, members, null, null, members, List.of());
    }

    /** Returns whether any address in the connect string answers. */
    public boolean isReachable() {
        return clientPorts.stream().anyMatch(MemberState::isAnswering);
    }

    /** Returns the IDs of the listed members for which no server is known. */
    public List<Long> unlocated() {
        return namedMembers.stream()
                .map(Member::id)
                .filter(id -> members.stream().noneMatch(state -> state.id() == id))
                .toList();
    }

    /**
     * Returns the response of a member's address in the connect string, or null if that has none. A load balancer or a
     * tunnel is not the address of any member.
     */
    public @Nullable MemberState clientPortOf(MemberState state) {
        return clientPorts.stream()
                .filter(port ->
                        state.isAt(port.address()) || !port.isAnswering() && mayBeMeantFor(state, port.address()))
                .min(Comparator.comparing(port -> !port.isAnswering()))
                .orElse(null);
    }

    /** Returns whether an address could be the one at which a member should listen, and no other member explains it. */
    private boolean mayBeMeantFor(MemberState state, ServerAddress address) {
        return state.address().sharesMachineWith(address)
                && members.stream()
                        .filter(other -> other.member() != null && !other.isSameServer(state))
                        .filter(other -> other.address().sharesMachineWith(address))
                        .allMatch(other -> other.isServing() && !other.isAt(address));
    }

    /** Returns {@link #clientPortOf} if it is silent although the member is serving, and otherwise null. */
    public @Nullable MemberState silentPortOf(MemberState state) {
        // The first conditions spare a healthy ensemble the DNS lookups.
        MemberState port = !state.isServing() || clientPorts.stream().allMatch(MemberState::isAnswering)
                ? null
                : clientPortOf(state);
        return port == null || port.isAnswering() ? null : port;
    }

    /**
     * Returns whether a server is running but is not a member. This is certain only if every listed member has been
     * found at another address. Observers are ignored, since the list may omit them.
     */
    public boolean isRemoved(MemberState state) {
        return state.member() == null
                && state.isServing()
                && !state.isObserver()
                && !namedMembers.isEmpty()
                && unlocated().isEmpty();
    }
}

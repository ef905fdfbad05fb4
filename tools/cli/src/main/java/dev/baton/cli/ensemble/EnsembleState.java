package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of an ensemble, as found by a probe.
 *
 * @param namedMembers the members in the ensemble's configuration; empty for a standalone server, or if no server has
 *     listed them
 * @param members the servers, ordered by server ID where it is known
 * @param groups the quorum rule if the configuration has groups or weights; null if a majority is a quorum
 * @param foreignServers the servers whose own member list has no voter in common with {@code namedMembers}
 */
public record EnsembleState(
        List<Member> namedMembers,
        List<MemberState> members,
        @Nullable QuorumVerifier groups,
        List<ServerAddress> foreignServers) {
    /** Creates the state of an ensemble in which a majority is a quorum. */
    public EnsembleState(List<Member> namedMembers, List<MemberState> members) {
        this(namedMembers, members, null, List.of());
    }

    /** Returns the number of voters. */
    public long voters() {
        return namedMembers.stream().filter(Member::voter).count();
    }

    /** Returns how many voters are serving clients. */
    public long servingVoters() {
        // Also count serving servers with an unknown ID as voters, up to the number of voters that have no matching
        // server.
        return count(state -> isVoter(state) && state.isServing())
                + Math.min(votersWithoutServer(), count(state -> isUnnamed(state) && state.isServing()));
    }

    /** Returns the number of voters whose client address is unknown. */
    public long votersWithoutAddress() {
        return Math.max(0, votersWithoutServer() - count(EnsembleState::isUnnamed));
    }

    /**
     * Returns whether a server is running but is not a member. This is certain only if every listed member has been
     * matched to another server. Observers are ignored, since the list may omit them.
     */
    public boolean isRemoved(MemberState state) {
        return isUnnamed(state)
                && state.isServing()
                && !namedMembers.isEmpty()
                && namedMembers.size() == count(other -> other.member() != null);
    }

    /** Returns whether a server belongs to a different ensemble from the one that the member list describes. */
    public boolean isForeign(MemberState state) {
        return foreignServers.contains(state.address());
    }

    private long votersWithoutServer() {
        return voters() - count(EnsembleState::isVoter);
    }

    private long count(Predicate<MemberState> condition) {
        return members.stream().filter(condition).count();
    }

    private static boolean isVoter(MemberState state) {
        Member member = state.member();
        return member != null && member.voter();
    }

    /**
     * Returns whether a server matches no listed member and is not an observer, so that it could be any of the voters.
     */
    private static boolean isUnnamed(MemberState state) {
        return state.member() == null && !"observer".equals(state.role());
    }
}

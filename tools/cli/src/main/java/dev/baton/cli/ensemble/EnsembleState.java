package dev.baton.cli.ensemble;

import java.util.List;
import java.util.function.Predicate;

/**
 * The state of an ensemble, as a probe has found it.
 *
 * @param namedMembers the members that the ensemble names; empty for a standalone server, and if no server has named
 *     them
 * @param members the servers in the order of their numbers; some can lack a number
 */
public record EnsembleState(List<Member> namedMembers, List<MemberState> members) {
    /** Returns the number of members with a vote. */
    public long voters() {
        return namedMembers.stream().filter(Member::voter).count();
    }

    /** Returns how many voters serve clients. */
    public long servingVoters() {
        // Unnamed servers have a vote only if voters are left whose servers are not known.
        return count(state -> isVoter(state) && state.isServing())
                + Math.min(votersWithoutServer(), count(state -> isUnnamed(state) && state.isServing()));
    }

    /** Returns how many voters have an address for clients that is not known. */
    public long votersWithoutAddress() {
        return Math.max(0, votersWithoutServer() - count(EnsembleState::isUnnamed));
    }

    /**
     * Returns whether a server runs but is no member. This is certain only while each named member is another server.
     * The names can lack observers, so they do not count.
     */
    public boolean isRemoved(MemberState state) {
        return isUnnamed(state)
                && state.isServing()
                && !namedMembers.isEmpty()
                && namedMembers.size() == count(other -> other.member() != null);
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

    /** Returns whether the server can be any voter. */
    private static boolean isUnnamed(MemberState state) {
        return state.member() == null && !"observer".equals(state.role());
    }
}

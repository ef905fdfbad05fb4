package dev.baton.cli.ensemble;

import dev.baton.cli.ServerAddress;
import dev.baton.server.health.Verdict;
import dev.baton.server.quorum.QuorumVerifier;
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
 * @param unreachable the addresses in the connect string that do not answer, although their members are serving
 * @param notes the refusals and TLS failures that the operator must be told about
 */
public record EnsembleState(
        List<Member> namedMembers,
        List<MemberState> members,
        @Nullable QuorumVerifier groups,
        @Nullable Verdict verdict,
        List<ServerAddress> unreachable,
        List<String> notes) {
    /** Creates the state of an ensemble in which a majority is a quorum. */
    public EnsembleState(List<Member> namedMembers, List<MemberState> members) {
        this(namedMembers, members, null, null, List.of(), List.of());
    }

    /** Returns the IDs of the listed members for which no server is known. */
    public List<Long> unlocated() {
        return namedMembers.stream()
                .map(Member::id)
                .filter(id -> members.stream().noneMatch(state -> state.id() == id))
                .toList();
    }

    /**
     * Returns whether a server is running but is not a member. This is certain only if every listed member has been
     * found at another address. Observers are ignored, since the list may omit them.
     */
    public boolean isRemoved(MemberState state) {
        return state.member() == null
                && state.isServing()
                && !"observer".equals(state.role())
                && !namedMembers.isEmpty()
                && unlocated().isEmpty();
    }
}

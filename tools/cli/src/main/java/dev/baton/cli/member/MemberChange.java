package dev.baton.cli.member;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.server.ensemble.EnsembleMember;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a reconfiguration, and the reasons to refuse it.
 *
 * @param members the members before the step
 * @param leaving the server ID of the member that leaves, or null
 * @param joining the member that joins, or null
 */
record MemberChange(
        List<Member> members,
        @Nullable Long leaving,
        @Nullable Member joining) {
    /**
     * The number of transactions by which a joining member may lag. One that is further behind would hold up writes,
     * because the new quorum may depend on it.
     */
    private static final long LAG_MAX = 1000;

    /** Returns the member list as it will be after this change. */
    List<Member> result() {
        List<Member> result = new ArrayList<>(members);
        result.removeIf(member -> leaving != null && member.id() == leaving);
        if (joining != null) {
            result.add(joining);
        }
        return result;
    }

    /** Returns why this change is unsafe, or null if it is safe. */
    @Nullable
    String refusal(List<MemberState> states) {
        String mistake = mistake(states);
        if (mistake != null) {
            return mistake;
        }
        String wait = reasonToWait(states);
        return wait == null ? spareRefusal(states) : wait;
    }

    /** Returns whether the {@link #refusal} goes away once the new member is in sync. */
    boolean isEarly(List<MemberState> states) {
        return mistake(states) == null && reasonToWait(states) != null;
    }

    private @Nullable String mistake(List<MemberState> states) {
        if (members.isEmpty()) {
            return "this is a standalone server, not an ensemble. See 'Grow"
                    + " from one server to three' in the documentation.";
        }
        if (leaving != null && members.stream().noneMatch(member -> member.id() == leaving)) {
            return "the ensemble has no member " + leaving + ". See 'baton member'.";
        }
        return joining == null ? null : mistakeOf(joining, states);
    }

    private @Nullable String mistakeOf(Member added, List<MemberState> states) {
        for (Member member : members) {
            if (member.id() == added.id()) {
                return "the ensemble already has a member " + added.id()
                        + ". Give the new member a different server ID.";
            }
            if (EnsembleMember.lastByte(member.id()) == EnsembleMember.lastByte(added.id())) {
                return "the server IDs " + member.id() + " and " + added.id()
                        + " have the same last byte, so their session IDs would"
                        + " collide. Give the new member a different server ID.";
            }
            EnsembleMember old = member.entry();
            EnsembleMember next = added.entry();
            if (old.host().equals(next.host())
                    && (old.quorumPort() == next.quorumPort() || old.electionPort() == next.electionPort())) {
                return "member " + member.id() + " already uses this address.";
            }
        }
        ServerAddress client = added.client();
        if (client == null) {
            return "the new member has no client port. Append one, such as ;2181.";
        }
        MemberState state = stateAt(client, states);
        Member owner = state == null ? null : state.member();
        if (owner != null && (leaving == null || owner.id() != leaving)) {
            return "member " + owner.id() + " already serves clients at " + client
                    + ". Give the new member its own client port.";
        }
        return null;
    }

    /** Returns why the new member cannot join yet, or null if it can. */
    private @Nullable String reasonToWait(List<MemberState> states) {
        ServerAddress client = joining == null ? null : joining.client();
        if (client == null) {
            return null;
        }
        MemberState state = stateAt(client, states);
        MemberState leader =
                states.stream().filter(MemberState::isLeader).findFirst().orElse(null);
        if (state == null || !state.isServing()) {
            return "the new member is not serving at " + client + ". Start it, and wait until it follows the leader.";
        }
        if (leader == null || state.isStandalone()) {
            return "the server at " + client + " does not follow the leader of this ensemble.";
        }
        long lag = state.lag(leader);
        return lag < 0 || lag > LAG_MAX
                ? "the new member is not in sync: "
                        + (lag < 0 ? "it is in a different epoch" : lag + " transactions behind") + "."
                : null;
    }

    private static @Nullable MemberState stateAt(ServerAddress client, List<MemberState> states) {
        return states.stream().filter(one -> one.isAt(client)).findFirst().orElse(null);
    }

    /** Rejects a step after which a single failure would stop writes, unless that was already the case. */
    private @Nullable String spareRefusal(List<MemberState> states) {
        long before = spare(members, states);
        long after = spare(result(), states);
        if (after >= 1 || joining != null && after >= before && after >= 0) {
            return null;
        }
        return after < 0
                ? "too few of the resulting members are serving to form a quorum. See 'baton status'."
                : "no spare member would be left, so one more failure would stop all"
                        + " writes. Add a member first, or start the members that are down.";
    }

    /** Returns how many voters may fail before writes stop. */
    private static long spare(List<Member> list, List<MemberState> states) {
        long voters = list.stream().filter(Member::voter).count();
        long alive = list.stream()
                .filter(Member::voter)
                .filter(member -> states.stream().anyMatch(state -> state.isServing() && isOf(state, member)))
                .count();
        return alive - (voters / 2 + 1);
    }

    private static boolean isOf(MemberState state, Member member) {
        Member known = state.member();
        ServerAddress client = member.client();
        return known == null ? client != null && state.isAt(client) : known.id() == member.id();
    }
}

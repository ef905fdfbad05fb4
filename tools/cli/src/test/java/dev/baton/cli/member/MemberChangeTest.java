package dev.baton.cli.member;

import static dev.baton.cli.ensemble.MemberStates.answering;
import static dev.baton.cli.ensemble.MemberStates.silent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that each unsafe step is refused with a reason that says what to do. Different loopback ports stand in for
 * hosts.
 */
class MemberChangeTest {
    private static final List<Member> THREE = List.of(member(1), member(2), member(3));

    private static Member member(int id) {
        return Member.parse("server." + id + "=127.0.0.1:" + (100 + id) + ":" + (200 + id) + ";" + (300 + id));
    }

    private static MemberState state(int id, @Nullable String role, int counter) {
        ServerAddress address = new ServerAddress("127.0.0.1", 300 + id);
        Member member = id <= 3 ? member(id) : null;
        return role == null
                ? silent(address, member)
                : answering(address, member, "Mode: " + role, "Zxid: 0x" + Long.toHexString((1L << 32) + counter));
    }

    private static List<MemberState> running(int... ids) {
        List<MemberState> states = new ArrayList<>();
        for (int id : ids) {
            states.add(state(id, id == 3 ? "leader" : "follower", 5000));
        }
        return states;
    }

    @Test
    void aMemberThatFollowsMayJoin() {
        assertThat(new MemberChange(THREE, null, member(4)).refusal(running(1, 2, 3, 4)))
                .isNull();
    }

    @Test
    void aMemberMayReplaceOneThatIsDown() {
        assertThat(new MemberChange(THREE, 1L, member(4)).refusal(running(2, 3, 4)))
                .isNull();
        assertThat(new MemberChange(THREE, 1L, member(4)).result())
                .extracting(Member::id)
                .containsExactly(2L, 3L, 4L);
    }

    @Test
    void theLastSpareMemberStays() {
        assertThat(new MemberChange(THREE, 1L, null).refusal(running(1, 2, 3))).contains("no spare member");
    }

    @Test
    void oneOfFiveMayLeave() {
        List<Member> five = List.of(member(1), member(2), member(3), member(4), member(5));
        assertThat(new MemberChange(five, 1L, null).refusal(running(1, 2, 3, 4, 5)))
                .isNull();
        assertThat(new MemberChange(five, 1L, null).refusal(running(1, 2, 3, 4)))
                .contains("no spare member");
    }

    @Test
    void anUnknownMemberCannotLeave() {
        assertThat(new MemberChange(THREE, 7L, null).refusal(running(1, 2, 3))).contains("no member 7");
    }

    @Test
    void aNumberOrAnAddressInUseIsRefused() {
        assertThat(new MemberChange(THREE, null, member(2)).refusal(running(1, 2, 3)))
                .contains("already has a member 2");
        Member sameByte = Member.parse("server.258=127.0.0.1:104:204;304");
        assertThat(new MemberChange(THREE, 2L, sameByte).refusal(running(1, 3, 4)))
                .contains("2 and 258 have the same last byte");
        Member copy = Member.parse("server.4=127.0.0.1:102:204;304");
        assertThat(new MemberChange(THREE, null, copy).refusal(running(1, 2, 3, 4)))
                .contains("already uses this address");
        Member samePort = Member.parse("server.4=127.0.0.1:104:204;301");
        assertThat(new MemberChange(THREE, null, samePort).refusal(running(1, 2, 3)))
                .contains("member 1 already serves clients at 127.0.0.1:301");
    }

    @Test
    void aMemberThatDoesNotRunOrIsBehindCannotJoin() {
        assertThat(new MemberChange(THREE, null, member(4)).refusal(running(1, 2, 3)))
                .contains("is not serving");
        List<MemberState> states = running(1, 2, 3);
        states.add(state(4, "follower", 100));
        assertThat(new MemberChange(THREE, null, member(4)).refusal(states)).contains("4900 transactions behind");
        states.set(3, state(4, "standalone", 5000));
        assertThat(new MemberChange(THREE, null, member(4)).refusal(states)).contains("does not follow the leader");
    }

    @Test
    void aStandaloneServerHasNoMembers() {
        assertThat(new MemberChange(List.of(), null, member(4)).refusal(List.of()))
                .contains("standalone");
    }
}

package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ServerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberStateTest {
    private static MemberState state(String host, String role) {
        return MemberStates.answering(new ServerAddress(host, 2181), null, "Mode: " + role);
    }

    /** Its headers have the same form as the lines of {@code srvr}. */
    @Test
    void theErrorPageOfAWebServerIsNoAnswer() {
        MemberState state = MemberStates.answering(
                new ServerAddress("zk1", 8080), null, "HTTP/1.1 400 Bad Request", "Content-Length: 0");

        assertThat(state.isAnswering()).isFalse();
    }

    @Test
    void aServerThatServesAloneIsNotTheLeaderOfTheOthers() {
        MemberState separate = state("zk1", "standalone");
        MemberState leader = state("zk3", "leader");

        assertThat(MemberState.findLeader(List.of(separate, state("zk2", "follower"), leader)))
                .contains(leader);
        assertThat(MemberState.findLeader(List.of(separate))).contains(separate);
        assertThat(MemberState.findLeader(List.of(state("zk2", "follower")))).isEmpty();
    }
}

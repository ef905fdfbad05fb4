package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ServerAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemberStateTest {
    private static MemberState state(String host, String role) {
        return new MemberState(new ServerAddress(host, 2181), null, Map.of("Mode", role), null, Map.of(), null);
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

package dev.baton.cli.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.MemberState;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaderTest {
    @Test
    void noAddressOfAdminHttpHelpsWithALeaderOfApacheZooKeeper() {
        assertThatThrownBy(() -> leader("3.9.5-abc, built on 2026-02-11").requireAdmin())
                .hasMessageContaining("runs Apache ZooKeeper");
        assertThatThrownBy(
                        () -> leader("3.9.5-baton-0.1.0, built on 2026-02-11").requireAdmin())
                .hasMessageContaining("set its address with --admin");
    }

    private static Leader leader(String version) {
        Map<String, String> answer = Map.of("Mode", "leader", "Zookeeper version", version);
        return new Leader(new MemberState(new ServerAddress("zk1", 2181), null, answer, null, Map.of(), null));
    }
}

package dev.baton.cli.member;

import static dev.baton.cli.ensemble.MemberStates.answering;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.ServerAddress;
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
        return new Leader(
                answering(new ServerAddress("zk1", 2181), null, "Mode: leader", "Zookeeper version: " + version));
    }
}

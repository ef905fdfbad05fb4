package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.TestMember;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests failover by killing Apache ZooKeeper leaders. */
@NeedsContainers
@Timeout(300)
class ZookeeperFailoverIT {
    /**
     * The limit for a failover. If a follower cannot reach the new leader immediately, the next election starts only
     * after {@code initLimit}, which is 10 s.
     */
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(8);

    private static final int KILLS = 3;

    @Test
    void serversServeSoonAfterTheirLeaderWasKilled() {
        try (ZookeeperEnsemble servers =
                new ZookeeperEnsemble(TestImages.zookeeper().toString())) {
            servers.start();
            for (int i = 0; i < KILLS; i++) {
                TestMember leader = servers.leader();
                long begun = System.nanoTime();
                leader.kill();
                servers.awaitServing();
                Duration time = Duration.ofNanos(System.nanoTime() - begun);
                System.out.printf("a new leader serves %.1f s after a kill%n", time.toMillis() / 1000.0);
                assertThat(time).isLessThan(FAILOVER_MAX);
                leader.restart();
                servers.awaitServing();
            }
        }
    }
}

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
    private static final Duration TICK = Duration.ofMillis(500);

    /**
     * If a follower cannot reach the new leader immediately, the next election starts only after this many ticks. That
     * is much longer than a failover takes on a slow host.
     */
    private static final int INIT_LIMIT = 90;

    private static final int KILLS = 3;

    @Test
    void serversServeSoonAfterTheirLeaderWasKilled() {
        try (ZookeeperEnsemble servers =
                new ZookeeperEnsemble(TestImages.zookeeper().toString())) {
            servers.withEnv("ZOO_TICK_TIME", String.valueOf(TICK.toMillis()))
                    .withEnv("ZOO_INIT_LIMIT", String.valueOf(INIT_LIMIT))
                    .start();
            for (int i = 0; i < KILLS; i++) {
                TestMember leader = servers.leader();
                long begun = System.nanoTime();
                leader.kill();
                servers.awaitServing();
                Duration time = Duration.ofNanos(System.nanoTime() - begun);
                System.out.printf("a new leader serves %.1f s after a kill%n", time.toMillis() / 1000.0);
                assertThat(time).isLessThan(TICK.multipliedBy(INIT_LIMIT));
                leader.restart();
                servers.awaitServing();
            }
        }
    }
}

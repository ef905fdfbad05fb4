package dev.baton.spring.leader;

import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import java.time.Duration;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Publishes the same events as Spring Integration's leader initiators. The role is the name of the election, so Spring
 * Integration starts and stops the endpoints with that role.
 */
final class IntegrationLeaderEvents implements LeaderEvents {
    private final LeaderEventPublisher publisher;

    IntegrationLeaderEvents(LeaderEventPublisher publisher) {
        this.publisher = publisher;
    }

    /** The leader context that Spring Integration's event listeners receive. */
    private record Election(LeaderLatch latch, String role) implements Context {
        @Override
        public boolean isLeader() {
            return latch.isLeader();
        }

        @Override
        public void yield() {
            latch.resign(Duration.ZERO);
        }

        @Override
        public String getRole() {
            return role;
        }
    }

    @Override
    public void onGranted(String election, LeaderLatch latch, Leadership leadership) {
        publisher.publishOnGranted(latch, new Election(latch, election), election);
    }

    @Override
    public void onRevoked(String election, LeaderLatch latch, Leadership leadership) {
        publisher.publishOnRevoked(latch, new Election(latch, election), election);
    }
}

package dev.baton.spring.leader;

import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import dev.baton.spring.annotation.LeadershipGainedEvent;
import dev.baton.spring.annotation.LeadershipLostEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Listens for leadership changes in all elections. Both methods may block. Unless the session expires, no other
 * instance can become the leader until {@link #onRevoked} returns.
 */
interface LeaderEvents {
    void onGranted(String election, LeaderLatch latch, Leadership leadership);

    void onRevoked(String election, LeaderLatch latch, Leadership leadership);

    /** Publishes Baton's own application events. */
    record OfApplication(ApplicationEventPublisher publisher) implements LeaderEvents {
        @Override
        public void onGranted(String election, LeaderLatch latch, Leadership leadership) {
            publisher.publishEvent(new LeadershipGainedEvent(election, leadership));
        }

        @Override
        public void onRevoked(String election, LeaderLatch latch, Leadership leadership) {
            publisher.publishEvent(new LeadershipLostEvent(election, leadership));
        }
    }
}

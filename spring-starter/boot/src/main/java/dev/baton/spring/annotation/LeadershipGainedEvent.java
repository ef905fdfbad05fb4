package dev.baton.spring.annotation;

import dev.baton.data.InternalApi;
import dev.baton.recipes.leader.Leadership;

/**
 * Published when this instance becomes the leader of a {@link LeaderOnly} election, but not before the application is
 * ready. Listeners run on the leader's thread, which is interrupted when leadership is lost or the session lease is
 * about to expire. A {@link LeadershipLostEvent} follows in both cases, and then a new election. Listeners may block and
 * may call {@code @LeaderOnly} methods.
 *
 * @param election the name of the election, as in the annotation
 * @param leadership the new leadership, which carries the fencing token
 */
public record LeadershipGainedEvent(String election, Leadership leadership) {
    @InternalApi
    public LeadershipGainedEvent {}
}

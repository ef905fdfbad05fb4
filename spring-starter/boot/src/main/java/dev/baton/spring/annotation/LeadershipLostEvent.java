package dev.baton.spring.annotation;

import dev.baton.data.InternalApi;
import dev.baton.recipes.leader.Leadership;

/**
 * Published once after each {@link LeadershipGainedEvent}, when that leadership ends, including on application
 * shutdown, but not before the listeners of that event have returned. Listeners may block: unless the session expires, no other instance becomes the leader until they return.
 *
 * @param election the name of the election, as in the annotation
 * @param leadership the leadership that has ended
 */
public record LeadershipLostEvent(String election, Leadership leadership) {
    @InternalApi
    public LeadershipLostEvent {}
}

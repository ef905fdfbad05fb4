package dev.baton.recipes.scheduler;

import dev.baton.data.InternalApi;
import java.time.Instant;

/**
 * Records that a job was paused or resumed.
 *
 * @param time when it happened, by the system clock of the process that paused or resumed the job
 * @param paused true if the job was paused, and false if it was resumed
 */
public record JobPauseEvent(Instant time, boolean paused) {
    @InternalApi
    public JobPauseEvent {}
}

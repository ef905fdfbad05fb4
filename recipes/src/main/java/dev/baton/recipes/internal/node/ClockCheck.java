package dev.baton.recipes.internal.node;

import dev.baton.client.internal.Durations;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import java.time.Duration;

/**
 * Compares this instance's clock with the server's, for recipes that act on times from other instances. The protocol has
 * no request for the time, but the leader stamps each znode with it. Thread-safe.
 */
public final class ClockCheck {
    private static final long TOLERANCE_MILLIS = 5_000;

    private final FailureLog warnings;
    private final String consequence;

    /**
     * Creates a check for one recipe.
     *
     * @param consequence what a wrong clock does to the recipe, for the warning
     */
    public ClockCheck(SafeLogger log, String path, String consequence) {
        this.warnings = new FailureLog(log, path);
        this.consequence = consequence;
    }

    /**
     * Returns the server's clock minus this instance's clock, or 0 if they agree to within five seconds. A larger
     * difference is also logged as a warning. The result is the smallest offset that explains the timestamp, so that a
     * slow reply is not mistaken for a wrong clock.
     *
     * @param stampMillis a timestamp recorded by the server
     * @param beforeMillis this instance's time before the server recorded the timestamp, or 0 if unknown
     * @param afterMillis this instance's time after the server recorded the timestamp
     * @return the offset in milliseconds, or 0 if the clocks agree
     */
    public long serverOffset(long stampMillis, long beforeMillis, long afterMillis) {
        long offset = stampMillis - Math.max(beforeMillis, Math.min(afterMillis, stampMillis));
        if (Math.abs(offset) <= TOLERANCE_MILLIS) {
            return 0;
        }
        warnings.warn("the clock of this instance is at least "
                + Durations.format(Duration.ofSeconds(Math.abs(offset) / 1_000))
                + (offset < 0 ? " ahead of" : " behind") + " the server's, so " + consequence
                + "; synchronize the clocks");
        return offset;
    }
}

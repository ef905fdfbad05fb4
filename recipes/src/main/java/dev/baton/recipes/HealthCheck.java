package dev.baton.recipes;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a process can work. A live session does not prove that. While the check fails, the process gives up
 * its locks and leaderships, and its service instance gets no calls. Immutable.
 */
public final class HealthCheck {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration MAX = Duration.ofDays(365);

    private final @Nullable BooleanSupplier health;
    private final Duration interval;
    private final Duration timeout;

    private HealthCheck(@Nullable BooleanSupplier health, Duration interval, Duration timeout) {
        if (interval.isNegative() || interval.isZero() && health != null || interval.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("interval is " + interval + "; it must be positive and at most a year");
        }
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be positive and at most a year");
        }

        this.health = health;
        this.interval = interval;
        this.timeout = timeout;
    }

    /**
     * Calls a function again and again. The check fails if the function returns false, throws, or takes longer than
     * the timeout.
     *
     * @param healthy runs on its own thread and can block
     * @param interval the time between the end of a call and the start of the next one
     */
    public static HealthCheck polling(BooleanSupplier healthy, Duration interval) {
        return new HealthCheck(healthy, interval, TIMEOUT_DEFAULT);
    }

    /**
     * Expects that the application calls {@code passing()} of its service registration at least once in each period of
     * this length. Locks and elections do not accept this kind of check.
     */
    public static HealthCheck ttl(Duration ttl) {
        return new HealthCheck(null, Duration.ZERO, ttl);
    }

    /**
     * Sets how long one call of the function can take. Default 10 s. Then the client interrupts its thread. Choose a
     * time that is longer than the pauses of a healthy process.
     */
    public HealthCheck withTimeout(Duration newTimeout) {
        return new HealthCheck(health, interval, newTimeout);
    }

    /** Returns the function; null if the application reports its health. */
    public @Nullable BooleanSupplier function() {
        return health;
    }

    /** Returns the time between the end of a call of the function and the start of the next one. */
    public Duration interval() {
        return interval;
    }

    /** Returns how long a call of the function can take, or how long a report of the application counts. */
    public Duration timeout() {
        return timeout;
    }
}

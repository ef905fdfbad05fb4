package dev.baton.recipes;

import dev.baton.client.internal.Arguments;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a process is able to do its work, which a live session alone does not prove. While the check
 * fails, the process gives up its locks and leaderships, and its service instance receives no calls. Immutable.
 */
public final class HealthCheck {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration MIN = Duration.ofNanos(1);
    private static final Duration MAX = Duration.ofDays(365);

    private final @Nullable Callable<Boolean> health;
    private final Duration interval;
    private final Duration timeout;

    private HealthCheck(@Nullable Callable<Boolean> health, Duration interval, Duration timeout) {
        if (health != null) {
            Arguments.between("interval", interval, MIN, MAX);
        }
        Arguments.between("timeout", timeout, MIN, MAX);

        this.health = health;
        this.interval = interval;
        this.timeout = timeout;
    }

    /**
     * Returns a check that calls a function periodically. The check fails if the function returns false, throws an
     * exception or times out.
     *
     * @param healthy the function, which runs on its own thread and may block
     * @param interval the delay between the end of one call and the start of the next
     */
    public static HealthCheck polling(Callable<Boolean> healthy, Duration interval) {
        Objects.requireNonNull(healthy, "healthy");
        return new HealthCheck(healthy, interval, TIMEOUT_DEFAULT);
    }

    /**
     * Returns a heartbeat check: the application must call {@code passing()} on its service registration at least once
     * per {@code ttl}. Locks and elections do not accept this kind of check.
     */
    public static HealthCheck ttl(Duration ttl) {
        return new HealthCheck(null, Duration.ZERO, ttl);
    }

    /**
     * Sets the timeout for one call of the function, after which the client interrupts its thread. The default is 10
     * seconds. Choose a timeout longer than the pauses of a healthy process.
     */
    public HealthCheck withTimeout(Duration newTimeout) {
        return new HealthCheck(health, interval, newTimeout);
    }

    /** Returns the polled function, or null if the application reports its own health. */
    public @Nullable Callable<Boolean> function() {
        return health;
    }

    /** Returns the delay between the end of one call of the function and the start of the next. */
    public Duration interval() {
        return interval;
    }

    /** Returns the timeout for one call of the function, or how long a heartbeat from the application remains valid. */
    public Duration timeout() {
        return timeout;
    }
}

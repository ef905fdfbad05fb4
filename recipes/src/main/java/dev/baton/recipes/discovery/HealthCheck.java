package dev.baton.recipes.discovery;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an instance is {@link InstanceState#UP}, for
 * {@link ServiceDiscovery#register(ServiceInstance, HealthCheck)}. Each good result expires, so an instance whose check
 * hangs gets no calls.
 */
public final class HealthCheck {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);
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
     * Calls a function again and again. The instance is up after the function has returned true. It is not up after the
     * function has returned false, has thrown, or has taken longer than the timeout.
     *
     * @param healthy runs on its own thread and can block
     * @param interval the time between the end of a call and the start of the next one
     */
    public static HealthCheck polling(BooleanSupplier healthy, Duration interval) {
        return new HealthCheck(healthy, interval, TIMEOUT_DEFAULT);
    }

    /**
     * Expects that the application calls {@link ServiceRegistration#passing()} at least once in each period of this
     * length.
     */
    public static HealthCheck ttl(Duration ttl) {
        return new HealthCheck(null, Duration.ZERO, ttl);
    }

    /** Sets how long one call of the function can take. Default 5 s. */
    public HealthCheck withTimeout(Duration newTimeout) {
        return new HealthCheck(health, interval, newTimeout);
    }

    /** Returns the function; null if the application reports its health. */
    @Nullable
    BooleanSupplier health() {
        return health;
    }

    Duration interval() {
        return interval;
    }

    Duration timeout() {
        return timeout;
    }
}

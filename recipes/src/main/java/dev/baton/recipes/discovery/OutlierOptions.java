package dev.baton.recipes.discovery;

import java.time.Duration;

/**
 * Decides when a {@link LoadBalancer} ejects an instance that fails, which means that it sends no calls there for a
 * while.
 */
public final class OutlierOptions {
    /** Ejects an instance after 5 failures in a row, for 10 s to 5 min, and at most half of the instances. */
    public static final OutlierOptions DEFAULT =
            new OutlierOptions(5, Duration.ofSeconds(10), Duration.ofMinutes(5), 0.5);

    /** Ejects no instance. */
    public static final OutlierOptions OFF = new OutlierOptions(0, Duration.ZERO, Duration.ZERO, 0);

    private final int consecutiveFailures;
    private final Duration baseEjectionTime;
    private final Duration ejectionTimeMax;
    private final double maxEjectedFraction;

    private OutlierOptions(
            int consecutiveFailures, Duration baseEjectionTime, Duration ejectionTimeMax, double maxEjectedFraction) {
        if (consecutiveFailures < 0) {
            throw new IllegalArgumentException(
                    "consecutiveFailures is " + consecutiveFailures + "; it must not be negative");
        }
        if (baseEjectionTime.isNegative() || ejectionTimeMax.compareTo(baseEjectionTime) < 0) {
            throw new IllegalArgumentException("the ejection time is " + baseEjectionTime + " to " + ejectionTimeMax
                    + "; it must not be negative, and the second value must not be smaller");
        }
        if (!(maxEjectedFraction >= 0 && maxEjectedFraction <= 1)) {
            throw new IllegalArgumentException("maxEjectedFraction is " + maxEjectedFraction + "; it must be 0 to 1");
        }
        this.consecutiveFailures = consecutiveFailures;
        this.baseEjectionTime = baseEjectionTime;
        this.ejectionTimeMax = ejectionTimeMax;
        this.maxEjectedFraction = maxEjectedFraction;
    }

    /**
     * Sets how many failures in a row eject an instance; 0 for never. One failure is sufficient if the instance accepts no
     * connection.
     */
    public OutlierOptions withConsecutiveFailures(int failures) {
        return new OutlierOptions(failures, baseEjectionTime, ejectionTimeMax, maxEjectedFraction);
    }

    /**
     * Sets how long an instance stays ejected, for tests.
     *
     * @param base the time after the first ejection; it doubles with each further ejection in a row
     * @param max the longest time
     */
    OutlierOptions withEjectionTime(Duration base, Duration max) {
        return new OutlierOptions(consecutiveFailures, base, max, maxEjectedFraction);
    }

    /**
     * Sets the fraction of the instances that can be ejected at the same time, 0 to 1. One instance is never ejected.
     */
    public OutlierOptions withMaxEjectedFraction(double fraction) {
        return new OutlierOptions(consecutiveFailures, baseEjectionTime, ejectionTimeMax, fraction);
    }

    int consecutiveFailures() {
        return consecutiveFailures;
    }

    Duration baseEjectionTime() {
        return baseEjectionTime;
    }

    Duration ejectionTimeMax() {
        return ejectionTimeMax;
    }

    double maxEjectedFraction() {
        return maxEjectedFraction;
    }
}

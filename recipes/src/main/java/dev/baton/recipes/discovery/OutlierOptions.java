package dev.baton.recipes.discovery;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Decides when a {@link LoadBalancer} ejects an instance that fails, which means that it sends no calls there for a
 * while.
 */
public final class OutlierOptions {
    /** Ejects an instance after 5 failures in a row, for 10 s to 5 min, and at most half of the instances. */
    public static final OutlierOptions DEFAULT = new OutlierOptions(new Values());

    /** Ejects no instance. */
    public static final OutlierOptions OFF = DEFAULT.withConsecutiveFailures(0)
            .withEjectionTime(Duration.ZERO, Duration.ZERO)
            .withMaxEjectedFraction(0);

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private int consecutiveFailures = 5;
        private Duration baseEjectionTime = Duration.ofSeconds(10);
        private Duration ejectionTimeMax = Duration.ofMinutes(5);
        private double maxEjectedFraction = 0.5;
    }

    private OutlierOptions(Values values) {
        if (values.consecutiveFailures < 0) {
            throw new IllegalArgumentException(
                    "consecutiveFailures is " + values.consecutiveFailures + "; it must not be negative");
        }
        if (values.baseEjectionTime.isNegative() || values.ejectionTimeMax.compareTo(values.baseEjectionTime) < 0) {
            throw new IllegalArgumentException("the ejection time is " + values.baseEjectionTime + " to "
                    + values.ejectionTimeMax + "; it must not be negative, and the second value must not be smaller");
        }
        if (!(values.maxEjectedFraction >= 0 && values.maxEjectedFraction <= 1)) {
            throw new IllegalArgumentException(
                    "maxEjectedFraction is " + values.maxEjectedFraction + "; it must be 0 to 1");
        }
        this.values = values;
    }

    private OutlierOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.consecutiveFailures = values.consecutiveFailures;
        copy.baseEjectionTime = values.baseEjectionTime;
        copy.ejectionTimeMax = values.ejectionTimeMax;
        copy.maxEjectedFraction = values.maxEjectedFraction;
        change.accept(copy);
        return new OutlierOptions(copy);
    }

    /**
     * Sets how many failures in a row eject an instance; 0 for never. One failure is sufficient if the instance accepts no
     * connection.
     */
    public OutlierOptions withConsecutiveFailures(int failures) {
        return with(v -> v.consecutiveFailures = failures);
    }

    /**
     * Sets how long an instance stays ejected, for tests.
     *
     * @param base the time after the first ejection; it doubles with each further ejection in a row
     * @param max the longest time
     */
    OutlierOptions withEjectionTime(Duration base, Duration max) {
        return with(v -> {
            v.baseEjectionTime = base;
            v.ejectionTimeMax = max;
        });
    }

    /**
     * Sets the fraction of the instances that can be ejected at the same time, 0 to 1. One instance is never ejected.
     */
    public OutlierOptions withMaxEjectedFraction(double fraction) {
        return with(v -> v.maxEjectedFraction = fraction);
    }

    int consecutiveFailures() {
        return values.consecutiveFailures;
    }

    Duration baseEjectionTime() {
        return values.baseEjectionTime;
    }

    Duration ejectionTimeMax() {
        return values.ejectionTimeMax;
    }

    double maxEjectedFraction() {
        return values.maxEjectedFraction;
    }
}

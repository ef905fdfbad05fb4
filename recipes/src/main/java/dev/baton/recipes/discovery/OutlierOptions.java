package dev.baton.recipes.discovery;

import dev.baton.client.internal.Arguments;
import java.util.function.Consumer;

/**
 * Options for outlier detection, which determine when a {@link LoadBalancer} ejects a failing instance. An ejected
 * instance temporarily receives no calls.
 */
public final class OutlierOptions {
    /**
     * Ejects an instance after 5 consecutive failures, for between 10 seconds and 5 minutes, and ejects at most half of
     * the instances.
     */
    public static final OutlierOptions DEFAULT = new OutlierOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private int consecutiveFailures = 5;
        private double maxEjectedFraction = 0.5;
    }

    private OutlierOptions(Values values) {
        Arguments.atLeast("consecutiveFailures", values.consecutiveFailures, 0);
        Arguments.fraction("maxEjectedFraction", values.maxEjectedFraction);
        this.values = values;
    }

    private OutlierOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.consecutiveFailures = values.consecutiveFailures;
        copy.maxEjectedFraction = values.maxEjectedFraction;
        change.accept(copy);
        return new OutlierOptions(copy);
    }

    /**
     * Sets the number of consecutive failures after which an instance is ejected; 0 disables ejection. A single failure
     * is enough if the instance does not accept connections.
     */
    public OutlierOptions withConsecutiveFailures(int failures) {
        return with(v -> v.consecutiveFailures = failures);
    }

    /**
     * Sets the maximum fraction of instances, from 0 to 1, that can be ejected at the same time. At least one instance
     * always remains in use.
     */
    public OutlierOptions withMaxEjectedFraction(double fraction) {
        return with(v -> v.maxEjectedFraction = fraction);
    }

    int consecutiveFailures() {
        return values.consecutiveFailures;
    }

    double maxEjectedFraction() {
        return values.maxEjectedFraction;
    }
}

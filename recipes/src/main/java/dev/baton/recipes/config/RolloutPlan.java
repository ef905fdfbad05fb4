package dev.baton.recipes.config;

import dev.baton.client.Incubating;
import dev.baton.client.internal.Arguments;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The steps of a rollout, and the conditions for moving on to the next. Immutable: each {@code with} method returns a
 * modified copy.
 *
 * <p>The store rolls the version back if any instance fails to apply it. By default, all instances in a step must apply
 * the version, a step without instances does not succeed, and each step soaks for 30 seconds; see
 * {@link #withSoakTime}.
 */
@Incubating
public final class RolloutPlan {
    private static final Duration YEAR = Duration.ofDays(365);

    /**
     * The default soak time. It exceeds the default session timeout, because a killed instance still appears to be
     * present until its session expires.
     */
    private static final Duration DEFAULT_SOAK_TIME = Duration.ofSeconds(30);

    private final List<Audience> audiences;
    private final double appliedFraction;
    private final Duration stepTimeout;
    private final boolean emptyAudienceAllowed;
    private final Duration soakTime;

    private RolloutPlan(
            List<Audience> audiences,
            double appliedFraction,
            Duration stepTimeout,
            boolean emptyAudienceAllowed,
            Duration soakTime) {

        if (audiences.isEmpty()) {
            throw new IllegalArgumentException("a rollout needs at least one audience");
        }
        Arguments.fraction("appliedFraction", appliedFraction);

        this.audiences = List.copyOf(audiences);
        this.appliedFraction = appliedFraction;
        this.stepTimeout = capped(Arguments.positive("stepTimeout", stepTimeout));
        this.emptyAudienceAllowed = emptyAudienceAllowed;
        this.soakTime = capped(Arguments.notNegative("soakTime", soakTime));
    }

    /**
     * Caps a step's timeout or soak time at one year. That is the longest request timeout that the client allows, and a
     * step's timeout also applies to its requests.
     */
    private static Duration capped(Duration time) {
        return time.compareTo(YEAR) > 0 ? YEAR : time;
    }

    /**
     * Returns a plan that shows a version to one audience after another.
     *
     * @param stepTimeout how long a step may take, excluding its soak time, before the version is rolled back; at most
     *     a year
     * @param audiences the audiences, each of which should include the previous one
     */
    public static RolloutPlan of(Duration stepTimeout, Audience... audiences) {
        return new RolloutPlan(List.of(audiences), 1, stepTimeout, false, DEFAULT_SOAK_TIME);
    }

    /** Returns a plan that shows a version to increasing percentages of the instances. */
    public static RolloutPlan percentages(Duration stepTimeout, int... percentages) {
        for (int i = 1; i < percentages.length; i++) {
            if (percentages[i] < percentages[i - 1]) {
                throw new IllegalArgumentException(
                        "percentages are " + Arrays.toString(percentages) + "; they must not decrease");
            }
        }
        return of(
                stepTimeout,
                Arrays.stream(percentages).mapToObj(Audience::percent).toArray(Audience[]::new));
    }

    /**
     * Sets the fraction of an audience, from 0 to 1, that must have applied the version before the next step. An
     * instance that has vanished counts as not having applied it.
     */
    public RolloutPlan withAppliedFraction(double newFraction) {
        return new RolloutPlan(audiences, newFraction, stepTimeout, emptyAudienceAllowed, soakTime);
    }

    /**
     * Sets whether a step succeeds if no instance sees the version. Otherwise the step waits for an instance until it
     * times out. With few instances, a small percentage often selects none.
     */
    public RolloutPlan withEmptyAudienceAllowed(boolean allowed) {
        return new RolloutPlan(audiences, appliedFraction, stepTimeout, allowed, soakTime);
    }

    /**
     * Sets how long enough instances must keep running with the version before the next step begins. The default is 30
     * seconds. The soak time restarts whenever too few instances have the version, for example because one has vanished
     * or restarted. A step without instances does not soak.
     *
     * <p>An instance that is killed vanishes only when its session expires, so choose a time longer than the instances'
     * session timeout plus the time that a bad version needs to take effect.
     *
     * @param time the soak time; zero to continue as soon as enough instances have applied the version
     */
    public RolloutPlan withSoakTime(Duration time) {
        return new RolloutPlan(audiences, appliedFraction, stepTimeout, emptyAudienceAllowed, time);
    }

    Duration soakTime() {
        return soakTime;
    }

    List<Audience> audiences() {
        return audiences;
    }

    Duration stepTimeout() {
        return stepTimeout;
    }

    RolloutMachine newMachine(RolloutMachine.Commands commands) {
        return new RolloutMachine(
                audiences.size(), appliedFraction, emptyAudienceAllowed, !soakTime.isZero(), commands);
    }
}

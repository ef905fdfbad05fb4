package dev.baton.recipes.config;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The steps of a roll-out, and the conditions for each next step. Immutable: each {@code with} method returns a changed
 * copy.
 *
 * <p>The store rolls the version back if one instance fails to apply it. By default, all instances of a step must apply
 * the version, and a step without instances does not succeed.
 */
public final class RolloutPlan {
    private final List<Audience> audiences;
    private final double appliedFraction;
    private final Duration stepTimeout;
    private final boolean emptyAudienceAllowed;

    private RolloutPlan(
            List<Audience> audiences, double appliedFraction, Duration stepTimeout, boolean emptyAudienceAllowed) {

        if (audiences.isEmpty()) {
            throw new IllegalArgumentException("a roll-out needs at least one audience");
        }
        if (!(appliedFraction >= 0 && appliedFraction <= 1)) {
            throw new IllegalArgumentException("appliedFraction is " + appliedFraction + "; it must be 0 to 1");
        }

        this.audiences = List.copyOf(audiences);
        this.appliedFraction = appliedFraction;
        this.stepTimeout = RecipeUtils.positive(stepTimeout);
        this.emptyAudienceAllowed = emptyAudienceAllowed;
    }

    /**
     * Returns a plan that shows a version to one audience after the other.
     *
     * @param stepTimeout the version is rolled back if a step takes longer; at most a year
     * @param audiences each should include the one before
     */
    public static RolloutPlan of(Duration stepTimeout, Audience... audiences) {
        return new RolloutPlan(List.of(audiences), 1, stepTimeout, false);
    }

    /** Returns a plan that shows a version to growing percentages of the instances. */
    public static RolloutPlan percentages(Duration stepTimeout, int... percentages) {
        return of(
                stepTimeout,
                Arrays.stream(percentages).mapToObj(Audience::percent).toArray(Audience[]::new));
    }

    /**
     * Sets the fraction of an audience, 0 to 1, that must have applied the version before the next step. An instance
     * that has vanished counts as one that has not applied it.
     */
    public RolloutPlan withAppliedFraction(double newFraction) {
        return new RolloutPlan(audiences, newFraction, stepTimeout, emptyAudienceAllowed);
    }

    /**
     * Sets whether a step succeeds if no instance sees the version. Otherwise the step waits for an instance until its
     * timeout. A small percentage of a few instances is often empty.
     */
    public RolloutPlan withEmptyAudienceAllowed(boolean allowed) {
        return new RolloutPlan(audiences, appliedFraction, stepTimeout, allowed);
    }

    List<Audience> audiences() {
        return audiences;
    }

    Duration stepTimeout() {
        return stepTimeout;
    }

    RolloutMachine newMachine(RolloutMachine.Commands commands) {
        return new RolloutMachine(audiences.size(), appliedFraction, emptyAudienceAllowed, commands);
    }
}

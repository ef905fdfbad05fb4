package dev.baton.recipes.config;

import dev.baton.client.internal.Arguments;
import dev.baton.data.InternalApi;
import java.util.List;

/**
 * The acknowledgments of all subscribed instances, as they relate to one version.
 *
 * @param number the version number
 * @param all one acknowledgment for each live instance, sorted by id
 */
public record Acknowledgments(long number, List<Acknowledgment> all) {
    @InternalApi
    public Acknowledgments {
        all = List.copyOf(all);
    }

    /** Returns the acknowledgments of the instances that have applied the version. */
    public List<Acknowledgment> applied() {
        return all.stream()
                .filter(one -> one.number() == number && one.applied())
                .toList();
    }

    /** Returns the acknowledgments of the instances that have failed to apply the version. */
    public List<Acknowledgment> failed() {
        return all.stream()
                .filter(one -> one.number() == number && !one.applied())
                .toList();
    }

    /**
     * Returns whether at least the given fraction of the instances, from 0 to 1, has applied the version. Returns false
     * if there are no instances.
     */
    public boolean isApplied(double fraction) {
        Arguments.fraction("fraction", fraction);
        return !all.isEmpty() && applied().size() >= Math.ceil(fraction * all.size() - 1e-9);
    }
}

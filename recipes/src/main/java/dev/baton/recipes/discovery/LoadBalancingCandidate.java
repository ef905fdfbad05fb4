package dev.baton.recipes.discovery;

import dev.baton.data.InternalApi;

/**
 * An instance that a {@link LoadBalancingPolicy} can choose, with this process's call statistics for it.
 *
 * @param instance the instance
 * @param inFlight the number of calls in progress
 * @param cost the expected cost of the next call, relative to other candidates: the number of calls in flight plus one,
 *     times the average latency, doubled for each consecutive failure
 */
public record LoadBalancingCandidate(ServiceInstance instance, int inFlight, double cost) {
    @InternalApi
    public LoadBalancingCandidate {}
}

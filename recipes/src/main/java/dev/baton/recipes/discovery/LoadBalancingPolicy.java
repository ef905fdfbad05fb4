package dev.baton.recipes.discovery;

import dev.baton.client.internal.Arguments;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses one of several instances for a call. A {@link LoadBalancer} calls its policy from one thread at a time.
 * Policies can be stateful, so do not share one between balancers.
 */
@FunctionalInterface
public interface LoadBalancingPolicy {
    /** Chooses one of the candidates. The list is never empty and is sorted by id. */
    LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates);

    /** Chooses the instances in round-robin order. */
    static LoadBalancingPolicy roundRobin() {
        return new LoadBalancingPolicies.RoundRobin();
    }

    /** Chooses each instance with the same probability. */
    static LoadBalancingPolicy random() {
        return candidates -> candidates.get(ThreadLocalRandom.current().nextInt(candidates.size()));
    }

    /** Chooses the same instance for the same key. If an instance leaves, only its keys move to others. */
    static LoadBalancingPolicy sticky(String key) {
        return new LoadBalancingPolicies.Sticky(Objects.requireNonNull(key));
    }

    /** Chooses the instances by weighted round robin, in proportion to their {@link ServiceInstance#weight}. */
    static LoadBalancingPolicy weighted() {
        return new LoadBalancingPolicies.Weighted();
    }

    /**
     * Picks two instances at random and chooses the one with the lower {@link LoadBalancingCandidate#cost()}, so slow
     * and busy instances receive less traffic.
     */
    static LoadBalancingPolicy powerOfTwoChoices() {
        return new LoadBalancingPolicies.PowerOfTwo(
                () -> ThreadLocalRandom.current().nextLong());
    }

    /**
     * Chooses among the instances in one zone, or among all instances if that zone has too few.
     *
     * @param zone the zone of this process
     * @param instancesMin the minimum number of instances that the zone must have
     * @param within the policy that chooses among the remaining instances
     */
    static LoadBalancingPolicy zoneAware(String zone, int instancesMin, LoadBalancingPolicy within) {
        Arguments.atLeast("instancesMin", instancesMin, 0);
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(within, "within");
        return candidates -> {
            List<LoadBalancingCandidate> near = candidates.stream()
                    .filter(candidate -> candidate.instance().zone().equals(zone))
                    .toList();
            return within.choose(near.size() >= Math.max(1, instancesMin) ? near : candidates);
        };
    }

    /**
     * Chooses among a stable subset of the instances. Use it for a service with so many instances that each client
     * should connect to only some of them. Clients with different names use different subsets. An instance that leaves
     * or is ejected is replaced by a single other instance. Across many clients, each instance gets about the
     * same number of clients.
     *
     * @param client the name of this client, which should stay the same across restarts
     * @param size the number of instances in the subset
     * @param within the policy that chooses within the subset
     */
    static LoadBalancingPolicy subset(String client, int size, LoadBalancingPolicy within) {
        Arguments.notBlank("client", client);
        Objects.requireNonNull(within, "within");
        return new LoadBalancingPolicies.Subset(client, Arguments.atLeast("size", size, 1), within);
    }
}

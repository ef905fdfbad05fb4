package dev.baton.recipes.discovery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The load balancing policies that are stateful or too long for a lambda. */
final class LoadBalancingPolicies {
    private LoadBalancingPolicies() {}

    static final class RoundRobin implements LoadBalancingPolicy {
        private String last = "";

        /** Chooses the id that follows the last one chosen, so the rotation is stable as instances join and leave. */
        @Override
        public LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates) {
            LoadBalancingCandidate next = candidates.get(0);
            for (LoadBalancingCandidate candidate : candidates) {
                if (candidate.instance().id().compareTo(last) > 0) {
                    next = candidate;
                    break;
                }
            }
            last = next.instance().id();
            return next;
        }
    }

    /** Chooses the instance with the highest {@link RendezvousHash#score}. */
    record Sticky(String key) implements LoadBalancingPolicy {
        @Override
        public LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates) {
            LoadBalancingCandidate best = candidates.get(0);
            long bestScore = score(best);
            for (LoadBalancingCandidate candidate : candidates.subList(1, candidates.size())) {
                long score = score(candidate);
                if (score > bestScore) {
                    best = candidate;
                    bestScore = score;
                }
            }
            return best;
        }

        private long score(LoadBalancingCandidate candidate) {
            return RendezvousHash.score(key, candidate.instance().id());
        }
    }

    /** Caches the subset until the candidates change. */
    static final class Subset implements LoadBalancingPolicy {
        private final String client;
        private final int size;
        private final LoadBalancingPolicy within;
        private List<String> ids = List.of();
        private Set<String> closest = Set.of();

        Subset(String client, int size, LoadBalancingPolicy within) {
            this.client = client;
            this.size = size;
            this.within = within;
        }

        @Override
        public LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates) {
            List<String> now = candidates.stream()
                    .map(candidate -> candidate.instance().id())
                    .toList();
            if (!now.equals(ids)) {
                ids = now;
                closest = RendezvousHash.closest(client, now, size);
            }
            return within.choose(candidates.stream()
                    .filter(candidate -> closest.contains(candidate.instance().id()))
                    .toList());
        }
    }

    /**
     * Smooth weighted round robin. On each choice, every instance gains its weight as credit. The one with the most
     * credit is chosen, and is charged the sum of all weights.
     */
    static final class Weighted implements LoadBalancingPolicy {
        private final Map<String, Long> credits = new HashMap<>();

        @Override
        public LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates) {
            long sum = 0;
            LoadBalancingCandidate richest = candidates.get(0);
            long most = Long.MIN_VALUE;
            Set<String> ids = new HashSet<>();
            for (LoadBalancingCandidate candidate : candidates) {
                ServiceInstance instance = candidate.instance();
                ids.add(instance.id());
                long credit = credits.merge(instance.id(), (long) instance.weight(), Long::sum);
                sum += instance.weight();
                if (credit > most) {
                    most = credit;
                    richest = candidate;
                }
            }
            credits.keySet().retainAll(ids);
            credits.merge(richest.instance().id(), -sum, Long::sum);
            return richest;
        }
    }

    record PowerOfTwo(RandomGenerator random) implements LoadBalancingPolicy {
        @Override
        public LoadBalancingCandidate choose(List<LoadBalancingCandidate> candidates) {
            int size = candidates.size();
            if (size == 1) {
                return candidates.get(0);
            }
            int one = random.nextInt(size);
            int other = random.nextInt(size - 1);
            LoadBalancingCandidate left = candidates.get(one);
            LoadBalancingCandidate right = candidates.get(other < one ? other : other + 1);
            return left.cost() <= right.cost() ? left : right;
        }
    }
}

package dev.baton.server.quorum;

import dev.baton.server.ensemble.EnsembleConfig;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/** Decides which sets of voters are a quorum. Immutable. */
public sealed interface QuorumVerifier permits MajorityQuorum, HierarchicalQuorum, JointQuorum {
    /** The result of {@link #highestOnQuorum} if no quorum has reached any value. */
    long NOTHING = Long.MIN_VALUE;

    /**
     * Returns the quorum verifier for a configuration: hierarchical if it has groups, and a simple majority otherwise.
     */
    static QuorumVerifier of(EnsembleConfig config) {
        if (config.groups().isEmpty()) {
            return new MajorityQuorum(config.voters());
        }
        SortedMap<Long, SortedMap<Long, Long>> weighted = new TreeMap<>();
        config.groups().forEach((group, serverIds) -> {
            SortedMap<Long, Long> ofGroup = new TreeMap<>();
            for (long serverId : serverIds) {
                if (config.isVoter(serverId)) {
                    ofGroup.put(serverId, config.weights().getOrDefault(serverId, 1L));
                }
            }
            weighted.put(group, ofGroup);
        });
        return new HierarchicalQuorum(weighted);
    }

    /** Returns all voters, ascending. Voters with weight zero take part, but their votes do not count. */
    SortedSet<Long> voters();

    /** Returns the voters that meet a condition, ascending. */
    default SortedSet<Long> voters(LongPredicate condition) {
        SortedSet<Long> found = new TreeSet<>(voters());
        found.removeIf(voter -> !condition.test(voter));
        return found;
    }

    /** Returns the weight of a voter, or 0 for a member that cannot be elected or is not a voter. */
    long weight(long serverId);

    /** Returns whether the voters that match {@code agrees} form a quorum. The predicate is called only for voters. */
    boolean isQuorum(LongPredicate agrees);

    /** Returns whether {@code serverId} is a voter. */
    default boolean isVoter(long serverId) {
        return voters().contains(serverId);
    }

    /**
     * Returns the highest value that a quorum has reached. Values may only grow. For example, the last position that
     * each voter has acknowledged gives the last position that a quorum has acknowledged.
     *
     * @param valueOf returns a voter's value, or {@link #NOTHING} if it has none
     * @return the highest such value, or {@link #NOTHING} if there is none
     */
    default long highestOnQuorum(LongUnaryOperator valueOf) {
        long highest = NOTHING;
        for (long voter : voters()) {
            long candidate = valueOf.applyAsLong(voter);
            if (candidate > highest && isQuorum(serverId -> valueOf.applyAsLong(serverId) >= candidate)) {
                highest = candidate;
            }
        }
        return highest;
    }
}

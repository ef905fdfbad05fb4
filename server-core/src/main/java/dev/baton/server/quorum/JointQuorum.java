package dev.baton.server.quorum;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * A quorum of the current configuration together with a quorum of the next one. While a new configuration is proposed
 * but not yet committed, every decision needs both.
 */
public record JointQuorum(QuorumVerifier present, QuorumVerifier next) implements QuorumVerifier {
    @Override
    public SortedSet<Long> voters() {
        SortedSet<Long> all = new TreeSet<>(present.voters());
        all.addAll(next.voters());
        return Collections.unmodifiableSortedSet(all);
    }

    /**
     * Returns the smaller of the voter's weights in the two configurations, ignoring a weight of zero. A voter with
     * weight in only one configuration can therefore still be elected.
     */
    @Override
    public long weight(long sid) {
        long before = present.weight(sid);
        long after = next.weight(sid);
        return before == 0 || after == 0 ? Math.max(before, after) : Math.min(before, after);
    }

    @Override
    public boolean isQuorum(LongPredicate agrees) {
        return present.isQuorum(sid -> present.isVoter(sid) && agrees.test(sid))
                && next.isQuorum(sid -> next.isVoter(sid) && agrees.test(sid));
    }
}

package dev.baton.simulation.check;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.simulation.context.ViolationError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariant that makes membership changes safe (rule I21): a member counts a quorum of the last list in its
 * history and, unless that list is committed, also of the list before it. A later committed list replaces both.
 */
final class MemberListChecker {
    private final Map<Integer, EnsembleConfigChange> counted = new HashMap<>();

    /** The list that was active on the leader when it proposed the list with a given version. */
    private final Map<Long, EnsembleConfig> predecessors = new HashMap<>();

    /** Every list that a member has counted, by version. */
    private final SortedMap<Long, EnsembleConfig> lists = new TreeMap<>();

    private long latestCommitted;

    /** Checks that a member does not skip the predecessor of an uncommitted list. */
    void onChange(int member, EnsembleConfigChange change) {
        counted.put(member, change);
        EnsembleConfig active = change.active();
        EnsembleConfig pending = change.pending();
        lists.putIfAbsent(active.version(), active);
        if (pending != null) {
            lists.putIfAbsent(pending.version(), pending);
        }
        latestCommitted = Math.max(latestCommitted, active.version());
        if (pending == null || pending.version() <= latestCommitted) {
            return;
        }
        // The first member to count a list is the leader that proposes it.
        EnsembleConfig before = predecessors.computeIfAbsent(pending.version(), version -> active);
        ViolationError.unless(
                active.version() >= before.version() || active.voters().equals(before.voters()),
                "I21",
                "member %s counts the voters %s and %s, but the list in force has %s",
                member,
                active.voters(),
                pending.voters(),
                before.voters());
    }

    /** Checks that a member counts the last list that a transaction in its history contains, if there is one. */
    void checkCounts(int member, @Nullable EnsembleConfig logged) {
        EnsembleConfigChange now = counted.get(member);
        if (logged == null || now == null || now.byFiles()) {
            return;
        }
        EnsembleConfig pending = now.pending();
        ViolationError.unless(
                (pending == null ? now.active() : pending).version() >= logged.version(),
                "I21",
                "member %s has the voters %s in its history at zxid %x, but does not count them",
                member,
                logged.voters(),
                logged.version());
    }

    List<EnsembleConfig> listsFrom(long version) {
        // Version 0 marks a list from a member's own file, which no leader has proposed.
        return List.copyOf(lists.tailMap(Math.max(version, 1)).values());
    }

    void onCrash(int member) {
        counted.remove(member);
    }
}

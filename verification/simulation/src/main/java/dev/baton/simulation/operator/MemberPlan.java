package dev.baton.simulation.operator;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.simulation.context.SeededRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The sequence of memberships that an ensemble goes through during a run.
 *
 * @param way how the operator changes the membership
 * @param lists the voter ids of each membership, starting with the initial one
 */
public record MemberPlan(Way way, List<SortedSet<Long>> lists) {
    /** How the operator changes the membership. */
    public enum Way {
        /** The operator changes the file of each member, and restarts the members in any order. */
        FILES,
        /** The operator sends {@code reconfig} requests. */
        REQUESTS,
        /** The operator sends each {@code reconfig} request as soon as the last is committed, and moves any voters. */
        BACK_TO_BACK
    }

    /** The number of machines, not all of which run a member. */
    public static final int MACHINES = 6;

    private static final int CHANGES_MAX = 3;
    private static final int VOTERS_MIN = 3;
    private static final int VOTERS_MAX = 5;

    /** Draws a random plan. Half of the plans begin with a standalone server. */
    public static MemberPlan draw(SeededRandom random) {
        Way way = random.of(List.of(Way.FILES, Way.FILES, Way.REQUESTS, Way.BACK_TO_BACK));
        List<SortedSet<Long>> lists = new ArrayList<>();
        if (random.oneIn(2)) {
            lists.add(new TreeSet<>(List.of(1L)));
        }
        SortedSet<Long> list = new TreeSet<>(List.of(1L, 2L, 3L));
        lists.add(list);
        int changes = random.between(1, CHANGES_MAX) * (way == Way.BACK_TO_BACK ? 2 : 1);
        for (int i = 0; i < changes; i++) {
            if (way != Way.BACK_TO_BACK) {
                list = next(random, list);
            } else if (i > 0 && random.oneIn(2)) {
                list = lists.get(lists.size() - 2);
            } else {
                list = anyOther(random, list);
            }
            lists.add(list);
        }
        return new MemberPlan(way, lists);
    }

    /** Draws a different membership, which need not have any voter in common with this one. */
    private static SortedSet<Long> anyOther(SeededRandom random, SortedSet<Long> list) {
        int size = random.oneIn(2) ? VOTERS_MIN : random.between(VOTERS_MIN, VOTERS_MAX);
        SortedSet<Long> next = new TreeSet<>();
        while (next.size() < size) {
            next.add((long) random.between(1, MACHINES));
        }
        return next.equals(list) ? anyOther(random, list) : next;
    }

    /**
     * Draws the next membership. It keeps a majority of the former voters, whose agreement is still needed after the
     * removed ones have stopped. The voters that stay must also be a majority of the new membership, or the new
     * members, which have no data, could form an ensemble on their own.
     */
    private static SortedSet<Long> next(SeededRandom random, SortedSet<Long> list) {
        SortedSet<Long> next = new TreeSet<>(list);
        int removed = random.between(0, (list.size() - 1) / 2);
        for (int i = 0; i < removed; i++) {
            next.remove(random.of(List.copyOf(next)));
        }
        int size = random.between(Math.max(VOTERS_MIN, next.size()), Math.min(VOTERS_MAX, 2 * next.size() - 1));
        List<Long> free = new ArrayList<>();
        for (long machine = 1; machine <= MACHINES; machine++) {
            if (!list.contains(machine)) {
                free.add(machine);
            }
        }
        while (next.size() < size && !free.isEmpty()) {
            next.add(free.remove(random.nextInt(free.size())));
        }
        return next;
    }

    /** Returns whether the run starts with a standalone server. */
    public boolean beginsAlone() {
        return lists.get(0).size() == 1;
    }

    /** Returns the initial membership. */
    public EnsembleConfig first() {
        return ensembleConfig(lists.get(0));
    }

    /** Returns the membership with these voters, as an operator would write it in a configuration file. */
    static EnsembleConfig ensembleConfig(Collection<Long> voters) {
        return EnsembleConfig.of(voters.stream().map(MemberPlan::entry).toList());
    }

    /**
     * Returns a configuration with the given number of voters, followed by the given number of observers. It has no
     * client ports.
     */
    public static EnsembleConfig ensembleConfig(int voters, int observers) {
        List<EnsembleMember> members = new ArrayList<>();
        for (long machine = 1; machine <= voters + observers; machine++) {
            EnsembleMember member = entry(machine).withClientAddress("", EnsembleMember.NO_PORT);
            members.add(machine <= voters ? member : member.asObserver());
        }
        return EnsembleConfig.of(members);
    }

    static EnsembleMember entry(long machine) {
        return EnsembleMember.parse(machine, "host" + machine + ":2888:3888:participant;2181");
    }
}

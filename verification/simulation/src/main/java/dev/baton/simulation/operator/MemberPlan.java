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
 * The lists of members that an ensemble has during a run, one after the other.
 *
 * @param way how the operator changes the list
 * @param lists the numbers of the voters; the first list is the one at the start
 */
public record MemberPlan(Way way, List<SortedSet<Long>> lists) {
    /** How the operator changes the list of members. */
    public enum Way {
        /** The operator changes the file of each member, and restarts the members in any order. */
        FILES,
        /** The operator sends {@code reconfig} requests. */
        REQUESTS
    }

    /** The number of machines. Members run on some of them. */
    public static final int MACHINES = 6;

    private static final int CHANGES_MAX = 3;
    private static final int VOTERS_MIN = 3;
    private static final int VOTERS_MAX = 5;

    /** Draws a plan. Half of the plans begin with one server, which serves alone. */
    public static MemberPlan draw(SeededRandom random) {
        Way way = random.oneIn(3) ? Way.REQUESTS : Way.FILES;
        List<SortedSet<Long>> lists = new ArrayList<>();
        if (random.oneIn(2)) {
            lists.add(new TreeSet<>(List.of(1L)));
        }
        SortedSet<Long> list = new TreeSet<>(List.of(1L, 2L, 3L));
        lists.add(list);
        int changes = random.between(1, CHANGES_MAX);
        for (int i = 0; i < changes; i++) {
            list = next(random, list);
            lists.add(list);
        }
        return new MemberPlan(way, lists);
    }

    /**
     * Draws the next list. It keeps a majority of the former voters, since the new list needs their agreement after the
     * others have stopped. They are also a majority of the new list. Otherwise the new members, which have no data,
     * could begin an ensemble without the others.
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

    /** Returns whether the first member serves alone, without an ensemble. */
    public boolean beginsAlone() {
        return lists.get(0).size() == 1;
    }

    /** Returns the list of members at the start. */
    public EnsembleConfig first() {
        return ensembleConfig(lists.get(0));
    }

    /** Returns the list with these voters, as an operator writes it into a file. */
    static EnsembleConfig ensembleConfig(Collection<Long> voters) {
        return EnsembleConfig.of(voters.stream().map(MemberPlan::entry).toList());
    }

    /** Returns a configuration in which the first machines vote and the next ones observe, without client ports. */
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

package dev.baton.simulation.fault;

import dev.baton.simulation.context.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/** Generates random fault schedules. Some runs have few faults and others many; in many runs, a few kinds dominate. */
public final class FaultPlan {
    private static final int LAST_ONE_IN = 8;
    private static final int MOVES_ONE_IN = 3;
    private static final int MOVES_MAX = 30;
    private static final int DEPOSED_MAX = 4;

    private final SeededRandom random;
    private final int members;
    private final int clients;
    private final int clientBase;
    private final long tickMillis;
    private final boolean fastClocks;

    /**
     * @param clientBase number of the first client
     * @param fastClocks whether clocks may run fast
     */
    public FaultPlan(
            SeededRandom random, int members, int clients, int clientBase, long tickMillis, boolean fastClocks) {
        this.random = random;
        this.members = members;
        this.clients = clients;
        this.clientBase = clientBase;
        this.tickMillis = tickMillis;
        this.fastClocks = fastClocks;
    }

    /** Draws a schedule for a run of this length. */
    public List<Fault> draw(long millis) {
        int[] weights = weights();
        long gap = tickMillis * random.between(2, 20);
        List<Fault> faults = new ArrayList<>();
        long at = tickMillis * 6 + random.exponential(gap);
        while (at < millis) {
            faults.add(one(at, kind(weights)));
            boolean burst = random.oneIn(4);
            at += 1 + (burst ? random.nanos(tickMillis) : random.exponential(gap));
        }
        if (random.oneIn(LAST_ONE_IN)) {
            // Schedule the FALSE_STARTS fault near the end of the run, because a later fault that forces an election
            // would hide its effect.
            faults.add(one(millis - tickMillis * random.between(11, 16), FaultKind.FALSE_STARTS));
        }
        if (random.oneIn(MOVES_ONE_IN)) {
            for (int moves = random.between(1, MOVES_MAX); moves > 0; moves--) {
                faults.add(one(tickMillis * 6 + random.nanos(millis), FaultKind.MOVE_LEADER));
            }
        }
        return faults;
    }

    /** Draws a schedule of restarts, silent deaths, leader changes and broken connections. */
    public List<Fault> drawRoutine(long millis, long sessionMillis) {
        List<Fault> faults = new ArrayList<>();
        long start = tickMillis * 6;
        long nextDeath = start + random.nanos(millis / 3);
        for (long at = start; at < millis; at += tickMillis + random.exponential(tickMillis * 4)) {
            if (at >= nextDeath) {
                long deadMillis = sessionMillis + tickMillis + random.nanos(sessionMillis / 2);
                faults.add(new Fault(at, FaultKind.SILENT_DEATH, member(), 0, deadMillis, random.nextInt(2)));
                at += deadMillis;
                nextDeath = at + random.nanos(millis / 2);
                continue;
            }
            long downMillis = 1 + random.nanos(tickMillis * 4);
            faults.add(
                    switch (random.nextInt(6)) {
                        case 0 -> one(at, FaultKind.MOVE_LEADER);
                        case 1 -> new Fault(at, FaultKind.RESET, member(), 0, 0, 0);
                        default -> new Fault(at, FaultKind.CRASH, member(), 0, downMillis, 0);
                    });
        }
        for (long at = start; at < millis; at += 1 + random.exponential(tickMillis / 2)) {
            int client = clientBase + random.nextInt(clients);
            faults.add(new Fault(at, FaultKind.CLIENT_RESET, client, 0, tickMillis, FaultInjector.DURING_REQUEST));
        }
        return faults;
    }

    /** Draws additional faults in which the followers leave a leader that does not notice and still has a client. */
    public List<Fault> drawDeposedLeaders(long millis) {
        List<Fault> faults = new ArrayList<>();
        for (int count = random.between(1, DEPOSED_MAX); count > 0; count--) {
            long at = tickMillis * 6 + random.nanos(millis - tickMillis * 6);
            FaultKind kind = FaultKind.CLIENT_LONELY;
            faults.add(new Fault(at, kind, clientBase + random.nextInt(clients), 1, duration(kind), 0));
        }
        return faults;
    }

    /** Returns the weight of each kind. In half of the runs, a few kinds have a much higher weight. */
    private int[] weights() {
        FaultKind[] kinds = FaultKind.values();
        int[] weights = new int[kinds.length];
        boolean favorites = random.oneIn(2);
        for (FaultKind kind : kinds) {
            int weight = kind == FaultKind.CLOCK_FAST && !fastClocks ? 0 : kind.weight();
            boolean favorite = favorites && kind.weight() > 0 && random.oneIn(6);
            weights[kind.ordinal()] = favorite ? weight * 8 : weight;
        }
        return weights;
    }

    private FaultKind kind(int[] weights) {
        int sum = 0;
        for (int weight : weights) {
            sum += weight;
        }
        int drawn = random.nextInt(sum);
        int index = 0;
        while (drawn >= weights[index]) {
            drawn -= weights[index];
            index++;
        }
        return FaultKind.values()[index];
    }

    private Fault one(long at, FaultKind kind) {
        int target = kind.isOfClient() ? clientBase + random.nextInt(clients) : member();
        int other = 1 + random.nextInt(members);
        return new Fault(at, kind, target, other, duration(kind), amount(kind));
    }

    /** Returns a random target, biased toward the leader because most problems involve it. */
    private int member() {
        return random.oneIn(3) ? Fault.LEADER : 1 + random.nextInt(members);
    }

    private long duration(FaultKind kind) {
        return switch (kind) {
            case CRASH, CRASH_AT_STEP, CRASH_TWICE, POWER_LOSS, CRASH_ALL, CRASH_MAJORITY, CLIENT_CRASH ->
                random.oneIn(3) ? 1 + random.nanos(tickMillis / 4) : 1 + random.nanos(tickMillis * 15);
            case ROLLING_RESTART -> tickMillis * random.between(1, 6);
            case PAUSE, CLIENT_PAUSE ->
                random.oneIn(2) ? 1 + random.nanos(tickMillis) : 1 + random.nanos(tickMillis * 25);
            case FREEZE -> tickMillis * 5 + random.nanos(tickMillis * 5);
            case DISK_STALL, CONGESTION -> 1 + random.nanos(tickMillis * 12);
            case FLAP -> 1 + random.nanos(tickMillis * 2);
            case STALLED_OTHERS -> tickMillis * 2 + random.nanos(tickMillis * 5);
            case COUP -> tickMillis / 2 + random.nanos(tickMillis * 4);
            case LAGGARD -> tickMillis + random.nanos(tickMillis * 5);
            case DISK_REPLACED -> tickMillis * 5 + random.nanos(tickMillis * 15);
            case CLIENT_LONELY -> tickMillis * 12 + random.nanos(tickMillis * 20);
            default -> 1 + random.nanos(tickMillis * 20);
        };
    }

    private int amount(FaultKind kind) {
        return switch (kind) {
            case CRASH_AT_STEP, COUP, LAGGARD -> random.nextInt(12);
            case CLIENT_LONELY -> random.nextInt(11);
            case FALSE_STARTS -> random.between(1, 3);
            case CRASH_TWICE -> random.nextInt((int) tickMillis);
            case SPLIT -> 1 + random.nextInt((1 << members) - 1);
            case FLAP -> random.between(3, 12);
            case VOTES_LOST -> random.between(10, 70);
            case SLOW_NETWORK, SLOW_LINK, SLOW_DISK -> random.between(2, 40);
            case WALL_JUMP -> random.between(-3_600, 3_600);
            case CLOCK_SLOW, CLOCK_FAST -> random.between(5, 50);
            case CLIENT_CUT, DISK_REPLACED -> random.nextInt(3);
            case CLIENT_CRASH, CRASH_ALL, CRASH_MAJORITY, RESET, CLIENT_RESET -> random.nextInt(2);
            default -> 0;
        };
    }
}

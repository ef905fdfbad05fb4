package dev.baton.simulation.fault;

/** The kinds of faults. A kind with a higher weight is drawn more often. */
public enum FaultKind {
    /** A process crashes and is restarted. */
    CRASH(10),
    /**
     * A process crashes after it has produced the given number of further outputs, such as messages and disk writes.
     */
    CRASH_AT_STEP(10),
    /** A process crashes, is restarted, and crashes again before it starts serving. */
    CRASH_TWICE(4),
    /** A machine loses power. Its peers are not notified. */
    POWER_LOSS(5),
    CRASH_ALL(3),
    /** A bare majority of the members crashes simultaneously. */
    CRASH_MAJORITY(3),
    /** All processes restart, one after the other. */
    ROLLING_RESTART(1),
    /** A process pauses. */
    PAUSE(6),
    /** A machine pauses and is isolated. It resumes shortly before its network does. */
    FREEZE(5),
    CUT(4),
    CUT_ONE_WAY(4),
    /** A member is isolated from all others, in both directions. */
    ISOLATE(6),
    /** A member receives nothing from the others. */
    ISOLATE_IN(4),
    /** The others receive nothing from a member. */
    ISOLATE_OUT(4),
    /** The network splits into two groups. The fault's amount is a bit mask that selects the members of one group. */
    SPLIT(4),
    /** Each member reaches only its two neighbors. */
    RING(2),
    /** The network splits into two halves, and only the target reaches both. */
    BRIDGE(2),
    /** A link breaks and heals repeatedly. The fault's amount is the number of repetitions. */
    FLAP(2),
    /** One of the target's connections breaks. If the fault's amount is 1, neither side is notified. */
    RESET(6),
    /** Election packets are lost. The fault's amount is the loss rate in percent. */
    VOTES_LOST(3),
    /** Packet delays are multiplied by the fault's amount. */
    SLOW_NETWORK(3),
    /** One link has longer delays. If the fault's amount is odd, the link also has little bandwidth. */
    SLOW_LINK(3),
    /** The target's send buffer for one quorum connection is full. */
    CONGESTION(4),
    SLOW_DISK(4),
    DISK_STALL(3),
    DISK_FULL(2),
    WRITE_ERROR(2),
    SYNC_ERROR(3),
    /** An operator takes snapshots and deletes the older files. */
    PURGE(4),
    /** The wall clock jumps forward or back. The fault's amount is the jump in seconds. */
    WALL_JUMP(2),
    /** The monotonic clock runs slow. The fault's amount is the drift in parts per thousand. */
    CLOCK_SLOW(2),
    /** The monotonic clock runs fast. The fault's amount is the drift in parts per thousand. */
    CLOCK_FAST(2),
    /** A client and a member cannot reach each other. If the fault's amount is not 0, only one direction is cut. */
    CLIENT_CUT(5),
    CLIENT_CRASH(3),
    CLIENT_PAUSE(4),
    /**
     * A client's connection breaks. If the fault's amount is 1, neither side is notified. If it is 2, the fault waits
     * up to its duration for a request, so that either the request or its reply is lost.
     */
    CLIENT_RESET(5),
    /** A client's write arrives after the leader has expired its session, but before the expiry is committed. */
    CLIENT_LATE(4),
    /** All disks except the target's stall, and the target's connection breaks; see {@link CompoundFaults}. */
    STALLED_OTHERS(2),
    /**
     * The leader is isolated, and the other members restart and so forget it. The new leader that they elect crashes
     * after the given number of outputs.
     */
    COUP(2),
    /**
     * A client can reach only the old leader while the other members elect a new one. The fault's amount is the number
     * of ticks for which the old leader is paused. If the amount is small, the other members instead disconnect from
     * the old leader without its noticing.
     */
    CLIENT_LONELY(4),
    /** A member that missed the last commits joins a new epoch, and dies while writing them to disk. */
    LAGGARD(4),
    /**
     * Each new leader writes an epoch to its disk, and crashes before another member has received it. This happens the
     * given number of times, and the last of these leaders restarts late.
     */
    FALSE_STARTS(2),
    /**
     * Some members miss the last transactions. Then all processes stop, and one of the up-to-date members comes back
     * with a different disk: an empty disk (amount 0), an old copy of its own disk (1), or an old copy of the disk of
     * the fault's other member (2). That member forms a quorum with the lagging ones. The remaining members come back
     * later.
     */
    DISK_REPLACED(9),
    /**
     * An operator transfers leadership to the member in the fault's {@code other} field. {@link FaultPlan} adds this
     * fault to some of the runs.
     */
    MOVE_LEADER(0),
    /**
     * A machine loses its network and, if the fault's amount is 1, its power. Neither members nor clients are notified,
     * and their attempts to connect hang. Only routine schedules have this fault.
     */
    SILENT_DEATH(0);

    private final int weight;

    FaultKind(int weight) {
        this.weight = weight;
    }

    int weight() {
        return weight;
    }

    /** Returns whether the target is a client. */
    public boolean isOfClient() {
        return name().startsWith("CLIENT_");
    }
}

package dev.baton.server.statemachine;

import dev.baton.server.health.Limit;
import dev.baton.server.tree.DataTree;
import java.util.Arrays;
import java.util.stream.DoubleStream;

/**
 * Divides the heap among everything that clients can make a server hold. Every limit that depends on the heap comes
 * from here, and depends only on the heap and the options, so a restart does not move it.
 *
 * <p>The shares before {@link Share#TREE} are fixed. The others form a pool, in which each may use what the earlier
 * ones are not using, except for the floors of the later ones. The fixed shares, a full tree and the floors add up to
 * the whole heap. Instances are immutable.
 */
public final class MemoryBudget {
    /** A use of the heap. The order is the priority within the pool. */
    public enum Share {
        /** The JVM, the garbage collector, connections, and one {@linkplain #transactionBytesMax large transaction}. */
        WORK(13),
        /** The recent log entries that a member keeps for learners, or that its own disk has yet to store. */
        RECENT_ENTRIES(7),
        /** Uncommitted proposals, or the writes that a learner has forwarded. */
        PROPOSALS(3),
        /** Requests that the server has read, and that wait for their turn. */
        QUEUED_REQUESTS(1),
        /** Requests that reserve their memory before the server reads them. */
        LARGE_REQUESTS(2),
        /** Sessions. They are not part of the tree's share, because an operator needs one to delete znodes. */
        SESSIONS(4),
        /** The znodes and their ACLs. */
        TREE(55),
        /** The writes that locks and ordinary updates need when the tree is full. */
        RESERVE(6),
        /** The watches of all connections. */
        WATCHES(25, 3),
        /** The old state of changed znodes that running snapshots keep. */
        SNAPSHOTS(12, 2),
        /** Unsent replies and watch events, and the cached child lists. */
        REPLIES(36, 4);

        private final int percent;
        private final int floorPercent;

        Share(int percent) {
            this(percent, percent);
        }

        Share(int percent, int floorPercent) {
            this.percent = percent;
            this.floorPercent = floorPercent;
        }

        /** Returns the most that this share may take, as a percentage of the heap. */
        public int percent() {
            return percent;
        }

        /** Returns the percentage of the heap that is left to this share when the earlier ones are full. */
        public int floorPercent() {
            return floorPercent;
        }
    }

    /**
     * What a server holds for its clients.
     *
     * @param closingBytes the heap needed to close the session with the most ephemeral znodes
     */
    public record Demand(long treeBytes, long watchBytes, long sessions, long closingBytes) {
        /** Returns the demand of a tree that nobody is watching. */
        public static Demand of(DataTree tree) {
            long closingBytes = tree.ephemeralOwners().stream()
                    .mapToLong(owner ->
                            DataTree.closingBytesOf(tree.ephemeralCountOf(owner), tree.ephemeralPathBytesOf(owner)))
                    .max()
                    .orElse(0);
            return new Demand(tree.heapBytes(), 0, tree.sessions().size(), closingBytes);
        }
    }

    /** Limits a single reply, whose length is an int, to 1 GiB. */
    static final long REPLIES_BYTES_MAX = 1_536L << 20;

    /** The part of {@link Share#WORK} that one transaction may take, as a percentage of the heap. */
    private static final int TRANSACTION_PERCENT = 10;

    /** The heap used per session by the tree, the leader's expiry timers and a snapshot, but not by its connection. */
    private static final int SESSION_BYTES = 384;

    private static final long MIB = 1 << 20;
    private static final long HEAP_STEP_MIB = 64;
    private static final Share[] SHARES = Share.values();

    private final long heapBytes;

    /** The limit of each share, by ordinal. */
    private final long[] limits;

    /** The result of {@link #roomOf} for each share, which every read needs. */
    private final long[] rooms;

    private MemoryBudget(long heapBytes, long[] limits) {
        this.heapBytes = heapBytes;
        this.limits = limits;
        this.rooms = Arrays.stream(SHARES).mapToLong(this::roomOf).toArray();
    }

    /** Returns the budget for a heap, with the default share for the tree. */
    public static MemoryBudget of(long heapBytes) {
        return new MemoryBudget(
                heapBytes,
                Arrays.stream(SHARES)
                        .mapToLong(share -> limitOf(share, heapBytes))
                        .toArray());
    }

    private static long limitOf(Share share, long heapBytes) {
        long bytes = heapBytes / 100 * share.percent;
        return switch (share) {
            // A small heap gives more than the usual share, so that writers are throttled before a lagging voter has
            // to be dropped.
            case RECENT_ENTRIES -> Math.min(64 * MIB, Math.max(bytes, Math.min(heapBytes / 8, 16 * MIB)));
            // Stay far below the disk backlog at which a member steps down, so that writers are throttled first.
            case PROPOSALS -> Math.min(bytes, 16 * MIB);
            case REPLIES -> Math.min(bytes, REPLIES_BYTES_MAX);
            default -> bytes;
        };
    }

    /** Returns a copy with a different limit for one share. A larger limit may exceed the heap. */
    public MemoryBudget with(Share share, long bytes) {
        long[] changed = limits.clone();
        changed[share.ordinal()] = bytes;
        return new MemoryBudget(heapBytes, changed);
    }

    /** Returns a copy in which the tree may take a different percentage of the heap. */
    public MemoryBudget withTreePercent(int percent) {
        return with(Share.TREE, heapBytes / 100 * percent);
    }

    /** Returns the most bytes that a share may ever take. */
    public long max(Share share) {
        return limits[share.ordinal()];
    }

    /**
     * Returns the bytes that a share after {@link Share#RESERVE} may take now.
     *
     * @param earlierBytes what the tree and the other earlier shares of the pool are using
     */
    public long allowed(Share share, long earlierBytes) {
        return Math.min(max(share), Math.max(rooms[share.ordinal()] - earlierBytes, floor(share)));
    }

    /** Returns the heap without the fixed shares, and without the floors of the shares after this one. */
    private long roomOf(Share share) {
        long room = heapBytes;
        for (Share other : SHARES) {
            if (other.compareTo(Share.TREE) < 0) {
                room -= max(other);
            } else if (other.compareTo(share) > 0) {
                room -= floor(other);
            }
        }
        return room;
    }

    private long floor(Share share) {
        return heapBytes / 100 * share.floorPercent;
    }

    /** Returns the number of sessions at which new ones are refused. */
    public long sessionsMax() {
        return max(Share.SESSIONS) / SESSION_BYTES;
    }

    /** Returns the heap that one transaction may need while it is in flight, such as one that closes a session. */
    public long transactionBytesMax() {
        return max(Share.WORK) * TRANSACTION_PERCENT / Share.WORK.percent;
    }

    /** Returns the size beyond which the tree alone makes this heap {@linkplain #isTight tight}. */
    long comfortableTreeBytes() {
        return max(Share.TREE) * Limit.NEAR_PERCENT / 100;
    }

    /** Returns whether a server with this budget would refuse some writes, sessions or watches. */
    public boolean isExceeded(Demand demand) {
        return load(demand) >= 1;
    }

    /** Returns whether the demand is so close to a limit, or beyond it, that the operator should enlarge the heap. */
    public boolean isTight(Demand demand) {
        return load(demand) * 100 > Limit.NEAR_PERCENT;
    }

    /** Returns the demand as a fraction of the limit that it is closest to. */
    private double load(Demand demand) {
        // What watches have beside a full tree, in any heap.
        double treeAndWatchesMax = max(Share.TREE) + max(Share.RESERVE) + floor(Share.WATCHES);
        return DoubleStream.of(
                        demand.treeBytes / (double) max(Share.TREE),
                        demand.watchBytes / (double) max(Share.WATCHES),
                        (demand.treeBytes + demand.watchBytes) / treeAndWatchesMax,
                        demand.sessions / (double) sessionsMax(),
                        demand.closingBytes / (double) transactionBytesMax())
                .max()
                .orElseThrow();
    }

    /** Tells the operator what the demand is, and the smallest heap that is not {@linkplain #isTight tight} for it. */
    public String advice(Demand demand) {
        double neededMib = load(demand) * 100 / Limit.NEAR_PERCENT * heapBytes / MIB;
        long steps = Math.max(1, (long) Math.ceil(neededMib / HEAP_STEP_MIB));
        return "The data needs a heap of at least " + steps * HEAP_STEP_MIB + " MiB (znodes: "
                + demand.treeBytes / MIB + " MiB, watches: " + demand.watchBytes / MIB + " MiB, sessions: "
                + demand.sessions + ", closing the largest session: " + demand.closingBytes / MIB + " MiB).";
    }

    /** Tells the operator what this heap allows. */
    public String capacity() {
        return "With a heap of " + heapBytes / MIB + " MiB, Baton allows " + max(Share.TREE) / MIB + " MiB of znodes, "
                + sessionsMax() + " sessions and " + transactionBytesMax() / MIB + " MiB for closing one.";
    }
}

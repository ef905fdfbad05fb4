package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ZAB settings of a member.
 *
 * @param self the member's server ID
 * @param ensembleConfig the active configuration, as far as this member knows
 * @param timing the protocol timeouts
 * @param window how many entries a member keeps for learners
 * @param peerVersion {@link PeerVersion#CURRENT}, except in the simulator
 * @param counterMax the last zxid counter to use in an epoch
 * @param reconfiguration how the configuration may change, or null if it may not
 * @param newEnsembleId the identity that this member, as leader, assigns to an ensemble that has none; 0 for none
 * @param isStandalone whether this is a standalone server, whose configuration has one voter without an address
 * @param observerMasterPort the port on which followers serve observers, or 0 if observers connect to the leader
 * @param joinsUnlisted whether this member, while it has no data, may join an ensemble that does not list it
 * @param leaderPolicy {@link LeaderPolicy#DEFAULT}, except in the simulator
 */
public record ZabConfig(
        long self,
        EnsembleConfig ensembleConfig,
        Timing timing,
        ElectionSettings election,
        WindowLimits window,
        int peerVersion,
        long counterMax,
        @Nullable Reconfiguration reconfiguration,
        long newEnsembleId,
        boolean isStandalone,
        int observerMasterPort,
        boolean joinsUnlisted,
        LeaderPolicy leaderPolicy) {
    /**
     * How the ensemble configuration may change.
     *
     * @param lastSeen a configuration later than the active one whose commit this member has not received, or null. It
     *     may have been committed, so this member commits nothing without a quorum of it
     * @param source where changes come from
     */
    public record Reconfiguration(@Nullable EnsembleConfig lastSeen, Source source) {
        /** The source of configuration changes. */
        public enum Source {
            /** Changes come from transactions, which all members see in the same order. */
            HISTORY,
            /** Changes come from each member's own file, so the member lists differ during a rolling restart. */
            FILES,
            /**
             * Like {@link #FILES}, but the list in this member's file takes effect immediately, because members of the
             * previous list are permanently lost.
             */
            FILES_FORCED
        }

        boolean isByFiles() {
            return source != Source.HISTORY;
        }
    }

    /**
     * Limits on the entries that a member keeps for learners.
     *
     * @param entriesMax the maximum number of applied entries in memory
     * @param bytesMax the maximum total size of these entries
     * @param tailBytes the memory for the latest entries, which stay even if no connected learner needs them. A learner
     *     that has missed only these is synchronized without reading the disk, which keeps a failover short
     * @param logEntriesMax the maximum number of entries that a leader reads from disk for one learner. A learner that
     *     needs more gets a snapshot
     */
    public record WindowLimits(int entriesMax, long bytesMax, long tailBytes, long logEntriesMax) {
        /** The default limits. */
        public static final WindowLimits DEFAULTS = new WindowLimits(100_000, 64L << 20, 4L << 20, 300_000);

        /** Returns these limits with another maximum size. */
        public WindowLimits withBytesMax(long bytes) {
            return new WindowLimits(entriesMax, bytes, tailBytes, logEntriesMax);
        }

        /**
         * Returns how many bytes of committed entries a learner buffers during synchronization before it writes them to
         * its log.
         */
        public long syncBytesMax() {
            return bytesMax / 8;
        }

        /**
         * Returns the size up to which a learner is sent a DIFF even if a snapshot would be smaller. A snapshot
         * replaces the learner's files, which is too disruptive for a small saving.
         */
        public long smallDiffBytes() {
            return bytesMax / 64;
        }
    }

    /**
     * The protocol timeouts.
     *
     * @param tickNanos the unit of the limits. The leader pings at least every half tick
     * @param initLimitTicks how long the handshake with an Apache ZooKeeper member may go without progress
     * @param syncLimitTicks how long a learner may take to answer a ping or a proposal, and how long the first
     *     handshake between Baton members may go without progress
     * @param leaderTimeoutNanos how long a voter waits for a silent Baton leader, unless syncLimit is shorter
     */
    public record Timing(long tickNanos, int initLimitTicks, int syncLimitTicks, long leaderTimeoutNanos) {}

    /**
     * The default outlasts one second of packet loss. TCP doubles its retransmission timeout (RFC 6298), so Linux
     * delivers the first lost ping up to 1.7 s late, and the silence began one ping interval before that.
     */
    private static final long LEADER_TIMEOUT_NANOS = 2_000_000_000;

    /** The minimum number of pings within the leader timeout. */
    private static final int PINGS_MIN = 10;

    /** The delay between attempts to connect to the leader. */
    static final long CONNECT_RETRY_NANOS = 100_000_000;

    private static final long START_WAIT_NANOS_MAX = 2_000_000_000L;
    private static final long EMPTY_START_WAIT_NANOS_MAX = 30_000_000_000L;
    private static final long STEP_NANOS_MAX = 30_000_000_000L;

    /** The number of attempts to connect to the leader. */
    static final int CONNECT_ATTEMPTS = 5;

    /** Returns a configuration with the defaults for all other settings. */
    public static ZabConfig of(
            long self, EnsembleConfig ensembleConfig, long tickNanos, int initLimitTicks, int syncLimitTicks) {
        return new ZabConfig(
                self,
                ensembleConfig,
                new Timing(tickNanos, initLimitTicks, syncLimitTicks, LEADER_TIMEOUT_NANOS),
                ElectionSettings.DEFAULTS,
                WindowLimits.DEFAULTS,
                PeerVersion.CURRENT,
                Zxid.COUNTER_MAX - 1,
                null,
                0,
                false,
                0,
                false,
                LeaderPolicy.DEFAULT);
    }

    /** Returns the settings of a standalone server: an ensemble of one that never elects and keeps no entries for learners. */
    public static ZabConfig standalone(long self) {
        EnsembleConfig alone = EnsembleConfig.of(List.of(EnsembleMember.of(self, "", 0, 0)));
        return of(self, alone, 1_000_000_000, 1, 1).with(copy -> {
            copy.window = new WindowLimits(0, 0, 0, 0);
            copy.counterMax = Long.MAX_VALUE;
            copy.isStandalone = true;
        });
    }

    /** Returns a copy with a different active configuration. */
    public ZabConfig withEnsembleConfig(EnsembleConfig known) {
        return with(copy -> copy.ensembleConfig = known);
    }

    public ZabConfig withElection(ElectionSettings settings) {
        return with(copy -> copy.election = settings);
    }

    public ZabConfig withWindow(WindowLimits limits) {
        return with(copy -> copy.window = limits);
    }

    public ZabConfig withPeerVersion(int version) {
        return with(copy -> copy.peerVersion = version);
    }

    public ZabConfig withCounterMax(long max) {
        return with(copy -> copy.counterMax = max);
    }

    /** Returns a copy that allows the ensemble configuration to change. */
    public ZabConfig withReconfiguration(Reconfiguration changes) {
        return with(copy -> copy.reconfiguration = changes);
    }

    /**
     * Returns a copy whose configuration changes through transactions.
     *
     * @param logged the last configuration in this member's history, or null. It may have been committed, so this member
     *     must still count it after a crash
     */
    public ZabConfig changedByTransactions(@Nullable EnsembleConfig logged) {
        return withReconfiguration(new Reconfiguration(logged, Reconfiguration.Source.HISTORY));
    }

    /**
     * Returns a copy whose ensemble configuration changes when the members' files are edited, unless another way of
     * changing it is already set.
     */
    public ZabConfig changedByFiles() {
        return reconfiguration != null
                ? this
                : withReconfiguration(new Reconfiguration(null, Reconfiguration.Source.FILES));
    }

    /** Returns the configuration with the higher version, or the first one if the versions are equal. */
    static @Nullable EnsembleConfig latest(@Nullable EnsembleConfig one, @Nullable EnsembleConfig other) {
        return one == null || other != null && other.version() > one.version() ? other : one;
    }

    /**
     * Returns a copy with the identity to assign to an ensemble that has none yet. The identity must be a random
     * number.
     */
    public ZabConfig withNewEnsembleId(long id) {
        return with(copy -> copy.newEnsembleId = id);
    }

    public ZabConfig withLeaderTimeoutNanos(long nanos) {
        return with(copy -> copy.timing = new Timing(tickNanos(), timing.initLimitTicks, timing.syncLimitTicks, nanos));
    }

    /** Returns a copy in which followers serve observers on this port, and observers connect to it. */
    public ZabConfig withObserverMasterPort(int port) {
        return with(copy -> copy.observerMasterPort = port);
    }

    public ZabConfig withJoinsUnlisted(boolean joins) {
        return with(copy -> copy.joinsUnlisted = joins);
    }

    public ZabConfig withLeaderPolicy(LeaderPolicy policy) {
        return with(copy -> copy.leaderPolicy = policy);
    }

    private ZabConfig with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new ZabConfig(
                self,
                copy.ensembleConfig,
                copy.timing,
                copy.election,
                copy.window,
                copy.peerVersion,
                copy.counterMax,
                copy.reconfiguration,
                copy.newEnsembleId,
                copy.isStandalone,
                copy.observerMasterPort,
                copy.joinsUnlisted,
                copy.leaderPolicy);
    }

    /** A mutable copy of the components, so that each {@code with} method names only the one that it changes. */
    private final class Copy {
        EnsembleConfig ensembleConfig = ensembleConfig();
        Timing timing = timing();
        ElectionSettings election = election();
        WindowLimits window = window();
        int peerVersion = peerVersion();
        long counterMax = counterMax();

        @Nullable
        Reconfiguration reconfiguration = reconfiguration();

        long newEnsembleId = newEnsembleId();
        boolean isStandalone = isStandalone();
        int observerMasterPort = observerMasterPort();
        boolean joinsUnlisted = joinsUnlisted();
        LeaderPolicy leaderPolicy = leaderPolicy();
    }

    /** Returns whether this member uses Baton's extensions to the protocol. */
    public boolean isBaton() {
        return peerVersion > PeerVersion.APACHE;
    }

    /** Returns the {@link PeerVersion} of a connection to a peer that has announced this one. */
    int versionWith(int announced) {
        return Math.min(peerVersion, announced);
    }

    public long tickNanos() {
        return timing.tickNanos;
    }

    long pingNanos() {
        return Math.min(leaderPolicy.pingNanos(tickNanos()), leaderTimeoutNanos() / PINGS_MIN);
    }

    long initLimitNanos() {
        return timing.tickNanos * timing.initLimitTicks;
    }

    /** Returns how long a learner may take to answer a ping or acknowledge a proposal. */
    public long syncLimitNanos() {
        return timing.tickNanos * timing.syncLimitTicks;
    }

    long leaderTimeoutNanos() {
        return Math.min(timing.leaderTimeoutNanos, syncLimitNanos());
    }

    /**
     * Returns for how long the members try one outcome of an election while there are signs against it. This must be
     * shorter than the syncLimit for which the others wait for a winner. Otherwise two voters that it needs can take turns,
     * one waiting for it while the other passes it over.
     */
    long doubtNanos() {
        return syncLimitNanos() / 2;
    }

    /**
     * Returns how long after startup a member waits for voters that it has not heard from. A running voter answers much
     * sooner.
     */
    long startWaitNanos() {
        return Math.min(tickNanos(), START_WAIT_NANOS_MAX);
    }

    /**
     * Returns how long after startup a member waits for silent voters before it starts a new, empty ensemble. This is
     * {@code initLimit}, but capped, because some installations set that limit to hours in order to transfer large
     * snapshots.
     */
    long emptyStartWaitNanos() {
        return Math.min(initLimitNanos(), EMPTY_START_WAIT_NANOS_MAX);
    }

    /**
     * Returns the longest time that {@link JoinBackoff} allows for a step. It is {@code initLimit}, but capped, because a
     * step is not a whole transfer.
     */
    public long stepLimitNanosMax() {
        return Math.max(syncLimitNanos(), Math.min(initLimitNanos(), STEP_NANOS_MAX));
    }
}

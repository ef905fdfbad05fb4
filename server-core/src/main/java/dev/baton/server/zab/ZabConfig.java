package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a member.
 *
 * @param self its number
 * @param ensembleConfig the configuration in force, as far as this member knows
 * @param timing the time limits of the protocol
 * @param window how many entries a member keeps for learners
 * @param features bits of {@link PeerFeatures} that this member offers
 * @param counterMax the last counter of an epoch that is used
 * @param reconfiguration how the configuration may change; null if it may not
 * @param newEnsembleId the identity that this member gives to an ensemble that has none, if it is the leader; 0 for
 *     none
 * @param isStandalone whether the server serves alone. Its configuration then has one voter without an address
 * @param observerMasterPort the port at which followers serve observers; 0 if observers connect to the leader
 */
public record ZabConfig(
        long self,
        EnsembleConfig ensembleConfig,
        Timing timing,
        ElectionSettings election,
        WindowLimits window,
        int features,
        long counterMax,
        @Nullable Reconfiguration reconfiguration,
        long newEnsembleId,
        boolean isStandalone,
        int observerMasterPort) {
    /**
     * How the configuration changes.
     *
     * @param lastSeen a later configuration than the one in force, which this member has received without its commit.
     *     Null if there is none. It may have been committed, so this member commits nothing without a quorum of it
     * @param source where changes come from
     */
    public record Reconfiguration(@Nullable EnsembleConfig lastSeen, Source source) {
        /** Where changes of the configuration come from. */
        public enum Source {
            /** Transactions, which all members have in the same order. */
            HISTORY,
            /** The file of each member. Members have different lists while an operator restarts them one by one. */
            FILES,
            /**
             * As {@link #FILES}, but the list in this member's file counts at once, because members of the former list
             * are permanently lost.
             */
            FILES_FORCED
        }

        boolean isByFiles() {
            return source != Source.HISTORY;
        }
    }

    /**
     * The limits of the entries that a member keeps for learners.
     *
     * @param entriesMax most applied entries in memory
     * @param bytesMax most bytes of these entries
     * @param logEntriesMax most entries that a leader reads from the log for one learner. A learner that needs more
     *     gets a snapshot
     */
    public record WindowLimits(int entriesMax, long bytesMax, long logEntriesMax) {
        /** The defaults from the table of limits. */
        public static final WindowLimits DEFAULTS = new WindowLimits(100_000, 64L << 20, 200_000);
    }

    /**
     * The time limits of the protocol.
     *
     * @param tickNanos unit of the limits. The leader sends a ping each half tick
     * @param initLimitTicks how long connecting and synchronising may take
     * @param syncLimitTicks how long a serving learner may owe an acknowledgement
     * @param silenceLimitTicks how long a leader and a learner may be silent; at most {@code syncLimitTicks}
     */
    public record Timing(long tickNanos, int initLimitTicks, int syncLimitTicks, int silenceLimitTicks) {
        public Timing {
            if (silenceLimitTicks < 1 || silenceLimitTicks > syncLimitTicks) {
                throw new IllegalArgumentException("silenceLimit is " + silenceLimitTicks
                        + " ticks; it must be at least 1 and not beyond the syncLimit of " + syncLimitTicks);
            }
        }
    }

    /** The pause between two attempts to connect to the leader. */
    static final long CONNECT_RETRY_NANOS = 100_000_000;

    private static final long PING_NANOS_MAX = 1_000_000_000;

    /** The number of attempts to connect to the leader. */
    static final int CONNECT_ATTEMPTS = 5;

    /** Returns a configuration with the defaults for all other settings. */
    public static ZabConfig of(
            long self, EnsembleConfig ensembleConfig, long tickNanos, int initLimitTicks, int syncLimitTicks) {
        return new ZabConfig(
                self,
                ensembleConfig,
                new Timing(tickNanos, initLimitTicks, syncLimitTicks, syncLimitTicks),
                ElectionSettings.DEFAULTS,
                WindowLimits.DEFAULTS,
                PeerFeatures.ALL,
                Zxid.COUNTER_MAX - 1,
                null,
                0,
                false,
                0);
    }

    /** Returns the settings of a standalone server: an ensemble of one that never elects and keeps no entries for learners. */
    public static ZabConfig standalone(long self) {
        return new ZabConfig(
                self,
                EnsembleConfig.of(List.of(EnsembleMember.of(self, "", 0, 0))),
                new Timing(PING_NANOS_MAX, 1, 1, 1),
                ElectionSettings.DEFAULTS,
                new WindowLimits(0, 0, 0),
                PeerFeatures.ALL,
                Long.MAX_VALUE,
                null,
                0,
                true,
                0);
    }

    /** Returns a copy with another configuration in force. */
    public ZabConfig withEnsembleConfig(EnsembleConfig known) {
        return new ZabConfig(
                self,
                known,
                timing,
                election,
                window,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    public ZabConfig withElection(ElectionSettings settings) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                settings,
                window,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    public ZabConfig withWindow(WindowLimits limits) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                limits,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    public ZabConfig withFeatures(int bits) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                window,
                bits,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    public ZabConfig withCounterMax(long max) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                window,
                features,
                max,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    /** Returns a copy with a configuration that may change. */
    public ZabConfig withReconfiguration(Reconfiguration changes) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                window,
                features,
                counterMax,
                changes,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    /**
     * Returns a copy whose configuration changes by transactions.
     *
     * @param seen a configuration in a file or in the log, or null. It may be committed, so this member must not forget
     *     it in a crash. If the caller passes several, the latest one counts
     */
    public ZabConfig changedByTransactions(@Nullable EnsembleConfig seen) {
        EnsembleConfig before = reconfiguration == null ? null : reconfiguration.lastSeen();
        return withReconfiguration(new Reconfiguration(latest(seen, before), Reconfiguration.Source.HISTORY));
    }

    /** Returns a copy whose configuration changes by the files of the members, unless it already has a source. */
    public ZabConfig changedByFiles() {
        return reconfiguration != null
                ? this
                : withReconfiguration(new Reconfiguration(null, Reconfiguration.Source.FILES));
    }

    /** Returns the configuration with the higher version, or the first one if both have the same. */
    static @Nullable EnsembleConfig latest(@Nullable EnsembleConfig one, @Nullable EnsembleConfig other) {
        return one == null || other != null && other.version() > one.version() ? other : one;
    }

    /** Returns a copy with an identity for an ensemble that has none yet. The identity must be a random number. */
    public ZabConfig withNewEnsembleId(long id) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                window,
                features,
                counterMax,
                reconfiguration,
                id,
                isStandalone,
                observerMasterPort);
    }

    /** Returns a copy with a limit for silence that is shorter than the limit for acknowledgements. */
    public ZabConfig withSilenceLimit(int ticks) {
        return new ZabConfig(
                self,
                ensembleConfig,
                new Timing(timing.tickNanos, timing.initLimitTicks, timing.syncLimitTicks, ticks),
                election,
                window,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                observerMasterPort);
    }

    /** Returns a copy with which a follower serves observers at this port, and an observer connects to it. */
    public ZabConfig withObserverMasterPort(int port) {
        return new ZabConfig(
                self,
                ensembleConfig,
                timing,
                election,
                window,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId,
                isStandalone,
                port);
    }

    public long tickNanos() {
        return timing.tickNanos;
    }

    /** Returns the time between two pings of the leader, which is short enough to report a silent member within two seconds. */
    long pingNanos() {
        return Math.min(timing.tickNanos / 2, PING_NANOS_MAX);
    }

    long initLimitNanos() {
        return timing.tickNanos * timing.initLimitTicks;
    }

    /** Returns how long a learner may owe an acknowledgement. This is never shorter than the limit for silence. */
    public long syncLimitNanos() {
        return timing.tickNanos * timing.syncLimitTicks;
    }

    /** Returns how long a leader and a learner may be silent towards each other. */
    long silenceLimitNanos() {
        return timing.tickNanos * timing.silenceLimitTicks;
    }
}

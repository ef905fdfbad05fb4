package dev.baton.server.zab;

import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.Membership;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a member.
 *
 * @param self its number
 * @param membership the configuration in force, as far as this member knows
 * @param timing the time limits of the protocol
 * @param window how many entries a member keeps for learners
 * @param features bits of {@link PeerFeatures} that this member offers
 * @param counterMax the last counter of an epoch that is used
 * @param reconfiguration how the membership may change; null if it may not
 * @param newEnsembleId the identity that this member gives to an ensemble that has none, if it is the leader; 0 for
 *     none
 */
public record ZabConfig(
        long self,
        Membership membership,
        Timing timing,
        ElectionSettings election,
        WindowLimits window,
        int features,
        long counterMax,
        @Nullable Reconfiguration reconfiguration,
        long newEnsembleId) {
    /**
     * How the membership changes.
     *
     * @param codec reads the configurations in entries and messages
     * @param lastSeen a later configuration than the one in force, which this member has received without its commit.
     *     Null if there is none. It may have been committed, so this member commits nothing without a quorum of it
     * @param source where changes come from
     */
    public record Reconfiguration(
            MembershipCodec codec, @Nullable Membership lastSeen, Source source) {
        /** Where changes of the membership come from. */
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

        /** Creates the settings for changes by transactions. */
        public Reconfiguration(MembershipCodec codec, @Nullable Membership lastSeen) {
            this(codec, lastSeen, Source.HISTORY);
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
            long self, Membership membership, long tickNanos, int initLimitTicks, int syncLimitTicks) {
        return new ZabConfig(
                self,
                membership,
                new Timing(tickNanos, initLimitTicks, syncLimitTicks, syncLimitTicks),
                ElectionSettings.DEFAULTS,
                WindowLimits.DEFAULTS,
                PeerFeatures.ALL,
                Zxid.COUNTER_MAX - 1,
                null,
                0);
    }

    /** Returns the settings of a standalone server: an ensemble of one that never elects and keeps no entries for learners. */
    public static ZabConfig standalone(long self) {
        Membership alone = new Membership(MajorityQuorum.of(List.of(self)), new TreeSet<>(), 0, "");
        return of(self, alone, PING_NANOS_MAX, 1, 1)
                .withWindow(new WindowLimits(0, 0, 0))
                .withCounterMax(Long.MAX_VALUE);
    }

    /** Returns whether these are the settings of a standalone server. Its configuration names no member. */
    public boolean isStandalone() {
        return membership.text().isEmpty();
    }

    /** Returns a copy with another configuration in force. */
    public ZabConfig withMembership(Membership known) {
        return new ZabConfig(
                self, known, timing, election, window, features, counterMax, reconfiguration, newEnsembleId);
    }

    public ZabConfig withElection(ElectionSettings settings) {
        return new ZabConfig(
                self, membership, timing, settings, window, features, counterMax, reconfiguration, newEnsembleId);
    }

    public ZabConfig withWindow(WindowLimits limits) {
        return new ZabConfig(
                self, membership, timing, election, limits, features, counterMax, reconfiguration, newEnsembleId);
    }

    public ZabConfig withFeatures(int bits) {
        return new ZabConfig(
                self, membership, timing, election, window, bits, counterMax, reconfiguration, newEnsembleId);
    }

    public ZabConfig withCounterMax(long max) {
        return new ZabConfig(self, membership, timing, election, window, features, max, reconfiguration, newEnsembleId);
    }

    /** Returns a copy with a membership that may change. */
    public ZabConfig withReconfiguration(Reconfiguration changes) {
        return new ZabConfig(self, membership, timing, election, window, features, counterMax, changes, newEnsembleId);
    }

    /** Returns a copy with an identity for an ensemble that has none yet. The identity must be a random number. */
    public ZabConfig withNewEnsembleId(long id) {
        return new ZabConfig(self, membership, timing, election, window, features, counterMax, reconfiguration, id);
    }

    /** Returns a copy with a limit for silence that is shorter than the limit for acknowledgements. */
    public ZabConfig withSilenceLimit(int ticks) {
        return new ZabConfig(
                self,
                membership,
                new Timing(timing.tickNanos, timing.initLimitTicks, timing.syncLimitTicks, ticks),
                election,
                window,
                features,
                counterMax,
                reconfiguration,
                newEnsembleId);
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

package dev.baton.server.monitoring;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.stats.MemberStats;
import dev.baton.server.stats.MemberTimes;
import dev.baton.server.stats.Summary;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.Zxid;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts the messages that a member exchanges with other members, and measures the duration of each protocol step. */
final class MemberCounters {
    /**
     * Measures how long a voter takes to acknowledge a proposal. While the voter is behind, it samples one proposal at
     * a time and ignores the others.
     */
    private static final class AckMeter {
        private static final long NOTHING = 0;

        private final DurationSummary millis = new DurationSummary();
        private long acked = NOTHING;
        private long awaited = NOTHING;
        private long awaitedSinceNanos;

        void begin() {
            acked = NOTHING;
            awaited = NOTHING;
        }
    }

    private final DurationSummary electionMillis = new DurationSummary();
    private final DurationSummary unavailableMillis = new DurationSummary();
    private final DurationSummary leaderUnavailableMillis = new DurationSummary();
    private final DurationSummary followerSyncMillis = new DurationSummary();
    private final DurationSummary observerSyncMillis = new DurationSummary();
    private final DurationSummary proposalMillis = new DurationSummary();
    private final SortedMap<Long, AckMeter> ackMeters = new TreeMap<>();

    /** This member's current role, or null before the server has started. */
    private @Nullable PeerState role;

    private boolean available;
    private long unavailableSinceNanos;
    private long syncSinceNanos;
    private long proposedZxid;
    private long proposedNanos;
    private long roleSinceNanos;
    private long lookingCount;
    private long proposalReceivedCount;
    private long commitReceivedCount;

    /** Records this member's new role and phase. */
    void role(RoleChange next, long nowNanos) {
        if (role == null) {
            unavailableSinceNanos = nowNanos;
        }
        phase(next.phase(), next.role(), nowNanos);
        if (next.role() != role) {
            changeTo(next.role(), nowNanos);
        }
    }

    private void phase(ZabPhase phase, PeerState next, long nowNanos) {
        if (phase == ZabPhase.SYNCHRONIZATION) {
            syncSinceNanos = nowNanos;
        }
        boolean serves = phase == ZabPhase.BROADCAST;
        if (serves && !available) {
            long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - unavailableSinceNanos);
            unavailableMillis.record(millis);
            if (next == PeerState.LEADING) {
                leaderUnavailableMillis.record(millis);
            } else {
                (next == PeerState.FOLLOWING ? followerSyncMillis : observerSyncMillis)
                        .record(TimeUnit.NANOSECONDS.toMillis(nowNanos - syncSinceNanos));
            }
        } else if (!serves && available) {
            unavailableSinceNanos = nowNanos;
        }
        available = serves;
    }

    private void changeTo(PeerState next, long nowNanos) {
        if (next == PeerState.LOOKING) {
            lookingCount++;
        } else if (role == PeerState.LOOKING) {
            electionMillis.record(TimeUnit.NANOSECONDS.toMillis(nowNanos - roleSinceNanos));
        }
        role = next;
        roleSinceNanos = nowNanos;
        proposedZxid = AckMeter.NOTHING;
        ackMeters.values().forEach(AckMeter::begin);
    }

    /** Records that this leader has proposed a transaction. */
    void proposed(long zxid, long nowNanos) {
        proposedZxid = zxid;
        proposedNanos = nowNanos;
    }

    /** Records that a voter has everything up to {@code zxid} on disk. */
    void acknowledged(long voter, long zxid, long nowNanos) {
        AckMeter meter = ackMeters.computeIfAbsent(voter, id -> new AckMeter());
        if (Zxid.isStart(zxid)) {
            // The voter has just received the leader's history, so no ACK is outstanding.
            meter.acked = proposedZxid;
            meter.awaited = AckMeter.NOTHING;
            return;
        }
        if (zxid <= meter.acked || zxid > proposedZxid) {
            return;
        }
        meter.acked = zxid;
        if (meter.awaited == AckMeter.NOTHING) {
            meter.awaited = proposedZxid;
            meter.awaitedSinceNanos = proposedNanos;
        }
        if (zxid >= meter.awaited) {
            meter.millis.record(TimeUnit.NANOSECONDS.toMillis(nowNanos - meter.awaitedSinceNanos));
            meter.awaited = AckMeter.NOTHING;
        }
    }

    void received(PeerMessage message, long wallMillis) {
        switch (message.kind()) {
            case PROPOSAL -> {
                proposalReceivedCount++;
                byte[] entry = ((PeerMessage.Proposal) message).entry().bytes();
                proposalMillis.record(wallMillis - TxnHeader.timeMillisOf(entry));
            }
            case COMMIT, COMMIT_AND_ACTIVATE, INFORM, INFORM_AND_ACTIVATE -> commitReceivedCount++;
            default -> {
                // Other message types are not counted, since no dashboard shows them.
            }
        }
    }

    void resetDurations() {
        electionMillis.reset();
        unavailableMillis.reset();
        leaderUnavailableMillis.reset();
        followerSyncMillis.reset();
        observerSyncMillis.reset();
        proposalMillis.reset();
        ackMeters.values().forEach(meter -> meter.millis.reset());
    }

    MemberStats view(ZabStatus status, EnsembleConfig config, long nowNanos) {
        return new MemberStats(
                config.voters().size(),
                status.countLearners(
                        learner -> learner.serving() && !learner.observer() && !config.isVoter(learner.id())),
                status.countLearners(learner -> learner.serving() && learner.observer()),
                status.pendingSyncCount(),
                role == PeerState.LEADING ? TimeUnit.NANOSECONDS.toMillis(nowNanos - roleSinceNanos) : 0,
                lookingCount,
                status.snapshotSyncCount(),
                status.logSyncCount(),
                proposalReceivedCount,
                commitReceivedCount,
                times());
    }

    /** Returns the measured durations of this member's protocol steps. */
    MemberTimes times() {
        SortedMap<Long, Summary> acks = new TreeMap<>();
        ackMeters.forEach((voter, meter) -> acks.put(voter, meter.millis.view()));
        return new MemberTimes(
                electionMillis.view(),
                unavailableMillis.view(),
                leaderUnavailableMillis.view(),
                followerSyncMillis.view(),
                observerSyncMillis.view(),
                proposalMillis.view(),
                acks);
    }
}

package dev.baton.server.zab;

import dev.baton.data.AclId;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between members. {@link Election} uses election connections. All other messages use the one stream between
 * a leader and a learner, in order. The package {@code server.zab.wire} encodes them.
 *
 * @protocol quorum-wire.md#4-quorum-stream-quorumpacket
 */
public sealed interface PeerMessage {
    /** The kinds of message, one per implementation, for use in switch statements. */
    enum Kind {
        ELECTION,
        LEARNER_INFO,
        LEADER_INFO,
        ACK_EPOCH,
        DIFF,
        TRUNC,
        SNAP,
        NEW_LEADER,
        UP_TO_DATE,
        PROPOSAL,
        ACK,
        COMMIT,
        COMMIT_AND_ACTIVATE,
        INFORM,
        INFORM_AND_ACTIVATE,
        PING,
        PONG,
        REQUEST,
        SYNC,
        REVALIDATE,
        REVALIDATED,
        PROGRESS,
        SIDE
    }

    /** Returns the type of this message. */
    Kind kind();

    /** A vote, sent on an election connection. */
    record Election(Notification notification) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.ELECTION;
        }
    }

    /**
     * Learner to leader: the first message, with the learner's ID and the highest epoch that it has accepted.
     *
     * @param zxid the start of the highest accepted epoch
     * @param protocolVersion {@link #PROTOCOL_VERSION} for every supported peer
     * @param configVersion the version of the last committed configuration
     * @param peerVersion the learner's {@link PeerVersion}
     * @param ensemble the ensemble that the learner's history belongs to
     * @param flags what the learner requests: {@link #SNAPSHOT}, {@link #SAFETY_COPY}, or 0
     */
    record LearnerInfo(
            boolean observer,
            long zxid,
            long sid,
            int protocolVersion,
            long configVersion,
            int peerVersion,
            EnsembleId ensemble,
            int flags)
            implements PeerMessage {
        /** The only supported version of the handshake. */
        public static final int PROTOCOL_VERSION = 0x10000;

        /** Requests a snapshot, whatever the leader would choose, for example because a truncation was impossible. */
        public static final int SNAPSHOT = 1;

        /** Requests a {@link SafetyCopy}. The sender does not want to follow. */
        public static final int SAFETY_COPY = 2;

        /** Creates a message without an ensemble identity, for a learner that has none. */
        public LearnerInfo(
                boolean observer, long zxid, long sid, int protocolVersion, long configVersion, int peerVersion) {
            this(observer, zxid, sid, protocolVersion, configVersion, peerVersion, EnsembleId.NONE, 0);
        }

        boolean requests(int flag) {
            return (flags & flag) != 0;
        }

        public long acceptedEpoch() {
            return Zxid.epoch(zxid);
        }

        @Override
        public Kind kind() {
            return Kind.LEARNER_INFO;
        }
    }

    /**
     * Leader to learner: the proposed epoch. The leader resends this message to a serving learner once a quorum has the
     * ensemble identity on disk.
     *
     * @param zxid the start of the epoch
     * @param ensemble the ensemble that the leader's history belongs to
     * @param activeConfig the last configuration that the leader knows to be committed, or empty. Apache ZooKeeper does
     *     not send it
     */
    record LeaderInfo(long zxid, int protocolVersion, int peerVersion, EnsembleId ensemble, String activeConfig)
            implements PeerMessage {
        /** Creates a message without a configuration. */
        public LeaderInfo(long zxid, int protocolVersion, int peerVersion, EnsembleId ensemble) {
            this(zxid, protocolVersion, peerVersion, ensemble, "");
        }

        /** Creates a message without an ensemble identity, for a leader that has none. */
        public LeaderInfo(long zxid, int protocolVersion, int peerVersion) {
            this(zxid, protocolVersion, peerVersion, EnsembleId.NONE);
        }

        public long epoch() {
            return Zxid.epoch(zxid);
        }

        @Override
        public Kind kind() {
            return Kind.LEADER_INFO;
        }
    }

    /**
     * Learner to leader: the learner has accepted the epoch and persisted it.
     *
     * @param currentEpoch the epoch of the learner's history, or {@link #NOT_A_PROMISE} if the learner had already
     *     accepted the proposed epoch
     * @param lastZxid the last zxid in that history
     */
    record AckEpoch(int currentEpoch, long lastZxid) implements PeerMessage {
        /**
         * The {@code currentEpoch} sent by a learner that had already accepted the proposed epoch, perhaps from another
         * leader. The leader must not count such a reply toward its quorum.
         */
        public static final int NOT_A_PROMISE = -1;

        public boolean isPromise() {
            return currentEpoch != NOT_A_PROMISE;
        }

        @Override
        public Kind kind() {
            return Kind.ACK_EPOCH;
        }
    }

    /** Leader to learner: the learner's history is a prefix of the leader's. The missing entries follow. */
    record Diff(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.DIFF;
        }
    }

    /** Leader to learner: delete all entries after {@code zxid}. */
    record Trunc(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.TRUNC;
        }
    }

    /** Leader to learner: the state at {@code zxid} follows as a raw stream, without message framing. */
    record Snap(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.SNAP;
        }
    }

    /** Leader to learner: the initial history of the epoch in {@code zxid} has been sent completely. */
    record NewLeader(long zxid, String config) implements PeerMessage {
        public long epoch() {
            return Zxid.epoch(zxid);
        }

        @Override
        public Kind kind() {
            return Kind.NEW_LEADER;
        }
    }

    /** Leader to learner: a quorum has the leader's history, so the learner may serve clients. */
    record UpToDate() implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.UP_TO_DATE;
        }
    }

    /** Leader to learner: append this entry. */
    record Proposal(LogEntry entry) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.PROPOSAL;
        }
    }

    /**
     * Learner to leader: everything up to {@code zxid} is on the learner's disk. An ACK with the first zxid of an epoch
     * (counter 0) acknowledges NEWLEADER.
     */
    record Ack(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.ACK;
        }
    }

    /**
     * Leader to voter: everything up to {@code zxid} is committed. Some members need one COMMIT for each transaction.
     */
    record Commit(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.COMMIT;
        }
    }

    /**
     * A {@link Commit} of a new configuration, which also designates the leader. If that is a different member, the
     * learner leaves the current leader. Between Baton members, the message can designate a leader
     * without a new configuration.
     */
    record CommitAndActivate(long zxid, long designatedLeader) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.COMMIT_AND_ACTIVATE;
        }
    }

    /** Leader to observer: append this entry, which is committed. */
    record Inform(LogEntry entry) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.INFORM;
        }
    }

    /** An {@link Inform} whose entry is a new configuration. */
    record InformAndActivate(long designatedLeader, LogEntry entry) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.INFORM_AND_ACTIVATE;
        }
    }

    /** Leader to learner: a heartbeat. The learner answers each ping with one {@link Pong}, in order. */
    record Ping(long zxid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.PING;
        }
    }

    /** Learner to leader: the reply to a ping, with the sessions that were active since the last one. */
    record Pong(long zxid, List<SessionTouch> touched) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.PONG;
        }
    }

    /**
     * Learner to leader: a forwarded client request.
     *
     * @param body the request record as the client sent it
     * @param identities the authenticated identities of the client. Null for a request without a client connection, as
     *     in Apache ZooKeeper
     */
    record Request(
            long sessionId,
            int cxid,
            int opCode,
            byte[] body,
            @Nullable List<AclId> identities) implements PeerMessage {
        private static final int SYNC_OP = 9;

        /** Returns whether this request is a sync, which is answered with a {@link Sync} instead of a transaction. */
        public boolean isSync() {
            return opCode == SYNC_OP;
        }

        @Override
        public Kind kind() {
            return Kind.REQUEST;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Request that
                    && sessionId == that.sessionId
                    && cxid == that.cxid
                    && opCode == that.opCode
                    && Arrays.equals(body, that.body)
                    && java.util.Objects.equals(identities, that.identities);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(sessionId) * 31 + cxid;
        }

        @Override
        public String toString() {
            return "Request[session=0x" + Long.toHexString(sessionId) + ", cxid=" + cxid + ", op=" + opCode + "]";
        }
    }

    /**
     * Leader to learner: the reply to the learner's oldest pending sync. The learner first applies everything that
     * precedes it in the stream.
     */
    record Sync() implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.SYNC;
        }
    }

    /** Learner to leader: a client has connected to the learner with this session. */
    record Revalidate(long sessionId, int timeoutMillis) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.REVALIDATE;
        }
    }

    /** Leader to learner: whether the session is alive. If so, this learner is now its owner. */
    record Revalidated(long sessionId, boolean valid) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.REVALIDATED;
        }
    }

    /** Learner to leader, only in Baton: the learner is still receiving or loading entries. */
    record Progress() implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.PROGRESS;
        }
    }

    /**
     * Both directions, only in Baton: bytes from one server to another, which the ZAB core
     * carries but does not interpret.
     */
    record Side(byte[] payload) implements PeerMessage {
        @Override
        public Kind kind() {
            return Kind.SIDE;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Side that && Arrays.equals(payload, that.payload);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(payload);
        }

        @Override
        public String toString() {
            return "Side[bytes=" + payload.length + "]";
        }
    }
}

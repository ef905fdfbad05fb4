package dev.baton.server.statemachine;

import dev.baton.server.zab.Severity;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.sync.SyncPlan;
import dev.baton.wire.op.OpCode;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a server: one method for each event that is worth a log line or a metric. The log and the
 * metrics implement this interface, and each of them only the methods that it needs.
 *
 * <p>The server calls a listener on its event loop, after the outputs of the turn that caused the event. A listener must
 * not block and must not throw.
 */
public interface ServerEvents {
    /** A client has opened a session on this member. */
    default void sessionOpened(long sessionId, int timeoutMillis, ClientChannel channel) {}

    /** A client has resumed its session on this member. */
    default void sessionResumed(long sessionId, int timeoutMillis, ClientChannel channel) {}

    /** The ensemble has taken over a session that only this member knew. */
    default void sessionUpgraded(long sessionId, int timeoutMillis) {}

    /**
     * A session has ended.
     *
     * @param expired whether the server ended the session
     * @param zxid of the transaction that ended the session; for a local session, the last zxid of the tree
     * @param channel the connection of the client to this member, or null
     */
    default void sessionEnded(
            long sessionId, boolean expired, int ephemeralCount, long zxid, @Nullable ClientChannel channel) {}

    /**
     * This member has refused to resume a session.
     *
     * @param known whether the session exists, so that the password was wrong
     */
    default void resumeRefused(long sessionId, boolean known, ClientChannel channel) {}

    default void snapshotBegun(long zxid) {}

    /** @param ok whether the snapshot is on the disk */
    default void snapshotEnded(long zxid, boolean ok) {}

    /**
     * The server has cancelled a snapshot, because clients changed more data meanwhile than it may keep in memory.
     *
     * @param receiver the disk or a member
     */
    default void snapshotOvertaken(long zxid, String receiver) {}

    /** The server has deleted containers and TTL nodes. */
    default void reaped(int nodeCount) {}

    /**
     * A change exceeds a quota.
     *
     * @param quotaPath the root of the subtree with the quota
     * @param refused whether the server refused the change
     */
    default void quotaExceeded(String quotaPath, boolean refused) {}

    /**
     * The role or the phase of this member has changed.
     *
     * @param leader number of the leader, negative if there is none
     */
    default void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {}

    /**
     * This member begins to answer the requests of clients.
     *
     * @param leader number of the leader, negative if there is none
     * @param zxid the last transaction in the tree
     */
    default void serving(ServerView.Mode mode, long leader, long zxid) {}

    /**
     * This member led, and an operator has moved the leadership to another member. {@link #serving} follows when this
     * member serves clients again.
     *
     * @param problem why the other member has not taken over; null if it has
     */
    default void leaderMoveEnded(long to, @Nullable String problem) {}

    /** The digest of this member's tree differs from the one that the leader calculated for this transaction. */
    default void digestMismatch(long zxid, long expected, long actual) {}

    /**
     * The voters that a leader can count on.
     *
     * @param spare how many of them may fail, whichever they are; at most 4
     */
    record Quorum(int present, int voters, int spare) {}

    /**
     * How a leader has brought a member up to date.
     *
     * @param missingCount transactions that the member lacked
     */
    record Synchronisation(SyncPlan.Action action, long missingCount, long millis) {}

    /**
     * This member cannot count on another one any more: on one that it serves as the leader, or on its leader.
     *
     * @param address host and port of the member for learners
     * @param reason why, in a few words
     * @param quorum the remaining voters; null if this member does not lead
     */
    default void memberLost(long member, String address, String reason, @Nullable Quorum quorum) {}

    /**
     * This member can count on another one again.
     *
     * @param lostMillis time since {@link #memberLost}
     * @param synchronisation null if the member lacked nothing because it was only silent
     * @param quorum all present voters; null if this member does not lead
     */
    default void memberReturned(
            long member,
            String address,
            long lostMillis,
            @Nullable Synchronisation synchronisation,
            @Nullable Quorum quorum) {}

    /**
     * The situation of a member that has no leader.
     *
     * @param reachable the other members that it reaches
     * @param unreachable the reason for each of the others, in a few words
     * @param quorum whether it and the reachable members are a quorum
     * @param millis time since it served, or since its start
     * @param starting whether it has never served
     * @param readOnly whether clients may read from it meanwhile, if they accept that
     */
    record NoLeader(
            SortedSet<Long> reachable,
            SortedMap<Long, String> unreachable,
            boolean quorum,
            long millis,
            boolean starting,
            boolean readOnly) {}

    /** This member has had no leader for some time. The event repeats each minute while that lasts. */
    default void noLeader(NoLeader state) {}

    /**
     * A write that took at least a second, with the milliseconds in each stage.
     *
     * @param path the znode; for a multi, that of the first operation
     * @param queueMillis from the arrival until it was proposed or sent to the leader
     * @param leaderMillis until this member had the transaction in its log; 0 on the leader
     * @param logMillis until the disk of this member had it
     * @param quorumMillis until a quorum had it and this member applied it
     * @param behind on the leader: members that have not acknowledged the last transactions
     */
    record SlowWrite(
            OpCode op,
            String path,
            long sessionId,
            long totalMillis,
            long queueMillis,
            long leaderMillis,
            long logMillis,
            long quorumMillis,
            List<Long> behind) {}

    /** A client of this member has waited long for the reply to a write. */
    default void slowWrite(SlowWrite write) {}

    /** The disk with the transaction log does not answer. {@link #slowSync} follows when it does. */
    default void storageStalled(long millis) {}

    /**
     * The disk took long to sync the transaction log.
     *
     * @param count slow syncs since the start
     */
    default void slowSync(String directory, long millis, long count) {}

    /**
     * A disk has little free space left, or has enough again.
     *
     * @param low whether there is little space
     * @param fullInSeconds when there will be none if it shrinks as in the last hour; negative if it does not shrink
     */
    default void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {}

    /** The own certificate for TLS expires soon, or has expired if {@code days} is negative. */
    default void certificateExpires(String file, long days) {}

    /**
     * Two servers seem to use the same number: they replace each other's connections.
     *
     * @param address from which one of them has connected
     */
    default void duplicateMember(long member, String address) {}

    /**
     * A write of a client, for the audit log. It contains neither data nor passwords.
     *
     * @param users identities of the client, separated by commas
     * @param znodeType mode of a new znode, for example {@code persistent}; empty for other operations
     * @param acl new ACL, or empty
     * @param ok whether the server has carried it out
     */
    record AuditedWrite(
            long sessionId,
            String users,
            String address,
            String operation,
            String path,
            String znodeType,
            String acl,
            boolean ok) {}

    /**
     * A client of this member has written, or was refused. The server reports this only after
     * {@link ServerOutbox#audit()}.
     */
    default void writeAudited(AuditedWrite write) {}

    /**
     * A client of this member could not prove an identity, or lacks one that the operator requires.
     *
     * @param sessionId 0 if the client has no session yet
     * @param scheme the scheme of the failed proof; for a missing identity, the required schemes with commas between them
     * @param user the user that the client claims to be; empty if unknown
     */
    default void authenticationFailed(long sessionId, ClientChannel channel, String scheme, String user) {}

    /**
     * An operator has sent a command that changes something, or was not allowed to send a command.
     *
     * @param user the operator's name, or empty
     * @param parameters of the command, for example {@code percentage=50}
     * @param ok whether the server has carried it out
     */
    record OperatorCommand(String user, String address, String command, String parameters, boolean ok) {}

    /** An operator has sent a command. */
    default void operatorCommand(OperatorCommand command) {}

    /** A defect of this server has made a client's request fail. The server refused it, and has not changed its state. */
    default void requestFailed(long sessionId, RuntimeException cause) {}

    /** Something unusual has happened in the protocol between members. */
    default void ensembleProblem(Severity severity, String text) {}
}

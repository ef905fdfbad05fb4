package dev.baton.server.monitoring;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.sync.SyncPlan;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.wire.op.OpCode;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A listener for server events, with one method for each event that is worth a log line or a metric. Logging and
 * metrics both implement this interface, overriding only the methods that they need.
 *
 * <p>The server calls a listener on its event loop, after the outputs of the turn that caused the event. A listener
 * must not block and must not throw.
 */
public interface ServerEvents {
    /** The length at which {@link #shortened} cuts a path. */
    int PATH_CHARS_MAX = 1_024;

    /** Truncates a long path for an event, which is logged and may be kept in memory. */
    static String shortened(String path) {
        return path.length() <= PATH_CHARS_MAX ? path : path.substring(0, PATH_CHARS_MAX) + "...";
    }

    /** A client has opened a session on this member. */
    default void sessionOpened(long sessionId, int timeoutMillis, RemoteClient client) {}

    /** A client has resumed its session on this member. */
    default void sessionResumed(long sessionId, int timeoutMillis, RemoteClient client) {}

    /** A local session has been upgraded to a global one. */
    default void sessionUpgraded(long sessionId, int timeoutMillis) {}

    /**
     * A session has been closed or has expired.
     *
     * @param expired whether the server expired the session
     * @param zxid the transaction that closed the session; for a local session, the last zxid of the tree
     * @param client the client's last address; {@code via-member-N} if only member N knows it, or {@code unknown} if the
     *     client has not connected since the last election
     */
    default void sessionEnded(long sessionId, boolean expired, int ephemeralCount, long zxid, String client) {}

    /**
     * This member has refused to resume a session.
     *
     * @param known whether the session exists, in which case the password was wrong
     */
    default void resumeRefused(long sessionId, boolean known, RemoteClient client) {}

    default void snapshotBegun(long zxid) {}

    /**
     * A snapshot has completed or failed.
     *
     * @param ok whether the snapshot was written to disk
     */
    default void snapshotEnded(long zxid, boolean ok) {}

    /**
     * The server has cancelled a snapshot, because clients modified more data while it was running than it can retain in
     * memory.
     *
     * @param receiver the destination of the snapshot: the disk or a member
     */
    default void snapshotOvertaken(long zxid, String receiver) {}

    /** The server has deleted empty containers and expired TTL nodes. */
    default void reaped(int nodeCount) {}

    /**
     * A change exceeds a quota.
     *
     * @param quotaPath the root of the subtree with the quota
     * @param refused whether the server refused the change
     */
    default void quotaExceeded(String quotaPath, boolean refused) {}

    /**
     * This member's role or phase has changed.
     *
     * @param leader the leader's server ID, or negative if there is none
     */
    default void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {}

    /**
     * This member has started serving clients.
     *
     * @param leader the leader's server ID, or negative if there is none
     * @param zxid the last transaction in the tree
     */
    default void serving(ServerMode mode, long leader, long zxid) {}

    /**
     * An operator's request to transfer leadership away from this member has succeeded or failed. {@link #serving}
     * follows when this member serves clients again.
     *
     * @param problem why the other member did not take over, or null if it did
     */
    default void leaderMoveEnded(long to, @Nullable String problem) {}

    /** The digest of this member's tree differs from the one that the leader calculated for this transaction. */
    default void digestMismatch(long zxid, long expected, long actual) {}

    /**
     * The voters that are available to a leader.
     *
     * @param spare how many arbitrary failures among them the quorum can tolerate; at most 4
     */
    record Quorum(int present, int voters, int spare) {}

    /**
     * How a leader has brought a member up to date.
     *
     * @param missingCount the number of transactions that the member was missing
     */
    record Synchronization(SyncPlan.Action action, long missingCount, long millis) {}

    /**
     * This member has lost contact with one of its learners or with its leader.
     *
     * @param address the other member's host and quorum port
     * @param reason a short description of the cause
     * @param quorum the remaining voters, or null if this member is not the leader
     */
    default void memberLost(long member, String address, String reason, @Nullable Quorum quorum) {}

    /**
     * A lost member is available again.
     *
     * @param lostMillis the time since {@link #memberLost}
     * @param synchronization how it caught up, or null if it was only silent and missed nothing
     * @param quorum the available voters, or null if this member is not the leader
     */
    default void memberReturned(
            long member,
            String address,
            long lostMillis,
            @Nullable Synchronization synchronization,
            @Nullable Quorum quorum) {}

    /** A member that is joining this leader for the first time is taking a while to synchronize. */
    default void memberJoining(long member, String address) {}

    /** A member previously reported by {@link #memberJoining} is now serving. */
    default void memberJoined(long member, String address) {}

    /**
     * The situation of a member that has no leader.
     *
     * @param reachable the other members that it can reach
     * @param unreachable a short reason and the address for each member that it cannot reach, and for this member
     *     if it was elected and the others do not reach it
     * @param quorum whether it and the reachable members form a quorum
     * @param millis the time since it last served, or since startup
     * @param starting whether it has never served
     * @param readOnly whether read-only clients may read from it in the meantime
     */
    record NoLeader(
            SortedSet<Long> reachable,
            SortedMap<Long, String> unreachable,
            boolean quorum,
            long millis,
            boolean starting,
            boolean readOnly) {
        private static final long STARTUP_MILLIS_MAX = 30_000;

        /** Returns whether this member started so recently that the others are probably still starting. */
        public boolean isStartup() {
            return starting && millis < STARTUP_MILLIS_MAX;
        }
    }

    /** This member has had no leader for some time. The event repeats every minute until it has one. */
    default void noLeader(NoLeader state) {}

    /**
     * A write that took at least a second, with the time spent in each stage in milliseconds.
     *
     * @param path the znode's path; for a multi, that of the first operation
     * @param queueMillis the time from arrival until the write was proposed or forwarded to the leader
     * @param leaderMillis the further time until the transaction was in this member's log; 0 on the leader
     * @param logMillis the further time until it was on this member's disk
     * @param quorumMillis the further time until a quorum had it and this member applied it
     * @param behind on the leader, the members that have not acknowledged the latest transactions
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

    /** A write from one of this member's clients was slow. */
    default void slowWrite(SlowWrite write) {}

    /** The transaction log's disk is not responding. {@link #slowSync} follows once it responds again. */
    default void storageStalled(long millis) {}

    /**
     * An fsync of the transaction log was slow.
     *
     * @param count the number of slow fsyncs since startup
     */
    default void slowSync(String directory, long millis, long count) {}

    /**
     * A disk is low on free space, or has enough again.
     *
     * @param low whether space is low
     * @param fullInSeconds the time until the disk is full at the rate of the last hour, or negative if free space is
     *     not shrinking
     */
    default void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {}

    /** This server's TLS certificate expires soon, or has expired if {@code days} is negative. */
    default void certificateExpires(String file, long days) {}

    /**
     * Two servers appear to use the same ID, which may be this member's own. Repeated once a minute.
     *
     * @param address the address that one of them connected from
     */
    default void duplicateMember(long member, String address) {}

    /**
     * A client's write, for the audit log. It contains neither data nor passwords.
     *
     * @param users the client's identities, separated by commas
     * @param znodeType the mode of a new znode, for example {@code persistent}; empty for other operations
     * @param acl the new ACL, or empty
     * @param ok whether the write succeeded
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
     * A write from one of this member's clients has succeeded or failed. Reported only after
     * {@code ServerOutbox.audit()}.
     */
    default void writeAudited(AuditedWrite write) {}

    /**
     * A client of this member failed to authenticate, or lacks an identity that the operator requires.
     *
     * @param sessionId the session ID, or 0 if the client has no session yet
     * @param scheme the scheme that failed; for a missing identity, the required schemes, separated by commas
     * @param user the user that the client claims to be, or empty if unknown
     */
    default void authenticationFailed(long sessionId, RemoteClient client, String scheme, String user) {}

    /**
     * An operator command that changed state or was denied.
     *
     * @param user the operator's name, or empty
     * @param parameters the command's parameters, for example {@code percentage=50}
     * @param ok whether the command was executed
     */
    record OperatorCommand(String user, String address, String command, String parameters, boolean ok) {}

    /** A peer has relayed an operator's command. Reply with {@code Server.sendAdminMessage}. */
    default void adminCall(long peer, SideMessage.AdminCall call) {}

    /** A peer has replied to a command that this member relayed. */
    default void adminReply(long peer, SideMessage.AdminReply reply) {}

    /** An operator has sent a command. */
    default void operatorCommand(OperatorCommand command) {}

    /**
     * A client has reached a limit that protects the server. The server has refused a request or closed a connection.
     *
     * @param client the client, or null if the request may have come from another member
     * @param problem what the server did, why, and how to avoid it; it can contain text that the client chose
     */
    default void limitReached(long sessionId, @Nullable RemoteClient client, String problem) {}

    /**
     * The data is close to a limit that depends on the heap, or beyond it.
     *
     * @param advice which heap the data needs, and what the current one allows
     */
    default void heapTooSmall(String advice) {}

    /** A client's request failed with an internal error. The server rejected it without changing its state. */
    default void requestFailed(long sessionId, RuntimeException cause) {}

    /** Something unusual has happened in the quorum protocol. */
    default void ensembleProblem(Severity severity, String text) {}
}

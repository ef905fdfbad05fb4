package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.LostReason;
import org.jspecify.annotations.Nullable;

/**
 * The requests, queries and reports that a {@link ContentionMachine} issues. All names refer to children of one parent.
 *
 * <p>The driver sends the requests in order, over one session. It answers each request once, with the same ticket,
 * through either the method named in its description or {@link ContentionMachine#failed}. Calls to the state machine
 * never overlap.
 */
public interface ContentionCommands {
    /** The reason why a participant gave up without being admitted. */
    enum NotAdmittedReason {
        /** Another participant is ahead, and this one was asked not to wait. */
        BUSY,
        /** The timeout has expired. */
        TIMEOUT,
        /** The recipe no longer wants the lock, permit or leadership. */
        CANCELLED,
        /** The client was closed. */
        CLOSED,
        /** The server rejected a request. */
        REFUSED,
        /** The znode to be replaced in a lock downgrade no longer exists. */
        REPLACED_NODE_GONE
    }

    /**
     * Creates an ephemeral child; the reply is {@link ContentionMachine#created}. The driver must not retry the request
     * on its own.
     *
     * @param prefix the name prefix, to which the server appends a sequence number; the full name if {@code replaced}
     *     is given
     * @param replaced a child that must exist, checked in the same transaction; null to join at the back
     */
    void create(int ticket, String prefix, @Nullable String replaced);

    /**
     * Creates the parent and its missing parents, or arranges for the next {@link #create} to do so; the reply is
     * {@link ContentionMachine#done}.
     */
    void createParents(int ticket);

    /** Reports the name of the participant's znode, which is valid until the next {@link #create}. */
    void joined(String name);

    /** Returns whether the client has so many participants under the parent that they rarely need a new listing. */
    boolean isCrowded();

    /**
     * Lists the children; the reply is {@link ContentionMachine#listed}. Without a sync, the reply may be an excerpt of
     * what the client already knows, as long as that cannot lead to a wrong admission.
     *
     * @param sync whether a sync must come first, so that the list shows all earlier transactions
     */
    void list(int ticket, boolean sync);

    /**
     * Reads a child, and watches it if it exists. The reply is {@link ContentionMachine#nodeSeen} or
     * {@link ContentionMachine#nodeGone}. The watch event carries the same ticket.
     *
     * @param sync as in {@link #list}
     */
    void watchNode(int ticket, String name, boolean sync);

    /** Lists the children like {@link #list} without a sync, and watches them. The watch event has the same ticket. */
    void watchChildren(int ticket);

    /** Deletes a child regardless of its version; the reply is {@link ContentionMachine#done}. */
    void delete(int ticket, String name);

    /**
     * Schedules {@link ContentionMachine#backoffElapsed} after a backoff that grows with the attempt number,
     * counted from 1.
     */
    void pause(int ticket, int attempt);

    /** Returns whether enough of a session's lease remains for a holder to start or resume its work. */
    boolean hasSufficientLease(long session);

    /** Reports the admission, at most once, with the name, creation zxid and session of the participant's znode. */
    void admitted(String name, long czxid, long owner);

    /** Reports that the participant cannot prove that it holds its znode, and is about to verify it. */
    void suspended();

    /** Reports that the participant has re-read its znode and found it unchanged. */
    void resumed();

    /**
     * Reports, at most once, that the participant has lost its znode: after {@link #admitted}, or while only the lease
     * delayed that call.
     */
    void lost(LostReason reason);

    /** Reports, at most once, that another client has asked the participant to release its znode. */
    void revocationRequested();

    /**
     * Reports that the participant gave up: at most once, and never after {@link #admitted}. Its znode may be deleted
     * afterwards.
     */
    void gaveUp(NotAdmittedReason reason);

    /**
     * Reports that the znode is deleted or will disappear with its session, or that the server rejects its deletion.
     * This is the last call.
     */
    void finished();
}

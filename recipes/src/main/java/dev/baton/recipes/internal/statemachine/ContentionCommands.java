package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.LostReason;
import org.jspecify.annotations.Nullable;

/**
 * The requests and reports of a {@link ContentionMachine}. Names are those of children of one parent.
 *
 * <p>The driver sends the requests in order, over one session. It answers each request once, with the same ticket, by
 * the method that the request names or by {@link ContentionMachine#failed}. It calls the machine only after the present
 * call of the machine has returned.
 */
public interface ContentionCommands {
    /** The reason why a participation ended without an admission. */
    enum NotAdmittedReason {
        /** Another participant was there first, and this one does not wait. */
        BUSY,
        /** The timeout has passed. */
        TIMEOUT,
        /** The recipe no longer needs the admission. */
        CANCELLED,
        /** The client was closed. */
        CLOSED,
        /** The server rejects a request. */
        REFUSED,
        /** The node that the own one should replace does not exist. */
        REPLACED_NODE_GONE,
        /** The session does not own the existing node. */
        NOT_OURS
    }

    /**
     * Creates an ephemeral child; the reply is {@link ContentionMachine#created}. The driver must not repeat the
     * request by itself.
     *
     * @param prefix the beginning of the name, which the server completes with a number; the whole name if
     *     {@code replaced} is given
     * @param replaced the child that must exist at the creation, in one transaction; null for a new place
     */
    void create(int ticket, String prefix, @Nullable String replaced);

    /** Creates the parent and its missing parents; the reply is {@link ContentionMachine#done}. */
    void createParents(int ticket);

    /**
     * Lists the children; the reply is {@link ContentionMachine#listed}.
     *
     * @param sync whether a sync must come first, so that the list shows all earlier transactions
     */
    void list(int ticket, boolean sync);

    /** Lists the children without the server, if the driver knows all participants before the own node. */
    void listLocally(int ticket);

    /**
     * Reads a child, and watches it if it exists. The reply is {@link ContentionMachine#nodeSeen} or
     * {@link ContentionMachine#nodeGone}. The later event has the same ticket.
     *
     * @param sync as in {@link #list}
     */
    void watchNode(int ticket, String name, boolean sync);

    /** Does the same as {@link #list} without a sync, and watches the children. The event has the same ticket. */
    void watchChildren(int ticket);

    /** Deletes a child, in any version; the reply is {@link ContentionMachine#done}. */
    void delete(int ticket, String name);

    /** Asks for {@link ContentionMachine#pauseOver} after a pause that grows with each attempt, counted from 1. */
    void pause(int ticket, int attempt);

    /** Reports the admission, at most once, with the own node, its creation zxid and its session. */
    void admitted(String name, long czxid, long owner);

    /** Reports that the participant cannot prove that it holds its node, and checks it. */
    void suspended();

    /** Reports that the participant has read its node again, which is unchanged. */
    void resumed();

    /** Reports that the participant has lost its node: at most once, and only after {@link #admitted}. */
    void lost(LostReason reason);

    /** Reports, at most once, that another client asks the participant to release its node. */
    void revocationRequested();

    /**
     * Reports the end without an admission: at most once, and never after {@link #admitted}. The deletion of the node
     * can follow.
     */
    void gaveUp(NotAdmittedReason reason);

    /**
     * Reports that the node is deleted or ends with its session, or that the server rejects its deletion. No call
     * follows.
     */
    void finished();
}

package dev.baton.server.session;

import org.jspecify.annotations.Nullable;

/**
 * A live session.
 *
 * @param <C> the type of the connection to the session's client
 */
public final class Session<C> {
    /**
     * The owner ID of a session whose client has not connected to any member since this one became the leader. It is
     * negative, so it cannot be a server ID.
     */
    public static final long NO_OWNER = -1;

    private final long id;
    private int timeoutMillis;
    private @Nullable C connection;
    private @Nullable String lastClient;
    private boolean closing;
    private boolean local;
    private long owner = NO_OWNER;
    private int moveCount;

    /** The time of the last message from the client. The session moves to a later expiry bucket only lazily. */
    long heardNanos;

    /** Whether this session is included in the next activity report to the leader. */
    boolean touched;

    /** The expiry bucket that holds this session. Entries for it in other buckets are stale. */
    long bucketNanos;

    Session(long id, int timeoutMillis, boolean local, long heardNanos) {
        this.id = id;
        this.timeoutMillis = timeoutMillis;
        this.local = local;
        this.heardNanos = heardNanos;
    }

    public long id() {
        return id;
    }

    /** Returns the session timeout negotiated by the most recent connection. */
    public int timeoutMillis() {
        return timeoutMillis;
    }

    /** Returns the session's current connection, or null if there is none. */
    public @Nullable C connection() {
        return connection;
    }

    public void attach(C owner) {
        connection = owner;
    }

    /** Returns the address of the session's latest connection to this member, or null if it has had none. */
    public @Nullable String lastClient() {
        return lastClient;
    }

    public void setLastClient(String address) {
        lastClient = address;
    }

    public void detach() {
        connection = null;
    }

    /** Returns whether the session is being closed, in which case it accepts no more requests. */
    public boolean closing() {
        return closing;
    }

    public void markClosing() {
        closing = true;
    }

    /**
     * Returns whether only this member knows the session. A local session is created and closed without transactions,
     * and owns no ephemeral znodes.
     */
    public boolean local() {
        return local;
    }

    /** Returns the member that last heard from the session's client, or {@link #NO_OWNER}. */
    public long owner() {
        return owner;
    }

    public void setOwner(long member) {
        if (owner != NO_OWNER && owner != member) {
            moveCount++;
        }
        owner = member;
    }

    /** Returns how many times the session has moved from one member to another. */
    public int moveCount() {
        return moveCount;
    }

    void upgradeToGlobal() {
        local = false;
    }

    void renegotiate(int millis) {
        timeoutMillis = millis;
    }
}

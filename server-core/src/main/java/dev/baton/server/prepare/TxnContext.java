package dev.baton.server.prepare;

import dev.baton.server.auth.Identities;

/**
 * The origin of a transaction, and its position in the total order.
 *
 * @param sessionId the session, or 0 for the server itself
 * @param local whether the session is local to one member, and so cannot own znodes
 * @param cxid the number that the client's server uses to match the transaction to its request; 0 if the server
 *     initiated the transaction
 * @param wallMillis the timestamp for znode stats
 * @param who the identities for permission checks
 */
public record TxnContext(long sessionId, boolean local, int cxid, long zxid, long wallMillis, Identities who) {
    /** Creates a context for a global session, or for the server itself. */
    public TxnContext(long sessionId, int cxid, long zxid, long wallMillis, Identities who) {
        this(sessionId, false, cxid, zxid, wallMillis, who);
    }

    /** Returns a copy for a local session. */
    public TxnContext ofLocalSession() {
        return new TxnContext(sessionId, true, cxid, zxid, wallMillis, who);
    }
}

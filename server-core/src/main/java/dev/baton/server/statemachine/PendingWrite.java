package dev.baton.server.statemachine;

import dev.baton.server.prepare.PreparedTxn;
import org.jspecify.annotations.Nullable;

/**
 * A write that this server has proposed or forwarded to the leader, and has not applied yet.
 *
 * @param cxid the cxid in its transaction header
 * @param zxid on a leader, the zxid of its transaction; on a learner, the last zxid in the log when the write was sent,
 *     which its transaction's zxid must exceed
 * @param bytes its share of the {@link Proposer}'s capacity
 * @param prepared the transaction, if this server prepared it
 * @param connection the client waiting for the reply, which may have disconnected, or null if none is waiting here
 * @param request the request to reply to; null for session creation, and if no local client made the request
 */
record PendingWrite(
        long sessionId,
        int cxid,
        long zxid,
        long bytes,
        @Nullable PreparedTxn prepared,
        @Nullable ClientConnection connection,
        @Nullable QueuedRequest request) {}

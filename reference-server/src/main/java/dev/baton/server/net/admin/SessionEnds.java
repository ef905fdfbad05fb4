package dev.baton.server.net.admin;

import dev.baton.server.statemachine.ClientChannel;
import dev.baton.server.statemachine.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ends sessions for operators: {@code expire_session}. The event loop uses this class. The answer waits until the session
 * has ended.
 */
public final class SessionEnds implements ServerEvents {
    private final Map<Long, CompletableFuture<Boolean>> waiting = new HashMap<>();

    /** Ends the session in the parameter {@code id}, as if its client had been silent for too long. */
    static CompletableFuture<JsonObject> expire(AdminContext context) {
        context.requireServing();
        long id = sessionId(context.parameter("id"));
        ServerView.EnsembleStats ensemble = context.view().ensemble();
        if (ensemble.mode() != ServerView.Mode.LEADER && ensemble.mode() != ServerView.Mode.STANDALONE) {
            throw AdminException.unavailable(
                    "Only the leader expires sessions. The leader is member " + ensemble.leader() + ".");
        }
        boolean known =
                context.view().sessions().stream().anyMatch(b -> b.sessionIds().contains(id));
        CompletableFuture<Boolean> ended =
                known ? context.info().sessionEnds().end(id, context.info()) : CompletableFuture.completedFuture(false);
        return ended.thenApply(expired ->
                new JsonObject().with("session_id", TextFormat.hex(id)).with("expired", expired));
    }

    private CompletableFuture<Boolean> end(long id, ServerInfo info) {
        CompletableFuture<Boolean> ended = waiting.computeIfAbsent(id, key -> new CompletableFuture<>());
        info.submit(server -> server.expire(id));
        return ended;
    }

    private static long sessionId(@Nullable String text) {
        try {
            if (text != null) {
                return text.startsWith("0x") ? Long.parseUnsignedLong(text.substring(2), 16) : Long.parseLong(text);
            }
        } catch (NumberFormatException e) {
            throw AdminException.badRequest("Parameter id: '" + text + "' is not a session id.");
        }
        throw AdminException.badRequest("Parameter id is missing. Allowed: a session id, for example 0x1000001.");
    }

    @Override
    public void sessionEnded(
            long sessionId, boolean expired, int ephemeralCount, long zxid, @Nullable ClientChannel channel) {
        CompletableFuture<Boolean> ended = waiting.remove(sessionId);
        if (ended != null) {
            ended.complete(expired);
        }
    }

    @Override
    public void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        interrupt();
    }

    /** A leader expires no session while it moves the leadership. */
    @Override
    public void leaderMoveEnded(long to, @Nullable String problem) {
        interrupt();
    }

    /** A standalone server has restored a snapshot. */
    @Override
    public void serving(ServerView.Mode mode, long leader, long zxid) {
        interrupt();
    }

    private void interrupt() {
        List<CompletableFuture<Boolean>> interrupted = List.copyOf(waiting.values());
        waiting.clear();
        interrupted.forEach(ended -> ended.completeExceptionally(AdminException.unavailable(
                "The leadership or the data changed meanwhile. The session may still exist. Try again.")));
    }
}

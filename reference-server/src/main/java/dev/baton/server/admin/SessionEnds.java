package dev.baton.server.admin;

import dev.baton.server.admin.contract.SessionExpiry;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Expires sessions on an operator's request: {@code expire_session}. The response is sent once the session has expired.
 * A learner forwards the command to the leader, except for its own local sessions. Confined to the event loop.
 */
public final class SessionEnds implements ServerEvents {
    private final Map<Long, CompletableFuture<Boolean>> waiting = new HashMap<>();

    /** Expires the session in the {@code id} parameter, as if its timeout had elapsed. */
    static CompletableFuture<JsonObject> expire(AdminContext context) {
        context.requireServing();
        long id = sessionId(context.parameter("id"));
        EnsembleStats ensemble = context.view().ensemble();
        boolean leads = ensemble.mode() == ServerMode.LEADER || ensemble.mode() == ServerMode.STANDALONE;
        if (!leads && !context.view().isLocalSession(id)) {
            if (ensemble.mode() == ServerMode.READ_ONLY) {
                throw AdminException.unavailable("This member has no leader.");
            }
            return context.info()
                    .relay()
                    .call(ensemble.leader(), "expire_session", Map.of("id", TextFormat.hex(id)))
                    .thenApply(MemberRelay::decode);
        }
        boolean known =
                context.view().sessions().stream().anyMatch(b -> b.sessionIds().contains(id));
        CompletableFuture<Boolean> ended =
                known ? context.info().sessionEnds().end(id, context.info()) : CompletableFuture.completedFuture(false);
        return ended.thenApply(expired -> JsonObject.of(new SessionExpiry(TextFormat.hex(id), expired)));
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
        throw AdminException.badRequest("Parameter id is missing. Expected a session id, for example 0x1000001.");
    }

    @Override
    public void sessionEnded(long sessionId, boolean expired, int ephemeralCount, long zxid, String client) {
        CompletableFuture<Boolean> ended = waiting.remove(sessionId);
        if (ended != null) {
            ended.complete(expired);
        }
    }

    @Override
    public void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
        interrupt();
    }

    /** Fails the pending requests, since a leader does not expire sessions during a leadership transfer. */
    @Override
    public void leaderMoveEnded(long to, @Nullable String problem) {
        interrupt();
    }

    /** Fails the pending requests after a standalone server has restored a snapshot. */
    @Override
    public void serving(ServerMode mode, long leader, long zxid) {
        interrupt();
    }

    private void interrupt() {
        List<CompletableFuture<Boolean>> interrupted = List.copyOf(waiting.values());
        waiting.clear();
        interrupted.forEach(ended -> ended.completeExceptionally(AdminException.unavailable(
                "The leadership or the data changed in the meantime. The session may still exist. Try again.")));
    }
}

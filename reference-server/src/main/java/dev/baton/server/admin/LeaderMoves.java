package dev.baton.server.admin;

import dev.baton.server.admin.contract.LeaderMove;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ServerMode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership: {@code move_leader}. A learner forwards the command to the leader. The response is sent once
 * this member serves clients again. Confined to the event loop.
 */
public final class LeaderMoves implements ServerEvents {
    private static final long ANSWER_SECONDS_MAX = 30;

    /** The target of a forwarded transfer request that leaves the choice of follower to the leader. */
    private static final long ANY = -1;

    /** A leadership transfer whose result is not known yet. */
    private record Move(long from, long to, long beganNanos, CompletableFuture<LeaderMove> result) {}

    private @Nullable Move running;

    /**
     * Transfers leadership to the member in the {@code to} parameter, or else to the best follower.
     *
     * @throws AdminException if that is not possible
     */
    static CompletableFuture<LeaderMove> move(AdminContext context) {
        ServerView view = context.view();
        EnsembleStats ensemble = view.ensemble();
        if (ensemble.mode() == ServerMode.STANDALONE) {
            throw AdminException.unavailable("This is a standalone server, not a member of an ensemble.");
        }
        Long wanted = context.memberParameter("to");
        LeaderMoves moves = context.info().leaderMoves();
        if (ensemble.mode() == ServerMode.FOLLOWER || ensemble.mode() == ServerMode.OBSERVER) {
            return moves.forward(ensemble.leader(), wanted, context.info().relay());
        }
        if (ensemble.mode() != ServerMode.LEADER) {
            throw AdminException.unavailable("This member has no leader.");
        }
        long self = context.info().serverId();
        long to = wanted == null ? view.bestFollower() : wanted;
        if (to == self) {
            return CompletableFuture.completedFuture(new LeaderMove(self, self, 0));
        }
        if (to < 0) {
            throw AdminException.unavailable(
                    "No follower can take over the leadership now. Specify a target member to see the reason.");
        }
        String refusal = view.moveRefusal(to);
        if (refusal != null) {
            throw AdminException.unavailable(refusal);
        }
        Move move = moves.begin(self, to);
        context.info().submit(machine -> machine.moveLeader(to));
        return withTimeout(move);
    }

    /**
     * Transfers leadership to the best follower before this member stops. The future completes once this member follows
     * the new leader, or immediately if it is not the leader or no follower can take over.
     */
    public static CompletableFuture<?> handOver(ServerView view, ServerInfo info) {
        long to = view.bestFollower();
        if (to < 0) {
            return CompletableFuture.completedFuture(null);
        }
        Move move = info.leaderMoves().begin(info.serverId(), to);
        info.submit(machine -> machine.moveLeader(to));
        return move.result();
    }

    private CompletableFuture<LeaderMove> forward(long leader, @Nullable Long to, MemberRelay relay) {
        if (running != null && !running.result().isDone()) {
            throw AdminException.unavailable("Another leadership transfer is in progress.");
        }
        CompletableFuture<byte[]> reply =
                relay.call(leader, "move_leader", to == null ? Map.of() : Map.of("to", to.toString()));
        Move move = begin(leader, to == null ? ANY : to);
        reply.whenComplete((body, failure) -> {
            if (failure == null) {
                // A completed transfer would have closed the connection to the old leader, so a successful reply means
                // that the leader has not changed.
                move.result().complete(new LeaderMove(leader, leader, 0));
            } else if (!(failure instanceof AdminException refusal && refusal.isDisconnected())) {
                move.result().completeExceptionally(failure);
            }
            // A disconnect is not a failure: a successful transfer closes the connection to the old leader, and
            // serving() reports the result.
        });
        return withTimeout(move);
    }

    private Move begin(long from, long to) {
        Move move = new Move(from, to, System.nanoTime(), new CompletableFuture<>());
        running = move;
        return move;
    }

    private static CompletableFuture<LeaderMove> withTimeout(Move move) {
        return move.result().orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS).exceptionally(failure -> {
            throw failure instanceof AdminException refusal
                    ? refusal
                    : AdminException.unavailable("This member did not find a new leader within " + ANSWER_SECONDS_MAX
                            + " s. The 'leader' command shows the current one.");
        });
    }

    @Override
    public void leaderMoveEnded(long to, @Nullable String problem) {
        Move move = running;
        if (move != null && problem != null) {
            running = null;
            move.result().completeExceptionally(AdminException.unavailable(problem));
        }
    }

    @Override
    public void serving(ServerMode mode, long leader, long zxid) {
        Move move = running;
        if (move == null || mode == ServerMode.READ_ONLY) {
            return;
        }
        running = null;
        if (move.to() == ANY ? leader != move.from() : leader == move.to()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - move.beganNanos());
            move.result().complete(new LeaderMove(move.from(), leader, millis));
        } else {
            move.result()
                    .completeExceptionally(AdminException.unavailable("The members have elected member " + leader
                            + " instead of " + (move.to() == ANY ? "another one." : "member " + move.to() + ".")));
        }
    }
}

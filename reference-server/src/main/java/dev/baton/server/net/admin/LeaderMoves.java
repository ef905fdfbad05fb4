package dev.baton.server.net.admin;

import dev.baton.server.statemachine.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.ServerView.Mode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves the leadership from this member to another one: {@code move_leader}. The event loop uses this class. The answer
 * waits until this member serves clients again.
 */
public final class LeaderMoves implements ServerEvents {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long ANSWER_SECONDS_MAX = 30;

    /** A move whose result is not known yet. */
    private record Move(long from, long to, long beganNanos, CompletableFuture<Moved> result) {}

    /**
     * A complete move.
     *
     * @param millis time from the request until the former leader served clients again
     */
    record Moved(long from, long leader, long millis) {}

    private @Nullable Move running;

    /**
     * Moves the leadership to the member in the parameter {@code to}, or to the best follower.
     *
     * @throws AdminException if that is not possible
     */
    static CompletableFuture<Moved> move(AdminContext context) {
        ServerView view = context.view();
        ServerView.EnsembleStats ensemble = view.ensemble();
        if (ensemble.mode() == Mode.STANDALONE) {
            throw AdminException.unavailable("This is a standalone server, not a member of an ensemble.");
        }
        if (ensemble.mode() != Mode.LEADER) {
            throw AdminException.unavailable(
                    ensemble.leader() < 0
                            ? "This member has no leader."
                            : "Only the leader can do this. The leader is member " + ensemble.leader() + ".");
        }
        String wanted = context.parameter("to");
        long self = context.info().serverId();
        long to = wanted == null ? view.bestFollower() : number(wanted);
        if (to == self) {
            return CompletableFuture.completedFuture(new Moved(self, self, 0));
        }
        if (to < 0) {
            throw AdminException.unavailable("No follower can take over the leadership now. With the parameter to, the"
                    + " answer names the reason for one member.");
        }
        String refusal = view.moveRefusal(to);
        if (refusal != null) {
            throw AdminException.unavailable(refusal);
        }
        return context.info().leaderMoves().begin(self, to, context.info());
    }

    private static long number(String text) {
        try {
            long member = Long.parseLong(text);
            if (member >= 0) {
                return member;
            }
        } catch (NumberFormatException e) {
            // The answer below names the text.
        }
        throw AdminException.badRequest("Parameter to: '" + text + "' is not the number of a member.");
    }

    private CompletableFuture<Moved> begin(long from, long to, ServerInfo info) {
        Move move = new Move(from, to, System.nanoTime(), new CompletableFuture<>());
        running = move;
        info.submit(machine -> machine.moveLeader(to));
        return move.result().orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS).exceptionally(failure -> {
            throw failure instanceof AdminException refusal
                    ? refusal
                    : AdminException.unavailable("This member has not found a leader within " + ANSWER_SECONDS_MAX
                            + " s. The command leader shows the present one.");
        });
    }

    static CommandAnswer answer(Moved moved) {
        return CommandAnswer.of(new JsonObject()
                .with("from", moved.from())
                .with("leader", moved.leader())
                .with("millis", moved.millis()));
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
    public void serving(Mode mode, long leader, long zxid) {
        Move move = running;
        if (move == null || mode == Mode.READ_ONLY) {
            return;
        }
        running = null;
        if (leader == move.to()) {
            long millis = (System.nanoTime() - move.beganNanos()) / NANOS_PER_MILLI;
            move.result().complete(new Moved(move.from(), leader, millis));
        } else {
            move.result()
                    .completeExceptionally(AdminException.unavailable("The leadership left this member, but member "
                            + leader + " leads instead of member " + move.to() + "."));
        }
    }
}

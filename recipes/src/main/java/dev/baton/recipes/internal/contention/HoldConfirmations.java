package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.Durations;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Lets a client's suspended lock holders confirm that their znodes still exist. In each round, they share one quorum
 * sync and then re-read their znodes. Confined to the event loop.
 *
 * <p>A server executes a session's requests in order, so N write-read pairs take N consecutive commits. If each holder
 * sent its own quorum sync, the lease would run out while they were queued. That would suspend all holders again, and
 * the client would never recover.
 */
final class HoldConfirmations {
    /**
     * The number of confirmation rounds that may fail to restore the session lease before the client backs off. Two
     * consecutive writes normally restore it; if they do not, the client has to wait until the follower next reports
     * the session to the leader.
     */
    private static final int ROUNDS_WITHOUT_BACKOFF = 2;

    private static final int CHECKS_PER_TIMEOUT = 50;

    private record Request(String path, Consumer<CompletableFuture<Void>> read) {}

    private final RecipeContext context;
    private final FailureLog warnings;
    private final List<Request> waiting = new ArrayList<>();
    private boolean busy;

    /** The number of consecutive confirmation rounds that completed without restoring the session lease. */
    private int futileRounds;

    private long futileSinceNanos;
    private long lastEndNanos;

    private HoldConfirmations(RecipeContext context) {
        this.context = context;
        this.warnings = new FailureLog(SafeLogger.of(HoldConfirmations.class), context.serverPath("/"));
    }

    static HoldConfirmations of(RecipeContext context) {
        return context.shared(HoldConfirmations.class, () -> new HoldConfirmations(context.root()));
    }

    /**
     * Adds a lock holder to the next confirmation round. The holder cannot join a round in progress, whose sync may
     * have been sent before the holder was suspended.
     *
     * @param read called with the future of the sync as soon as the sync is sent, so that the holder's read is
     *     pipelined behind it
     */
    void request(String path, Consumer<CompletableFuture<Void>> read) {
        waiting.add(new Request(path, read));
        if (!busy) {
            busy = true;
            context.execute(this::startRound);
        }
    }

    private void startRound() {
        busy = !waiting.isEmpty();
        if (!busy) {
            return;
        }
        List<Request> round = List.copyOf(waiting);
        waiting.clear();
        String path = round.get(0).path();
        long startNanos = System.nanoTime();
        CompletableFuture<Void> synced = context.quorumSync(path);
        synced.whenComplete((done, error) -> context.execute(() -> endRound(path, startNanos, error == null)));
        round.forEach(request -> request.read().accept(synced));
    }

    private void endRound(String path, long startNanos, boolean synced) {
        long now = System.nanoTime();
        if (!synced || context.isClosing() || hasLease()) {
            futileRounds = 0;
        } else if (futileRounds == 0 || startNanos - lastEndNanos > timeoutNanos()) {
            // Restart the count of unsuccessful rounds after a long pause, because the earlier rounds were for lock
            // holders that have since left.
            futileRounds = 1;
            futileSinceNanos = now;
        } else {
            futileRounds++;
        }
        lastEndNanos = now;
        if (futileRounds < ROUNDS_WITHOUT_BACKOFF) {
            startRound();
            return;
        }
        if (now - futileSinceNanos > timeoutNanos()) {
            warnings.warn("cannot hold " + path + " or any other lock, because writes are too slow to renew the session"
                    + " lease; reduce the load or raise the session timeout of "
                    + Durations.format(context.client().sessionTimeout()));
        }
        awaitLease(CHECKS_PER_TIMEOUT / 2);
    }

    /**
     * Delays the next confirmation round until the periodic lease renewals have restored the session lease, because
     * more writes would only slow down an overloaded ensemble. The delay is bounded, so that lock holders still find
     * out if their znodes have been deleted.
     */
    private void awaitLease(int checksLeft) {
        if (checksLeft == 0 || context.isClosing() || hasLease()) {
            startRound();
        } else {
            context.scheduleNanos(timeoutNanos() / CHECKS_PER_TIMEOUT, () -> awaitLease(checksLeft - 1));
        }
    }

    private boolean hasLease() {
        return SessionLease.isSufficient(context.leaseExpiryNanos() - System.nanoTime(), timeoutNanos());
    }

    private long timeoutNanos() {
        return context.client().sessionTimeout().toNanos();
    }
}

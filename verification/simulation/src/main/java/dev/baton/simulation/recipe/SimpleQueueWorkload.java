package dev.baton.simulation.recipe;

import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.queue.ItemOutcomeUnknownException;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Adds items to a queue and takes items from it. */
final class SimpleQueueWorkload extends RecipeProgram {
    /** The round trips that an aborted take needs to put its item back: the delete, the create, and one to spare. */
    private static final int ROUND_TRIPS_TO_RESTORE = 3;

    private final QueueChecker queueChecker;
    private @Nullable SimpleQueue<byte[]> queue;
    private int waitingForEver;
    private long lastStateChangeNanos;

    SimpleQueueWorkload(
            RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, QueueChecker queueChecker) {
        super(recipeWorkloads, process, random);
        this.queueChecker = queueChecker;
    }

    @Override
    void ready() {
        queue = SimpleQueue.on(client(), root, DataCodec.bytes());
        var unused = RecipeContext.of(client()).addStateListener(change -> lastStateChangeNanos = System.nanoTime());
    }

    @Override
    int pendingMax() {
        return 3;
    }

    @Override
    void deed() {
        SimpleQueue<byte[]> now = queue;
        if (now == null) {
            return;
        }
        long begunNanos = System.nanoTime();
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> put(now);
            case 3 -> putTwo(now);
            case 4 -> {
                queueChecker.takeBegun();
                track(
                        now.pollAsync(),
                        found -> {
                            queueChecker.takeResolved();
                            found.ifPresent(this::taken);
                        },
                        error -> notTaken(error, begunNanos));
            }
            default -> {
                boolean ever = waitingForEver == 0 && random.oneIn(3);
                waitingForEver += ever ? 1 : 0;
                queueChecker.takeBegun();
                track(
                        now.takeAsync(ever ? ever() : timeout()),
                        data -> {
                            waitingForEver -= ever ? 1 : 0;
                            queueChecker.takeResolved();
                            taken(data);
                        },
                        error -> {
                            waitingForEver -= ever ? 1 : 0;
                            notTaken(error, begunNanos);
                        });
            }
        }
    }

    private void put(SimpleQueue<byte[]> now) {
        long item = queueChecker.begin();
        track(now.putAsync(QueueChecker.bytes(item)), done -> queueChecker.put(item), error -> notPut(item, error));
    }

    private void putTwo(SimpleQueue<byte[]> now) {
        long first = queueChecker.begin();
        long second = queueChecker.begin();
        track(
                now.putAllAsync(List.of(QueueChecker.bytes(first), QueueChecker.bytes(second))),
                done -> {
                    queueChecker.put(first);
                    queueChecker.put(second);
                },
                error -> {
                    notPut(first, error);
                    notPut(second, error);
                });
    }

    private void notPut(long item, Throwable error) {
        if (error instanceof BatonException known && known.applied() == Applied.NO) {
            queueChecker.refused(item);
        }
    }

    private void taken(byte[] data) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_ITEM_TAKEN);
        queueChecker.taken(QueueChecker.number(data));
    }

    private void notTaken(Throwable error, long begunNanos) {
        if (error instanceof ItemOutcomeUnknownException gone) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_ITEM_UNCERTAIN);
            queueChecker.takeResolved();
            queueChecker.uncertain(QueueChecker.number(gone.item()));
        } else if (error instanceof DeadlineExceededException) {
            queueChecker.takeResolved();
        } else if (error instanceof CancellationException) {
            resolveAborted(begunNanos, ROUND_TRIPS_TO_RESTORE);
        }
    }

    /**
     * Waits until an aborted take must have put its item back, which takes a few round trips on an undisturbed
     * connection, and then tells the checker that the item must not be lost. If the connection was disturbed or a
     * request may have timed out, losing the item is allowed.
     */
    private void resolveAborted(long begunNanos, int roundTrips) {
        if (lastStateChangeNanos >= begunNanos
                || System.nanoTime() - begunNanos >= client().operationTimeout().toNanos()) {
            return;
        }
        if (roundTrips == 0) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_TAKE_ABORTED);
            queueChecker.takeResolved();
        } else {
            track(client().syncAsync(root), done -> resolveAborted(begunNanos, roundTrips - 1));
        }
    }

    @Override
    void stop() {
        SimpleQueue<byte[]> now = queue;
        if (now != null) {
            feed(now);
        }
    }

    /** Adds items until each call that waits without a timeout has received one. */
    private void feed(SimpleQueue<byte[]> now) {
        if (waitingForEver > 0 && !client().state().isFinal()) {
            put(now);
            soon(1, () -> feed(now));
        }
    }
}

package dev.baton.simulation.recipe;

import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.recipes.queue.ItemOutcomeUnknownException;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds items to a queue and takes items from it. */
final class SimpleQueueWorkload extends RecipeProgram {
    private final QueueChecker queueChecker;
    private @Nullable SimpleQueue<byte[]> queue;
    private int waitingForEver;

    SimpleQueueWorkload(
            RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, QueueChecker queueChecker) {
        super(recipeWorkloads, process, random);
        this.queueChecker = queueChecker;
    }

    @Override
    void ready() {
        queue = SimpleQueue.on(client(), root, DataCodec.bytes());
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
                        this::notTaken);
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
                            notTaken(error);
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

    private void notTaken(Throwable error) {
        if (error instanceof ItemOutcomeUnknownException gone) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_ITEM_UNCERTAIN);
            queueChecker.takeResolved();
            queueChecker.uncertain(QueueChecker.number(gone.item()));
        } else if (error instanceof DeadlineExceededException) {
            queueChecker.takeResolved();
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

package dev.baton.simulation.recipe;

import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Adds work to a queue, and does it. Each item is done at least once, by one participant at a time. */
final class WorkQueueWorkload extends RecipeProgram {
    private static final String CLAIMS = "-claims";
    private static final long DAY_MILLIS = 86_400_000;

    private final QueueChecker queueChecker;
    private final boolean hasDueTimes;
    private @Nullable WorkQueue<byte[]> queue;
    private int waitingForEver;

    WorkQueueWorkload(
            RecipeWorkloads recipeWorkloads,
            SimClient process,
            SeededRandom random,
            QueueChecker queueChecker,
            boolean hasDueTimes) {
        super(recipeWorkloads, process, random);
        this.queueChecker = queueChecker;
        this.hasDueTimes = hasDueTimes;
    }

    @Override
    void ready() {
        QueueOrder<byte[]> order =
                hasDueTimes ? QueueOrder.delay(this::dueTime) : QueueOrder.priority(item -> random.nextInt(3));
        queue = WorkQueue.on(client(), root, DataCodec.bytes(), order);
    }

    @Override
    int pendingMax() {
        return 3;
    }

    @Override
    void deed() {
        WorkQueue<byte[]> now = queue;
        if (now == null) {
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> put(now);
            case 3 -> track(now.pollAsync(), found -> found.ifPresent(this::claimed));
            default -> {
                boolean ever = waitingForEver == 0 && random.oneIn(3);
                waitingForEver += ever ? 1 : 0;
                track(
                        now.takeAsync(ever ? ever() : timeout()),
                        item -> {
                            waitingForEver -= ever ? 1 : 0;
                            claimed(item);
                        },
                        error -> waitingForEver -= ever ? 1 : 0);
            }
        }
    }

    /** Deletes the parent of the claims if it is empty, as the server does with a container. */
    private void tidy() {
        client().deleteAsync(root + CLAIMS).whenComplete((done, error) -> {
            if (error == null) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_CLAIMS_TIDIED);
            }
        });
    }

    private void put(WorkQueue<byte[]> now) {
        long item = queueChecker.begin();
        track(now.putAsync(QueueChecker.bytes(item)), done -> queueChecker.put(item), error -> {
            if (error instanceof BatonException known && known.applied() == Applied.NO) {
                queueChecker.refused(item);
            }
        });
    }

    private Instant dueTime(byte[] item) {
        int urgency = random.nextInt(3);
        long delayMillis =
                urgency == 2 ? DAY_MILLIS : urgency * recipeWorkloads.workload.paceNanos() * 2 / SimContext.MILLI;
        Instant due = Instant.ofEpochMilli(System.currentTimeMillis() + delayMillis);
        queueChecker.notBefore(QueueChecker.number(item), due);
        return due;
    }

    private void claimed(WorkItem<byte[]> work) {
        long item = QueueChecker.number(work.value());
        ViolationError.unless(
                queueChecker.isDue(item, Instant.ofEpochMilli(System.currentTimeMillis())),
                "RECIPE",
                "%s is given out before its time",
                work);
        recipeWorkloads.reached(
                queueChecker.wasClaimed(item, work.fencingToken())
                        ? CoveragePoint.RECIPE_WORK_GIVEN_AGAIN
                        : CoveragePoint.RECIPE_WORK_CLAIMED);
        queueChecker.claimed(item, work.fencingToken());
        if (random.oneIn(3)) {
            worked(work, item);
        } else {
            soon(2, () -> worked(work, item));
        }
    }

    private void worked(WorkItem<byte[]> work, long item) {
        if (random.oneIn(4)) {
            track(work.releaseAsync());
            return;
        }
        boolean there = recipeWorkloads.existsBelow(root + CLAIMS, work.fencingToken());
        queueChecker.uncertain(item);
        track(work.ackAsync(), done -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_DONE);
            ViolationError.unless(there, "RECIPE", "%s has acknowledged %s without a claim", this, work);
            queueChecker.acknowledged(item);
            if (random.oneIn(2)) {
                tidy();
            }
        });
    }

    @Override
    void stop() {
        WorkQueue<byte[]> now = queue;
        if (now != null) {
            feed(now);
        }
    }

    /** Adds items until each call that waits without a timeout has received one. */
    private void feed(WorkQueue<byte[]> now) {
        if (waitingForEver > 0 && !client().state().isFinal()) {
            put(now);
            soon(1, () -> feed(now));
        }
    }
}

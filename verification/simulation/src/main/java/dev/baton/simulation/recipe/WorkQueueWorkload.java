package dev.baton.simulation.recipe;

import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.QueueFullException;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adds items to a work queue and processes them, each item by one participant at a time. Some attempts fail, and some
 * items kill the process that receives them. An operator pauses the queue, and ends backoffs. After all faults are healed, the client programs drain the queue: each
 * item ends up acknowledged or as a dead letter, unless it is delayed beyond the end of the run.
 *
 * <p>In a run with an outage, most attempts fail and the limits are low, so that the dead letters and then the queue
 * fill up. These programs take and poll, and those of {@link ConsumerWorkload} have handlers.
 */
class WorkQueueWorkload extends RecipeProgram {
    private static final String CLAIMS = "-claims";
    private static final long DAY_MILLIS = 86_400_000;

    private static final int POISON_ONE_IN = 13;

    private static final int OUTAGE_ITEMS_MAX = 4;

    private final QueueChecker queueChecker;
    final AttemptChecker attempts;
    private final Duration backoff;

    /** The items that this program is working on. */
    private final List<WorkItem<?>> held = new ArrayList<>();

    private final boolean hasDueTimes;
    private final boolean hasOutage;

    /** The sequence numbers that this program's puts have got, in the order of the calls. */
    private final NavigableMap<Long, String> sequences = new TreeMap<>();

    private @Nullable WorkQueue<byte[]> queue;
    private boolean requeuedAfterHealing;
    private boolean waitsWithoutTimeout;

    WorkQueueWorkload(
            RecipeWorkloads recipeWorkloads,
            SimClient process,
            SeededRandom random,
            QueueChecker queueChecker,
            AttemptChecker attempts,
            boolean hasDueTimes,
            boolean hasOutage) {
        super(recipeWorkloads, process, random);
        this.queueChecker = queueChecker;
        this.attempts = attempts;
        this.backoff = Duration.ofNanos(recipeWorkloads.workload.paceNanos());
        this.hasDueTimes = hasDueTimes;
        this.hasOutage = hasOutage;
    }

    @Override
    void ready() {
        queue = open(hasOutage ? OUTAGE_ITEMS_MAX : 10_000);
    }

    private WorkQueue<byte[]> open(int maxItems) {
        return WorkQueue.on(
                client(),
                root,
                DataCodec.bytes(),
                WorkQueueOptions.of(order())
                        .withMaxItems(maxItems)
                        .withMaxDeadLetters(hasOutage ? 1 : 1_000)
                        .withMaxAttempts(attempts.maxAttempts)
                        .withBackoff(backoff, backoff.multipliedBy(2)));
    }

    QueueOrder<byte[]> order() {
        return hasDueTimes ? QueueOrder.dueTime(this::dueTime) : QueueOrder.priority(item -> random.nextInt(3));
    }

    WorkQueue<byte[]> queue() {
        return Objects.requireNonNull(queue);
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
        if (recipeWorkloads.isCalming()) {
            if (!requeuedAfterHealing) {
                requeuedAfterHealing = true;
                requeueAll(now);
            }
            resumeIfPaused(now);
            drain(now);
            return;
        }
        if (random.oneIn(2)) {
            resumeIfPaused(now);
        }
        switch (random.nextInt(11)) {
            case 10 -> operate(now);
            case 8 -> putDelayed(now);
            case 9 -> track(now.deadLettersAsync(), letters -> tend(now, letters));
            case 0, 1 -> put(now);
            case 2 -> {
                putDelayed(now);
                put(now); // must not overtake
            }
            case 3 -> poll(now);
            default -> take(now);
        }
    }

    void poll(WorkQueue<byte[]> now) {
        track(now.pollAsync(), found -> found.ifPresent(this::claimed));
    }

    void take(WorkQueue<byte[]> now) {
        if (!waitsWithoutTimeout && random.oneIn(3)) {
            takeWithoutTimeout(now);
        } else {
            track(now.takeAsync(timeout()), this::claimed);
        }
    }

    private void operate(WorkQueue<byte[]> now) {
        switch (random.nextInt(4)) {
            case 0 -> {
                attempts.retryNowRequested();
                track(now.retryNowAsync(), count -> {
                    attempts.retryNowConfirmed();
                    if (count > 0) {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_RETRIED_NOW);
                    }
                });
            }
            case 1 -> track(now.retryingItemsAsync());
            default -> {
                track(now.pauseAsync(), paused -> recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_PAUSED));
                // Claims race with the pause only if they begin at about the same time.
                soon(1, () -> poll(now));
            }
        }
    }

    /** Looks at the committed history, because a pause whose reply was lost can arrive at any time. */
    private void resumeIfPaused(WorkQueue<byte[]> now) {
        if (attempts.pause() != 0) {
            track(now.resumeAsync());
        }
    }

    private void takeWithoutTimeout(WorkQueue<byte[]> now) {
        waitsWithoutTimeout = true;
        track(
                now.takeAsync(ever()),
                item -> {
                    waitsWithoutTimeout = false;
                    claimed(item);
                },
                error -> waitsWithoutTimeout = false);
    }

    /**
     * Works off the backlog without adding to it. Like a consumer, this waits without a timeout, because a new call
     * would look at the queue again and so hide a lost wake-up.
     */
    void drain(WorkQueue<byte[]> now) {
        if (!waitsWithoutTimeout && recipeWorkloads.isOpen()) {
            takeWithoutTimeout(now);
        }
    }

    /** Returns whether this process can be expected to take items. */
    boolean isConsuming() {
        return isAlive() && !client().state().isFinal() && queue != null;
    }

    private void tend(WorkQueue<byte[]> now, List<DeadLetter<byte[]>> letters) {
        if (letters.isEmpty()) {
            return;
        }
        if (random.oneIn(3)) {
            requeueAll(now);
            return;
        }
        DeadLetter<byte[]> letter = random.of(letters);
        // Do not purge in runs that delete znodes manually. If the queue's znode was deleted, the same id may also
        // refer to another dead letter, which the checker would not expect to disappear.
        if (!recipeWorkloads.vandals && random.oneIn(4)) {
            attempts.purging(QueueChecker.number(letter.value()));
            track(now.purgeDeadLetterAsync(letter.id()));
        } else {
            track(
                    now.requeueDeadLetterAsync(letter.id()),
                    requeued -> {
                        if (requeued) {
                            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_REQUEUED);
                        }
                    },
                    WorkQueueWorkload::requeueFailed);
        }
    }

    private void requeueAll(WorkQueue<byte[]> now) {
        long seenZxid = client().lastZxid();
        Znode items = recipeWorkloads.historyChecker.tree().find(root);
        boolean full = hasOutage && items != null && items.childCount() >= OUTAGE_ITEMS_MAX;
        track(
                now.requeueDeadLettersAsync(),
                count -> {
                    attempts.requeuedAll(seenZxid);
                    if (full && count > 0) {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_REQUEUED_WHEN_FULL);
                    }
                },
                WorkQueueWorkload::requeueFailed);
    }

    private static void requeueFailed(Throwable error) {
        ViolationError.unless(!(error instanceof QueueFullException), "RECIPE", "a requeue failed with %s", error);
    }

    /** Deletes the parent of the claims, or one of the queue's state znodes, if it is empty, as an operator might. */
    private void tidy() {
        String parent = random.oneIn(2)
                ? root + CLAIMS
                : root + "-state/" + (random.oneIn(4) ? "waiters" : Integer.toString(random.nextInt(8)));
        client().deleteAsync(parent).whenComplete((done, error) -> {
            if (error == null) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_CLAIMS_TIDIED);
            }
        });
    }

    void put(WorkQueue<byte[]> now) {
        long item = queueChecker.begin();
        trackPut(item, now.putAsync(QueueChecker.bytes(item)));
    }

    private void putDelayed(WorkQueue<byte[]> now) {
        long item = queueChecker.begin();
        Duration delay = random.oneIn(4) ? Duration.ofMillis(DAY_MILLIS) : timeout();
        queueChecker.notBefore(item, Instant.ofEpochMilli(System.currentTimeMillis() + delay.toMillis()));
        recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_DELAYED);
        trackPut(item, now.putAsync(QueueChecker.bytes(item), delay));
    }

    private void trackPut(long item, CompletableFuture<String> put) {
        track(
                put,
                id -> {
                    queueChecker.put(item);
                    // Sequence numbers restart if the queue is deleted, and feed() uses another queue object, whose
                    // puts are not ordered with these.
                    if (!recipeWorkloads.vandals && recipeWorkloads.isOpen() && !id.contains("gone-")) {
                        checkOrder(item, id.substring(id.length() - 10));
                    }
                },
                error -> {
                    if (error instanceof BatonException known && known.applied() == Applied.NO) {
                        queueChecker.refused(item);
                    }
                });
    }

    private void checkOrder(long item, String sequence) {
        sequences.put(item, sequence);
        List<String> inCallOrder = List.copyOf(sequences.values());
        ViolationError.unless(
                inCallOrder.equals(inCallOrder.stream().sorted().toList()),
                "RECIPE",
                "the puts of one thread got the sequence numbers %s",
                inCallOrder);
    }

    private Instant dueTime(byte[] item) {
        int urgency = random.nextInt(3);
        long delayMillis =
                urgency == 2 ? DAY_MILLIS : urgency * recipeWorkloads.workload.paceNanos() * 2 / SimContext.MILLI;
        Instant due = Instant.ofEpochMilli(System.currentTimeMillis() + delayMillis);
        queueChecker.notBefore(QueueChecker.number(item), due);
        return due;
    }

    /** Checks an item that this program has received, and returns its number. */
    long received(WorkItem<byte[]> work) {
        long item = QueueChecker.number(work.value());
        ViolationError.unless(
                queueChecker.isDue(item, Instant.ofEpochMilli(System.currentTimeMillis())),
                "RECIPE",
                "%s was delivered before it was due",
                work);
        recipeWorkloads.reached(
                queueChecker.wasClaimed(item, work.fencingToken())
                        ? CoveragePoint.RECIPE_WORK_GIVEN_AGAIN
                        : CoveragePoint.RECIPE_WORK_CLAIMED);
        queueChecker.claimed(item, work.fencingToken());
        attempts.delivered(work, held, System.currentTimeMillis());
        held.add(work);
        return item;
    }

    private void claimed(WorkItem<byte[]> work) {
        long item = received(work);
        if (recipeWorkloads.isCalming()) {
            worked(work, item);
            drain(queue());
        } else if (random.oneIn(3)) {
            worked(work, item);
        } else {
            soon(2, () -> worked(work, item));
        }
    }

    /** Ends an attempt in any way. Returns false if that is by a crash. */
    boolean worked(WorkItem<byte[]> work, long item) {
        if (!work.isHeld()) {
            recipeWorkloads.noticed(this, work + " is not held");
        }
        if (item % POISON_ONE_IN == 0
                && recipeWorkloads.isOpen()
                && !recipeWorkloads.isCalming()
                && !recipeWorkloads.workload.isRoutine()) {
            die();
            return false;
        }
        if (random.oneIn(4)) {
            held.remove(work);
            track(work.releaseAsync());
        } else if (random.oneIn(3) || (hasOutage && !recipeWorkloads.isCalming() && !random.oneIn(4))) {
            held.remove(work);
            attempts.failRequested(work, System.currentTimeMillis() + backoff.toMillis());
            track(work.failAsync(new IllegalStateException("fails")), done -> attempts.failConfirmed(work));
        } else {
            succeeded(work, item);
        }
        return true;
    }

    CompletableFuture<Void> acknowledge(WorkItem<byte[]> work) {
        return work.ackAsync();
    }

    void succeeded(WorkItem<byte[]> work, long item) {
        held.remove(work);
        boolean there = recipeWorkloads.exists(root + CLAIMS + "/" + work.id(), work.fencingToken());
        queueChecker.uncertain(item);
        track(acknowledge(work), done -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_DONE);
            ViolationError.unless(there, "RECIPE", "%s acknowledged %s without holding a claim", this, work);
            queueChecker.acknowledged(item);
            if (random.oneIn(2)) {
                tidy();
            }
        });
    }

    /** Crashes the process once the current step is over, and starts it again. */
    private void die() {
        recipeWorkloads.context.events().after(1, () -> {
            if (isAlive()) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_POISONED);
                process.crash(false);
                recipeWorkloads.context.events().after(backoff.toNanos(), () -> {
                    if (!process.isUp()) {
                        process.start();
                    }
                });
            }
        });
    }

    @Override
    void stop() {
        if (queue != null) {
            feed(open(10_000)); // dead letters and delayed items may have reached a lower limit
        }
    }

    /** Keeps adding items until the pending {@code takeAsync}, which has no timeout, completes. */
    private void feed(WorkQueue<byte[]> now) {
        if (waitsWithoutTimeout && !client().state().isFinal()) {
            resumeIfPaused(now);
            put(now);
            soon(1, () -> feed(now));
        }
    }
}

package dev.baton.simulation.recipe;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.queue.delivery.DeliveryDriver;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Processes a work queue with a consumer's handlers. Items come in bursts, and most succeed at once, so that the consumer
 * claims ahead. The others stall their handlers, fail, are released or kill the process. Handlers have no threads here,
 * so the hosted tests of {@code WorkQueueConsumer} cover their interrupts.
 */
final class ConsumerWorkload extends WorkQueueWorkload {
    private static final int BURST_MAX = 12;
    private static final int ITEMS_PER_HANDLER_MAX = 4;

    private DeliveryDriver<WorkItem<byte[]>>.@Nullable Feed consumer;
    private int handlersLeft;
    private int running;
    private int unacknowledged;

    /** Completes when the latest acknowledgment has ended. */
    private CompletableFuture<Void> acknowledgment = CompletableFuture.completedFuture(null);

    ConsumerWorkload(
            RecipeWorkloads recipeWorkloads,
            SimClient process,
            SeededRandom random,
            QueueChecker queueChecker,
            AttemptChecker attempts) {
        super(
                recipeWorkloads,
                process,
                random,
                queueChecker,
                attempts,
                /* hasDueTimes= */ false,
                /* hasOutage= */ false);
    }

    @Override
    QueueOrder<byte[]> order() {
        return QueueOrder.arrival();
    }

    @Override
    void ready() {
        super.ready();
        @SuppressWarnings("unchecked")
        var driver = (DeliveryDriver<WorkItem<byte[]>>) queue().driver();
        var created = driver.new Feed(attempts.handlers);
        consumer = created;
        for (handlersLeft = 0; handlersLeft < attempts.handlers; handlersLeft++) {
            new Handler(created).ask();
        }
    }

    @Override
    void poll(WorkQueue<byte[]> now) {
        for (int i = random.between(1, BURST_MAX); i > 0 && recipeWorkloads.isOpen(); i--) {
            put(now);
        }
    }

    @Override
    void take(WorkQueue<byte[]> now) {
        // The handlers ask for their items by themselves.
    }

    @Override
    void drain(WorkQueue<byte[]> now) {
        // The handlers ask for their items by themselves.
    }

    @Override
    CompletableFuture<Void> acknowledge(WorkItem<byte[]> work) {
        attempts.ackRequested(work);
        unacknowledged++;
        CompletableFuture<Void> reply = CallbackFuture.awaited(work.ackAsync());
        acknowledgment = reply.handle((done, error) -> {
            unacknowledged--;
            return null;
        });
        return reply.copy(); // the caller may cancel it
    }

    @Override
    void stop() {
        if (consumer != null) {
            consumer.close();
        }
    }

    /** Does what a thread of the consumer does. */
    private final class Handler {
        private final DeliveryDriver<WorkItem<byte[]>>.Feed owner;
        private final DeliveryDriver<WorkItem<byte[]>>.Feed.Handler slot;

        /** The acknowledgment of this handler's previous item, if a crash could make that item a dead letter. */
        private CompletableFuture<Void> awaited = CompletableFuture.completedFuture(null);

        Handler(DeliveryDriver<WorkItem<byte[]>>.Feed owner) {
            this.owner = owner;
            this.slot = owner.new Handler();
        }

        void ask() {
            var unused = slot.next(() -> {})
                    .whenComplete((found, error) -> recipeWorkloads.guarded(() -> {
                        if (error == null) {
                            found.ifPresentOrElse(this::start, this::end);
                        } else if (!client().state().isFinal()) {
                            recipeWorkloads.noticed(ConsumerWorkload.this, RecipeWorkloads.expected(error));
                            soon(1, this::ask);
                        }
                    }));
        }

        private void end() {
            if (--handlersLeft == 0) {
                track(RecipeContext.of(client()).callNow(owner::drained));
            }
        }

        private void start(WorkItem<byte[]> work) {
            checkStart(work);
            long item = received(work);
            running++;
            if (random.oneIn(12)) {
                soon(4, () -> finish(work, item));
            } else if (random.oneIn(20) && recipeWorkloads.isOpen() && !recipeWorkloads.isCalming()) {
                // An operator's pause rarely finds items waiting, but this one does.
                track(queue().pauseAsync(), paused -> finish(work, item), error -> finish(work, item));
            } else {
                later(1, () -> finish(work, item));
            }
        }

        private void checkStart(WorkItem<byte[]> work) {
            long pause = attempts.pause();
            ViolationError.unless(
                    pause == 0 || client().lastZxid() <= pause, "RECIPE", "%s started during a known pause", work);
            ViolationError.unless(work.isHeld(), "RECIPE", "%s started without a lease", work);
            ViolationError.unless(
                    awaited.isDone(), "RECIPE", "%s started before a retry or a last attempt was acknowledged", work);
            ViolationError.unless(
                    running + unacknowledged < ITEMS_PER_HANDLER_MAX * attempts.handlers,
                    "RECIPE",
                    "%s started beside %s unacknowledged items",
                    work,
                    unacknowledged);
            if (attempts.handlers == 1 && unacknowledged > 0) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_WORK_STARTED_BEFORE_ACKNOWLEDGMENT);
            }
        }

        private void finish(WorkItem<byte[]> work, long item) {
            CompletableFuture<Void> before = acknowledgment;
            if (work.attempt() == 1 && !random.oneIn(6)) {
                succeeded(work, item);
            } else if (!worked(work, item)) {
                return;
            }
            if (acknowledgment != before && (work.attempt() > 1 || attempts.maxAttempts == 1)) {
                awaited = acknowledgment;
            }
            running--;
            ask();
        }
    }
}

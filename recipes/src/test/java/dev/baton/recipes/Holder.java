package dev.baton.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.DistributedScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The ways in which an application can hold a resource exclusively. */
enum Holder {
    MUTEX,
    READ_LOCK,
    WRITE_LOCK,
    MULTI_LOCK,
    COHORT_LOCK,
    SEMAPHORE,
    LOCKED_TASK,
    MULTI_LOCKED_TASK,
    LEADER_LATCH,
    LEADER_TASK,
    PARTITION,
    JOB,
    WORK_ITEM,
    QUEUE_HANDLER;

    private static final Duration FOREVER = Duration.ofHours(1);

    /**
     * The holder's state as its application sees it.
     *
     * @param isActive whether the recipe reports the resource as held, or its task is still running
     * @param isNotified whether the application's listeners have finished handling the loss; true if there are none
     */
    record Held(BooleanSupplier isActive, BooleanSupplier isNotified) {}

    /**
     * A client that competes for a path.
     *
     * @param first whether it is the first of the two competitors
     * @param windDown how long a task needs to return after its interrupt
     * @param closing registers a resource to be closed after the test
     */
    record Competitor(
            BatonClient client, String path, boolean first, Duration windDown, Consumer<AutoCloseable> closing) {}

    /**
     * Returns whether this kind of holder is stopped when its session lease expires. A queue handler relies on its
     * fencing token.
     */
    boolean stopsWithLease() {
        return this != QUEUE_HANDLER;
    }

    /**
     * Starts competing for the resource. The future completes once the competitor holds it; it never releases it
     * voluntarily.
     */
    CompletableFuture<Held> compete(Competitor self) throws InterruptedException {
        BatonClient client = self.client();
        String path = self.path();
        CompletableFuture<Held> held = new CompletableFuture<>();
        DistributedReadWriteLock shared = DistributedReadWriteLock.on(client, path);
        switch (this) {
            case MUTEX -> lock(Mutex.on(client, path).acquireAsync(FOREVER), held);
            case READ_LOCK -> lock((self.first() ? shared.readLock() : shared.writeLock()).acquireAsync(FOREVER), held);
            case WRITE_LOCK ->
                lock((self.first() ? shared.writeLock() : shared.readLock()).acquireAsync(FOREVER), held);
            case MULTI_LOCK ->
                both(client, path)
                        .acquireAsync(FOREVER)
                        .thenAccept(lock -> held.complete(new Held(lock::isHeld, lock.lost()::isDone)));
            case COHORT_LOCK -> lock(CohortLock.of(Mutex.on(client, path), 3).acquireAsync(FOREVER), held);
            case SEMAPHORE -> lock(DistributedSemaphore.on(client, path, 1).acquireAsync(FOREVER), held);
            case LOCKED_TASK, MULTI_LOCKED_TASK -> {
                // The first competitor holds a multi-lock, and the second waits for its last part. That part learns of
                // a loss last, which is the worst case.
                Thread thread = new Thread(() -> {
                    try {
                        if (this == MULTI_LOCKED_TASK && self.first()) {
                            both(client, path).withLock(FOREVER, context -> work(self, held));
                        } else {
                            Mutex.on(client, path + "/b").withLock(FOREVER, context -> work(self, held));
                        }
                    } catch (InterruptedException | RuntimeException e) {
                        held.completeExceptionally(e);
                    }
                });
                thread.start();
            }
            case LEADER_LATCH -> {
                AtomicBoolean ended = new AtomicBoolean();
                LeaderLatch latch = LeaderLatch.on(client, path);
                latch.addListener(
                        leadership -> held.complete(new Held(latch::isLeader, ended::get)), reason -> ended.set(true));
                self.closing().accept(latch.start());
            }
            case LEADER_TASK ->
                self.closing().accept(LeaderLatch.on(client, path).runWhileLeader(leadership -> work(self, held)));
            case PARTITION -> self.closing().accept(assigner(self, held));
            case JOB ->
                self.closing()
                        .accept(DistributedScheduler.on(client, path, "instance-" + self.first())
                                .schedule("job", Duration.ofSeconds(1), run -> work(self, held)));
            case WORK_ITEM ->
                queue(self).takeAsync(FOREVER).thenAccept(item -> held.complete(new Held(item::isHeld, () -> true)));
            case QUEUE_HANDLER -> {
                WorkQueueConsumer consumer = queue(self).consume(1, item -> {
                    work(self, held);
                    throw new InterruptedException("leaves the item to the next consumer");
                });
                self.closing().accept(() -> consumer.close(Duration.ofMillis(1)));
            }
        }
        return held;
    }

    private static WorkQueue<String> queue(Competitor self) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.on(self.client(), self.path(), DataCodec.utf8());
        self.closing().accept(queue);
        if (self.first()) {
            queue.put("item");
        }
        return queue;
    }

    private static MultiLock both(BatonClient client, String path) {
        return MultiLock.of(List.of(Mutex.on(client, path + "/a"), Mutex.on(client, path + "/b")));
    }

    private static void lock(CompletableFuture<LockHandle> acquired, CompletableFuture<Held> held) {
        acquired.thenAccept(lock -> held.complete(new Held(lock::isHeld, lock.lost()::isDone)));
    }

    private static boolean work(Competitor self, CompletableFuture<Held> held) throws InterruptedException {
        AtomicBoolean running = new AtomicBoolean(true);
        held.complete(new Held(running::get, () -> true));
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            new CountDownLatch(1).await(self.windDown().toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            running.set(false);
        }
        return true;
    }

    private static PartitionAssigner assigner(Competitor self, CompletableFuture<Held> held) {
        PartitionAssignerOptions options =
                PartitionAssignerOptions.of(self.first() ? "a" : "b").withQuietPeriod(Duration.ofMillis(10));
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        return PartitionAssigner.join(self.client(), self.path(), List.of("p"), options, new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {
                held.complete(new Held(partition::isHeld, stopped::isDone));
            }

            @Override
            public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                new Thread(() -> {
                            try {
                                new CountDownLatch(1).await(self.windDown().toNanos(), TimeUnit.NANOSECONDS);
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                            stopped.complete(null);
                        })
                        .start();
                return stopped;
            }
        });
    }
}

package dev.baton.spring.queue;

import dev.baton.bindings.jdbc.TaskPage;
import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.client.DataCodec;
import dev.baton.data.InternalApi;
import dev.baton.recipes.queue.DueWork;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.TransactionState;
import dev.baton.spring.transaction.Transactions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Adds items to the queues that {@link dev.baton.spring.annotation.QueueListener} methods consume. Thread-safe.
 *
 * <pre>{@code
 * queues.put("orders", order);
 * }</pre>
 *
 * <p>A queue is a name below {@code /queues}, or an absolute path. A {@code byte[]} is stored as is, a {@code String}
 * as UTF-8, and any other payload as JSON from the application's Jackson mapper. An object at any depth that would arrive
 * empty, because Jackson sees none of its fields, is refused with an {@link IllegalArgumentException}. So is a name that
 * ends with a space.
 *
 * <p>An item from {@link #put} stays in the queue if the surrounding transaction rolls back, and a listener can get it
 * before that transaction commits. {@link #putAfterCommit} avoids both. For work that is due much later, or that may
 * have to be moved or cancelled, use {@link #schedule}.
 */
public class QueueTemplate {
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);

    /** Whether {@code baton.outbox.enabled} is not set. */
    final boolean isOutboxUndecided;

    private final WorkQueues queues;
    private final @Nullable Outbox outbox;
    private final ListableBeanFactory beans;

    /** Looked up on first use, because a bean's declared type may not reveal that it is reactive. */
    private final Supplier<Boolean> hasReactiveManager;

    /** Hides the outbox's class, which needs spring-jdbc. */
    interface Outbox {
        void put(String queue, byte[] item, Duration delay);

        void schedule(String queue, String key, byte[] item, Instant time);

        boolean scheduleIfAbsent(String queue, String key, byte[] item, Instant time);

        boolean runNow(String queue, String key);

        boolean cancel(String queue, String key);

        boolean runIfUnchanged(String queue, WaitingTask<byte[]> task);

        boolean cancelIfUnchanged(String queue, WaitingTask<byte[]> task);

        Optional<WaitingTask<byte[]>> findTask(String queue, String key);

        TaskPage<byte[]> listTasks(String queue, TaskQuery query);

        SortedMap<String, Long> countTasks();

        void deliverDue(Duration timeout, List<WorkQueueConsumer> consumers);
    }

    /** @param forOperators whether the callers are Baton's own, which have no reactive transaction */
    QueueTemplate(
            WorkQueues queues,
            @Nullable Outbox outbox,
            boolean isOutboxUndecided,
            ListableBeanFactory beans,
            boolean forOperators) {
        this.queues = queues;
        this.outbox = outbox;
        this.isOutboxUndecided = isOutboxUndecided;
        this.beans = beans;
        this.hasReactiveManager = SingletonSupplier.of(() -> !forOperators && Transactions.hasReactiveManager(beans));
    }

    /**
     * Adds an item immediately.
     *
     * @return the item's id
     * @throws dev.baton.client.error.BatonException in the same cases as {@link WorkQueue#put(Object)}
     */
    public String put(String queue, Object payload) {
        return put(queue, payload, Duration.ZERO);
    }

    /**
     * Adds a delayed item, which listeners receive only after the delay; see {@link WorkQueue#put(Object, Duration)}.
     * It waits in the queue, and counts toward the queue's size limit.
     */
    public String put(String queue, Object payload, Duration delay) {
        return queues.put(queue, queues.encode(payload), delay);
    }

    /**
     * Adds an item after this thread's transaction has committed, and not at all if it rolls back. If there is no
     * transaction, the item does not wait for a commit. The payload is serialized during this call.
     *
     * <p>With {@code baton.outbox.enabled=true}, this method writes a row in the transaction. It never waits for the
     * ensemble, and every committed item reaches the queue at least once.
     *
     * <p>With {@code baton.outbox.enabled=false}, the item is lost if the process dies after the commit, or if the put fails. The caller of
     * the transactional method then gets the exception, although the transaction has committed. The transaction also
     * keeps its database connection while the put waits for the ensemble.
     *
     * @throws IllegalStateException in a read-write transaction, if {@code baton.outbox.enabled} is not set. If the
     *     outbox is enabled, but the transaction is not one of its database, or is routed to another database than the
     *     one that the relay reads. If this thread has no transaction, but the call may be part of a reactive one: the
     *     application has a reactive transaction manager, or this is one of Reactor's non-blocking threads
     */
    public void putAfterCommit(String queue, Object payload) {
        putAfterCommit(queue, payload, Duration.ZERO);
    }

    /**
     * Like {@link #putAfterCommit(String, Object)}, but with a delay. With the outbox, the delay starts with this call,
     * and the item waits in the database. Otherwise, it starts after the commit, and the item waits in the queue, where
     * it counts toward the size limit.
     */
    public void putAfterCommit(String queue, Object payload, Duration delay) {
        // Report bad arguments now, while the transaction can still roll back.
        var unused = queues.raw(queue);
        if (delay.isNegative()) {
            throw new IllegalArgumentException("delay is " + delay.toMillis() + "ms; it must not be negative");
        }
        String subject = "an item for " + queue;
        if (mayBeInReactiveTransaction()) {
            throw new IllegalStateException(
                    subject + " would be added even if a reactive transaction rolls back, and the"
                            + " application has a reactive transaction manager. Call putAfterCommit in a JDBC or JPA transaction,"
                            + " or call put after the reactive one has completed.");
        }
        refuseNonBlockingThread(subject);
        byte[] item = queues.encode(payload);
        if (outbox != null) {
            outbox.put(queue, item, delay);
            return;
        }
        TransactionState state = TransactionState.current();
        CallKind putWithoutOutbox = isOutboxUndecided ? CallKind.PUT : CallKind.BEST_EFFORT_PUT;
        putWithoutOutbox.check(state, subject);
        if (!putWithoutOutbox.isDeferredIn(state)
                || !PendingPuts.deferStart(() -> queues.startPut(queue, item, delay))) {
            queues.put(queue, item, delay);
        }
    }

    /**
     * Schedules a task: an item that waits in the database, and is added to the queue at a given time. It replaces the
     * waiting task with the same queue and key. If that task was due and is already on its way to the queue, both run.
     * A task runs at least once, and is never early by the clock of the instance that finds it due. That is the bean that
     * {@code baton.outbox.clock} names, or else the only {@code TestClock} bean, or else the real time.
     *
     * <p>The call commits or rolls back with this thread's transaction, and commits immediately if there is none. It
     * cannot join a reactive transaction. It never waits for the ensemble, but it waits for another open transaction that has scheduled
     * or cancelled the same key. Above {@code READ_COMMITTED}, it may fail with a serialization error.
     *
     * @param key identifies the task in its queue, and is compared exactly
     * @param time when the task is due; a time in the past means now
     * @throws IllegalArgumentException if the key is empty, is longer than 500 characters, or contains U+0000. The
     *     transaction remains usable
     * @throws IllegalStateException without {@code baton.outbox.enabled=true}, in a read-only transaction, in one
     *     on another database than the outbox's, or if this thread has no transaction, but the call may be part of a
     *     reactive one: on one of Reactor's non-blocking threads, or if the application has a reactive transaction
     *     manager and this is not the thread of a job or a listener
     */
    public void schedule(String queue, String key, Object payload, Instant time) {
        Outbox tasks = outboxForChange(queue);
        queues.track(queue);
        tasks.schedule(queue, key, queues.encode(payload), Objects.requireNonNull(time, "time"));
    }

    /**
     * Like {@link #schedule}, but keeps a task that is already waiting. That task then runs only after this thread's
     * transaction has ended.
     *
     * @return true if the task was added, also if an earlier one with its key is already on its way or running
     */
    public boolean scheduleIfAbsent(String queue, String key, Object payload, Instant time) {
        Outbox tasks = outboxForChange(queue);
        queues.track(queue);
        return tasks.scheduleIfAbsent(queue, key, queues.encode(payload), Objects.requireNonNull(time, "time"));
    }

    /**
     * Makes the waiting task with a key due now. It commits, waits and fails like {@link #schedule}.
     *
     * @return false if there is no such task, or if it was due and is already on its way to the queue
     */
    public boolean runNow(String queue, String key) {
        return outboxForChange(queue).runNow(queue, key);
    }

    /**
     * Cancels the waiting task with a key. It commits, waits and fails like {@link #schedule}.
     *
     * @return true if a task was removed; once that commits, the task never runs. False if there is none, or if it was
     *     due and is already on its way to the queue
     */
    public boolean cancel(String queue, String key) {
        return outboxForChange(queue).cancel(queue, key);
    }

    /**
     * Returns the waiting task with a key. The call locks nothing, and joins this thread's transaction on the outbox's
     * database, if there is one.
     *
     * @param type the type of the payload. {@code String} returns any JSON as it is stored
     * @return empty if there is none, or if it was due and is already on its way to the queue
     * @throws IllegalArgumentException if the payload cannot be read as that type
     * @throws IllegalStateException without {@code baton.outbox.enabled=true}
     */
    public <T> Optional<WaitingTask<T>> findTask(String queue, String key, Class<T> type) {
        return requireOutbox(queue).findTask(queue, key).map(decoder(queue, type));
    }

    /** Returns a page of a queue's waiting tasks and delayed items. It reads and fails like {@link #findTask}. */
    public <T> TaskPage<T> listTasks(String queue, TaskQuery query, Class<T> type) {
        TaskPage<byte[]> page = requireOutbox(queue).listTasks(queue, query);
        return new TaskPage<>(page.tasks().stream().map(decoder(queue, type)).toList(), page.next());
    }

    /**
     * Counts the waiting tasks and delayed items of each queue that has any. The database reads all of them for this.
     *
     * @return the numbers by the names of the queues, such as {@code orders}. A queue outside {@code /queues} has its path
     */
    public SortedMap<String, Long> countTasks() {
        SortedMap<String, Long> counts = new TreeMap<>();
        requireOutbox("any queue").countTasks().forEach((path, count) -> counts.put(WorkQueues.nameOf(path), count));
        return Collections.unmodifiableSortedMap(counts);
    }

    private <T> Function<WaitingTask<byte[]>, WaitingTask<T>> decoder(String queue, Class<T> type) {
        @SuppressWarnings("unchecked") // the codec returns this type, or its wrapper class
        DataCodec<T> codec = (DataCodec<T>) queues.codecs.of(type);
        return task -> {
            try {
                return new WaitingTask<>(task.key(), task.dueAt(), codec.decode(task.payload()));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(
                        "cannot read the task '" + task.key() + "' of " + queue + " as " + type.getName()
                                + "; byte[].class reads any payload",
                        e);
            }
        };
    }

    /** Calls {@link #deliverDue(Duration)} with a timeout of ten seconds. */
    public void deliverDue() {
        deliverDue(DELIVERY_TIMEOUT);
    }

    /**
     * For tests: delivers everything that is due by the {@linkplain #schedule clock of the tasks}, and waits until this
     * application's listeners have finished their items, including the tasks that they schedule for now. An item is
     * finished once it is acknowledged or a dead letter, so this waits for retries, which follow the real time. It does not
     * wait for the items of a paused queue, or of one without a listener in this application.
     *
     * @throws AssertionError after the timeout. It names the unfinished items and their errors
     * @throws IllegalStateException in a transaction, whose tasks nobody else can see
     */
    public void deliverDue(Duration timeout) {
        if (TransactionState.current() != TransactionState.NONE) {
            throw new IllegalStateException("cannot deliver what is due in a transaction, because the listeners see"
                    + " neither its tasks nor its data. Remove @Transactional from the test, or commit first.");
        }
        List<WorkQueueConsumer> consumers = beans.getBean(QueueListeners.class).consumers();
        if (outbox == null) {
            DueWork.assertFinished(timeout, consumers, List::of);
        } else {
            outbox.deliverDue(timeout, consumers);
        }
    }

    private Outbox requireOutbox(String queue) {
        if (outbox == null) {
            throw new IllegalStateException("a task for " + queue + " cannot be used without the"
                    + " outbox, because tasks wait in your database. Set baton.outbox.enabled=true.");
        }
        refuseNonBlockingThread("a task for " + queue);
        return outbox;
    }

    private Outbox outboxForChange(String queue) {
        if (outbox != null && mayBeInReactiveTransaction() && !isInJobOrListener()) {
            throw new IllegalStateException("a task for " + queue + " would stay changed even if a reactive transaction"
                    + " rolls back, and the application has a reactive transaction manager. Make the call in a JDBC or JPA"
                    + " transaction, after any reactive one has completed.");
        }
        return requireOutbox(queue);
    }

    /** A reactive transaction is in the subscriber's context, which a blocking method cannot see on any thread. */
    private boolean mayBeInReactiveTransaction() {
        return TransactionState.current() == TransactionState.NONE && hasReactiveManager.get();
    }

    private static boolean isInJobOrListener() {
        return LeaseScope.leases(LeaseScope.current()).stream()
                .anyMatch(lease -> lease instanceof JobContext || lease instanceof WorkItem);
    }

    private static void refuseNonBlockingThread(String subject) {
        if (Transactions.isOnNonBlockingThread() && TransactionState.current() == TransactionState.NONE) {
            throw new IllegalStateException(
                    subject + " cannot be used on one of Reactor's non-blocking threads, because"
                            + " the call blocks. It does not roll back with a reactive transaction on any thread, so let that"
                            + " complete first, and then make the call on a thread that may block.");
        }
    }

    /**
     * Returns the underlying queue of serialized payloads, to pause it, or for its status, retries and dead letters. Do not close it.
     */
    public WorkQueue<byte[]> queue(String queue) {
        return queues.raw(queue);
    }

    /** Like {@link #queue}, for a name that an operator may have mistyped. */
    @InternalApi
    public WorkQueue<byte[]> queueWithoutMeters(String queue) {
        return queues.untracked(queue);
    }

    /** Returns a template for Baton's endpoint, which also changes tasks beside a reactive transaction manager. */
    @InternalApi
    public QueueTemplate forOperators() {
        return new QueueTemplate(queues, outbox, isOutboxUndecided, beans, /* forOperators= */ true);
    }

    /** Like {@link #runNow}, but only if the task still has the given due time and payload. */
    @InternalApi
    public boolean runIfUnchanged(String queue, WaitingTask<byte[]> task) {
        return outboxForChange(queue).runIfUnchanged(queue, task);
    }

    /** Like {@link #cancel}, but only if the task still has the given due time and payload. */
    @InternalApi
    public boolean cancelIfUnchanged(String queue, WaitingTask<byte[]> task) {
        return outboxForChange(queue).cancelIfUnchanged(queue, task);
    }
}

package dev.baton.client.transport;

import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.LoopTasks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.SerialWorker;
import dev.baton.client.session.Completion;
import dev.baton.client.session.Operation;
import dev.baton.client.session.SessionOutput;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's callbacks one at a time, in the order of the state machine's outputs. The event loop adds them in
 * batches, and a single task on a shared worker thread works through several batches.
 */
final class SerialCallbackExecutor {
    private static final SafeLogger LOG = SafeLogger.of(SerialCallbackExecutor.class);
    private static final int BATCHES_PER_TASK = 256;

    private static final AtomicReferenceFieldUpdater<SerialCallbackExecutor, Thread> RUNNER =
            AtomicReferenceFieldUpdater.newUpdater(SerialCallbackExecutor.class, Thread.class, "runner");

    private final Executor workers;
    private final StateListeners stateListeners;
    private final Listener listener;
    private final StateListeners loopStateListeners;
    private final LoopTasks loopTasks;
    private final Queue<Batch> batches = new ConcurrentLinkedQueue<>();
    private final AtomicInteger batchCount = new AtomicInteger();
    private final AtomicInteger itemCount = new AtomicInteger();

    private volatile @Nullable Thread runner;

    /** A queue entry: either a list of outputs or a single callback. */
    private record Batch(
            List<SessionOutput> outputs, @Nullable Runnable callback) {
        int items() {
            return callback == null ? outputs.size() : 1;
        }
    }

    /** Receives progress notifications on the callback thread. */
    interface Listener {
        /** Called just before an operation is completed. */
        void completing(Operation operation);

        /** Called after each batch. */
        void drained(int itemsLeft);
    }

    SerialCallbackExecutor(
            Executor workers,
            StateListeners stateListeners,
            StateListeners loopStateListeners,
            LoopTasks loopTasks,
            Listener listener) {
        this.loopTasks = loopTasks;
        this.workers = workers;
        this.stateListeners = stateListeners;
        this.loopStateListeners = loopStateListeners;
        this.listener = listener;
    }

    /** Enqueues outputs for delivery. Must be called on the event loop. */
    void offer(List<SessionOutput> outputs) {
        offer(new Batch(outputs, null));
    }

    /** Runs a callback after everything submitted before it. May be called from any thread. */
    void execute(Runnable callback) {
        offer(new Batch(List.of(), callback));
    }

    private void offer(Batch batch) {
        itemCount.addAndGet(batch.items());
        batches.add(batch);
        if (batchCount.getAndIncrement() == 0) {
            start();
        }
    }

    /**
     * Returns an executor that passes the calls of one listener to that listener's own executor, bypassing the callback
     * thread. The calls run one at a time and in order, and count toward {@link #size()} until then.
     */
    Executor handOverTo(Executor target) {
        Objects.requireNonNull(target, "executor");
        // A worker submits the task, because the caller is the event loop, and the target may block or run it directly.
        Executor serial = new SerialWorker(task -> workers.execute(() -> {
            try {
                target.execute(task);
            } catch (RuntimeException e) {
                LOG.warn("the executor of a listener rejects tasks; the client uses its own threads: {}", e.toString());
                task.run();
            }
        }));
        return call -> {
            itemCount.incrementAndGet();
            serial.execute(() -> {
                run(call);
                listener.drained(itemCount.decrementAndGet());
            });
        };
    }

    /** Immediately delivers the outputs that {@link PendingCallbacks} has selected for the event loop. */
    void deliverOnEventLoop(List<SessionOutput> outputs) {
        for (SessionOutput output : outputs) {
            if (output instanceof SessionOutput.StateChanged changed) {
                loopTasks.run(() -> loopStateListeners.notifyListeners(changed.change()));
            } else {
                loopTasks.run(() -> deliver(output));
            }
        }
    }

    /** Returns the number of items that have not been delivered yet. */
    int size() {
        return itemCount.get();
    }

    /** Returns whether the calling thread is currently delivering callbacks. */
    boolean isCurrent() {
        return runner == Thread.currentThread();
    }

    private void start() {
        workers.execute(this::run);
    }

    private void run() {
        Thread current = Thread.currentThread();
        runner = current;
        int left;
        int done = 0;
        do {
            Batch batch = batches.remove();
            for (int i = 0; i < batch.outputs().size(); i++) {
                deliver(batch.outputs().get(i));
                Thread.interrupted(); // a callback that restores its interrupt flag must not disturb the next one
            }
            if (batch.callback() != null) {
                run(batch.callback());
                Thread.interrupted();
            }
            listener.drained(itemCount.addAndGet(-batch.items()));
            done++;
            left = batchCount.decrementAndGet();
        } while (left > 0 && done < BATCHES_PER_TASK);
        // Once the queue is empty, another thread may already have started delivering callbacks. So clear the record of
        // the running thread only if it still refers to this thread.
        RUNNER.compareAndSet(this, current, null);
        if (left > 0) {
            start();
        }
    }

    private static void run(Runnable callback) {
        try {
            callback.run();
        } catch (Throwable t) {
            LOG.warn("callback failed: callback={}", callback, t);
        }
    }

    private void deliver(SessionOutput output) {
        try {
            switch (output.kind()) {
                case COMPLETE -> {
                    SessionOutput.Complete complete = (SessionOutput.Complete) output;
                    listener.completing(complete.operation());
                    completion(complete.operation()).succeed(complete.response(), complete.zxid());
                }
                case FAIL -> {
                    SessionOutput.Fail fail = (SessionOutput.Fail) output;
                    listener.completing(fail.operation());
                    completion(fail.operation()).fail(fail.error());
                }
                case DELIVER -> deliverEvent((SessionOutput.Deliver) output);
                case STATE_CHANGED -> stateListeners.notifyListeners(((SessionOutput.StateChanged) output).change());
                case CONNECT, DISCONNECT, PROBE, SASL_STEP, TRACE ->
                    throw new IllegalArgumentException("unexpected output for the callback thread: " + output);
            }
        } catch (Throwable t) {
            LOG.warn("callback failed: output={}", output.kind(), t);
        }
    }

    private static void deliverEvent(SessionOutput.Deliver deliver) {
        WatchedEvent event = deliver.event();
        for (Watcher watcher : deliver.watchers()) {
            try {
                watcher.onEvent(event);
            } catch (Throwable t) {
                LOG.warn("watcher failed: watcher={} event={}", watcher, event, t);
            }
        }
    }

    private static Completion completion(Operation operation) {
        return Objects.requireNonNull(operation.completion());
    }
}

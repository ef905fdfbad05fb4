package dev.baton.recipes.internal.node;

import dev.baton.client.internal.SafeLogger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Runs actions one at a time, in order. An action can add further ones. If an action throws, the executor logs it and
 * runs the next one.
 *
 * <p>By default, actions run on the thread that adds one to an idle executor. Such actions must not run code of the
 * user, which could block that thread.
 */
public final class SerialExecutor implements Executor {
    private static final Logger LOG = SafeLogger.of(SerialExecutor.class);

    private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
    private final AtomicInteger given = new AtomicInteger();
    private final Executor threads;

    public SerialExecutor() {
        this(Runnable::run);
    }

    /**
     * Creates an executor for actions that can run code of the user.
     *
     * @param threads runs a task on another thread, for example {@link RecipeTimer#background}
     */
    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable action) {
        enqueue(action);
        drain();
    }

    /** Adds an action for a caller that holds a lock. The caller must call {@link #drain()} without the lock. */
    public void enqueue(Runnable action) {
        actions.add(action);
    }

    /** Runs the actions in the queue, unless another thread is doing so. */
    public void drain() {
        if (given.getAndIncrement() == 0) {
            threads.execute(this::runAll);
        }
    }

    private void runAll() {
        int missed = 1;
        do {
            for (Runnable next = actions.poll(); next != null; next = actions.poll()) {
                run(next);
            }
            missed = given.addAndGet(-missed);
        } while (missed != 0);
    }

    private static void run(Runnable action) {
        try {
            action.run();
        } catch (Throwable e) {
            LOG.warn("an action of a recipe threw an exception", e);
        }
    }
}

package dev.baton.client.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs tasks on a thread pool, one at a time and in order, and logs what they throw. Tasks may block. Thread-safe. */
public final class SerialWorker implements Executor {
    private static final SafeLogger LOG = SafeLogger.of(SerialWorker.class);

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();

    /** Creates a worker that occupies a thread of the pool only while it has tasks. */
    public SerialWorker(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() == 0) {
            pool.execute(this::runAll);
        }
    }

    private void runAll() {
        do {
            try {
                tasks.remove().run();
            } catch (Throwable e) {
                LOG.warn("a background task failed", e);
            }
            Thread.interrupted(); // user code that restores its interrupt flag must not disturb the next task
        } while (unfinished.decrementAndGet() > 0);
    }
}

package dev.baton.client.transport;

import dev.baton.client.internal.SafeLogger;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread pool, shared by the clients of one application, for tasks that may block: callbacks and DNS lookups. It
 * grows to the number of concurrently running tasks, and a thread exits after a short idle time.
 *
 * <p>Waking a thread costs more than most callbacks, and starting one costs much more. So a new task wakes no thread
 * while one is already awake and looking for work; otherwise it wakes the thread that went to sleep last. A thread that
 * takes a task wakes another if more tasks are queued, so a blocking task does not delay the others.
 */
final class CallbackThreadPool implements Executor {
    private static final SafeLogger LOG = SafeLogger.of(CallbackThreadPool.class);
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final AtomicInteger NAMED = new AtomicInteger();

    private final ApplicationThreads application;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Deque<Worker> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger searching = new AtomicInteger();
    private volatile boolean keepsIdle;

    CallbackThreadPool(ApplicationThreads application) {
        this.application = application;
    }

    /** Sets whether threads stay alive for a while when they are idle, or exit immediately. */
    void keepIdle(boolean keep) {
        keepsIdle = keep;
        if (!keep) {
            idle.forEach(worker -> LockSupport.unpark(worker.thread));
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wakeOne();
    }

    /** Ensures that some thread is looking for work, by waking or starting one if necessary. */
    private void wakeOne() {
        if (searching.get() > 0 || !searching.compareAndSet(0, 1)) {
            return;
        }
        Worker worker = idle.pollFirst();
        if (worker != null) {
            worker.wake();
            return;
        }
        try {
            new Worker().start();
        } catch (OutOfMemoryError e) {
            // No thread could be started, so the task stays queued until another task is submitted or a running one
            // finishes.
            searching.decrementAndGet();
            LOG.warn("cannot create a callback thread", e);
        }
    }

    /** A pool thread. It is counted in {@code searching} whenever it is neither running a task nor in {@code idle}. */
    private final class Worker implements Runnable {
        private final Thread thread = application.newThread("baton-callback-" + NAMED.incrementAndGet(), this);
        private volatile boolean called;

        void start() {
            thread.start();
        }

        void wake() {
            called = true;
            LockSupport.unpark(thread);
        }

        @Override
        public void run() {
            do {
                Runnable task;
                while ((task = tasks.poll()) != null) {
                    searching.decrementAndGet();
                    if (!tasks.isEmpty()) {
                        wakeOne();
                    }
                    runGuarded(task);
                    searching.incrementAndGet();
                }
            } while (sleep());
        }

        private void runGuarded(Runnable task) {
            try {
                task.run();
            } catch (Throwable t) {
                LOG.warn("task failed on a callback thread", t);
            }
            // Clear an interrupt that was meant for the finished task.
            Thread.interrupted();
        }

        /**
         * Waits for work, and returns false if the idle timeout elapses. To avoid a lost wakeup, the thread adds itself
         * to the idle list before it stops counting as searching for work, and then checks the task queue once more. It
         * therefore sees any task that was added earlier, and a thread that adds a task later finds it in the idle
         * list.
         */
        private boolean sleep() {
            called = false;
            idle.addFirst(this);
            searching.decrementAndGet();
            if (!tasks.isEmpty() && searching.compareAndSet(0, 1)) {
                // A task has arrived and no other thread is looking for work, so take the task instead of sleeping. If
                // the compareAndSet succeeds, no other thread is about to remove this thread from the idle list.
                idle.removeFirstOccurrence(this);
                return true;
            }
            long until = System.nanoTime() + KEEP_ALIVE_NANOS;
            while (!called) {
                long left = keepsIdle ? until - System.nanoTime() : 0;
                if (left <= 0 && idle.removeFirstOccurrence(this)) {
                    return false;
                }
                LockSupport.parkNanos(this, left > 0 ? left : KEEP_ALIVE_NANOS);
                Thread.interrupted();
            }
            return true;
        }
    }
}

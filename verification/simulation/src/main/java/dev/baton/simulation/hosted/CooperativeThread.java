package dev.baton.simulation.hosted;

import java.util.concurrent.Semaphore;

/** A thread of a test. It is a real thread, but runs only when the scheduler gives it a turn. */
public class CooperativeThread extends Thread {
    final Semaphore turn = new Semaphore(0);
    volatile boolean ended;

    /**
     * Whether another thread has interrupted this one since it began to wait. The interrupt status is not visible while
     * it waits for its turn.
     */
    volatile boolean interruptedNow;

    /** An id that, unlike the JDK's thread id, is the same in every run of the same seed. */
    final long number;

    private final CooperativeScheduler scheduler = CooperativeScheduler.here();

    public CooperativeThread() {
        this(() -> {});
    }

    public CooperativeThread(Runnable work) {
        this(work, "");
    }

    @SuppressWarnings("this-escape") // setName is final, and the thread has not started
    public CooperativeThread(Runnable work, String name) {
        super(work);
        number = scheduler.newNumber();
        setName(name.isEmpty() ? "thread-" + number : name);
        setDaemon(true);
    }

    @Override
    public void start() {
        super.start();
        scheduler.begin(this);
    }

    @Override
    public void interrupt() {
        interruptedNow = true;
        super.interrupt();
    }

    /** Starts the thread and gives it its first turn immediately. */
    final void startNow() {
        super.start();
    }

    @Override
    public final void run() {
        scheduler.enter(this);
        try {
            act();
        } catch (Throwable e) {
            if (!CooperativeScheduler.isTestEnd(e)) {
                getUncaughtExceptionHandler().uncaughtException(this, e);
            }
        } finally {
            scheduler.exit(this);
        }
    }

    /** Does the work of this thread. */
    void act() {
        super.run();
    }
}

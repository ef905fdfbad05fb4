package dev.baton.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long writes are unavailable after a fault. Each writer sends one
 * write at a time and reconnects to the same member whenever its connection closes. The result is therefore the outage
 * seen by a client that finds another member and opens a new session.
 */
public final class OutageProbe implements AutoCloseable {
    private static final int ANSWER_WITHIN_MILLIS = 10_000;
    private static final long PAUSE_NANOS = 2_000_000;
    private static final long GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);

    private final List<Thread> writers = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();

    /** The time of the first reply to a write that was sent after {@link #from}, or 0 if there is none yet. */
    private final AtomicLong firstAfterNanos = new AtomicLong();

    private volatile long from = Long.MAX_VALUE;
    private volatile boolean closed;

    /**
     * @param ports the client port for each writer. The members must be serving, and the znode {@link Scripts#ROOT}
     *     must exist
     * @param retryInterval how long a writer waits before it connects again
     */
    public OutageProbe(List<Integer> ports, Duration retryInterval) {
        byte[] write = Frames.setData(Scripts.ROOT, Scripts.data(100));
        for (int port : ports) {
            Thread writer = LoadRun.daemon(() -> run(port, write, retryInterval));
            writers.add(writer);
            writer.start();
        }
    }

    /** A fault that can be injected into an ensemble. */
    public interface Fault {
        void run() throws Exception;
    }

    /**
     * Waits for writes, causes a fault, and waits for the first successful write that was sent after the fault.
     *
     * @return the time from the beginning of the fault to the reply to that write
     * @throws LoadFailedException if there is no such reply within two minutes
     */
    public Duration gapAfter(int writesBefore, Fault fault) throws Exception {
        awaitWrites(writesBefore);
        firstAfterNanos.set(0);
        long begin = System.nanoTime();
        fault.run();
        from = System.nanoTime();
        while (firstAfterNanos.get() == 0) {
            if (System.nanoTime() - begin > GAP_NANOS_MAX) {
                throw new LoadFailedException("no write succeeded within " + Duration.ofNanos(GAP_NANOS_MAX));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        from = Long.MAX_VALUE;
        return Duration.ofNanos(firstAfterNanos.get() - begin);
    }

    private void awaitWrites(int count) {
        long goal = acknowledged.get() + count;
        long begin = System.nanoTime();
        while (acknowledged.get() < goal) {
            if (System.nanoTime() - begin > GAP_NANOS_MAX) {
                throw new LoadFailedException("too few writes were acknowledged before the outage");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void run(int port, byte[] write, Duration retryInterval) {
        while (!closed) {
            try (RawConnection connection = RawConnection.open(port, ANSWER_WITHIN_MILLIS)) {
                while (!closed) {
                    long sent = System.nanoTime();
                    connection.call(write);
                    answered(sent);
                }
            } catch (IOException | LoadFailedException notNow) {
                LockSupport.parkNanos(retryInterval.toNanos());
            }
        }
    }

    private void answered(long sentNanos) {
        acknowledged.incrementAndGet();
        long counted = from;
        if (counted != Long.MAX_VALUE && sentNanos - counted >= 0) {
            firstAfterNanos.compareAndSet(0, System.nanoTime());
        }
    }

    /** Stops the writers. */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        for (Thread writer : writers) {
            writer.join(2L * ANSWER_WITHIN_MILLIS);
        }
    }
}

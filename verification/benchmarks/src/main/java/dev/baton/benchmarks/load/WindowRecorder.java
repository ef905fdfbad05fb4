package dev.baton.benchmarks.load;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Reads the server's counters at the start and end of the measurement window, and adds up the counters of the generator
 * threads.
 */
final class WindowRecorder {
    /**
     * How long generator threads may take to finish after the measurement window. A server that is silent for longer
     * has failed.
     */
    private static final long END_WITHIN_SECONDS = 60;

    private static final long PAUSE_NANOS = 20_000_000;

    private final ProcessProbe probe;
    private final long fromNanos;
    private final long untilNanos;

    WindowRecorder(ProcessProbe probe, LoadSpec spec) {
        this.probe = probe;
        this.fromNanos = System.nanoTime() + spec.settle().toNanos();
        this.untilNanos = fromNanos + spec.measure().toNanos();
    }

    ThreadCounters newTally() {
        return new ThreadCounters(fromNanos, untilNanos);
    }

    /**
     * Waits until the measurement window is over and all threads have finished. Calls {@code abort} if they do not
     * finish in time.
     */
    LoadResult measure(List<ThreadCounters> counterss, List<Future<Void>> threads, Callable<Void> abort)
            throws Exception {
        try {
            parkUntil(fromNanos, threads);
            long start = System.nanoTime();
            long cpu = probe.cpuNanos();
            long own = ownCpuNanos();
            parkUntil(untilNanos, threads);
            awaitCounted(counterss, threads);
            cpu = probe.cpuNanos() - cpu;
            own = ownCpuNanos() - own;
            double seconds = (System.nanoTime() - start) / 1e9;
            for (Future<Void> thread : threads) {
                thread.get(END_WITHIN_SECONDS, TimeUnit.SECONDS);
            }
            return sum(counterss, seconds, cpu, own);
        } catch (TimeoutException e) {
            throw new LoadFailedException("the server stopped responding", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof LoadFailedException failure
                    ? failure
                    : new LoadFailedException("the load failed: " + e.getCause(), e.getCause());
        } finally {
            abort.call();
        }
    }

    private static void parkUntil(long deadlineNanos, List<Future<Void>> threads) throws Exception {
        for (long left; (left = deadlineNanos - System.nanoTime()) > 0; ) {
            LockSupport.parkNanos(Math.min(left, PAUSE_NANOS));
            for (Future<Void> thread : threads) {
                if (thread.isDone() && System.nanoTime() - deadlineNanos < 0) {
                    thread.get();
                    throw new LoadFailedException("a load generator thread exited before the window ended");
                }
            }
        }
    }

    /**
     * Waits until at least one reply has been counted, which may take longer than the measurement window on a busy
     * machine.
     */
    private static void awaitCounted(List<ThreadCounters> counterss, List<Future<Void>> threads) throws Exception {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_WITHIN_SECONDS);
        while (!counterss.stream().allMatch(ThreadCounters::hasCounted)) {
            if (System.nanoTime() - until >= 0) {
                throw new LoadFailedException("the server stopped responding");
            }
            for (Future<Void> thread : threads) {
                if (thread.isDone()) {
                    thread.get();
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private LoadResult sum(List<ThreadCounters> counterss, double seconds, long cpu, long own) {
        Histogram reads = counterss.get(0).reads();
        Histogram writes = counterss.get(0).writes();
        long operations = counterss.get(0).operations();
        for (ThreadCounters counters : counterss.subList(1, counterss.size())) {
            reads.add(counters.reads());
            writes.add(counters.writes());
            operations += counters.operations();
        }
        long operationsOfRun =
                counterss.stream().mapToLong(ThreadCounters::operationsOfRun).sum();
        if (operations == 0) {
            throw new LoadFailedException("no operation completed during the measurement window");
        }
        return new LoadResult(operations, operationsOfRun, seconds, reads, writes, cpu, own);
    }

    private static long ownCpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }
}

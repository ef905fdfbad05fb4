package dev.baton.benchmarks.load;

import org.HdrHistogram.Histogram;

/**
 * The results of one run.
 *
 * @param operations number of operations that were completed in the window
 * @param operationsOfRun number of all completed operations, also those before and after the window
 * @param seconds length of the window
 * @param reads latencies of all requests except writes, in nanoseconds
 * @param writes latencies of writes, in nanoseconds
 * @param serverCpuNanos CPU time of the server in the window
 * @param generatorCpuNanos CPU time of the whole generator process in the window
 */
public record LoadResult(
        long operations,
        long operationsOfRun,
        double seconds,
        Histogram reads,
        Histogram writes,
        long serverCpuNanos,
        long generatorCpuNanos) {

    public double operationsPerSecond() {
        return operations / seconds;
    }

    public double serverCpuMicrosPerOperation() {
        return serverCpuNanos / 1_000.0 / operations;
    }
}

package dev.baton.benchmarks.load;

import org.HdrHistogram.Histogram;

/**
 * The results of one load run.
 *
 * @param operations the number of operations completed in the measurement window
 * @param operationsOfRun the total number of completed operations, including those before and after the window
 * @param seconds the length of the window
 * @param reads the latencies of all requests except writes, in nanoseconds
 * @param writes the latencies of writes, in nanoseconds
 * @param serverCpuNanos the server's CPU time during the window
 * @param generatorCpuNanos the CPU time of the whole load generator process during the window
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

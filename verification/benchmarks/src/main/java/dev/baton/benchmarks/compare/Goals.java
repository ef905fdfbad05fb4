package dev.baton.benchmarks.compare;

import static dev.baton.benchmarks.compare.Metric.CPU;
import static dev.baton.benchmarks.compare.Metric.DISK;
import static dev.baton.benchmarks.compare.Metric.HEAP;
import static dev.baton.benchmarks.compare.Metric.P50;
import static dev.baton.benchmarks.compare.Metric.P99;
import static dev.baton.benchmarks.compare.Metric.RESTART_CLEAN;
import static dev.baton.benchmarks.compare.Metric.RESTART_KILLED;
import static dev.baton.benchmarks.compare.Metric.START;
import static dev.baton.benchmarks.compare.Metric.THROUGHPUT;
import static dev.baton.benchmarks.compare.Metric.WRITE_GAP;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The required ratios of Baton to Apache ZooKeeper. */
final class Goals {
    /**
     * A ratio of medians. For a metric where less is better, it is an upper bound.
     *
     * @param gate the required ratio
     * @param worst upper bound for Baton's worst round, in the unit of the metric; the gate requires it too
     */
    record Goal(double gate, double worst) {
        Goal(double gate) {
            this(gate, Double.POSITIVE_INFINITY);
        }

        boolean hasWorst() {
            return worst < Double.POSITIVE_INFINITY;
        }

        boolean gateHolds(Metric metric, double ratio) {
            return metric.higherIsBetter() ? ratio >= gate : ratio <= gate;
        }
    }

    private static final Map<String, Map<Metric, Goal>> TABLE = Map.ofEntries(
            Map.entry("getData-128", Map.of(THROUGHPUT, new Goal(5), CPU, new Goal(0.2))),
            Map.entry("getData-1k", Map.of(THROUGHPUT, new Goal(5), CPU, new Goal(0.2))),
            Map.entry("getData-1k-depth1", Map.of(P50, new Goal(0.4))),
            Map.entry("setData-1k", Map.of(THROUGHPUT, new Goal(7), CPU, new Goal(0.1))),
            Map.entry("setData-1k-depth1", Map.of(P50, new Goal(0.5))),
            Map.entry("ephemeral", Map.of(DISK, new Goal(1))),
            Map.entry("list-10k", Map.of(THROUGHPUT, new Goal(1))),
            Map.entry("list-100k", Map.of(THROUGHPUT, new Goal(1))),
            Map.entry("sessions", Map.of(THROUGHPUT, new Goal(3), CPU, new Goal(0.25))),
            Map.entry("watch-fanout", Map.of(THROUGHPUT, new Goal(8), CPU, new Goal(0.12))),
            Map.entry(
                    "million-znodes",
                    Map.of(
                            HEAP, new Goal(0.6),
                            RESTART_CLEAN, new Goal(0.2),
                            RESTART_KILLED, new Goal(0.2),
                            DISK, new Goal(1))),
            Map.entry("setData-1k x3", Map.of(THROUGHPUT, new Goal(8), CPU, new Goal(0.1), P99, new Goal(0.15))),
            Map.entry("setData-1k-depth1 x3", Map.of(P50, new Goal(0.35))),
            Map.entry("mix-90-10 x3", Map.of(THROUGHPUT, new Goal(3), DISK, new Goal(1))),
            Map.entry("ephemeral x3", Map.of(THROUGHPUT, new Goal(8), CPU, new Goal(0.1), DISK, new Goal(1))),
            Map.entry("leader-kill x3", Map.of(WRITE_GAP, new Goal(0.15, 500))),
            Map.entry("leader-deaf x3", Map.of(WRITE_GAP, new Goal(0.5))),
            Map.entry("leader-mute x3", Map.of(WRITE_GAP, new Goal(0.5))),
            Map.entry("empty-start", Map.of(START, new Goal(0.8))));

    private Goals() {}

    static @Nullable Goal of(String workload, Metric metric) {
        return TABLE.getOrDefault(workload, Map.of()).get(metric);
    }
}

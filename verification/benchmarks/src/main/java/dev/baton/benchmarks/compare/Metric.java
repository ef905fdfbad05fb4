package dev.baton.benchmarks.compare;

/** The metrics measured for a workload. */
public enum Metric {
    THROUGHPUT("operations", "1/s"),
    P50("latency p50", "us"),
    P99("latency p99", "us"),
    P999("latency p99.9", "us"),
    WRITE_P50("write latency p50", "us"),
    WRITE_P99("write latency p99", "us"),
    CPU("server CPU", "us/op"),
    DISK("written to disk", "B/op"),
    GENERATOR_CPU("generator CPU", "us/op"),
    HEAP("live heap", "B/znode"),
    RESTART_CLEAN("restart after clean stop", "ms"),
    RESTART_KILLED("restart after kill", "ms"),
    START("start to first answer", "ms"),
    IDLE_CPU("CPU when idle", "% of a core"),
    RESIDENT("resident memory", "MB"),
    SNAPSHOTS("snapshots", "per window"),
    THREADS("thread count", "threads"),
    WRITE_GAP("time without writes", "ms");

    private final String label;
    private final String unit;

    Metric(String label, String unit) {
        this.label = label;
        this.unit = unit;
    }

    public String label() {
        return label;
    }

    public String unit() {
        return unit;
    }
}

package dev.baton.benchmarks.clients;

/** The metrics measured for a client. */
enum ClientMetric {
    THROUGHPUT("operations, 1/s"),
    CPU("client CPU, us/op"),
    P50("p50, us"),
    P99("p99, us"),
    CLOSE_P50("close p50, us"),
    READY("ready, ms"),
    THREADS("threads of each"),
    HEAP("live heap of each, KiB");

    private final String label;

    ClientMetric(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }
}

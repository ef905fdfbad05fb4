package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.benchmarks.clients.LockRun;
import java.time.Duration;
import java.util.Optional;

/** The benchmarks of the recipes, with the required ratio of Baton's value to Curator's. */
enum RecipeBench {
    LOCK_1("lock, uncontended: acquire and release", Unit.PER_SECOND, 1.4) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locks(kind, port, path, seconds, 1));
        }
    },
    LOCK_KEYED("lock, a new name each time: acquire and release", Unit.PER_SECOND, 3) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.keyedLocks(kind, port, path, seconds));
        }
    },
    LOCK_8("lock, 8 contenders: hand-over p50", Unit.MICROS, 0.75) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            LockRun run = RecipeBenchmarks.locks(kind, port, path, seconds, 8);
            return new Measurement(run.latencyMicros(50), run.acquiredInAll());
        }
    },
    LOCK_32("lock, 32 contenders with a client each", Unit.PER_SECOND, 1.7) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locks(kind, port, path, seconds, 32));
        }
    },
    LOCK_32_SHARED("lock, 32 contenders with one client", Unit.PER_SECOND, 1.7) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locksOfOneClient(kind, port, path, seconds, 32));
        }
    },
    LOCK_32_COHORT("lock, 4 processes of 8 threads, cohorts", Unit.PER_SECOND, 5) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.cohorts(kind, port, path, seconds, 4, 8));
        }
    },
    LATCH("leader latch: hand-over p50", Unit.MICROS, 0.6) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.latch(kind, port, path, seconds, Duration.ZERO);
        }

        @Override
        Optional<Measurement> floor(int port, double seconds) throws Exception {
            return Optional.of(HandOverBaseline.run(port, seconds, Duration.ZERO));
        }
    },
    /**
     * Has no gate. The gate of the benchmark above assumes that the delete and its event take 300 us, but after an idle
     * period they take two to four times as long.
     */
    LATCH_RESTED("leader latch: hand-over p50 after 5 ms without requests", Unit.MICROS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.latch(kind, port, path, seconds, REST);
        }

        @Override
        Optional<Measurement> floor(int port, double seconds) throws Exception {
            return Optional.of(HandOverBaseline.run(port, seconds, REST));
        }
    },
    QUEUE_TAKE("queue: take from a backlog of 1,000, up to 16 under way", Unit.PER_SECOND, 4) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.queueTake(kind, port, path, seconds, 16);
        }
    },
    QUEUE_TAKE_1("queue: take from a backlog of 1,000, one by one", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.queueTake(kind, port, path, seconds, 1);
        }
    },
    QUEUE_THROUGH("queue: 1 producer, 1 consumer", Unit.PER_SECOND, 2) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.queueThrough(kind, port, path, seconds);
        }
    },
    WORK_QUEUE_1("work queue: 1 consumer", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 1).throughput();
        }
    },
    WORK_QUEUE_1_COST("work queue: cost with 1 consumer", Unit.TRANSACTIONS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 1).cost();
        }
    },
    WORK_QUEUE_8("work queue: 8 consumers", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 8).throughput();
        }
    },
    WORK_QUEUE_8_COST("work queue: cost with 8 consumers", Unit.TRANSACTIONS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 8).cost();
        }
    },
    WORK_QUEUE_32("work queue: 32 consumers", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 32).throughput();
        }
    },
    WORK_QUEUE_32_COST("work queue: cost with 32 consumers", Unit.TRANSACTIONS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return WorkQueueRun.run(kind, port, path, seconds, 32).cost();
        }
    },
    COUNTER_4("counter, 4 clients", Unit.PER_SECOND, 1.3) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.counter(kind, port, path, seconds, 4);
        }
    },
    BARRIER_8("double barrier of 8: enter p50", Unit.MICROS, 0.6) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.barrier(kind, port, path, seconds, 8);
        }
    },
    DISCOVERY("discovery: query of 10 instances", Unit.PER_SECOND, 3) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.discovery(kind, port, path, seconds, 10);
        }
    };

    /** The unit of a value. */
    enum Unit {
        PER_SECOND("1/s", true),
        TRANSACTIONS("transactions per item", false),
        MICROS("us", false);

        private final String label;
        private final boolean moreIsBetter;

        Unit(String label, boolean moreIsBetter) {
            this.label = label;
            this.moreIsBetter = moreIsBetter;
        }
    }

    private static final double NO_GATE = 0;
    private static final Duration REST = Duration.ofMillis(5);

    private final String label;
    private final Unit unit;
    private final double gate;

    RecipeBench(String label, Unit unit) {
        this(label, unit, NO_GATE);
    }

    RecipeBench(String label, Unit unit, double gate) {
        this.label = label;
        this.unit = unit;
        this.gate = gate;
    }

    private static Measurement rate(LockRun run) {
        return new Measurement(run.perSecond(), run.acquiredInAll());
    }

    String label() {
        return label + ", " + unit.label;
    }

    /** Returns what the benchmark does, without the measured value. */
    String subject() {
        return label.replaceAll(": .* p50", "");
    }

    String gate() {
        return gate == NO_GATE ? "" : (unit.moreIsBetter ? ">= " : "<= ") + gate;
    }

    /** Returns the verdict on a ratio, or an empty string if there is no gate. */
    String verdict(double ratio) {
        boolean met = unit.moreIsBetter ? ratio >= gate : ratio <= gate;
        return gate == NO_GATE ? "" : met ? "holds" : "missed";
    }

    /** Runs the settling time and one window. Returns a value in the unit of the benchmark. The path must be new. */
    abstract Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception;

    /** Measures the time spent in the server and its disk alone, using raw connections. Empty for most benchmarks. */
    Optional<Measurement> floor(int port, double seconds) throws Exception {
        return Optional.empty();
    }
}

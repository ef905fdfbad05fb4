package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.benchmarks.clients.LockRun;
import java.time.Duration;
import java.util.Optional;

/** The recipe benchmarks. */
enum RecipeBench {
    LOCK_1("lock, uncontended: acquire and release", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locks(kind, port, path, seconds, 1));
        }
    },
    LOCK_KEYED("lock, a new name each time: acquire and release", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.keyedLocks(kind, port, path, seconds));
        }
    },
    LOCK_8("lock, 8 participants: hand-over p50", Unit.MICROS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            LockRun run = RecipeBenchmarks.locks(kind, port, path, seconds, 8);
            return new Measurement(run.latencyMicros(50), run.acquiredInAll());
        }
    },
    LOCK_32("lock, 32 participants with a client each", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locks(kind, port, path, seconds, 32));
        }
    },
    LOCK_32_SHARED("lock, 32 participants with one client", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.locksOfOneClient(kind, port, path, seconds, 32));
        }
    },
    LOCK_32_COHORT("lock, 4 processes of 8 threads, cohorts", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return rate(RecipeBenchmarks.cohorts(kind, port, path, seconds, 4, 8));
        }
    },
    LOCK_1_COLD("lock in a new JVM, 1 thread", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return ColdLockRun.run(kind, port, path, seconds, 1, 1);
        }
    },
    LOCK_32_COLD("lock in a new JVM, 4 clients of 8 threads", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return ColdLockRun.run(kind, port, path, seconds, 4, 8);
        }
    },
    LATCH("leader latch: hand-over p50", Unit.MICROS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.latch(kind, port, path, seconds, Duration.ZERO);
        }

        @Override
        Optional<Measurement> floor(int port, double seconds) throws Exception {
            return Optional.of(HandOverBaseline.run(port, seconds, Duration.ZERO));
        }
    },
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
    QUEUE_TAKE("queue: take from a backlog of 1,000, up to 16 under way", Unit.PER_SECOND) {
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
    QUEUE_THROUGH("queue: 1 producer, 1 consumer", Unit.PER_SECOND) {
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
    COUNTER_4("counter, 4 clients", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.counter(kind, port, path, seconds, 4);
        }
    },
    BARRIER_8("double barrier of 8: enter p50", Unit.MICROS) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.barrier(kind, port, path, seconds, 8);
        }
    },
    DISCOVERY("discovery: query of 10 instances", Unit.PER_SECOND) {
        @Override
        Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception {
            return RecipeBenchmarks.discovery(kind, port, path, seconds, 10);
        }
    };

    /** The unit of a value. */
    enum Unit {
        PER_SECOND("1/s"),
        TRANSACTIONS("transactions per item"),
        MICROS("us");

        private final String label;

        Unit(String label) {
            this.label = label;
        }
    }

    private static final Duration REST = Duration.ofMillis(5);

    private final String label;
    private final Unit unit;

    RecipeBench(String label, Unit unit) {
        this.label = label;
        this.unit = unit;
    }

    private static Measurement rate(LockRun run) {
        return new Measurement(run.perSecond(), run.acquiredInAll());
    }

    String label() {
        return label + ", " + unit.label;
    }

    /** Returns the part of the label that describes what the benchmark does, without the name of the metric. */
    String subject() {
        return label.replaceAll(": .* p50", "");
    }

    /**
     * Runs one measurement window, after any warm-up period. Returns a value in the unit of the benchmark. The path
     * must not have been used before.
     */
    abstract Measurement run(ClientKind kind, int port, String path, double seconds) throws Exception;

    /** Measures the time spent in the server and its disk alone, using raw connections. Empty for most benchmarks. */
    Optional<Measurement> floor(int port, double seconds) throws Exception {
        return Optional.empty();
    }
}

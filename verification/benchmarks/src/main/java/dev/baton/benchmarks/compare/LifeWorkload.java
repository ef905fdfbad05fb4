package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.LoadResult;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Workloads that start, fill and stop their own servers. */
public enum LifeWorkload {
    /** Time from launching a server with an empty data directory to its first reply. */
    EMPTY_START("empty-start") {
        @Override
        Map<Metric, Double> run(ServerKind kind, ServerOptions options, Plan plan) throws Exception {
            try (ServerProcess server = ServerProcess.start(kind, options.asOperatorsStart())) {
                return Map.of(Metric.START, millis(server.awaitServing(Frames.getData("/"))));
            }
        }
    },
    /** Startup of a server with its admin server, and its resource use without any client. */
    IDLE("idle") {
        @Override
        Map<Metric, Double> run(ServerKind kind, ServerOptions options, Plan plan) throws Exception {
            try (ServerProcess server = ServerProcess.start(kind, options.withAdminServer())) {
                return idle(server, plan);
            }
        }
    },
    /** Time to create znodes of 100 B, their live heap, and restart times with them. */
    MILLION_ZNODES("million-znodes") {
        @Override
        Map<Metric, Double> run(ServerKind kind, ServerOptions options, Plan plan) throws Exception {
            try (ServerProcess server = ServerProcess.start(kind, options.withJvmOptions(List.of("-Xmx4g")))) {
                return fillAndRestart(server, plan);
            }
        }
    };

    private final String label;

    LifeWorkload(String label) {
        this.label = label;
    }

    /** Returns the name used on the command line and in tables. */
    public String label() {
        return label;
    }

    /** Runs one round on one server. */
    abstract Map<Metric, Double> run(ServerKind kind, ServerOptions options, Plan plan) throws Exception;

    private static Map<Metric, Double> idle(ServerProcess server, Plan plan) throws Exception {
        var values = new EnumMap<Metric, Double>(Metric.class);
        values.put(Metric.START, millis(server.awaitServing(Frames.getData("/"))));
        // JIT compilation and the last startup tasks continue for a few seconds.
        TimeUnit.NANOSECONDS.sleep(plan.warmUp().toNanos());
        values.put(Metric.IDLE_CPU, server.cpuPercentDuring(plan.measure()));
        values.put(Metric.RESIDENT, server.residentBytes() / 1e6);
        values.put(Metric.THREADS, (double) server.threads());
        return values;
    }

    private static Map<Metric, Double> fillAndRestart(ServerProcess server, Plan plan) throws Exception {
        var values = new EnumMap<Metric, Double>(Metric.class);
        server.awaitServing(Frames.getData("/"));
        BenchNodes.create(server.port(), 0);
        BenchNodes.createGroups(server.port(), plan.znodes());
        long emptyHeap = server.liveHeapBytes();
        long writtenBefore = server.writtenBytes();
        LoadResult load = BenchNodes.fill(server.port(), plan.znodes(), server);
        values.put(Metric.THROUGHPUT, load.operationsPerSecond());
        values.put(Metric.CPU, load.serverCpuMicrosPerOperation());
        values.put(Metric.WRITE_P99, load.writes().getValueAtPercentile(99) / 1e3);
        values.put(Metric.DISK, (double) (server.writtenBytesWhenQuiet() - writtenBefore) / plan.znodes());
        values.put(Metric.HEAP, (double) (server.liveHeapBytes() - emptyHeap) / plan.znodes());

        byte[] lastNode = Frames.getData(BenchNodes.member(plan.znodes() - 1));
        server.stop();
        server.restart();
        values.put(Metric.RESTART_CLEAN, millis(server.awaitServing(lastNode)));
        server.kill();
        server.restart();
        values.put(Metric.RESTART_KILLED, millis(server.awaitServing(lastNode)));
        return values;
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }
}

package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.load.LoadResult;
import dev.baton.benchmarks.server.Deployment;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/** Runs workloads on several kinds of server, alternating between them. */
public final class Comparison {
    private static final int LANES_MIN = Plan.STEADY_SESSIONS;

    private final List<ServerKind> kinds;
    private final ServerOptions options;
    private final Plan plan;
    private final Consumer<String> progress;
    private final Results results = new Results();

    /**
     * The bytes written for each workload and server, summed over the warm-up and all rounds. A single measurement is
     * too short to account for snapshots and preallocated files.
     */
    private final Map<Subject, Written> written = new HashMap<>();

    private record Subject(LoadWorkload workload, ServerKind kind) {}

    private record Written(long bytes, long operations) {
        Written plus(Written other) {
            return new Written(bytes + other.bytes, operations + other.operations);
        }

        double perOperation() {
            return (double) bytes / operations;
        }
    }

    /** Creates a comparison, which reports its progress line by line. */
    public Comparison(List<ServerKind> kinds, ServerOptions options, Plan plan, Consumer<String> progress) {
        this.kinds = List.copyOf(kinds);
        this.options = options;
        this.plan = plan;
        this.progress = progress;
    }

    /**
     * Measures all workloads, starting with the load workloads, which share one warmed-up server process of each kind.
     * Each steady workload gets new servers.
     *
     * @throws LoadFailedException if a server sends a wrong reply or none; the message names the server and ends with
     *     the last lines of its log
     */
    public Results run(List<LoadWorkload> loads, List<LifeWorkload> lives) throws Exception {
        List<LoadWorkload> shared =
                loads.stream().filter(load -> !load.isSteady()).toList();
        if (!shared.isEmpty()) {
            runLoads(shared);
        }
        for (LoadWorkload load : loads) {
            if (load.isSteady()) {
                runLoads(List.of(load));
            }
        }
        for (LifeWorkload life : lives) {
            for (int round = 1; round <= plan.rounds(); round++) {
                for (ServerKind kind : kinds) {
                    Map<Metric, Double> values = life.run(kind, options, plan);
                    results.add(life.label(), kind, values);
                    tell(life.label(), kind, round, plan.rounds(), values);
                }
            }
        }
        return results;
    }

    /**
     * Measures outages, alternating between ensembles of both kinds.
     *
     * @throws LoadFailedException if an ensemble does not recover
     */
    public Results runOutages(List<OutageWorkload> workloads) throws Exception {
        for (OutageWorkload.Setup setup : OutageWorkload.Setup.values()) {
            List<OutageWorkload> now =
                    workloads.stream().filter(w -> w.setup() == setup).toList();
            if (!now.isEmpty()) {
                runOutages(now, setup);
            }
        }
        return results;
    }

    private void runOutages(List<OutageWorkload> workloads, OutageWorkload.Setup setup) throws Exception {
        boolean loaded = setup == OutageWorkload.Setup.LOADED;
        var ensembles = new ArrayList<EnsembleProcesses>();
        try {
            for (ServerKind kind : kinds) {
                ensembles.add(
                        loaded
                                ? EnsembleProcesses.withDefaults(kind, options, plan.members())
                                : EnsembleProcesses.start(
                                        kind, options, plan.members(), setup == OutageWorkload.Setup.PROXIED));
            }
            for (EnsembleProcesses ensemble : ensembles) {
                ensemble.awaitServing(Frames.getData("/"));
                BenchNodes.create(ensemble.port(0), Math.max(plan.connections(), LANES_MIN));
            }
            for (OutageWorkload workload : workloads) {
                for (int round = 1; round <= plan.outages(); round++) {
                    for (EnsembleProcesses ensemble : ensembles) {
                        if (loaded) {
                            // After the first round, this warms up the member that the last kill has restarted.
                            LoadWorkload.MIX_90_10.run(ensemble, round == 1 ? plan.withMeasure(plan.warmUp()) : plan);
                        }
                        Duration gap = workload.runOn(ensemble);
                        Map<Metric, Double> values = Map.of(Metric.WRITE_GAP, gap.toNanos() / 1e6);
                        results.add(plan.labelOf(workload.label()), ensemble.kind(), values);
                        tell(workload.label(), ensemble.kind(), round, plan.outages(), values);
                    }
                }
            }
        } finally {
            ensembles.forEach(EnsembleProcesses::close);
        }
    }

    private Deployment start(ServerKind kind) throws Exception {
        byte[] root = Frames.getData("/");
        if (plan.members() == 1) {
            ServerProcess server = ServerProcess.start(kind, options);
            try {
                server.awaitServing(root);
                return server;
            } catch (RuntimeException e) {
                server.close();
                throw e;
            }
        }
        EnsembleProcesses ensemble = EnsembleProcesses.start(kind, options, plan.members(), false);
        try {
            ensemble.awaitServing(root);
            return ensemble;
        } catch (RuntimeException e) {
            ensemble.close();
            throw e;
        }
    }

    private void runLoads(List<LoadWorkload> workloads) throws Exception {
        var servers = new ArrayList<Deployment>();
        try {
            for (ServerKind kind : kinds) {
                Deployment server = start(kind);
                servers.add(server);
                BenchNodes.create(server.port(0), Math.max(plan.connections(), LANES_MIN));
                progress.accept(kind.label() + " serves on port " + server.port(0));
            }
            warmUp(workloads, servers);
            for (LoadWorkload workload : workloads) {
                for (int round = 1; round <= plan.rounds(); round++) {
                    for (Deployment server : servers) {
                        Map<Metric, Double> values = runRound(server, workload);
                        results.add(plan.labelOf(workload.label()), server.kind(), values);
                        tell(workload.label(), server.kind(), round, plan.rounds(), values);
                    }
                }
            }
            written.forEach((subject, sum) -> results.add(
                    plan.labelOf(subject.workload().label()), subject.kind(), Map.of(Metric.DISK, sum.perOperation())));
        } finally {
            servers.forEach(Deployment::close);
        }
    }

    private void warmUp(List<LoadWorkload> workloads, List<Deployment> servers) throws Exception {
        Plan warm = plan.withMeasure(plan.warmUp().dividedBy(workloads.size()));
        for (LoadWorkload workload : workloads) {
            for (Deployment server : servers) {
                if (workload.isSteady()) {
                    prepare(server, workload);
                } else if (!warm.measure().isZero()) {
                    runOn(server, workload, warm);
                }
            }
        }
    }

    private void prepare(Deployment server, LoadWorkload workload) throws Exception {
        try {
            workload.prepare(server, plan);
            server.writtenBytesWhenQuiet();
        } catch (LoadFailedException e) {
            throw failure(server, workload, e);
        }
    }

    private Map<Metric, Double> runRound(Deployment server, LoadWorkload workload) throws Exception {
        return workload.isSteady() ? runSteady(server, workload) : values(runOn(server, workload, plan));
    }

    private Map<Metric, Double> runSteady(Deployment server, LoadWorkload workload) throws Exception {
        // Otherwise, the kernel could write back the other kind's last snapshots in this window, and delay its syncs.
        new ProcessBuilder("sync").start().waitFor();
        double snapshotsBefore = mean(server, ServerProcess::snapshots);
        try {
            LoadResult result = workload.run(server, plan);
            Map<Metric, Double> values = values(result);
            values.put(Metric.P999, result.writes().getValueAtPercentile(99.9) / 1e3);
            values.put(Metric.RESIDENT, mean(server, ServerProcess::residentBytes) / 1e6);
            // A snapshot in progress belongs to this window, and must not run into the next one.
            server.writtenBytesWhenQuiet();
            values.put(Metric.SNAPSHOTS, mean(server, ServerProcess::snapshots) - snapshotsBefore);
            return values;
        } catch (LoadFailedException e) {
            throw failure(server, workload, e);
        }
    }

    private static double mean(Deployment server, ToLongFunction<ServerProcess> value) {
        return server.processes().stream().mapToLong(value).average().orElseThrow();
    }

    private LoadResult runOn(Deployment server, LoadWorkload workload, Plan times) throws Exception {
        try {
            long before = server.writtenBytes();
            LoadResult result = workload.run(server, times);
            if (result.writes().getTotalCount() > 0 && workload != LoadWorkload.WATCH_FANOUT) {
                var bytes = new Written(server.writtenBytesWhenQuiet() - before, result.operationsOfRun());
                written.merge(new Subject(workload, server.kind()), bytes, Written::plus);
            }
            return result;
        } catch (LoadFailedException e) {
            throw failure(server, workload, e);
        }
    }

    private static LoadFailedException failure(Deployment server, LoadWorkload workload, LoadFailedException e) {
        return new LoadFailedException(
                server.kind().label() + " under " + workload.label() + ": " + e.getMessage() + server.logTail(), e);
    }

    private static Map<Metric, Double> values(LoadResult result) {
        var values = new EnumMap<Metric, Double>(Metric.class);
        values.put(Metric.THROUGHPUT, result.operationsPerSecond());
        values.put(Metric.CPU, result.serverCpuMicrosPerOperation());
        values.put(Metric.GENERATOR_CPU, result.generatorCpuNanos() / 1e3 / result.operations());
        boolean hasReads = result.reads().getTotalCount() > 0;
        boolean hasWrites = result.writes().getTotalCount() > 0;
        Histogram first = hasReads ? result.reads() : result.writes();
        values.put(Metric.P50, first.getValueAtPercentile(50) / 1e3);
        values.put(Metric.P99, first.getValueAtPercentile(99) / 1e3);
        if (hasReads && hasWrites) {
            values.put(Metric.WRITE_P50, result.writes().getValueAtPercentile(50) / 1e3);
            values.put(Metric.WRITE_P99, result.writes().getValueAtPercentile(99) / 1e3);
        }
        return values;
    }

    private void tell(String workload, ServerKind kind, int round, int rounds, Map<Metric, Double> values) {
        var line = new StringBuilder(String.format("%-18s %-6s round %d/%d:", workload, kind.label(), round, rounds));
        values.forEach(
                (metric, value) -> line.append(String.format(" %s %.1f %s;", metric.label(), value, metric.unit())));
        progress.accept(line.toString());
    }
}

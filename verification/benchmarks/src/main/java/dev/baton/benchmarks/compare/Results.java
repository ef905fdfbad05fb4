package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.server.ServerKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All results of a comparison, in the order in which they were measured. */
public final class Results {
    /** The median and the range of a metric over the rounds on one server. */
    public record Summary(double median, double min, double max, int rounds) {
        public static Summary of(List<Double> values) {
            double[] sorted =
                    values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
            int middle = sorted.length / 2;
            double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
            return new Summary(median, sorted[0], sorted[sorted.length - 1], sorted.length);
        }
    }

    /** One row of the report. If one of the servers was not measured, its value and the ratio are null. */
    public record Row(
            String workload,
            Metric metric,
            @Nullable Summary baton,
            ServerKind peerKind,
            @Nullable Summary peer,
            @Nullable Double ratio) {}

    private final Map<String, Map<Metric, Map<ServerKind, List<Double>>>> values = new LinkedHashMap<>();
    private final Set<ServerKind> peers = EnumSet.noneOf(ServerKind.class);

    void add(String workload, ServerKind kind, Map<Metric, Double> round) {
        if (kind != ServerKind.BATON) {
            peers.add(kind);
        }
        var metrics = values.computeIfAbsent(workload, key -> new EnumMap<>(Metric.class));
        round.forEach((metric, value) -> metrics.computeIfAbsent(metric, key -> new EnumMap<>(ServerKind.class))
                .computeIfAbsent(kind, key -> new ArrayList<>())
                .add(value));
    }

    /**
     * Returns a row for each workload and metric: first the comparisons with Apache ZooKeeper, then those with an
     * earlier build.
     */
    public List<Row> rows() {
        var rows = new ArrayList<Row>();
        for (ServerKind peer : peers.isEmpty() ? Set.of(ServerKind.APACHE) : peers) {
            values.forEach((workload, metrics) ->
                    metrics.forEach((metric, byKind) -> rows.add(row(workload, metric, peer, byKind))));
        }
        return rows;
    }

    private static Row row(String workload, Metric metric, ServerKind kind, Map<ServerKind, List<Double>> byKind) {
        Summary baton = summary(byKind.get(ServerKind.BATON));
        Summary peer = summary(byKind.get(kind));
        Double ratio = baton == null || peer == null || peer.median() == 0 ? null : baton.median() / peer.median();
        return new Row(workload, metric, baton, kind, peer, ratio);
    }

    private static @Nullable Summary summary(@Nullable List<Double> rounds) {
        return rounds == null ? null : Summary.of(rounds);
    }
}

package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.server.ServerKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All values of a comparison, in the order of the measurements. */
public final class Results {
    /** The median and the range of a metric over the rounds on one server. */
    public record Summary(double median, double min, double max, int rounds) {
        static Summary of(List<Double> values) {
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
            @Nullable Double ratio,
            Goals.@Nullable Goal goal) {}

    private final Map<String, Map<Metric, Map<ServerKind, List<Double>>>> values = new LinkedHashMap<>();

    void add(String workload, ServerKind kind, Map<Metric, Double> round) {
        var metrics = values.computeIfAbsent(workload, key -> new EnumMap<>(Metric.class));
        round.forEach((metric, value) -> metrics.computeIfAbsent(metric, key -> new EnumMap<>(ServerKind.class))
                .computeIfAbsent(kind, key -> new ArrayList<>())
                .add(value));
    }

    /** Returns a row for each workload and metric. */
    public List<Row> rows() {
        var rows = new ArrayList<Row>();
        values.forEach(
                (workload, metrics) -> metrics.forEach((metric, byKind) -> rows.add(row(workload, metric, byKind))));
        return rows;
    }

    private static Row row(String workload, Metric metric, Map<ServerKind, List<Double>> byKind) {
        Summary baton = summary(byKind.get(ServerKind.BATON));
        ServerKind kind = byKind.containsKey(ServerKind.EARLIER) ? ServerKind.EARLIER : ServerKind.APACHE;
        Summary peer = summary(byKind.get(kind));
        Double ratio = baton == null || peer == null || peer.median() == 0 ? null : baton.median() / peer.median();
        return new Row(
                workload,
                metric,
                baton,
                kind,
                peer,
                ratio,
                kind == ServerKind.APACHE ? Goals.of(workload, metric) : null);
    }

    private static @Nullable Summary summary(@Nullable List<Double> rounds) {
        return rounds == null ? null : Summary.of(rounds);
    }
}

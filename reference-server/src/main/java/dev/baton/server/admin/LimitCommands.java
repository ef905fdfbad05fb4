package dev.baton.server.admin;

import dev.baton.server.stats.LimitUsage;
import java.util.ArrayList;
import java.util.List;

/** Shows how close the server is to its limits: as the {@code limits} command, and as metrics. */
final class LimitCommands {
    private LimitCommands() {}

    static JsonObject json(List<LimitUsage> limits) {
        return new JsonObject()
                .with("limits", limits.stream().map(LimitCommands::limit).toList());
    }

    private static JsonObject limit(LimitUsage usage) {
        return new JsonObject()
                .with("limit", usage.limit().label())
                .with("used", usage.max() > 0 ? usage.used() : null)
                .with("max", usage.max() > 0 ? usage.max() : null)
                .with("refusals", usage.refusalCount());
    }

    static List<Metric> metrics(List<LimitUsage> limits) {
        List<Metric> metrics = new ArrayList<>();
        List<LimitUsage> measured =
                limits.stream().filter(usage -> usage.max() > 0).toList();
        // Prometheus expects the series of each metric together.
        measured.forEach(usage -> metrics.add(labeled(Metric.gauge("baton_limit_used", usage.used()), usage)));
        measured.forEach(usage -> metrics.add(labeled(Metric.gauge("baton_limit_max", usage.max()), usage)));
        limits.forEach(usage ->
                metrics.add(labeled(Metric.counter("baton_limit_refusals_total", usage.refusalCount()), usage)));
        return metrics;
    }

    private static Metric labeled(Metric metric, LimitUsage usage) {
        return metric.labeled("limit", usage.limit().label());
    }
}

package dev.baton.server.admin;

import dev.baton.server.stats.Summary;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes metrics in the Prometheus text format. */
final class PrometheusText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private PrometheusText() {}

    static byte[] of(List<Metric> metrics) {
        Map<String, List<Metric>> byName = new LinkedHashMap<>();
        for (Metric metric : metrics) {
            if (metric.type() != Metric.Type.TEXT) {
                byName.computeIfAbsent(metric.name(), name -> new ArrayList<>()).add(metric);
            }
        }
        StringBuilder out = new StringBuilder();
        byName.forEach((name, samples) -> {
            String type = samples.get(0).type().name().toLowerCase(Locale.ROOT);
            out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
            samples.forEach(sample -> write(out, sample));
        });
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void write(StringBuilder out, Metric metric) {
        Metric.Label label = metric.label();
        String labels = label == null ? "" : label.name() + "=\"" + escaped(label.value()) + "\"";
        if (metric.value() instanceof Metric.Total total) {
            writeTotal(out, metric.name(), labels, total.count(), total.sum());
        } else if (metric.value() instanceof Metric.Seconds seconds) {
            writeSummary(out, metric.name(), labels, seconds.micros(), Metric.Seconds.PER_MICRO);
        } else if (metric.value() instanceof Summary summary) {
            writeSummary(out, metric.name(), labels, summary, 1);
        } else {
            line(out, metric.name(), labels, ((Number) metric.value()).doubleValue());
        }
    }

    private static void writeSummary(StringBuilder out, String name, String labels, Summary summary, double unit) {
        quantiles(summary).forEach((quantile, value) -> {
            String all = labels + (labels.isEmpty() ? "" : ",") + "quantile=\"" + quantile + "\"";
            line(out, name, all, value * unit);
        });
        writeTotal(out, name, labels, summary.count(), summary.sum() * unit);
    }

    private static void writeTotal(StringBuilder out, String name, String labels, long count, double sum) {
        line(out, name + "_count", labels, count);
        line(out, name + "_sum", labels, sum);
    }

    private static void line(StringBuilder out, String name, String labels, double value) {
        out.append(name);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(value).append('\n');
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /** Returns the values of a summary by quantile. They are NaN if nothing was recorded. */
    static Map<String, Double> quantiles(Summary summary) {
        boolean empty = summary.count() == 0;
        Map<String, Double> quantiles = new LinkedHashMap<>();
        quantiles.put("0.5", empty ? Double.NaN : summary.p50());
        quantiles.put("0.9", empty ? Double.NaN : summary.p90());
        quantiles.put("0.99", empty ? Double.NaN : summary.p99());
        quantiles.put("0.999", empty ? Double.NaN : summary.p999());
        return quantiles;
    }
}

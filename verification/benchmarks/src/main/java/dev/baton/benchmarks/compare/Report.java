package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.compare.Results.Row;
import dev.baton.benchmarks.compare.Results.Summary;
import dev.baton.benchmarks.server.ServerKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes the results as Markdown tables for people, and as JSON for programs. */
final class Report {
    private Report() {}

    static String table(List<Row> rows) {
        var out = new StringBuilder();
        ServerKind peer = null;
        for (Row row : rows) {
            if (row.peerKind() != peer) {
                peer = row.peerKind();
                out.append("\n| workload | metric | Baton median (min-max) | ").append(peer.label());
                out.append(" median (min-max) | ratio |\n|---|---|---:|---:|---:|\n");
            }
            out.append("| ").append(row.workload());
            out.append(" | ")
                    .append(row.metric().label())
                    .append(", ")
                    .append(row.metric().unit());
            out.append(" | ").append(summary(row.baton()));
            out.append(" | ").append(summary(row.peer()));
            out.append(" | ").append(row.ratio() == null ? "" : format("%.2f", row.ratio()));
            out.append(" |\n");
        }
        return out.toString();
    }

    private static String summary(@Nullable Summary summary) {
        return summary == null
                ? ""
                : number(summary.median()) + " (" + number(summary.min()) + "-" + number(summary.max()) + ")";
    }

    private static String number(double value) {
        return format(value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }

    /**
     * Returns an array with an object for each row. The names need no escaping, since they all come from this program.
     */
    static String json(List<Row> rows) {
        var out = new StringBuilder("[\n");
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            out.append(format(
                    "  {\"workload\": \"%s\", \"metric\": \"%s\", ",
                    row.workload(), row.metric().name()));
            out.append(format("\"unit\": \"%s\", ", row.metric().unit()));
            out.append("\"baton\": ").append(json(row.baton()));
            out.append(format(", \"%s\": ", row.peerKind().label().toLowerCase(Locale.ROOT)))
                    .append(json(row.peer()));
            out.append(", \"ratio\": ").append(row.ratio() == null ? "null" : format("%.4f", row.ratio()));
            out.append(i < rows.size() - 1 ? "},\n" : "}\n");
        }
        return out.append("]\n").toString();
    }

    private static String json(@Nullable Summary summary) {
        return summary == null
                ? "null"
                : format(
                        "{\"median\": %.3f, \"min\": %.3f, \"max\": %.3f, \"rounds\": %d}",
                        summary.median(), summary.min(), summary.max(), summary.rounds());
    }

    private static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}

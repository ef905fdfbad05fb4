package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.compare.Results.Row;
import dev.baton.benchmarks.compare.Results.Summary;
import dev.baton.benchmarks.server.ServerKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes the results as Markdown tables for people, and as JSON for programs. */
final class Report {
    static final String MISSED = "MISSED";

    private Report() {}

    static String table(List<Row> rows) {
        var out = new StringBuilder();
        ServerKind peer = null;
        for (Row row : rows) {
            if (row.peerKind() != peer) {
                peer = row.peerKind();
                out.append("\n| workload | metric | Baton median (min-max) | ").append(peer.label());
                out.append(" median (min-max) | ratio | gate | |\n|---|---|---:|---:|---:|---:|---|\n");
            }
            out.append("| ").append(row.workload());
            out.append(" | ")
                    .append(row.metric().label())
                    .append(", ")
                    .append(row.metric().unit());
            out.append(" | ").append(summary(row.baton()));
            out.append(" | ").append(summary(row.peer()));
            out.append(" | ").append(row.ratio() == null ? "" : format("%.2f", row.ratio()));
            out.append(" | ").append(gate(row));
            out.append(" | ").append(verdict(row)).append(" |\n");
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

    private static String gate(Row row) {
        if (row.goal() == null) {
            return "";
        }
        String worst = row.goal().hasWorst()
                ? format(", worst <= %.0f %s", row.goal().worst(), row.metric().unit())
                : "";
        return (row.metric().higherIsBetter() ? ">= " : "<= ")
                + format("%.2f", row.goal().gate())
                + worst;
    }

    static String verdict(Row row) {
        if (row.goal() == null || row.ratio() == null) {
            return "";
        }
        if (row.goal().hasWorst()
                && row.baton() != null
                && row.baton().max() > row.goal().worst()) {
            return MISSED;
        }
        return row.goal().gateHolds(row.metric(), row.ratio()) ? "holds" : MISSED;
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
            if (row.goal() != null) {
                out.append(format(", \"gate\": %.2f", row.goal().gate()));
                out.append(format(", \"verdict\": \"%s\"", verdict(row)));
            }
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

package dev.baton.cli.status;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.output.Table;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows metrics of all members side by side. Unlike {@code curl}, it is available in the container image. */
@Command(
        name = "metrics",
        description = {
            "Shows the metrics of all members.",
            "Needs the admin port of any member. Exits with 7 if a member is missing."
        },
        footer = {"", "Example:", "  baton metrics znode_count jvm_memory"})
public final class MetricsCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "TEXT", description = "Show only metrics whose name contains one of these texts.")
    private List<String> filters = new ArrayList<>();

    private record Row(String name, String member, @Nullable Object value) {
        /** Returns the value in plain notation, without an exponent. */
        String text() {
            return value instanceof Double number && Double.isFinite(number)
                    ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                    : String.valueOf(value);
        }
    }

    public MetricsCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<MemberState> members = EnsembleProbe.require(baton).members();
        List<Row> rows = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (MemberState state : members) {
            if (state.metrics().isEmpty()) {
                missing.add(state.describe());
            }
            state.metrics().forEach((metric, value) -> {
                if (isSelected(metric)) {
                    rows.add(new Row(metric, state.name(), value));
                }
            });
        }
        if (missing.size() == members.size()) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "No admin port is reachable. Run this command on a"
                            + " member's machine, or set an address with --admin.");
        }
        rows.sort(Comparator.comparing(Row::name));
        Table<Row> table = new Table<Row>()
                .column("METRIC", "metric", Row::name)
                .column("MEMBER", "member", Row::member)
                .column("VALUE", "value", Row::value, Row::text);
        baton.printer().print(table, rows);
        missing.forEach(server -> baton.output().printNote("Incomplete: the metrics of " + server + " are missing."));
        if (rows.isEmpty()) {
            throw new CommandException(ExitCode.FAILED, "No metric matches " + String.join(" or ", filters) + ".");
        }
        return missing.isEmpty() ? ExitCode.OK : ExitCode.VOTER_MISSING;
    }

    private boolean isSelected(String metric) {
        // Skip the two fields that every admin response has, which are not metrics.
        return !metric.equals("command")
                && !metric.equals("error")
                && (filters.isEmpty() || filters.stream().anyMatch(metric::contains));
    }
}

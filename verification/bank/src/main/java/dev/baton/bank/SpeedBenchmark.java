package dev.baton.bank;

import dev.baton.benchmarks.compare.Results.Summary;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerProcess;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Measures contenders under several workloads, and prints a Markdown table of their rates. The contenders take turns,
 * so that a change in the machine's speed affects all of them.
 *
 * @param <R> a row of the table: a contender
 * @param <C> a column: a workload
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true)
abstract class SpeedBenchmark<R extends SpeedBenchmark.Labeled, C extends SpeedBenchmark.Labeled>
        implements Callable<Integer> {
    interface Labeled {
        String label();
    }

    private record Cell(Labeled row, Labeled column) {}

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--rounds", description = "Measurements for each row and column.")
    int rounds = 5;

    @Option(names = "--warmup", description = "Warm-up rounds, which are discarded.")
    int warmUp = 2;

    private final Map<Cell, List<Double>> rates = new HashMap<>();

    abstract List<R> rows();

    abstract List<C> columns();

    abstract void createTables(String url) throws SQLException;

    /** Returns a rate per second. Throws an exception if any work failed or was lost. */
    abstract double measure(Instances instances, R row, C column) throws Exception;

    @Override
    public Integer call() throws Exception {
        return Servers.run(
                options -> ServerProcess.start(ServerKind.BATON, options),
                /* durable= */ true,
                servers -> {
                    createTables(servers.postgres());
                    try (var instances = new Instances(servers)) {
                        runRounds(instances);
                    }
                    printTable();
                    return 0;
                });
    }

    private void runRounds(Instances instances) throws Exception {
        PrintWriter progress = spec.commandLine().getErr();
        List<R> order = new ArrayList<>(rows());
        for (int round = 1 - warmUp; round <= rounds; round++) {
            String name = round > 0 ? "round " + round : "warm-up";
            for (C column : columns()) {
                for (R row : order) {
                    double rate = measure(instances, row, column);
                    progress.printf(Locale.ROOT, "%s, %s, %s: %,.0f/s%n", name, column, row, rate);
                    if (round > 0) {
                        ratesOf(row, column).add(rate);
                    }
                }
            }
            Collections.reverse(order);
        }
    }

    private List<Double> ratesOf(R row, C column) {
        return rates.computeIfAbsent(new Cell(row, column), cell -> new ArrayList<>());
    }

    private void printTable() {
        PrintWriter out = spec.commandLine().getOut();
        out.print("| Per second |");
        columns().forEach(column -> out.print(" " + column.label() + " |"));
        out.printf("%n|---|%s%n", "---:|".repeat(columns().size()));
        for (R row : rows()) {
            out.print("| " + row.label() + " |");
            for (C column : columns()) {
                Summary rate = Summary.of(ratesOf(row, column));
                out.printf(Locale.ROOT, " %,.0f (%,.0f-%,.0f) |", rate.median(), rate.min(), rate.max());
            }
            out.println();
        }
        out.flush();
    }
}

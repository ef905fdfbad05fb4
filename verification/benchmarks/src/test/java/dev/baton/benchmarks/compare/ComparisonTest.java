package dev.baton.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs the whole comparison on real servers, and checks that the results are plausible, not that they are good. */
@Tag("extended")
class ComparisonTest {
    private static final List<ServerKind> KINDS = List.of(ServerKind.BATON, ServerKind.APACHE);
    private static final Plan SMALL =
            new Plan(4, 4, 1, 10, 5_000, Duration.ofMillis(50), Duration.ofMillis(150), 1, Duration.ZERO, 1, 1);
    private static final Plan SMALL_ENSEMBLE =
            new Plan(4, 4, 1, 10, 5_000, Duration.ofMillis(50), Duration.ofMillis(150), 1, Duration.ZERO, 3, 1);

    /** Every build runs one workload of each kind; {@code -Dbaton.full=true} runs all of them. */
    private static final List<LoadWorkload> WORKLOADS = Boolean.getBoolean("baton.full")
            ? List.of(LoadWorkload.values())
            : List.of(LoadWorkload.MIX_90_10, LoadWorkload.SESSIONS, LoadWorkload.WATCH_FANOUT, LoadWorkload.LIST_10K);

    @TempDir
    private Path home;

    @Test
    void workloadsGiveFiguresForEachServer() throws Exception {
        var told = new ArrayList<String>();

        Results results = new Comparison(KINDS, ServerOptions.under(home), SMALL, told::add).run(WORKLOADS, List.of());

        for (LoadWorkload workload : WORKLOADS) {
            for (Metric metric : List.of(Metric.THROUGHPUT, Metric.P50, Metric.P99)) {
                Results.Row row = row(results, workload.label(), metric);
                assertThat(row.baton()).as("Baton %s %s", workload, metric).satisfies(ComparisonTest::isPositive);
                assertThat(row.peer()).as("Apache %s %s", workload, metric).satisfies(ComparisonTest::isPositive);
                assertThat(row.ratio()).as("%s %s", workload, metric).isPositive();
            }
            assertThat(told).anyMatch(line -> line.startsWith(workload.label()));
        }
        assertThat(row(results, "mix-90-10", Metric.DISK).baton()).isNotNull();
        assertThat(home).isEmptyDirectory();
    }

    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void aFilledServerIsMeasuredAndRestarted() throws Exception {
        Results results = new Comparison(KINDS, ServerOptions.under(home), SMALL, line -> {})
                .run(List.of(), List.of(LifeWorkload.MILLION_ZNODES));

        for (Metric metric : List.of(Metric.HEAP, Metric.RESTART_CLEAN, Metric.RESTART_KILLED)) {
            Results.Row row = row(results, "million-znodes", metric);
            assertThat(row.baton()).as("Baton %s", metric).satisfies(ComparisonTest::isPositive);
            assertThat(row.peer()).as("Apache %s", metric).satisfies(ComparisonTest::isPositive);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void anEnsembleIsLoaded() throws Exception {
        Results results = new Comparison(
                        List.of(ServerKind.BATON), ServerOptions.under(home), SMALL_ENSEMBLE, line -> {})
                .run(List.of(LoadWorkload.MIX_90_10), List.of());

        Results.Row row = row(results, "mix-90-10 x3", Metric.THROUGHPUT);
        assertThat(row.baton()).satisfies(ComparisonTest::isPositive);
        assertThat(home).isEmptyDirectory();
    }

    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void anEnsembleLosesItsLeader() throws Exception {
        Results results = new Comparison(
                        List.of(ServerKind.APACHE), ServerOptions.under(home), SMALL_ENSEMBLE, line -> {})
                .runOutages(List.of(OutageWorkload.LEADER_KILL));

        Results.Row row = row(results, "leader-kill x3", Metric.WRITE_GAP);
        assertThat(row.peer()).satisfies(ComparisonTest::isPositive);
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void aSteadyLoadReportsItsTailAndTheServersMemory() throws Exception {
        Results results = new Comparison(KINDS, ServerOptions.under(home), SMALL, line -> {})
                .run(List.of(LoadWorkload.STEADY_500K), List.of());

        for (Metric metric : List.of(Metric.THROUGHPUT, Metric.P999, Metric.RESIDENT)) {
            assertThat(row(results, "steady-500k", metric).ratio())
                    .as("%s", metric)
                    .isPositive();
        }
        assertThat(row(results, "steady-500k", Metric.SNAPSHOTS).baton()).isNotNull();
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void aServerThatDoesNotStartIsReportedWithItsLog() {
        var broken = new ServerOptions(home, List.of("-Xmx64m"), "/no/such/classes", "", false, false);

        assertThatThrownBy(() ->
                        new Comparison(KINDS, broken, SMALL, line -> {}).run(List.of(LoadWorkload.PING), List.of()))
                .isInstanceOf(LoadFailedException.class)
                .hasMessageContaining("server exited with code 1")
                .hasMessageContaining("BatonServerMain");
    }

    private static void isPositive(Results.@Nullable Summary summary) {
        assertThat(summary).isNotNull();
        assertThat(summary.median()).isPositive();
    }

    private static Results.Row row(Results results, String workload, Metric metric) {
        return results.rows().stream()
                .filter(row -> row.workload().equals(workload) && row.metric() == metric)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + metric + " of " + workload));
    }
}

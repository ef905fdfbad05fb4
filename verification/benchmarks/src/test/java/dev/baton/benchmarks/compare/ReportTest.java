package dev.baton.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.benchmarks.server.ServerKind;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
    @Test
    void medianRangeAndRatioComeFromAllRounds() {
        Results.Row row = reads(new double[] {500, 700, 600}, new double[] {100, 90, 110})
                .rows()
                .get(0);

        assertThat(row.baton()).isEqualTo(new Results.Summary(600, 500, 700, 3));
        assertThat(row.peer()).isEqualTo(new Results.Summary(100, 90, 110, 3));
        assertThat(row.ratio()).isEqualTo(6.0);
    }

    @Test
    void anEvenNumberOfRoundsHasTheMeanOfTheMiddleTwo() {
        assertThat(reads(new double[] {1, 4, 2, 3}, new double[] {1})
                        .rows()
                        .get(0)
                        .baton()
                        .median())
                .isEqualTo(2.5);
    }

    @Test
    void withoutTheOtherServerThereIsNoRatio() {
        var results = new Results();
        results.add("getData-1k", ServerKind.BATON, Map.of(Metric.CPU, 3.0));

        assertThat(results.rows().get(0).ratio()).isNull();
        assertThat(Report.table(results.rows())).contains("| getData-1k | server CPU, us/op | 3.00 (3.00-3.00) |  |");
        assertThat(Report.json(results.rows())).contains("\"apache\": null", "\"ratio\": null");
    }

    @Test
    void jsonHasOneObjectForEachRow() {
        assertThat(Report.json(reads(new double[] {600}, new double[] {100}).rows()))
                .isEqualTo("[\n  {\"workload\": \"getData-1k\", \"metric\": \"THROUGHPUT\", \"unit\": \"1/s\", "
                        + "\"baton\": {\"median\": 600.000, \"min\": 600.000, \"max\": 600.000, \"rounds\": 1}, "
                        + "\"apache\": {\"median\": 100.000, \"min\": 100.000, \"max\": 100.000, \"rounds\": 1}, "
                        + "\"ratio\": 6.0000}\n]\n");
    }

    @Test
    void oneRunComparesWithApacheAndWithAnEarlierBuild() {
        Results results = reads(new double[] {600}, new double[] {100});
        results.add("getData-1k", ServerKind.EARLIER, Map.of(Metric.THROUGHPUT, 400.0));

        assertThat(Report.table(results.rows()))
                .containsSubsequence("Apache median", "| 6.00 |", "Earlier median", "| 1.50 |");
    }

    private static Results reads(double[] baton, double[] apache) {
        var results = new Results();
        for (double value : baton) {
            results.add("getData-1k", ServerKind.BATON, Map.of(Metric.THROUGHPUT, value));
        }
        for (double value : apache) {
            results.add("getData-1k", ServerKind.APACHE, Map.of(Metric.THROUGHPUT, value));
        }
        return results;
    }
}

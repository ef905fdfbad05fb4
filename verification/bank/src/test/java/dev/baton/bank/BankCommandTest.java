package dev.baton.bank;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs short trials, to check that the benchmark detects lost updates and that each library is used correctly. */
@Tag("extended")
class BankCommandTest {
    @TempDir
    private Path logs;

    @Test
    void withoutProtectionEveryLibraryLosesDeposits() throws Exception {
        assertThat(rows("--protections=NONE", "--freezes=12"))
                .hasSize(4)
                .allSatisfy(row -> assertThat(row).doesNotEndWith("| 0 |"));
    }

    @Test
    void withAFenceNoLibraryLosesADeposit() throws Exception {
        assertThat(rows("--protections=FENCE", "--freezes=8"))
                .hasSize(3)
                .allSatisfy(row -> assertThat(row).endsWith("| 0 | 0 |"));
    }

    @Test
    void withItsDefaultsTheStarterLosesNoDeposit() throws Exception {
        assertThat(rows("--protections=DEFAULT", "--freezes=4"))
                .singleElement()
                .satisfies(row -> assertThat(row)
                        .startsWith("| Baton, Spring starter | default | 16 |")
                        .endsWith("| 0 | 0 |"));
    }

    @Test
    void measuresEveryLock() throws Exception {
        assertThat(rows(new LockBenchmark(), "--rounds=1", "--warmup=0", "--seconds=0.5"))
                .hasSize(6)
                .allSatisfy(row -> assertThat(row).matches(rowOfRates(3)));
    }

    @Test
    void measuresTheOutboxAndDbScheduler() throws Exception {
        assertThat(rows(new OutboxBenchmark(), "--rounds=2", "--warmup=0", "--items=200"))
                .hasSize(2)
                .allSatisfy(row -> assertThat(row).matches(rowOfRates(3)));
    }

    private static String rowOfRates(int columns) {
        return "[|][^|]+[|]" + " [0-9,]+ [(][0-9,-]+[)] [|]".repeat(columns);
    }

    private String[] rows(String protections, String freezes) throws Exception {
        return rows(new BankCommand(), protections, freezes, "--logs=" + logs);
    }

    private static String[] rows(Callable<Integer> command, String... options) throws Exception {
        var out = new StringWriter();
        new CommandLine(command).setOut(new PrintWriter(out)).parseArgs(options);
        // Called directly, so that the test is skipped if PostgreSQL or Redis is not installed.
        assertThat(command.call()).as("%s", out).isZero();
        return out.toString().lines().skip(2).toArray(String[]::new);
    }
}

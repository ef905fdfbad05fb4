package dev.baton.bank;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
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

    private String[] rows(String protections, String freezes) throws Exception {
        var out = new StringWriter();
        var command = new BankCommand();
        new CommandLine(command).setOut(new PrintWriter(out)).parseArgs(protections, freezes, "--logs=" + logs);
        // Called directly, so that the test is skipped if PostgreSQL or Redis is not installed.
        assertThat(command.call()).as("%s", out).isZero();
        return out.toString().lines().skip(2).toArray(String[]::new);
    }
}

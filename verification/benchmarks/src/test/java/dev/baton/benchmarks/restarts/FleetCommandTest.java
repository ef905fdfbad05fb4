package dev.baton.benchmarks.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("extended")
@Timeout(600)
class FleetCommandTest {
    @Test
    void aSmallFleetReconnectsAndKeepsItsSessions(@TempDir Path home) {
        var out = new StringWriter();
        var writer = new PrintWriter(out, true);

        int exit = new CommandLine(new FleetCommand())
                .setOut(writer)
                .setErr(writer)
                .execute("--clients=20", "--runs=1", "--servers=baton", "--home=" + home);

        assertThat(exit).as("%s", out).isZero();
        // A recovery time of 0 would mean that no client has noticed the kill.
        assertThat(out.toString())
                .contains("| Baton | Baton | 0 |", "| Apache | Baton | 0 |")
                .doesNotContain("| 0 | 0.0 |");
    }
}

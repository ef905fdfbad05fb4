package dev.baton.benchmarks.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Restarts each member once and kills the leader. */
@Tag("extended")
@Timeout(600)
class RestartsCommandTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"baton", "apache"})
    void anApplicationWithBatonNoticesNothing(String server) {
        assertThat(run(server, "baton"))
                .contains(": 0 errors, 0 unprocessed, 0 lost, 0 duplicated, 0 leadership changes");
    }

    /** Curator ends a leadership whenever its connection is lost, so this shows that the events reach the clients. */
    @Test
    void anApplicationWithCuratorLosesItsLeadership() {
        assertThat(run("baton", "curator")).containsPattern(" [1-9]\\d* leadership changes");
    }

    private String run(String server, String library) {
        var out = new StringWriter();
        var writer = new PrintWriter(out, true);
        int exit = new CommandLine(new RestartsCommand())
                .setOut(writer)
                .setErr(writer)
                .execute("--events=4", "--servers=" + server, "--libraries=" + library, "--home=" + home);
        assertThat(exit).as("%s", out).isZero();
        for (Activity activity : Activity.values()) {
            assertThat(out.toString()).containsPattern("\\| " + activity.label + " \\| [1-9]");
        }
        return out.toString();
    }
}

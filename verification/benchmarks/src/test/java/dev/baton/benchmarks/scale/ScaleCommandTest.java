package dev.baton.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.RawConnection;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the command with small sizes on real servers. */
@Tag("extended")
class ScaleCommandTest {
    @TempDir
    private Path home;

    @Test
    void sessionsWatchesAndZnodesTakeHeap() {
        String out =
                run("--parts=SESSIONS,WATCHES,ZNODES", "--sessions=200", "--watches=10000,20000", "--znodes=10000");

        String memory = " \\| \\d+ \\| [1-9][\\d,]* \\| [1-9][\\d,]* \\| ";
        assertThat(out)
                .containsPattern("200 idle sessions" + memory + "CPU: ")
                .containsPattern("10,000 watches" + memory + "CPU: ")
                .containsPattern("20,000 watches" + memory + "CPU: ")
                .containsPattern("10,000 znodes" + memory + "start: ");
    }

    /** The command itself fails if the server has fewer sessions than expected. */
    @Test
    void aRowWithMoreSessionsThanConnectionsNamesBoth() {
        assertThat(run("--parts=SESSIONS", "--sessions=50,300", "--connections=50"))
                .contains("| 50 idle sessions |", "| 300 idle sessions, 50 connected |");
    }

    @Test
    void aNewConnectionResumesTheSameSession() throws Exception {
        var options = ServerOptions.under(home).withJvmOptions(List.of("-Xmx256m"));
        try (ServerProcess server = ServerProcess.start(ServerKind.BATON, options)) {
            server.awaitServing(Frames.getData("/"));
            RawConnection first = RawConnection.open(server.port(), 60_000);
            first.drop();

            first.resume(server.port(), 60_000).close();

            assertThatThrownBy(() -> first.resume(server.port(), 60_000)).hasMessageContaining("has expired");
        }
    }

    /** The command itself fails if the leader serves an unexpected number of observers. */
    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void observersFollowTheLeaderOrAFollower() {
        assertThat(run("--parts=OBSERVERS", "--observers=1"))
                .contains("| 1 observers without `observerMasterPort` |", "| 1 observers with `observerMasterPort` |");
    }

    private String run(String... options) {
        var out = new StringWriter();
        var err = new StringWriter();

        int exit = new CommandLine(new ScaleCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.concat(
                                Stream.of("--seconds=0.1", "--warmup=0.1", "--jvm=-Xmx256m", "--home=" + home),
                                Stream.of(options))
                        .toArray(String[]::new));

        assertThat(exit).as("%s%n%s", out, err).isZero();
        assertThat(home).isEmptyDirectory();
        return out.toString();
    }
}

package dev.baton.benchmarks.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the benchmarks of both libraries briefly, and checks only that they produce results. */
@Tag("extended")
class RecipesCommandTest {
    /** The benchmarks that need no backlog and not too many sessions. */
    private static final List<RecipeBench> BENCHES = List.of(
            RecipeBench.LOCK_1,
            RecipeBench.LOCK_KEYED,
            RecipeBench.LOCK_32_COHORT,
            RecipeBench.LOCK_1_COLD,
            RecipeBench.LATCH,
            RecipeBench.COUNTER_4,
            RecipeBench.BARRIER_8,
            RecipeBench.DISCOVERY);

    @TempDir
    private Path home;

    @Test
    void everyBenchGivesARatio() {
        String out = run(
                "--seconds=0.2",
                "--rounds=1",
                "--warmup=0",
                "--load=0",
                "--benches=" + BENCHES.stream().map(Enum::name).collect(Collectors.joining(",")));

        for (RecipeBench bench : BENCHES) {
            assertThat(out)
                    .containsPattern("Baton \\| " + bench.label() + " \\| [\\d,.]*[1-9].* \\| [\\d,.]*[1-9].* "
                            + "\\| \\d+\\.\\d\\d \\| "
                            + (bench == RecipeBench.LATCH ? "[\\d,.]*[1-9].*" : "") + " \\|");
        }
    }

    /** Each acquisition of a lock creates and deletes one znode. The few other writes create the lock's parents. */
    @Test
    void requestsAreCountedInsteadOfTime() {
        String out = run("--count", "--seconds=0.2", "--load=0", "--benches=LOCK_1");

        for (String library : List.of("Baton", "Curator")) {
            assertThat(out)
                    .containsPattern("Baton \\| " + RecipeBench.LOCK_1.subject() + " \\| " + library
                            + " \\| [2-9]\\.\\d\\d \\| \\d\\.\\d\\d \\| [1-9]\\.\\d\\d \\| \\d\\.\\d\\d \\|");
        }
    }

    private String run(String... options) {
        var out = new StringWriter();
        var err = new StringWriter();

        int exit = new CommandLine(new RecipesCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.concat(
                                Stream.of("--servers=baton", "--stolen-max=1", "--home=" + home), Stream.of(options))
                        .toArray(String[]::new));

        assertThat(exit).as("%s%n%s", out, err).isZero();
        return out.toString();
    }
}

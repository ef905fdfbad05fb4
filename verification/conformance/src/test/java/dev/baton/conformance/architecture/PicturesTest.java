package dev.baton.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a command makes each picture, and that the pages have the figures of {@code benchmarks.json}. */
class PicturesTest {
    private static final String DRAW = "tools/pictures/draw";
    private static final Pattern COMMAND = Pattern.compile("\\| `(tools/pictures/[\\w-]+)`[^|]*\\|$");

    @Test
    void contributingNamesTheCommandOfEachPicture() throws IOException {
        List<String> rows = Files.readAllLines(Repository.ROOT.resolve("CONTRIBUTING.md"));
        try (Stream<Path> pictures = Files.list(Repository.ROOT.resolve("docs/images"))) {
            assertThat(pictures).isNotEmpty().allSatisfy(picture -> {
                Stream<Path> commands = rows.stream()
                        .filter(row -> row.contains("`" + picture.getFileName() + "`"))
                        .flatMap(row -> COMMAND.matcher(row).results())
                        .map(command -> Repository.ROOT.resolve(command.group(1)));
                assertThat(commands)
                        .as("the command for %s", picture)
                        .hasSize(1)
                        .allMatch(Files::isExecutable);
            });
        }
    }

    @Test
    @Timeout(300)
    void picturesAndFiguresAreThoseThatTheScriptMakes(@TempDir Path folder) throws Exception {
        Checkout.assumeInstalled("python3");
        Checkout checkout = Checkout.copyTo(folder);
        checkout.assertSucceeds("python3", DRAW, "--check");

        checkout.replace("docs/images/mutex.svg", "B waits for A", "B waits for C");
        checkout.replace("docs/evidence/benchmarks.json", "\"curator\": {\"median\": ", "\"curator\": {\"median\": 1");
        assertThat(checkout.failureOf("python3", DRAW, "--check").lines().map(line -> line.split(" differs ", 2)[0]))
                .containsExactlyInAnyOrder(
                        "docs/images/mutex.svg",
                        "docs/images/benchmarks-summary.svg",
                        "docs/evidence/benchmarks.md",
                        "README.md");

        checkout.assertSucceeds("python3", DRAW);
        checkout.assertSucceeds("python3", DRAW, "--check");
    }
}

package dev.baton.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the how-to pages show this module's code. */
class HowToPagesTest {
    private static final Path SOURCES = Path.of("src", "main", "java", "dev", "baton", "samples", "recipes");
    private static final Path PAGES = Path.of("..", "..", "docs", "how-to");
    private static final Pattern REGION = Pattern.compile("(?s)// tag::(\\w+)\\[]\n(.*?)\n *// end::\\1\\[]");

    @ParameterizedTest
    @CsvSource({
        "ten-tasks.md, tasks/TenTasks.java",
        "migrate-from-curator.md, curator/WithCurator.java",
        "migrate-from-curator.md, curator/WithBaton.java"
    })
    void aPageShowsTheCompiledCode(String name, String source) throws IOException {
        String page = read(PAGES.resolve(name));
        assertThat(regions(source))
                .isNotEmpty()
                .allSatisfy((region, code) -> assertThat(page).contains(block(code)));
    }

    /** Returns the page without the imports of its snippets. */
    private static String read(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?m)^import .*\n\n?", "");
    }

    private static String block(String code) {
        return "```java\n" + code + "\n```";
    }

    private static Map<String, String> regions(String source) throws IOException {
        Map<String, String> regions = new TreeMap<>();
        REGION.matcher(Files.readString(SOURCES.resolve(source)))
                .results()
                .forEach(region -> regions.put(region.group(1), region.group(2).stripIndent()));
        return regions;
    }
}

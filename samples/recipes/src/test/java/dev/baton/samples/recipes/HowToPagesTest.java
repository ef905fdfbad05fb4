package dev.baton.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the how-to pages show this module's code, and that it is as short as they claim. */
class HowToPagesTest {
    private static final Path SOURCES = Path.of("src", "main", "java", "dev", "baton", "samples", "recipes");
    private static final Path PAGES = Path.of("..", "..", "docs", "how-to");
    private static final Pattern REGION = Pattern.compile("(?s)// tag::(\\w+)\\[]\n(.*?)\n *// end::\\1\\[]");
    private static final int TASK_LINES_MAX = 10;

    @Test
    void thePageShowsTenTasksInTenLinesEach() throws IOException {
        Map<String, String> tasks = regions("tasks/TenTasks.java");
        assertThat(tasks).hasSize(10);
        String page = read(PAGES.resolve("ten-tasks.md"));
        tasks.forEach((name, code) -> {
            assertThat(code.lines().count()).as(name).isLessThanOrEqualTo(TASK_LINES_MAX);
            assertThat(page).as(name).contains(block(code));
        });
    }

    @Test
    void aMigratedSnippetIsNoLongerThanItsOriginal() throws IOException {
        Map<String, String> before = regions("curator/WithCurator.java");
        Map<String, String> after = regions("curator/WithBaton.java");
        assertThat(before).hasSizeGreaterThanOrEqualTo(18);
        assertThat(after.keySet()).isEqualTo(before.keySet());
        String page = read(PAGES.resolve("migrate-from-curator.md"));
        before.forEach((name, code) -> {
            String migrated = after.get(name);
            assertThat(migrated.lines().count())
                    .as(name)
                    .isLessThanOrEqualTo(code.lines().count());
            assertThat(page).as(name).contains(block(code)).contains(block(migrated));
        });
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

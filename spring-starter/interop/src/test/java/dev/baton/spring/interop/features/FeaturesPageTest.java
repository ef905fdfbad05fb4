package dev.baton.spring.interop.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that the documentation shows this package's code with the right line counts, and that no feature needs more
 * lines with Baton.
 */
class FeaturesPageTest {
    private static final Path SOURCES = Path.of("src/test/java/dev/baton/spring/interop/features");
    private static final Path GUIDE = Path.of("..", "..", "docs", "spring");
    private static final Pattern REGION = Pattern.compile("(?s)// tag::(\\w+)\\[]\n(.*?)\n *// end::\\1\\[]");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    @Test
    void noFeatureNeedsMoreLinesWithBaton() throws IOException {
        Map<String, String> redisson = regions("WithRedisson.java");
        Map<String, String> shedLock = regions("WithShedLock.java");
        Map<String, String> baton = regions("WithBaton.java");
        assertThat(baton).hasSizeGreaterThanOrEqualTo(10).containsOnlyKeys(redisson.keySet());
        String page = read("migrate-from-redisson.md");
        assertThat(read("migrate-from-shedlock.md"))
                .contains(block(shedLock.remove("provider")))
                .contains(block(regions("BothLockProviders.java").get("provider")));
        assertThat(baton.keySet()).containsAll(shedLock.keySet());

        baton.forEach((name, code) -> {
            String section = section(page, code);
            String title = section.substring(0, section.indexOf('\n'));
            String row = "| [" + title + "](#" + title.toLowerCase(Locale.ROOT).replace(' ', '-') + ") |";
            for (String other : new String[] {redisson.get(name), shedLock.get(name)}) {
                row += " " + (other == null ? "–" : lines(other)) + " |";
                if (other != null) {
                    assertThat(section).as(name).contains(block(other));
                    assertThat(lines(code)).as(name).isLessThanOrEqualTo(lines(other));
                }
            }
            assertThat(page).contains(row + " " + lines(code) + " |\n");
        });
    }

    /**
     * Also checks that the guide explains the properties in the table. {@code SpringCloudZookeeperTest} starts
     * applications with the guide's files.
     */
    @Test
    void noFeatureNeedsMorePropertiesThanWithSpringCloudZookeeper() throws IOException {
        String page = read("migrate-from-spring-cloud-zookeeper.md");
        String head = "| Feature | Spring Cloud Zookeeper | Baton |\n|---|---|---|\n";
        assertThat(page).contains(head);
        String guide = page.substring(0, page.indexOf(head)) + read("configuration.md") + read("testing.md");
        String table = page.substring(page.indexOf(head) + head.length());
        table.lines().takeWhile(row -> row.startsWith("|")).forEach(row -> {
            String[] cells = row.split(" \\| ");
            assertThat(cells).as(row).hasSize(3);
            assertThat(CODE.matcher(cells[1] + cells[2]).results().map(code -> code.group(1)))
                    .as(row)
                    .allSatisfy(code -> assertThat(guide).contains(code));
            if (!cells[1].equals("impossible") && !cells[1].equals("your own code")) {
                assertThat(CODE.matcher(cells[2]).results().count())
                        .as(row)
                        .isLessThanOrEqualTo(CODE.matcher(cells[1]).results().count());
            }
        });
    }

    private static String read(String page) throws IOException {
        return Files.readString(GUIDE.resolve(page));
    }

    private static String section(String page, String code) {
        return Stream.of(page.split("\n### "))
                .filter(section -> section.contains(block(code)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The page does not show this code:\n" + code));
    }

    private static long lines(String code) {
        return code.lines().count();
    }

    private static String block(@Nullable String code) {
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

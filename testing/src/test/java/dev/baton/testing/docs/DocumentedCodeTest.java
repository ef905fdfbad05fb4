package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares each Java code block of the testing guides with a file in this package, or in its counterparts for recipes
 * and Spring. The build compiles these files and, except for the container examples, runs them. {@code ReleaseIT}
 * compiles the blocks themselves.
 */
class DocumentedCodeTest {
    private static final List<Path> SOURCES = List.of(
            Path.of("src", "test", "java", "dev", "baton", "testing", "docs"),
            Path.of("../samples/testing/src/test/java/dev/baton/samples/testing/docs"),
            Path.of("..", "spring-starter", "boot", "src", "test", "java", "dev", "baton", "spring", "docs"));
    private static final Path MANUAL = Path.of("..", "docs", "how-to", "write-tests.md");
    private static final Path SPRING_MANUAL = Path.of("..", "docs", "spring", "testing.md");
    private static final Path README = Path.of("..", "README.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?\n)```");

    @Test
    void theManualShowsTheExamples() throws IOException {
        List<String> examples = new ArrayList<>();
        for (Path folder : SOURCES) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.filter(DocumentedCodeTest::isExample).toList()) {
                    examples.add(withoutPackageAndComment(Files.readString(file)));
                }
            }
        }
        assertThat(examples).hasSizeGreaterThanOrEqualTo(6);
        List<String> shown = new ArrayList<>(blocks(MANUAL));
        shown.addAll(blocks(SPRING_MANUAL));
        assertThat(shown)
                .as("each Java block of " + MANUAL + " and " + SPRING_MANUAL + " must be a file of " + SOURCES)
                .containsExactlyInAnyOrderElementsOf(examples);
    }

    private static boolean isExample(Path file) {
        return file.toString().endsWith("Test.java") && !file.endsWith("DocumentedCodeTest.java");
    }

    private static String withoutPackageAndComment(String source) {
        return source.replaceFirst("package .*\n\n", "").replaceFirst("(?s)/\\*\\*.*?\\*/\n", "");
    }

    @Test
    void theReadmeShowsTheFirstExample() throws IOException {
        String example = blocks(MANUAL).get(0);
        String test = example.substring(example.indexOf("@BatonTest"));
        assertThat(blocks(README)).contains(test);
    }

    private static List<String> blocks(Path page) throws IOException {
        return BLOCK.matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}

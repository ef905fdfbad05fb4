package dev.baton.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the pages about recipes show the code of this module. */
class RecipePagesTest {
    private static final Path SOURCES = Path.of("src", "main", "java", "dev", "baton", "samples", "recipes");
    private static final Path PAGES = Path.of("..", "..", "docs", "recipes");

    /** Pages that are not about one recipe. */
    private static final Set<String> GENERAL = Set.of("README.md", "is-my-lock-safe.md");

    private static final String TAG = "// tag::";
    private static final String END = "// end::";

    /** A piece of code between tags. */
    record Example(String name, String code) {
        @Override
        public String toString() {
            return name;
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void eachExampleStandsOnAPage(Example example) throws IOException {
        assertThat(example.code()).isNotBlank();
        List<Path> showing = new ArrayList<>();
        for (Path page : pages()) {
            if (read(page).contains("```java\n" + example.code() + "\n")) {
                showing.add(page.getFileName());
            }
        }
        assertThat(showing)
                .as("pages with a ```java block that begins with exactly this:%n%s%n", example.code())
                .isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("recipePages")
    void eachPageShowsAnExampleAndStatesItsGuarantee(Path page) throws IOException {
        String text = read(page);
        assertThat(text.lines().toList()).contains("## Guarantee");
        assertThat(examples().filter(example -> text.contains("```java\n" + example.code() + "\n")))
                .as("examples of this module on the page")
                .isNotEmpty();
    }

    @Test
    void theIndexNamesEachPage() throws IOException {
        String index = Files.readString(PAGES.resolve("README.md"));
        for (Path page : pages()) {
            if (!page.getFileName().toString().equals("README.md")) {
                assertThat(index).contains("](" + page.getFileName() + ")");
            }
        }
    }

    static Stream<Path> recipePages() throws IOException {
        return pages().stream()
                .filter(page -> !GENERAL.contains(page.getFileName().toString()));
    }

    static Stream<Example> examples() throws IOException {
        List<Example> examples = new ArrayList<>();
        for (Path source : filesOf(SOURCES, ".java")) {
            List<String> lines = Files.readAllLines(source);
            for (int from = 0; from < lines.size(); from++) {
                String line = lines.get(from).strip();
                if (line.startsWith(TAG)) {
                    int to = from;
                    while (!lines.get(to).strip().equals(END + line.substring(TAG.length()))) {
                        to++;
                    }
                    String code = String.join("\n", lines.subList(from + 1, to)).stripIndent();
                    examples.add(new Example(source.getFileName() + " " + line.substring(TAG.length()), code));
                }
            }
        }
        return examples.stream();
    }

    /** Returns the page without the imports of its snippets. */
    private static String read(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?m)^import .*\n\n?", "");
    }

    private static List<Path> pages() throws IOException {
        return filesOf(PAGES, ".md");
    }

    private static List<Path> filesOf(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}

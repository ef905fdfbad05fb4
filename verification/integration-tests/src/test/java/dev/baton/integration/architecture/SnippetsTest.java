package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the documentation shows the code that the build compiles. Files are named by glob patterns. */
class SnippetsTest {
    private static final Pattern TAGGED = Pattern.compile("(?s)// tag::(\\w+)\\[]\n(.*?)\\s*// end::\\1\\[]");
    private static final String RECIPE_EXAMPLES = "**/samples/recipes/*.java";

    private static List<Path> repository;

    @BeforeAll
    static void listFiles() throws IOException {
        repository = Repository.files("");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                RECIPE_EXAMPLES + " | docs/{recipes/*,client}.md",
                "**/curator/With{Baton,Curator}.java | docs/how-to/migrate-from-curator.md",
                "**/JdbcFenceTest.java | docs/how-to/fence-a-database.md",
                "**/OutboxSuite.java | docs/how-to/use-an-outbox.md",
                "**/LedgerWorker.java | docs/explanations/sessions-and-leases.md",
                "**/DocumentedAnnotations.java | docs/spring/README.md",
                "**/{DocumentedBusyLock,DocumentedTransfers,LockTemplateTest}.java | docs/spring/locks.md",
                "**/DocumentedJobs.java | docs/spring/jobs.md",
                "**/DocumentedEvents.java | docs/spring/queues.md",
                "**/DocumentedTasks.java | docs/spring/tasks.md",
                "**/DocumentedBeans.java | docs/spring/leadership.md",
                "**/LeaderEventsTest.java | docs/spring/migrate-from-spring-integration.md",
                "**/interop/features/*.java | docs/spring/migrate-from-{redisson,shedlock}.md"
            })
    void thePagesShowEachTaggedSnippet(String sources, String pages) throws IOException {
        List<String> shown = blocksWithoutImports(pages);
        assertThat(taggedSnippets(sources))
                .isNotEmpty()
                .filteredOn(snippet -> !shows(shown, snippet))
                .as("snippets of %s that no Java block of %s shows exactly", sources, pages)
                .isEmpty();
    }

    @Test
    void eachRecipePageIsInTheIndexAndHasAnExampleAndAGuarantee() throws IOException {
        List<String> examples = taggedSnippets(RECIPE_EXAMPLES);
        String index = read("docs/recipes/README.md");
        for (Path file : files("docs/recipes/*.md")) {
            String name = file.getFileName().toString();
            if (name.equals("README.md")) {
                continue;
            }
            assertThat(index).contains("](" + name);
            // This page is not about one recipe.
            if (!name.equals("is-my-lock-safe.md")) {
                // A page with several recipes states a guarantee in the section of each.
                assertThat(file).content().as(name).containsAnyOf("\n## Guarantee\n", "\n**Guarantee:** ");
                assertThat(blocksWithoutImports("docs/recipes/" + name))
                        .as(name)
                        .containsAnyElementsOf(examples);
            }
        }
    }

    /** These guides show whole files. {@code ReleaseIT} also compiles the blocks themselves. */
    @Test
    void theTestingGuidesShowExactlyTheExampleTests() throws IOException {
        List<String> examples = new ArrayList<>();
        for (Path file : files("**/{testing,spring}/docs/*Test.java")) {
            examples.add(withoutPackage(Files.readString(file)).replaceFirst("(?s)/\\*\\*.*?\\*/\n", ""));
        }
        assertThat(blocks("docs/{how-to/write-tests,spring/testing}.md", "java"))
                .containsExactlyInAnyOrderElementsOf(examples);
    }

    @Test
    void theKotlinGuideShowsItsWholeSample() throws IOException {
        assertThat(String.join("\n", blocks("docs/how-to/use-kotlin.md", "kotlin")))
                .isEqualTo(withoutPackage(read("**/Coroutines.kt")));
    }

    /** A snippet may omit the last members of its class, and then the page adds the closing brace. */
    private static boolean shows(List<String> blocks, String snippet) {
        return blocks.contains(snippet) || blocks.contains(snippet + "}\n");
    }

    private static List<String> taggedSnippets(String sources) throws IOException {
        return TAGGED.matcher(read(sources))
                .results()
                .map(snippet -> snippet.group(2).stripIndent() + "\n")
                .toList();
    }

    private static List<String> blocks(String pages, String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(read(pages))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static List<String> blocksWithoutImports(String pages) throws IOException {
        return blocks(pages, "java").stream()
                .map(block -> block.replaceAll("(?m)^import .*\n\n?", ""))
                .toList();
    }

    private static String withoutPackage(String source) {
        return source.replaceFirst("package .*\n\n", "");
    }

    /** Returns the text of all files that match. */
    private static String read(String glob) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : files(glob)) {
            text.append(Files.readString(file));
        }
        return text.toString();
    }

    private static List<Path> files(String glob) {
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + glob);
        List<Path> found = repository.stream()
                .filter(file -> matcher.matches(Repository.ROOT.relativize(file)))
                .toList();
        assertThat(found).as(glob).isNotEmpty();
        return found;
    }
}

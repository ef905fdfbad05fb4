package dev.baton.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that pages and package comments name only classes, methods and packages that exist. */
class NamesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path CORE = ROOT.resolve("server-core/src/main/java/dev/baton/server");
    private static final Path OVERVIEW = ROOT.resolve("ARCHITECTURE.md");
    private static final int OVERVIEW_LINES_MAX = 170;

    /** The maximum number of classes in the steps of one walk. A longer list would be hard to understand. */
    private static final int CLASSES_OF_A_WALK_MAX = 25;

    /** Finds {@code Mutex} and {@code Mutex.lock}, but no constants such as {@code READ_ONLY}. */
    private static final Pattern NAMED_CLASS = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?`");

    private static final Pattern NAMED_PACKAGE =
            Pattern.compile("`(?:dev\\.baton\\.)?((?:wire|data|client|recipes|server|simulation)(?:\\.[a-z]+)+)`");
    private static final Pattern DECLARED_TYPE =
            Pattern.compile("^ *(?:[\\w-]+ )*(?:class|interface|record|enum) ([A-Z]\\w*)", Pattern.MULTILINE);
    private static final Pattern STEP = Pattern.compile("^\\d+\\. ", Pattern.MULTILINE);
    private static final Pattern DIAGRAM = Pattern.compile("(?s)```mermaid\n.*?```\n\n");

    /** Finds the number of a step in a diagram, and the class in brackets if there is one. */
    private static final Pattern DRAWN_STEP = Pattern.compile("(?m): (\\d+)\\. [^(\n]*(?:\\((\\w+)\\))?$");

    private static final int DIAGRAM_LINES_MAX = 25;
    private static final Pattern METHOD = Pattern.compile("\\{@code ([A-Z]\\w+)\\.([a-z]\\w+)}");
    private static final Pattern TEST = Pattern.compile("\\{@code (\\w+(?:Test|IT))}");

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(OVERVIEW));
        try (Stream<Path> notes = Files.list(ROOT.resolve("docs/design"))) {
            notes.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        assertThat(pages).hasSizeGreaterThan(5);
        return pages;
    }

    @ParameterizedTest
    @MethodSource("pages")
    void aPageNamesExistingClasses(Path page) throws IOException {
        Map<String, String> sources = sourcesByType();
        List<String> missing = new ArrayList<>();
        for (Matcher name : matches(NAMED_CLASS, Files.readString(page))) {
            String source = sources.get(name.group(1));
            String member = name.group(2);
            if (source == null || member != null && !source.matches("(?s).*\\b" + member + "\\b.*")) {
                missing.add(name.group());
            }
        }
        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void aPageNamesExistingPackages(Path page) throws IOException {
        List<Path> sources = sources();
        List<String> missing = new ArrayList<>();
        for (Matcher name : matches(NAMED_PACKAGE, Files.readString(page))) {
            Path folder = Path.of("dev/baton", name.group(1).split("\\."));
            if (sources.stream().noneMatch(file -> file.getParent().endsWith(folder))) {
                missing.add(name.group());
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void theOverviewIsShort() throws IOException {
        String page = Files.readString(OVERVIEW);
        assertThat(DIAGRAM.matcher(page).replaceAll("").lines()).hasSizeLessThanOrEqualTo(OVERVIEW_LINES_MAX);
        assertThat(matches(DIAGRAM, page))
                .hasSize(2)
                .allSatisfy(diagram ->
                        assertThat(diagram.group().strip().lines()).hasSizeLessThanOrEqualTo(DIAGRAM_LINES_MAX));
    }

    /** A diagram names only classes of the text, so the checks of the text cover it, also those of WalksTest. */
    @ParameterizedTest
    @ValueSource(strings = {"## A write through a follower", "## A lock"})
    void aDiagramShowsEachStepWithAClassOfThatStep(String heading) throws IOException {
        String[] steps = STEP.split(section(heading));
        String diagram = matches(DIAGRAM, steps[0]).get(0).group();
        List<Matcher> drawn = matches(DRAWN_STEP, diagram);
        assertThat(drawn).hasSize((int)
                diagram.lines().filter(line -> line.matches(".*(->>|Note ).*")).count());
        List<Integer> withClass = new ArrayList<>();
        for (Matcher step : drawn) {
            if (step.group(2) != null) {
                int number = Integer.parseInt(step.group(1));
                assertThat(steps[number]).as(step.group()).containsPattern("`" + step.group(2) + "[`.]");
                withClass.add(number);
            }
        }
        assertThat(withClass)
                .isSorted()
                .hasSameElementsAs(IntStream.range(1, steps.length).boxed().toList());
    }

    @ParameterizedTest
    @CsvSource({"'## A write through a follower', 8", "'## An election', 6", "'## A lock', 8"})
    void theOverviewExplainsInFewSteps(String heading, int steps) throws IOException {
        assertThat(matches(STEP, section(heading))).hasSize(steps);
        assertThat(classesIn(heading)).hasSizeBetween(steps, CLASSES_OF_A_WALK_MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "quorum", "statemachine"})
    void aPackageCommentNamesExistingMethodsAndTests(String name) throws IOException {
        String comment = Files.readString(CORE.resolve(name).resolve("package-info.java"));
        List<Path> sources = sources();
        for (Matcher method : matches(METHOD, comment)) {
            List<Path> files = sources.stream()
                    .filter(file -> file.startsWith(CORE.resolve(name)) && file.endsWith(method.group(1) + ".java"))
                    .toList();
            assertThat(files).as(method.group()).isNotEmpty();
            assertThat(Files.readString(files.get(0)))
                    .as(method.group())
                    .containsPattern("\\b" + method.group(2) + "\\(");
        }
        for (Matcher test : matches(TEST, comment)) {
            assertThat(sources).as(test.group()).anyMatch(file -> file.endsWith(test.group(1) + ".java"));
        }
    }

    @Test
    void theCommentOfZabHasItsTables() throws IOException {
        String comment = Files.readString(CORE.resolve("zab/package-info.java"));
        assertThat(matches(METHOD, comment)).hasSizeGreaterThanOrEqualTo(8);
        assertThat(matches(TEST, comment)).hasSizeGreaterThanOrEqualTo(4);
    }

    private static List<Matcher> matches(Pattern pattern, String text) {
        List<Matcher> found = new ArrayList<>();
        for (int from = 0; ; ) {
            Matcher next = pattern.matcher(text);
            if (!next.find(from)) {
                return found;
            }
            found.add(next);
            from = next.end();
        }
    }

    /** Returns the classes that a section of the overview names. */
    static List<String> classesIn(String heading) throws IOException {
        return matches(NAMED_CLASS, section(heading)).stream()
                .map(name -> name.group(1))
                .distinct()
                .toList();
    }

    /** Returns the text of the overview from a heading to the next one. */
    private static String section(String heading) throws IOException {
        String page = Files.readString(OVERVIEW);
        int begin = page.indexOf(heading + "\n");
        assertThat(begin).as(heading).isPositive();
        return page.substring(begin, page.indexOf("\n## ", begin));
    }

    /** Maps each type, nested ones included, to the source files that declare one of this name. */
    private static Map<String, String> sourcesByType() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (Path file : sources()) {
            String source = Files.readString(file);
            for (Matcher type : matches(DECLARED_TYPE, source)) {
                sources.merge(type.group(1), source, String::concat);
            }
        }
        return sources;
    }

    /** Lists sources only: other modules write their build folders at the same time. */
    private static List<Path> sources() throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (Path folder : modules.map(module -> module.resolve("src"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> sources = Files.walk(folder)) {
                    sources.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
                }
            }
        }
        assertThat(files).hasSizeGreaterThan(500);
        return files;
    }
}

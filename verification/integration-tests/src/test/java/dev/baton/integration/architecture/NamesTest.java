package dev.baton.integration.architecture;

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
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the architecture and design pages name only classes, methods and packages that exist. */
class NamesTest {
    private static final Path ROOT = Repository.ROOT;
    private static final Path OVERVIEW = ROOT.resolve("ARCHITECTURE.md");

    /** Finds {@code Mutex} and {@code Mutex.lock}, but no constants such as {@code READ_ONLY}. */
    private static final Pattern NAMED_CLASS = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?`");

    private static final Pattern NAMED_PACKAGE =
            Pattern.compile("`(?:dev\\.baton\\.)?((?:wire|data|client|recipes|server|simulation)(?:\\.[a-z]+)+)`");
    private static final Pattern DECLARED_TYPE =
            Pattern.compile("^ *(?:[\\w-]+ )*(?:class|interface|record|enum) ([A-Z]\\w*)", Pattern.MULTILINE);

    private static List<Path> sources;

    /** Maps each type, nested ones included, to the source files that declare one of this name. */
    private static Map<String, String> sourcesByType;

    @BeforeAll
    static void readSources() throws IOException {
        sources = Repository.files(".java");
        sourcesByType = new HashMap<>();
        for (Path file : sources) {
            String source = Files.readString(file);
            for (Matcher type : matches(DECLARED_TYPE, source)) {
                sourcesByType.merge(type.group(1), source, String::concat);
            }
        }
    }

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
        List<String> missing = new ArrayList<>();
        for (Matcher name : matches(NAMED_CLASS, Files.readString(page))) {
            String source = sourcesByType.get(name.group(1));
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
        List<String> missing = new ArrayList<>();
        for (Matcher name : matches(NAMED_PACKAGE, Files.readString(page))) {
            Path folder = Path.of("dev/baton", name.group(1).split("\\."));
            if (sources.stream().noneMatch(file -> file.getParent().endsWith(folder))) {
                missing.add(name.group());
            }
        }
        assertThat(missing).isEmpty();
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
}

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the architecture and design pages name only classes, methods and packages that exist. */
class NamesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path OVERVIEW = ROOT.resolve("ARCHITECTURE.md");

    /** Finds {@code Mutex} and {@code Mutex.lock}, but no constants such as {@code READ_ONLY}. */
    private static final Pattern NAMED_CLASS = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?`");

    private static final Pattern NAMED_PACKAGE =
            Pattern.compile("`(?:dev\\.baton\\.)?((?:wire|data|client|recipes|server|simulation)(?:\\.[a-z]+)+)`");
    private static final Pattern DECLARED_TYPE =
            Pattern.compile("^ *(?:[\\w-]+ )*(?:class|interface|record|enum) ([A-Z]\\w*)", Pattern.MULTILINE);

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

    /** Lists only source files, since other modules write to their build directories concurrently. */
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

package dev.baton.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that japicmp compares the packages that the versioning policy declares public. */
class PublicPackagesTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void thePageListsWhatJapicmpCompares() throws IOException {
        assertThat(promised())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(find("pom.xml", "<include>(dev\\.baton\\.[a-z.]+)</include>"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wire", "client-core", "client-bindings", "recipes", "reference-server"})
    void eachExportedPackageIsPublic(String module) throws IOException {
        assertThat(find(module + "/src/main/java/module-info.java", "exports ([\\w.]+);"))
                .isNotEmpty()
                .isSubsetOf(promised());
    }

    /** A user who follows a guide or copies a sample must not depend on what the next release may remove. */
    @Test
    void noGuideOrSampleUsesAnInternalType() throws IOException {
        List<String> internal = new ArrayList<>();
        for (String source : files("(?!samples/).*/src/main/java/.*\\.java")) {
            internal.addAll(find(source, "(?m)^@InternalApi\\R(?:@.*\\R)*public (?:final )?\\w+ (\\w+)"));
        }
        assertThat(internal).contains("OptionTable", "BatonProperties");
        for (String file :
                files("README\\.md|docs/(?!design|decisions|contributing).*\\.md|samples/.*/src/main/.*\\.(java|kt)")) {
            assertThat(find(file, "\\b(" + String.join("|", internal) + ")\\b"))
                    .as(file)
                    .isEmpty();
        }
    }

    private static List<String> files(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT)) {
            return all.map(file -> ROOT.relativize(file).toString())
                    .filter(file -> !file.contains("target/") && file.matches(pattern))
                    .toList();
        }
    }

    /** Returns the packages that the versioning policy declares public. */
    static List<String> promised() throws IOException {
        return find("docs/reference/versions.md", "`(dev\\.baton\\.[a-z.]+)`");
    }

    private static List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}

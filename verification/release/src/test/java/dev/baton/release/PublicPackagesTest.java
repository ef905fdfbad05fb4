package dev.baton.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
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
    @ValueSource(strings = {"wire", "client-core", "client-bindings", "recipes", "server-core", "reference-server"})
    void eachExportedPackageIsPublic(String module) throws IOException {
        assertThat(find(module + "/src/main/java/module-info.java", "exports ([\\w.]+);"))
                .isNotEmpty()
                .isSubsetOf(promised());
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

package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks rules that are visible only in the source text, in each module of the repository. */
class SourcesTest {
    private static final Path ROOT = Repository.ROOT;

    @Test
    void testsDoNotSleep() throws IOException {
        Pattern sleep =
                Pattern.compile("\\bThread\\s*\\.\\s*sleep\\s*\\(|TimeUnit\\.[A-Z]+\\.sleep\\(|\\bparkNanos\\(");
        assertThat(linesOf("src/test/java", sleep)).isEmpty();
    }

    @Test
    void testsAreNotSwitchedOff() throws IOException {
        assertThat(linesOf("src/test/java", Pattern.compile("^\\s*@Disabled\\b")))
                .isEmpty();
    }

    @Test
    void mainCodeSwallowsNothing() throws IOException {
        Pattern empty = Pattern.compile("catch\\s*\\([^)]*\\)\\s*\\{\\s*}");
        assertThat(linesOf("src/main/java", empty)).isEmpty();
    }

    private static List<String> linesOf(String folder, Pattern pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : sources(folder)) {
            if (file.endsWith("SourcesTest.java")) {
                continue;
            }
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (pattern.matcher(lines.get(i)).find()) {
                    found.add(ROOT.relativize(file) + ":" + (i + 1) + ": "
                            + lines.get(i).trim());
                }
            }
        }
        return found;
    }

    private static List<Path> sources(String folder) throws IOException {
        return Repository.files(".java").stream()
                .filter(path -> ROOT.relativize(path).toString().contains(folder + "/"))
                .toList();
    }
}

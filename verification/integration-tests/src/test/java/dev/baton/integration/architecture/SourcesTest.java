package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
    void noTwoTypesOfAModuleHaveTheSameName() throws IOException {
        Map<String, Path> seen = new HashMap<>();
        List<String> twice = new ArrayList<>();
        for (Path file : sources("src")) {
            String path = ROOT.relativize(file).toString();
            String name = path.substring(0, path.indexOf("/src/")) + ": " + file.getFileName();
            Path other = name.endsWith("-info.java") ? null : seen.put(name, file);
            if (other != null) {
                twice.add(ROOT.relativize(other) + " and " + path);
            }
        }
        assertThat(twice).isEmpty();
    }

    @Test
    void onlyModulesThatUseMockitoDeclareIt() throws IOException {
        Pattern imported = Pattern.compile("^import (static )?org\\.mockito\\.");
        Set<Path> using = new TreeSet<>();
        for (String line : linesOf("src/test/java", imported)) {
            using.add(ROOT.resolve(line.substring(0, line.indexOf("/src/"))));
        }
        List<Path> declaring = new ArrayList<>();
        for (Path pom : Repository.files("pom.xml")) {
            String text = Files.readString(pom).replaceAll("(?s)<dependencyManagement>.*?</dependencyManagement>", "");
            if (text.contains("<groupId>org.mockito</groupId>")) {
                declaring.add(pom.getParent());
            }
        }
        assertThat(declaring).isNotEmpty().containsExactlyInAnyOrderElementsOf(using);
    }

    @Test
    void mainCodeSwallowsNothing() throws IOException {
        Pattern empty = Pattern.compile("catch\\s*\\([^)]*\\)\\s*\\{\\s*}");
        assertThat(linesOf("src/main/java", empty)).isEmpty();
    }

    @Test
    void theRulesBite() {
        assertThat("        Thread.sleep(5);").containsPattern("\\bThread\\s*\\.\\s*sleep\\s*\\(");
        assertThat("} catch (IOException e) {}").containsPattern("catch\\s*\\([^)]*\\)\\s*\\{\\s*}");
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

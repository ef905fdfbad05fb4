package dev.baton.conformance.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the imports of the first snippet of each page. Snippets without a type of Baton do not count. */
class ImportsTest {
    private static final String MAIN = "/src/main/java/";
    private static final Pattern SNIPPET = Pattern.compile("(?ms)^```java\n(.*?)^```");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import ([\\w.]+);");
    private static final Pattern NO_CODE = Pattern.compile("(?s)\"(?:[^\"\\\\\n]|\\\\.)*\"|//[^\n]*|/\\*.*?\\*/");
    private static final Pattern USED_TYPE = Pattern.compile("(?<![\\w.])([A-Z]\\w*[a-z]\\w*)");
    private static final Pattern DECLARED_TYPE = Pattern.compile("\\b(?:class|interface|record|enum) (\\w+)");

    @Test
    void theFirstSnippetOfEachPageImportsItsTypes() throws IOException {
        Set<String> types = typesOfBaton();
        Set<String> simpleNames = types.stream().map(ImportsTest::simpleName).collect(toSet());
        List<String> problems = new ArrayList<>();
        int checked = 0;
        for (Path page : Repository.files(".md")) {
            Optional<String> first = SNIPPET.matcher(Files.readString(page))
                    .results()
                    .map(snippet -> snippet.group(1))
                    .filter(code -> usedTypes(code).stream().anyMatch(simpleNames::contains))
                    .findFirst();
            if (first.isPresent()) {
                checked++;
                problems(first.get(), types).forEach(p -> problems.add(Repository.ROOT.relativize(page) + ": " + p));
            }
        }
        assertThat(problems).isEmpty();
        assertThat(checked).isGreaterThan(25);
    }

    @Test
    void theCheckFindsWrongImports() {
        String code = "import dev.baton.old.Mutex;\nimport java.util.List;\n\nMutex m; Duration d; String s; // Map\n";
        assertThat(problems(code, Set.of("dev.baton.Mutex")))
                .containsExactly(
                        "dev.baton.old.Mutex does not exist", "java.util.List is not used", "Duration has no import");
    }

    private static List<String> problems(String code, Set<String> typesOfBaton) {
        List<String> problems = new ArrayList<>();
        Set<String> open = usedTypes(code);
        open.removeAll(groups(DECLARED_TYPE, code));
        for (String type : groups(IMPORT, code)) {
            if (!open.remove(simpleName(type))) {
                problems.add(type + " is not used");
            }
            String topLevel = type.replaceFirst("(\\.[A-Z]\\w*)\\..*", "$1");
            if ((type.startsWith("dev.baton.") && !typesOfBaton.contains(topLevel))
                    || (type.startsWith("java.") && !inJdk(topLevel))) {
                problems.add(type + " does not exist");
            }
        }
        open.stream()
                .filter(name -> !inJdk("java.lang." + name))
                .forEach(name -> problems.add(name + " has no import"));
        return problems;
    }

    private static Set<String> usedTypes(String code) {
        return groups(USED_TYPE, NO_CODE.matcher(code).replaceAll(""));
    }

    private static Set<String> groups(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        pattern.matcher(text).results().forEach(match -> found.add(match.group(1)));
        return found;
    }

    private static Set<String> typesOfBaton() throws IOException {
        return Repository.files(".java").stream()
                .map(file -> file.toUri().getPath())
                .filter(file -> file.contains(MAIN + "dev/baton/"))
                .map(file -> file.substring(file.lastIndexOf(MAIN) + MAIN.length(), file.lastIndexOf('.')))
                .map(file -> file.replace('/', '.'))
                .collect(toSet());
    }

    private static boolean inJdk(String type) {
        return Class.forName(Object.class.getModule(), type) != null;
    }

    private static String simpleName(String type) {
        return type.substring(type.lastIndexOf('.') + 1);
    }
}

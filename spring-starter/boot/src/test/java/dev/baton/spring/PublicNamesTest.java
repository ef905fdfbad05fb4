package dev.baton.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that users can import Baton's types alongside those of the JDK, Spring and Micrometer, because no two have the
 * same simple name.
 */
@Tag("extended")
class PublicNamesTest {
    private static final Pattern LIBRARIES =
            Pattern.compile("(org/springframework/(boot|cloud|integration)|io/micrometer)/.*/(\\w+)\\.class");

    private static final Pattern JDK = Pattern.compile("/modules/java\\.[\\w.]+/javax?/.*/(\\w+)\\.class");

    /** Packages that other modules cannot import, or that no user needs. */
    private static final Pattern INTERNAL = Pattern.compile(
            ".*/dev/baton/(shaded|wire|client/(internal|session|mirror|transport|tls)|recipes/internal|bindings/\\w+/internal|server/\\w+)/.*");

    /** Names that Baton shares with another library, with the reason. */
    private static final Map<String, String> EXCEPTIONS =
            Map.of("ServiceInstance", "Curator has this name too, and Baton's type reads and writes the same znodes");

    private static Map<String, String> others;
    private static Set<String> names;

    @BeforeAll
    static void findNames() throws IOException {
        others = namesOfOthers();
        names = publicNames();
    }

    @Test
    void publicTypesHaveNamesOfTheirOwn() {
        assertThat(others).containsKeys("Duration", "SslOptions", "DiscoveryClient", "LockRegistry", "MeterRegistry");
        Set<String> shared = new TreeSet<>();
        assertThat(names).contains("Mutex", "BatonClient");
        for (String name : names) {
            if (others.containsKey(name) && !EXCEPTIONS.containsKey(name)) {
                shared.add(name + " is also " + others.get(name));
            }
        }
        assertThat(shared).isEmpty();
    }

    @Test
    void eachExceptionIsStillNeeded() {
        assertThat(names).containsAll(EXCEPTIONS.keySet());
        assertThat(others).containsKeys(EXCEPTIONS.keySet().toArray(String[]::new));
    }

    private static Set<String> publicNames() {
        Set<String> names = new TreeSet<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.matches(INTERNAL))
                .importPackages("dev.baton")) {
            if (type.getModifiers().contains(JavaModifier.PUBLIC) && type.isTopLevelClass()) {
                names.add(type.getSimpleName());
            }
        }
        return names;
    }

    private static Map<String, String> namesOfOthers() throws IOException {
        Map<String, String> names = new TreeMap<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (entry.endsWith(".jar")) {
                try (JarFile jar = new JarFile(entry)) {
                    jar.stream().forEach(file -> addIfMatches(LIBRARIES, file.getName(), names));
                }
            }
        }
        Path modules = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules");
        for (Path module : list(modules)) {
            if (module.getFileName().toString().startsWith("java.")) {
                try (Stream<Path> files = Files.walk(module)) {
                    files.forEach(file -> addIfMatches(JDK, file.toString(), names));
                }
            }
        }
        return names;
    }

    private static Iterable<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return new ArrayList<>(files.toList());
        }
    }

    private static void addIfMatches(Pattern pattern, String file, Map<String, String> names) {
        if (pattern.matcher(file).matches()) {
            String name = file.substring(file.lastIndexOf('/') + 1, file.length() - ".class".length());
            names.put(name, file);
        }
    }
}

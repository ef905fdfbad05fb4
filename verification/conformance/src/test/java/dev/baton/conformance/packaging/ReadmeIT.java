package dev.baton.conformance.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.conformance.harness.ServerKind;
import dev.baton.conformance.harness.SharedServers;
import dev.baton.data.Stat;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.tree.DataTree;
import dev.baton.testing.EmbeddedBaton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the documentation in two projects outside of this repository, which name only the version of the BOM.
 *
 * <ul>
 *   <li>{@code first-lock} follows the README from an empty folder to a program that acquires a lock.
 *   <li>{@code write-tests} consists of the blocks of the page about tests, and has only the dependencies that the page
 *       names. It runs the examples without containers, and a class whose containers cannot start.
 * </ul>
 *
 * <p>The projects find Baton's artifacts in a local Maven repository, as after {@code mvn install}.
 */
@Timeout(300)
class ReadmeIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String VERSION = "0.1.0-SNAPSHOT";

    /** Options for a process that ends soon. */
    private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    /** One class of each artifact, which leads to its jar, and the module with its build file. */
    private static final Map<Class<?>, String> ARTIFACTS = Map.of(
            Stat.class, "wire",
            BatonClient.class, "client-core",
            Mutex.class, "recipes",
            DataTree.class, "server-core",
            BatonServer.class, "reference-server",
            EmbeddedBaton.class, "testing");

    private static final Path TESTS_PAGE = ROOT.resolve("docs/how-to/write-tests.md");
    private static final int EXAMPLES_MIN = 10;

    @TempDir
    private Path folder;

    @Test
    void bothProjectsWork() throws Exception {
        Path repository = folder.resolve("repository");
        install(repository);
        write(folder.resolve("pom.xml"), resource("pom.xml"));
        createFirstLock(folder.resolve("first-lock"));
        int examples = createWriteTests(folder.resolve("write-tests"));

        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            String output = maven(
                    folder,
                    "-DforkCount=0", // The tests run in the process of Maven, which saves two starts of a JVM.
                    "-Dmaven.repo.local=" + repository,
                    "-Dembedded=" + server.connectString(),
                    "-Dzookeeper=" + SharedServers.of(ServerKind.APACHE).connectString(),
                    "-Dbaton.test.baseImage=no-such-image:1", // So no container can start, also if there is an engine.
                    "test");
            assertThat(output)
                    .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0")
                    .contains("Tests run: " + (examples + 2) + ", Failures: 0, Errors: 0, Skipped: 2");
            assertThat(folder.resolve("write-tests/target/surefire-reports/TEST-SkippedTest.xml"))
                    .content()
                    .containsPattern("(?s)(<skipped message=\"no container can start: .*){2}");
        } finally {
            unlink(repository);
            unlink(repository.resolve("dev"));
        }
    }

    private static void createFirstLock(Path project) throws IOException {
        String readme = Files.readString(ROOT.resolve("README.md"));
        write(project.resolve("pom.xml"), buildFile(dependencies(readme) + testDependencies()));
        write(project.resolve("src/main/java/FirstLock.java"), block(readme, "java", "class FirstLock"));
        write(project.resolve("src/test/java/FirstLockTest.java"), resource("FirstLockTest.java.txt"));
        write(project.resolve("src/test/java/LedgerLockTest.java"), imports() + block(readme, "java", "@BatonTest"));
    }

    /**
     * Copies the blocks of the page. The one with Spring Boot stays out, because its starter is built later.
     *
     * @return the number of tests that run everywhere
     */
    private static int createWriteTests(Path project) throws IOException {
        String dependencies = dependencies(Files.readString(ROOT.resolve("README.md")))
                .replaceAll("<dependency>[^\n]*baton-(recipes|testing)[^\n]*\n", "");
        write(
                project.resolve("pom.xml"),
                buildFile(dependencies + testDependencies()).replace("first-lock", "write-tests"));
        write(project.resolve("src/test/java/SkippedTest.java"), resource("SkippedTest.java.txt"));
        int tests = 0;
        for (String code : blocks(Files.readString(TESTS_PAGE), "java")) {
            if (!code.contains("org.springframework")) {
                Matcher name = Pattern.compile("(?m)^class (\\w+)").matcher(code);
                assertThat(name.find()).as(code).isTrue();
                write(project.resolve("src/test/java/" + name.group(1) + ".java"), code);
                tests += name.group(1).endsWith("InContainersTest") ? 0 : code.split("@Test\\b", -1).length - 1;
            }
        }
        assertThat(tests).as("tests in " + TESTS_PAGE).isGreaterThanOrEqualTo(EXAMPLES_MIN);
        return tests;
    }

    /** Returns all dependencies that the page about tests names. */
    private static String testDependencies() throws IOException {
        return blocks(Files.readString(TESTS_PAGE), "xml").stream()
                .filter(block -> block.startsWith("<dependency>"))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the dependencies of the README, without the end of the list. */
    private static String dependencies(String readme) {
        String dependencies = block(readme, "xml", "<dependencyManagement>");
        return dependencies.substring(0, dependencies.lastIndexOf("</dependencies>"));
    }

    /** Returns the tutorial's build file with other dependencies and the page's test plugin, without container tests. */
    private static String buildFile(String dependencies) throws IOException {
        String file = block(Files.readString(ROOT.resolve("docs/tutorials/first-lock.md")), "xml", "<project");
        String excludes = "<configuration><excludes><exclude>*InContainersTest</exclude></excludes></configuration>";
        String build = block(Files.readString(TESTS_PAGE), "xml", "<build>");
        return file.substring(0, file.indexOf("<dependencyManagement>")) + dependencies + "</dependencies>"
                + build.replace("</plugin>", excludes + "</plugin>") + "</project>";
    }

    /** Returns the imports that an IDE adds to a snippet. */
    private static String imports() {
        return "import static org.junit.jupiter.api.Assertions.assertTrue;\n"
                + Stream.of("dev.baton.client", "dev.baton.recipes", "dev.baton.recipes.lock", "dev.baton.testing")
                        .map(name -> "import " + name + ".*;\n")
                        .reduce("import java.time.Duration;\nimport org.junit.jupiter.api.Test;\n", String::concat);
    }

    /**
     * Creates a local repository with Baton's artifacts and links to the content of the user's repository.
     *
     * <p>The test does not change the user's repository. Builds of single modules would otherwise use old artifacts
     * from there.
     */
    private static void install(Path repository) throws Exception {
        Path users = Path.of(System.getProperty("baton.test.repository"));
        link(users, repository, "dev");
        link(users.resolve("dev"), repository.resolve("dev"), "baton");
        Path group = repository.resolve("dev/baton");
        copy(ROOT.resolve("pom.xml"), group, "baton-parent", ".pom");
        copy(ROOT.resolve("bom/pom.xml"), group, "baton-bom", ".pom");
        for (Map.Entry<Class<?>, String> artifact : ARTIFACTS.entrySet()) {
            Path jar = Path.of(artifact.getKey()
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            String name = jar.getFileName().toString();
            assertThat(name).endsWith("-" + VERSION + ".jar");
            String id = name.substring(0, name.length() - VERSION.length() - ".jar".length() - 1);
            copy(jar, group, id, ".jar");
            copy(ROOT.resolve(artifact.getValue()).resolve("pom.xml"), group, id, ".pom");
        }
    }

    private static void link(Path from, Path to, String without) throws IOException {
        Files.createDirectories(to);
        if (Files.isDirectory(from)) {
            try (Stream<Path> entries = Files.list(from)) {
                for (Path entry : entries.toList()) {
                    if (!entry.getFileName().toString().equals(without)) {
                        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
                    }
                }
            }
        }
    }

    private static void unlink(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.filter(Files::isSymbolicLink).toList()) {
                Files.delete(entry);
            }
        }
    }

    private static void copy(Path file, Path group, String artifact, String ending) throws IOException {
        Path version = Files.createDirectories(group.resolve(artifact).resolve(VERSION));
        Files.copy(file, version.resolve(artifact + "-" + VERSION + ending));
    }

    private static String block(String page, String language, String part) {
        return blocks(page, language).stream()
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + language + " block with " + part));
    }

    private static List<String> blocks(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)\n```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String resource(String name) throws IOException {
        try (var in = ReadmeIT.class.getResourceAsStream("/readme/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String maven(Path project, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("baton.test.maven"), "bin", "mvn").toString(), "-B", "-ntp"));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("MAVEN_OPTS", JVM_OPTIONS);
        builder.environment().put("TESTCONTAINERS_RYUK_DISABLED", "true"); // or it tries to pull an image for minutes
        builder.environment().put("TESTCONTAINERS_PULL_TIMEOUT", "1"); // within a container, it needs another image
        Process process = builder.start();
        try {
            assertThat(process.waitFor(8, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output);
        assertThat(process.exitValue()).as("%s", text).isZero();
        return text;
    }
}

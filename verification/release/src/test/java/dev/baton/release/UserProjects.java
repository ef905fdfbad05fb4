package dev.baton.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Creates user projects from the code blocks in the documentation. */
final class UserProjects {
    private static final int EXAMPLES_MIN = 7;
    private static final Pattern VERSION =
            Pattern.compile("(baton-(?:bom|recipes)(?:</artifactId>\\s*<version>|:))[\\w.-]+");

    private final Path source;
    private final Path testsPage;
    private final String version;

    /**
     * Creates projects from the documentation in a checkout. They use the given Baton version instead of the one in the
     * documentation.
     */
    UserProjects(Path source, String version) {
        this.source = source;
        this.version = version;
        this.testsPage = source.resolve("docs/how-to/write-tests.md");
    }

    /**
     * Creates two projects for Maven.
     *
     * <ul>
     *   <li>{@code first-lock} follows the README from an empty folder to a program that acquires a lock.
     *   <li>{@code write-tests} consists of the blocks of the page about tests, and has only the dependencies that the
     *       page names. It runs the examples without containers, and a class whose containers cannot start.
     * </ul>
     *
     * @return the number of examples in {@code write-tests} that run everywhere
     */
    int createForMaven(Path folder) throws IOException {
        write(folder.resolve("pom.xml"), resource("pom.xml"));
        createFirstLock(folder.resolve("first-lock"));
        return createWriteTests(folder.resolve("write-tests"));
    }

    /** Creates the tutorial's program with its Gradle build file. It takes Baton from the given repository. */
    void createForGradle(Path project, Path repository) throws IOException {
        String tutorial = Files.readString(source.resolve("docs/tutorials/first-lock.md"));
        String build = block(tutorial, "kotlin", "baton-bom");
        String released = "maven { url = uri(\"" + repository.toUri() + "\") }\n    mavenCentral()";
        write(
                project.resolve("build.gradle.kts"),
                build.replaceAll(".*mavenLocal.*\n", "").replace("mavenCentral()", released));
        write(project.resolve("src/main/java/FirstLock.java"), block(tutorial, "java", "class FirstLock"));
    }

    /** Returns the README's command that starts the demonstration without a checkout. */
    String demonstration() throws IOException {
        return block(Files.readString(source.resolve("README.md")), "sh", "dev.baton:baton-quickstart")
                .replaceAll("\\d+\\.\\d+\\.\\d+", version);
    }

    private void createFirstLock(Path project) throws IOException {
        String readme = Files.readString(source.resolve("README.md"));
        String dependencies = block(readme, "xml", "baton-recipes")
                + testDependencies().replaceFirst("(?s)<dependency>.*?baton-recipes.*?</dependency>", "");
        write(project.resolve("pom.xml"), buildFile(dependencies));
        write(project.resolve("src/main/java/FirstLock.java"), block(readme, "java", "class FirstLock"));
        write(project.resolve("src/test/java/FirstLockTest.java"), resource("FirstLockTest.java.txt"));
    }

    /**
     * Copies the testing guide's code blocks.
     *
     * @return the number of tests that run everywhere
     */
    private int createWriteTests(Path project) throws IOException {
        write(project.resolve("pom.xml"), buildFile(testDependencies()).replace("first-lock", "write-tests"));
        write(project.resolve("src/test/java/SkippedTest.java"), resource("SkippedTest.java.txt"));
        int tests = 0;
        for (String code : blocks(Files.readString(testsPage), "java")) {
            Matcher name = Pattern.compile("(?m)^class (\\w+)").matcher(code);
            assertThat(name.find()).as(code).isTrue();
            write(project.resolve("src/test/java/" + name.group(1) + ".java"), code);
            tests += name.group(1).endsWith("InContainersTest") ? 0 : code.split("@Test\\b", -1).length - 1;
        }
        assertThat(tests).as("tests in " + testsPage).isGreaterThanOrEqualTo(EXAMPLES_MIN);
        return tests;
    }

    /** Returns all dependencies that the testing guide lists. */
    private String testDependencies() throws IOException {
        return blocks(Files.readString(testsPage), "xml").stream()
                .filter(block -> block.startsWith("<dependency>"))
                .collect(Collectors.joining("\n"));
    }

    /**
     * Returns the tutorial's POM with the given dependencies and the testing guide's BOM and build section, excluding the
     * container tests.
     */
    private String buildFile(String dependencies) throws IOException {
        String file = block(Files.readString(source.resolve("docs/tutorials/first-lock.md")), "xml", "<project");
        String excludes = "<configuration><excludes><exclude>*InContainersTest</exclude></excludes></configuration>";
        String guide = Files.readString(testsPage);
        String bom = block(guide, "xml", "<dependencyManagement>");
        String build = block(guide, "xml", "<build>");
        return file.substring(0, file.indexOf("<dependencyManagement>")) + bom + "<dependencies>" + dependencies
                + "</dependencies>" + build.replace("</plugin>", excludes + "</plugin>") + "</project>";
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
        try (var in = UserProjects.class.getResourceAsStream("/readme/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, VERSION.matcher(text).replaceAll(found -> found.group(1) + version));
    }
}

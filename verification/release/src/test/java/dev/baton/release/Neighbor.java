package dev.baton.release;

import com.fasterxml.jackson.databind.cfg.PackageVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An existing application that adds Baton and its test kit. Its build has no parent of ours, and pins none of Baton's
 * dependencies. Its tests are in the resource directory {@code neighbors}.
 */
enum Neighbor {
    /** Has Netty 4.1, and a logging backend for SLF4J 1.7. */
    CURATOR(
            "baton-recipes",
            "org.junit:junit-bom:5.12.2",
            List.of("org.apache.curator:curator-recipes:5.9.0", "org.slf4j:slf4j-simple:1.7.36"),
            List.of("KitTest", "CuratorTest")),

    /** Has an older Netty 4.2 than Baton, a logging backend for SLF4J 2.0, and the newest Jackson. */
    REACTOR_NETTY(
            "baton-recipes",
            "org.junit:junit-bom:6.0.3",
            List.of(
                    "io.projectreactor.netty:reactor-netty-http:1.3.0",
                    "com.fasterxml.jackson.core:jackson-databind:" + PackageVersion.VERSION,
                    "com.github.ben-manes.caffeine:caffeine:3.2.3",
                    "ch.qos.logback:logback-classic:1.5.21"),
            List.of("KitTest", "ReactorNettyTest")),

    OLDEST_BOOT_3("baton-spring-boot3-starter", "3.4.4"),
    OLDEST_BOOT_4("baton-spring-boot-starter", "4.0.0"),

    /** Embeds the server on purpose, and so has its classes twice. */
    SERVER(
            "baton-recipes",
            "org.junit:junit-bom:6.0.3",
            List.of("dev.baton:baton-server", "ch.qos.logback:logback-classic:1.5.21"),
            List.of("KitTest")),

    SERVER_AND_TESTCONTAINERS(
            "baton-recipes",
            "org.junit:junit-bom:6.0.3",
            List.of(
                    "dev.baton:baton-server",
                    "ch.qos.logback:logback-classic:1.5.21",
                    "org.testcontainers:testcontainers:2.0.5"),
            List.of("ContainerTest"));

    private static final String KIT = "dev.baton:baton-testing";
    private static final String JUNIT = "org.junit.jupiter:junit-jupiter";

    private final String baton;
    private final String bom;
    private final List<String> libraries;
    private final List<String> tests;

    Neighbor(String baton, String bom, List<String> libraries, List<String> tests) {
        this.baton = "dev.baton:" + baton;
        this.bom = bom;
        this.libraries = libraries;
        this.tests = tests;
    }

    Neighbor(String starter, String springBoot) {
        this(
                starter,
                "org.springframework.boot:spring-boot-dependencies:" + springBoot,
                Stream.of("webflux", "cache", "test")
                        .map(name -> "org.springframework.boot:spring-boot-starter-" + name)
                        .toList(),
                List.of("KitTest", "SpringTest"));
    }

    /** Returns the simple names of the application's test classes. */
    List<String> tests() {
        return tests;
    }

    /** Creates the application with a POM, in which Baton comes before or after the other libraries. */
    void createForMaven(Path project, String version, boolean batonFirst) throws IOException {
        String boms = Stream.of(bom, "dev.baton:baton-bom:" + version)
                .map(name -> xml(name, "<type>pom</type><scope>import</scope>"))
                .collect(Collectors.joining());
        String ours = xml(KIT, "<scope>test</scope>") + xml(baton, "");
        String theirs = libraries.stream().map(name -> xml(name, "")).collect(Collectors.joining())
                + xml(JUNIT, "<scope>test</scope>");
        writeTests(project);
        Files.writeString(
                project.resolve("pom.xml"),
                resource("pom.xml").formatted(boms, batonFirst ? ours + theirs : theirs + ours));
    }

    /** Creates the application with a Gradle build, whose task {@code movedLibraries} prints what Baton has changed. */
    void createForGradle(Path project, String version, Path repository) throws IOException {
        String dependencies = """
                implementation platform('%s')
                implementation platform('dev.baton:baton-bom:%s')
                implementation '%s', '%s'
                testImplementation '%s', '%s'
                """.formatted(bom, version, baton, String.join("', '", libraries), KIT, JUNIT);
        writeTests(project);
        Files.writeString(project.resolve("settings.gradle"), "");
        Files.writeString(
                project.resolve("build.gradle"), resource("build.gradle").formatted(repository.toUri(), dependencies));
    }

    private void writeTests(Path project) throws IOException {
        Path sources = Files.createDirectories(project.resolve("src/test/java/shop"));
        for (String test : tests) {
            Files.writeString(sources.resolve(test + ".java"), resource(test + ".java"));
        }
    }

    private static String xml(String coordinates, String details) {
        String[] parts = coordinates.split(":");
        String version = parts.length > 2 ? "<version>" + parts[2] + "</version>" : "";
        return "\n<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s%s</dependency>"
                .formatted(parts[0], parts[1], version, details);
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Neighbor.class.getResourceAsStream("/neighbors/" + name + ".txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

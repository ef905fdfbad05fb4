package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows each task page of the Spring Boot guide in an empty project, using nothing but what that page shows. */
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
class SpringPagesIT {
    private static final Path DOCS = Path.of("..", "..", "docs");

    /** Finds a name such as {@code `src/main/resources/schema.sql`:} and the block after it. */
    private static final Pattern RESOURCE = Pattern.compile("(?s)`(src/[\\w/.]+)`:\n\n```\\w+\n(.*?\n)```");

    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public )?(?:class|record) (\\w+)");

    private static final Pattern CLOCK_SECTION = Pattern.compile("(?s)## Move time in a test.*?(?=\n## )");

    private static final String TEST_STARTER = "<dependency><groupId>org.springframework.boot</groupId>"
            + "<artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"locks.md", "jobs.md", "queues.md"})
    void theFirstExamplePrintsWhatThePageShows(String name) throws IOException, InterruptedException {
        String page = Files.readString(DOCS.resolve("spring").resolve(name));
        String example = page.substring(0, page.indexOf("\n## "));
        Path project = create(example, "main", "");
        Shop.build(folder, project);

        List<String> expected =
                blocks(example, "text").get(0).replace("...", "").lines().toList();
        List<String> arguments =
                List.of("-jar", project.resolve("target/inventory-1.jar").toString());
        try (JavaProcess application = JavaProcess.start(folder.resolve("run.log"), Map.of(), arguments)) {
            await().atMost(Instance.PATIENCE)
                    .untilAsserted(() -> assertThat(application.output()).containsSubsequence(expected));
        }
    }

    /** The test with containers is only compiled. */
    @Test
    void theTestsNeedNoOtherDependencies() throws IOException, InterruptedException {
        String starter = blocks(Files.readString(DOCS.resolve("spring/README.md")), "xml")
                .get(0);
        String page = Files.readString(DOCS.resolve("spring/testing.md"));
        Path project = create(CLOCK_SECTION.matcher(page).replaceFirst(""), "test", starter + TEST_STARTER);

        Shop.build(folder, project, "-Dtest=!*InContainersTest");

        assertThat(folder.resolve("build.log")).content().contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(project.resolve("target/test-classes/inventory/OrdersInContainersTest.class"))
                .exists();
    }

    /** The setup is that of the guide to queues. The guide to tasks leaves the service's class to the reader. */
    @Test
    void theTestWithAClockPasses() throws IOException, InterruptedException {
        String queues = Files.readString(DOCS.resolve("spring/queues.md"));
        Path project = create(queues.substring(0, queues.indexOf("Create a table of your own")), "main", TEST_STARTER);
        write(
                project.resolve("src/main/resources/schema.sql"),
                "create table purchases (id varchar(9) primary key, state varchar(9), deadline timestamp);");
        write(
                project.resolve("src/main/java/inventory/Purchases.java"),
                """
                package inventory;
                import dev.baton.spring.queue.QueueTemplate;
                import java.time.*;
                import java.time.temporal.ChronoUnit;
                import org.springframework.context.annotation.*;
                import org.springframework.jdbc.core.simple.JdbcClient;
                import dev.baton.spring.annotation.QueueListener;
                import java.sql.Timestamp;
                import org.springframework.beans.factory.annotation.Autowired;
                import org.springframework.transaction.annotation.Transactional;
                @org.springframework.stereotype.Service
                public class Purchases {
                    @Autowired QueueTemplate queues;
                    @Autowired JdbcClient database;
                    @Autowired Clock clock;
                    @Bean static Clock clock() { return Clock.systemUTC(); }
                """
                        + blocks(Files.readString(DOCS.resolve("spring/tasks.md")), "java")
                                .get(0) + "}");
        String section = CLOCK_SECTION
                .matcher(Files.readString(DOCS.resolve("spring/testing.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        write(
                project.resolve("src/test/java/inventory/UnpaidOrderTest.java"),
                "package inventory;\n" + blocks(section, "java").get(0));

        Shop.build(folder, project);

        assertThat(folder.resolve("build.log")).content().contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    /** Takes the POM and the main class from the tutorial, and the dependencies and all other files from the page. */
    private Path create(String page, String sourceSet, String otherDependencies) throws IOException {
        Path project = folder.resolve("inventory");
        String tutorial = Files.readString(DOCS.resolve("tutorials/spring-boot-service.md"));
        String dependencies = otherDependencies + String.join("", blocks(page, "xml"));
        write(
                project.resolve("pom.xml"),
                blocks(tutorial, "xml").get(0).replaceFirst("(?s)<dependency>.*</dependency>", dependencies));
        for (String code : blocks(tutorial, "java")) {
            if (code.contains("@SpringBootApplication")) {
                write(project.resolve("src/main/java/inventory/Application.java"), code);
            }
        }
        for (MatchResult file : RESOURCE.matcher(page).results().toList()) {
            write(project.resolve(file.group(1)), file.group(2));
        }
        for (String code : blocks(page, "java")) {
            String type = TYPE.matcher(code).results().findFirst().orElseThrow().group(1);
            write(
                    project.resolve("src/" + sourceSet + "/java/inventory/" + type + ".java"),
                    "package inventory;\n\n" + code);
        }
        return project;
    }

    private static List<String> blocks(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?\n)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}

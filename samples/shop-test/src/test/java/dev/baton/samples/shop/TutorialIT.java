package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Saves the files of the tutorial for Spring Boot in an empty folder, and builds them with their test. */
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
class TutorialIT {
    private static final Path PAGE = Path.of("..", "..", "docs", "tutorials", "spring-boot-service.md");

    /** Finds a name such as {@code `pom.xml`:} at the end of a paragraph, and the block after it. */
    private static final Pattern FILE = Pattern.compile("(?s)`([\\w/]+\\.\\w+)`:\n\n```\\w+\n(.*?\n)```");

    @Test
    void theServiceOfThePagePassesItsTest(@TempDir Path folder) throws IOException, InterruptedException {
        Path project = folder.resolve("inventory");
        List<MatchResult> files = FILE.matcher(Files.readString(PAGE)).results().toList();
        assertThat(files).hasSize(6);
        for (MatchResult file : files) {
            Path path = project.resolve(file.group(1));
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.group(2));
        }

        Shop.build(folder, project);

        assertThat(folder.resolve("build.log")).content().contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(project.resolve("target/inventory-1.jar")).exists();
    }
}

package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the page about errors has a row for each public exception of the recipes, and no other. */
class ErrorsPageTest {
    private static final Path RECIPES = Repository.ROOT.resolve("recipes/src/main");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| [^|]+ \\| [^|]+ \\|$");

    @Test
    void thePageListsTheExceptionsOfTheRecipes() throws IOException {
        List<String> exceptions = new ArrayList<>();
        for (Path file : Repository.files("Exception.java")) {
            if (file.startsWith(RECIPES) && Files.readString(file).contains("\npublic ")) {
                exceptions.add(file.getFileName().toString().replace(".java", ""));
            }
        }
        String page = Files.readString(Repository.ROOT.resolve("docs/errors.md"));
        assertThat(ROW.matcher(page).results().map(row -> row.group(1)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(exceptions);
    }
}

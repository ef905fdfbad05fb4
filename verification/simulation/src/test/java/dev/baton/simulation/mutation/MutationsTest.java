package dev.baton.simulation.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each mutation still applies to its source file and compiles, and that the documentation lists all of them. */
@Tag("extended")
class MutationsTest {
    private static final int LEAST = 25;

    /** Tests run in the directory of their module. */
    private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();

    private static List<Mutation> all() throws IOException {
        return Mutation.readAll(REPOSITORY.resolve("verification/simulation/mutations"));
    }

    @Test
    void everyMutationFitsItsSourceAndCompiles(@TempDir Path work) throws IOException {
        List<Mutation> all = all();
        assertThat(all).hasSizeGreaterThanOrEqualTo(LEAST);
        for (Mutation mutation : all) {
            String source = Files.readString(REPOSITORY.resolve(mutation.file()));
            assertThat(mutation.apply(source)).as(mutation.name()).isNotEqualTo(source);
        }
        assertThat(all)
                .allSatisfy(mutation -> MutationMain.compile(
                        mutation,
                        REPOSITORY,
                        System.getProperty("java.class.path"),
                        Files.createDirectory(work.resolve(mutation.name()))));
    }

    @Test
    void everyMutationIsInTheTable() throws IOException {
        String page = Files.readString(REPOSITORY.resolve("verification/simulation/mutations/README.md"));
        for (Mutation mutation : all()) {
            assertThat(page).as(mutation.name()).contains("| " + mutation.title() + " | ");
        }
    }

    @Test
    void anOldTextMustOccurExactlyOnce() {
        Mutation mutation =
                Mutation.parse("made-up", "title: t\nbreaks: I1\nfile: F.java\n--- old\nold line\n--- new\nnew line\n");
        assertThat(mutation.apply("a\nold line\nb\n")).isEqualTo("a\nnew line\nb\n");
        assertThatThrownBy(() -> mutation.apply("a\nb\n")).hasMessageContaining("not in F.java");
        assertThatThrownBy(() -> mutation.apply("old line\nold line\n")).hasMessageContaining("more than once");
    }
}

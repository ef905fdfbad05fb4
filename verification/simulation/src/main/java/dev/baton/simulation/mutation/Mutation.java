package dev.baton.simulation.mutation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A deliberate bug: a snippet of one source file, and its replacement.
 *
 * @param name name of the mutation's file, without the extension
 * @param title short description of the bug
 * @param breaks the guarantee that the bug breaks
 * @param mode the simulator mode that finds the bug; {@code baton} unless the file specifies another
 * @param firstSeed where the search begins; 1 unless few seeds find the bug
 * @param file the source file, relative to the repository
 */
public record Mutation(
        String name,
        String title,
        String breaks,
        String mode,
        String firstSeed,
        String file,
        String oldText,
        String newText) {
    private static final String ENDING = ".mutation";
    private static final String OLD = "--- old\n";
    private static final String NEW = "--- new\n";

    /** Returns all mutations in a directory, sorted by name. */
    public static List<Mutation> readAll(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(path -> path.toString().endsWith(ENDING))
                    .sorted(Comparator.comparing(Path::toString))
                    .toList();
        }
        List<Mutation> mutations = new ArrayList<>();
        for (Path path : files) {
            String name = path.getFileName().toString();
            mutations.add(parse(
                    name.substring(0, name.length() - ENDING.length()),
                    Files.readString(path, StandardCharsets.UTF_8)));
        }
        return mutations;
    }

    static Mutation parse(String name, String text) {
        int oldAt = text.indexOf(OLD);
        int newAt = text.indexOf(NEW);
        if (oldAt < 0 || newAt < oldAt) {
            throw new IllegalArgumentException(name + ": expected the old and the new text");
        }
        String head = text.substring(0, oldAt);
        return new Mutation(
                name,
                field(name, head, "title"),
                field(name, head, "breaks"),
                head.contains("\nmode: ") ? field(name, head, "mode") : "baton",
                head.contains("\nfirst seed: ") ? field(name, head, "first seed") : "1",
                field(name, head, "file"),
                text.substring(oldAt + OLD.length(), newAt),
                text.substring(newAt + NEW.length()));
    }

    private static String field(String name, String head, String field) {
        for (String line : head.split("\n", -1)) {
            if (line.startsWith(field + ": ")) {
                return line.substring(field.length() + 2);
            }
        }
        throw new IllegalArgumentException(name + ": no " + field);
    }

    /**
     * Returns the source with the bug.
     *
     * @throws IllegalArgumentException unless the source contains the old text exactly once
     */
    public String apply(String source) {
        int at = source.indexOf(oldText);
        if (at < 0 || source.indexOf(oldText, at + 1) >= 0) {
            throw new IllegalArgumentException(
                    name + ": the old text " + (at < 0 ? "is not" : "occurs more than once") + " in " + file);
        }
        return source.substring(0, at) + newText + source.substring(at + oldText.length());
    }
}

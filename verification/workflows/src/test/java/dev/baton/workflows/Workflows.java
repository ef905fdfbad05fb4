package dev.baton.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the files in {@code .github}. */
final class Workflows {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private Workflows() {}

    static JsonNode read(String workflow) throws IOException {
        return yaml(ROOT.resolve(".github/workflows/" + workflow + ".yml"));
    }

    static JsonNode yaml(Path file) throws IOException {
        return new YAMLMapper().readTree(file.toFile());
    }

    /** Returns the command of the one step of a workflow that calls a script. */
    static String step(String workflow, String script) throws IOException {
        List<String> commands = read(workflow).findValuesAsText("run").stream()
                .filter(command -> (command + " ").startsWith(script + " "))
                .toList();
        assertThat(commands).as("steps of %s that call %s", workflow, script).hasSize(1);
        return commands.get(0);
    }

    /** Returns the files in a folder of the repository. */
    static List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve(folder))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}

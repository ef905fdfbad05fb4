package dev.baton.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the reference page describes each command and its aliases, or lists it as internal. */
class CommandsPageTest {
    @Test
    void describesEveryCommand() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/admin-http.md"));
        for (AdminCommand<?> command : CommandTable.all()) {
            assertThat(page.lines()
                            .filter(line -> line.startsWith("| `" + command.name())
                                    || line.startsWith("These commands are internal")
                                            && line.contains("`" + command.name() + "`")))
                    .as(command.name())
                    .anySatisfy(line -> assertThat(command.names())
                            .allSatisfy(name -> assertThat(line).contains(name)));
        }
    }
}

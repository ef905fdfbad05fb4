package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that the reference page lists all options of {@link OptionTable}. */
class OptionsPageTest {
    /** The tools resolve paths against the server's directory, and expect them to differ between members. */
    @Test
    void theOptionsThatTheManualCallsPathsAreDeclaredAsPaths() {
        assertThat(OptionTable.rows())
                .allSatisfy(option -> assertThat(option.isPath())
                        .as(option.key())
                        .isEqualTo(option.allowed().startsWith("the path of")));
    }

    @Test
    void listsEveryOption() throws IOException {
        GeneratedPart.holds("server-options.md", "options", OptionsPageTest.class, table());
    }

    private static String table() {
        StringBuilder out = new StringBuilder(
                "\n| Key | System property | Default | Allowed values | Description |\n|---|---|---|---|---|\n");
        OptionTable.rows().forEach(option -> out.append(row(option)));
        return out.append('\n').toString();
    }

    private static <T> String row(ServerOption<T> option) {
        String value = option.format(option.defaultValue());
        return "| `" + option.key() + "` | `" + option.property() + "` | " + (value.isEmpty() ? "" : "`" + value + "`")
                + " | " + option.allowed() + " | " + option.description() + " |\n";
    }
}

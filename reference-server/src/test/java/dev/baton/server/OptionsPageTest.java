package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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
        Map<Boolean, List<ServerOption<?>>> byTwin =
                OptionTable.rows().stream().collect(Collectors.partitioningBy(OptionsPageTest::hasClientTwin));
        return "\n| Key | Default | Allowed values | Description |\n|---|---|---|---|\n"
                + byTwin.get(false).stream().map(OptionsPageTest::row).collect(Collectors.joining())
                + "\nThese options do for connections between members what those without `quorum.` do for clients: "
                + byTwin.get(true).stream().map(OptionsPageTest::name).collect(Collectors.joining(", "))
                + ".\n\n";
    }

    /** Returns whether this is a TLS option for members that has the same values as one for clients. */
    private static boolean hasClientTwin(ServerOption<?> option) {
        return option.key().startsWith("ssl.quorum.")
                && OptionTable.rows().stream()
                        .anyMatch(twin -> twin.key().equals(option.key().replace("quorum.", ""))
                                && twin.allowed().equals(option.allowed())
                                && defaultOf(twin).equals(defaultOf(option)));
    }

    private static String row(ServerOption<?> option) {
        return "| " + name(option) + " | " + defaultOf(option) + " | " + option.allowed() + " | " + option.description()
                + " |\n";
    }

    private static String name(ServerOption<?> option) {
        boolean usualProperty = option.property().equals("zookeeper." + option.key());
        return "`" + option.key() + "`" + (usualProperty ? "" : " (`-D" + option.property() + "`)");
    }

    private static <T> String defaultOf(ServerOption<T> option) {
        String value = option.format(option.defaultValue());
        return value.isEmpty() ? "" : "`" + value + "`";
    }
}

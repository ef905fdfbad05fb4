package dev.baton.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PrinterTest {
    private record Server(String name, @Nullable Long lag, List<String> roles) {}

    private static final Table<Server> TABLE = new Table<Server>()
            .column("NAME", "name", Server::name)
            .column("LAG", "lag", Server::lag)
            .field("roles", Server::roles);
    private static final List<Server> SERVERS =
            Arrays.asList(new Server("a-long-name", 7L, List.of("x", "y")), new Server("b", null, List.of()));

    private static Printer printer(Writer out, OutputFormat format) {
        return new Printer(new PrintWriter(out), format);
    }

    private static String print(OutputFormat format) {
        StringWriter out = new StringWriter();
        printer(out, format).print(TABLE, SERVERS);
        return out.toString();
    }

    @Test
    void aTableHasAlignedColumnsAndNoFields() {
        assertThat(print(OutputFormat.TABLE)).isEqualTo("NAME         LAG\na-long-name  7\nb            -\n");
    }

    @Test
    void aCellCannotForgeARowOrControlTheTerminal() {
        StringWriter out = new StringWriter();
        printer(out, OutputFormat.TABLE).print(TABLE, List.of(new Server("a\nb\u001b[2J", 7L, List.of())));
        assertThat(out.toString()).isEqualTo("NAME     LAG\na b [2J  7\n");
    }

    @Test
    void eachLineOfNdjsonIsAnObject() {
        assertThat(print(OutputFormat.NDJSON))
                .isEqualTo("{\"name\":\"a-long-name\",\"lag\":7,\"roles\":[\"x\",\"y\"]}\n"
                        + "{\"name\":\"b\",\"lag\":null,\"roles\":[]}\n");
    }

    @Test
    void aLargeNumberHasNoExponent() {
        StringWriter out = new StringWriter();
        printer(out, OutputFormat.NDJSON).print("", Map.of("bytes", 6.7e10));
        printer(out, OutputFormat.NDJSON).print("", Map.of("millis", 0.25));
        assertThat(out.toString()).isEqualTo("{\"bytes\":67000000000}\n{\"millis\":0.25}\n");
    }

    @Test
    void rowsThatArriveOneByOneLookLikeAList() throws IOException {
        for (OutputFormat format : List.of(OutputFormat.JSON, OutputFormat.NDJSON, OutputFormat.YAML)) {
            StringWriter out = new StringWriter();
            try (Printer.Rows rows = printer(out, format).rows()) {
                for (Server server : SERVERS) {
                    rows.add("", TABLE.object(server));
                }
            }
            assertThat(out.toString().strip()).isEqualTo(print(format).strip());
        }
    }

    @Test
    void aRowThatCannotBeWrittenIsAFailure() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        Printer.Rows rows = printer(closed, OutputFormat.NDJSON).rows();
        assertThatThrownBy(() -> rows.add("", Map.of())).hasMessageContaining("Cannot write the output");
    }

    @Test
    void theProgressNamesTheRemainingTime() {
        assertThat(ProgressLine.text("Saving", 400, 100, Duration.ofSeconds(10)))
                .isEqualTo("Saving: 25 %, 30 s left");
        assertThat(ProgressLine.text("Saving", 100, 1, Duration.ofSeconds(10))).isEqualTo("Saving: 1 %, 16 min left");
        assertThat(ProgressLine.text("Saving", 100, 120, Duration.ofSeconds(10)))
                .isEqualTo("Saving: 100 %, 0 s left");
        assertThat(ProgressLine.text("Saving", 100, 0, Duration.ofSeconds(10))).isEqualTo("Saving: 0 %");
        assertThat(ProgressLine.text("Saving", -1, 5, Duration.ofSeconds(10))).isEqualTo("Saving: 10 s elapsed");
    }

    @Test
    void jsonAndYamlAreLists() {
        assertThat(print(OutputFormat.JSON).replaceAll("\\s", ""))
                .isEqualTo("[{\"name\":\"a-long-name\",\"lag\":7,\"roles\":[\"x\",\"y\"]},"
                        + "{\"name\":\"b\",\"lag\":null,\"roles\":[]}]");
        assertThat(print(OutputFormat.YAML)).startsWith("- name: a-long-name\n  lag: 7\n  roles:\n");
    }
}

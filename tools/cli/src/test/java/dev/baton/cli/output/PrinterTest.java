package dev.baton.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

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
    void rowsThatArriveOneByOneCannotControlTheTerminal() throws IOException {
        StringWriter out = new StringWriter();
        try (Printer.Rows rows = new Printer(new PrintWriter(out), OutputFormat.JSON, stream -> 80, true).rows()) {
            rows.add("", Map.of("path", "/\u009b2J"));
        }
        assertThat(out.toString()).contains("\"/\\u009b2J\"");
    }

    @Test
    void aStepCannotControlTheTerminal() {
        StringWriter err = new StringWriter();
        ProgressLine progress = new ProgressLine(new PrintWriter(err), stream -> 80);
        progress.waitFor("zk1\007\n");
        progress.end();
        assertThat(err.toString()).contains("Waiting for zk1").doesNotContain("\007", "\n");
    }

    @Test
    void aQuotedWordHasNoBackslashThatFishWouldTakeForAnEscape() {
        assertThat(Printer.quoted("/a\\';reboot")).isEqualTo("'/a'\\\\''\\'';reboot'");
        assertThat(Printer.quoted("C:\\data")).isEqualTo("'C:\\data'");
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
        assertThat(print(OutputFormat.YAML)).startsWith("---\n- name: \"a-long-name\"\n  lag: 7\n  roles:\n");
    }

    @Test
    void yamlKeepsStringsAsValuesAndAsKeys() {
        String scalars =
                "1.10 0000000010 0x1f 0o17 0b1 1_000 1e3 +1 .5 .inf .NaN 12:30:45 2024-01-31 2024-01-31T10:00:00Z"
                        + " ~ null Null y N yes NO on Off true << = *a &a !a #a - ? [a] {a} 'a' \"a\" | > % @ --- ...";
        List<String> texts = new ArrayList<>(List.of(scalars.split(" ")));
        texts.addAll(List.of("", " a ", "a: b", "a\n", " a\n\nb \n\n", "a\r\nb", "\ta", "\0\033", "a\u0085b\u2028\n"));
        texts.addAll(List.of("\uFEFFgrün", "\uD83D\uDE00 ".repeat(200)));
        for (String text : texts) {
            assertThat(yamlDocuments(Map.of(text, text))).containsExactly(Map.of(text, text));
        }
    }

    @Test
    void yamlKeepsNumbers() {
        StringWriter out = new StringWriter();
        printer(out, OutputFormat.YAML).print("", Map.of("values", List.of(12_345_678.5, 0.00025, Double.NaN)));
        assertThat(out.toString().lines()).endsWith("- 12345678.5", "- 0.00025", "- \"NaN\"");
    }

    @Test
    void eachResultIsAYamlDocument() {
        assertThat(yamlDocuments(Map.of("lag", 1), Map.of("lag", 2)))
                .containsExactly(Map.of("lag", 1), Map.of("lag", 2));
    }

    @SafeVarargs
    private static Iterable<Object> yamlDocuments(Map<String, ?>... results) {
        StringWriter out = new StringWriter();
        for (Map<String, ?> result : results) {
            printer(out, OutputFormat.YAML).print("", result);
        }
        List<Object> documents = new ArrayList<>();
        new Yaml().loadAll(out.toString()).forEach(documents::add);
        return documents;
    }
}

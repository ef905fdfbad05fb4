package dev.baton.cli.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import dev.baton.cli.config.Terminal;
import dev.baton.server.admin.contract.Json;
import dev.baton.wire.path.ShellWord;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints the results of a command in the format that the operator has chosen. */
public final class Printer {
    /** All control characters except tabs and line terminators. A lone CR could overwrite the line. */
    private static final Pattern CONTROLS = Pattern.compile("(?!\r\n)[\\p{Cc}&&[^\t\n]]");

    private static final String CLEAR_SCREEN = "\033[H\033[J";

    private final PrintWriter out;
    private final OutputFormat format;
    private final Terminal terminal;
    private final boolean allowsColors;

    /** The width of the terminal, or -1 until it is first needed. */
    private int columns = -1;

    /** Creates a printer for an output that is not a terminal. */
    public Printer(PrintWriter out, OutputFormat format) {
        this(out, format, Terminal.NONE, false);
    }

    public Printer(PrintWriter out, OutputFormat format, Terminal terminal, boolean allowsColors) {
        this.out = out;
        this.format = format;
        this.terminal = terminal;
        this.allowsColors = allowsColors;
    }

    /** Returns whether the results go to a terminal. */
    public boolean isTerminal() {
        return columns() > 0;
    }

    private int columns() {
        if (columns < 0) {
            columns = terminal.columns(Terminal.Stream.OUTPUT);
        }
        return columns;
    }

    private boolean hasColors() {
        return allowsColors && isTerminal();
    }

    /** Prints text as a single line, in the given color unless colors are disabled. */
    public void printLine(Color color, String text) {
        out.println((hasColors() ? color : Color.NONE).apply(oneLine(text)));
        out.flush();
    }

    /** Clears the terminal, or prints an empty line if there is none. */
    public void clearScreen() {
        out.print(isTerminal() ? CLEAR_SCREEN : "\n");
    }

    /**
     * Escapes the control characters in a text if the stream goes to a terminal, which would execute them. All output
     * that can contain text from a server or a file must pass through this method or {@link #oneLine}.
     */
    public static String printable(String text, Terminal terminal, Terminal.Stream stream) {
        Matcher controls = CONTROLS.matcher(text);
        // Search first, because asking the terminal starts a process.
        if (!controls.find() || !terminal.shows(stream)) {
            return text;
        }
        // JSON and YAML have the same notation, so their strings keep their values.
        return controls.replaceAll(
                control -> "\\\\u" + HexFormat.of().toHexDigits(control.group().charAt(0)));
    }

    private String printable(String text) {
        return printable(text, terminal, Terminal.Stream.OUTPUT);
    }

    /** Escapes the line breaks in a value if it goes to a terminal, so that it cannot forge further lines. */
    public String inline(String value) {
        return value.contains("\n") && terminal.shows(Terminal.Stream.OUTPUT) ? value.replace("\n", "\\u000a") : value;
    }

    /** Replaces control characters, which znode data could otherwise use to forge lines or control the terminal. */
    public static String oneLine(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    /**
     * Quotes a word for a system shell or {@code baton shell}. Clients choose the names of znodes, and operators paste
     * the commands that this tool prints.
     */
    public static String quoted(String word) {
        return ShellWord.quoted(word);
    }

    /** Fails if any output could not be written. Commands with long or unbounded output call this method. */
    public void checkWritten() throws IOException {
        if (out.checkError()) {
            throw new IOException("Cannot write the output: the pipe is closed, or the disk is full.");
        }
    }

    public OutputFormat format() {
        return format;
    }

    /** Prints rows: a table, a JSON array, one JSON object per line, or a YAML list. */
    public <T> void print(Table<T> table, List<T> rows) {
        List<Map<String, @Nullable Object>> objects =
                rows.stream().map(table::object).toList();
        switch (format) {
            case TABLE -> out.print(table.text(rows, columns(), hasColors()));
            case NDJSON -> objects.forEach(object -> out.println(printable(encode(object))));
            case JSON, YAML -> out.println(printable(encode(objects)));
        }
        out.flush();
    }

    /**
     * Prints one result.
     *
     * @param text the output for the {@code table} format, without a line terminator
     * @param object the output for the other formats
     */
    public void print(String text, Map<String, ? extends @Nullable Object> object) {
        out.println(printable(format == OutputFormat.TABLE ? text : encode(object)));
        out.flush();
    }

    /** Starts printing a list row by row, so that it need not fit in memory. */
    public Rows rows() throws IOException {
        return new Rows();
    }

    /** Prints each row of a list immediately. Closing it finishes the list. */
    public final class Rows implements Closeable {
        private final StringWriter pending = new StringWriter();
        private final @Nullable JsonGenerator list;

        private Rows() throws IOException {
            list = format == OutputFormat.JSON || format == OutputFormat.YAML ? generator(pending) : null;
            if (list != null) {
                list.writeStartArray();
            }
        }

        /** Prints a row, as {@link Printer#print(String, Map)} prints a result. */
        public void add(String text, Map<String, ? extends @Nullable Object> object) throws IOException {
            if (list == null) {
                print(text, object);
            } else {
                Json.write(list, object, Json.Decimals.PLAIN);
                list.flush();
                printPending();
            }
            checkWritten();
        }

        private void printPending() {
            out.print(printable(pending.toString()));
            pending.getBuffer().setLength(0);
        }

        @Override
        public void close() throws IOException {
            if (list != null) {
                list.writeEndArray();
                list.close();
                printPending();
                out.println();
            }
            checkWritten();
        }
    }

    private String encode(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = generator(text)) {
            Json.write(json, value, Json.Decimals.PLAIN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString().stripTrailing();
    }

    private JsonGenerator generator(Writer text) throws IOException {
        if (format == OutputFormat.YAML) {
            // The generator quotes all strings, since parsers disagree on the types of texts such as 1.10, 0x1f or no.
            return YAMLFactory.builder()
                    .disable(YAMLGenerator.Feature.SPLIT_LINES)
                    .stringQuotingChecker(new YamlKeys())
                    .build()
                    .createGenerator(text);
        }
        JsonGenerator json = Json.FACTORY.createGenerator(text);
        return format == OutputFormat.JSON ? json.setPrettyPrinter(new DefaultPrettyPrinter()) : json;
    }

    /** Quotes each key that is not an ordinary name. Keys can be data, such as the names of settings. */
    private static final class YamlKeys extends StringQuotingChecker.Default {
        private static final long serialVersionUID = 1L;
        private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w.-]*");

        @Override
        public boolean needToQuoteName(String name) {
            return !NAME.matcher(name).matches() || isReservedKeyword(name.toLowerCase(Locale.ROOT));
        }
    }

    /** Formats the time since an instant, such as {@code 90 s} or {@code 5 min}. */
    public static String age(Instant since) {
        long seconds = Math.max(0, Duration.between(since, Instant.now()).toSeconds());
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? seconds / 60 + " min" : seconds / 3600 + " h";
    }
}

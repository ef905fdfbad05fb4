package dev.baton.cli.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The terminal that shows the output of a command, if there is one. */
public interface Terminal {
    /** No terminal: all output goes to a pipe or a file. */
    Terminal NONE = stream -> 0;

    /** The output streams that a command writes to. */
    enum Stream {
        OUTPUT,
        ERROR
    }

    /** Returns the current number of columns, or 0 if the stream does not go to a terminal. */
    int columns(Stream stream);

    /** Returns whether the stream goes to a terminal of any kind, even a dumb one or one of unknown width. */
    default boolean shows(Stream stream) {
        return columns(stream) > 0;
    }

    /** Returns whether an operator can see a question on standard error and answer it on standard input. */
    default boolean isInteractive() {
        return false;
    }

    /** Reads the operator's answer. Returns an empty string at the end of the input. */
    default String readLine() {
        return "";
    }

    /** Returns a terminal without colors, progress lines or a known width, on which the operator can still answer. */
    default Terminal dumb() {
        Terminal full = this;
        return new Terminal() {
            @Override
            public int columns(Stream stream) {
                return 0;
            }

            @Override
            public boolean shows(Stream stream) {
                return full.shows(stream);
            }

            @Override
            public boolean isInteractive() {
                return full.isInteractive();
            }

            @Override
            public String readLine() {
                return full.readLine();
            }
        };
    }

    /**
     * Returns the terminal of this process. Its width is obtained from {@code stty}, because JLine would first have to
     * unpack a native library.
     */
    static Terminal ofProcess() {
        Map<Stream, Boolean> shown = new ConcurrentHashMap<>();
        return new Terminal() {
            @Override
            public int columns(Stream stream) {
                return stream == Stream.OUTPUT && System.console() == null ? 0 : askStty(stream);
            }

            @Override
            public boolean shows(Stream stream) {
                return shown.computeIfAbsent(stream, key -> askShell(key == Stream.OUTPUT ? "test -t 1" : "test -t 2"));
            }

            @Override
            public boolean isInteractive() {
                return askShell("test -t 0 && test -t 2");
            }

            @Override
            public String readLine() {
                return readAnswer();
            }
        };
    }

    /**
     * Returns whether a test for terminals succeeds on the standard streams. Asks {@code sh}, because
     * {@link System#console} is null for {@code baton ... | tee log}.
     */
    private static boolean askShell(String test) {
        try {
            Process shell = new ProcessBuilder("sh", "-c", test).inheritIO().start();
            // Unlike waitFor, join also works on an interrupted thread, which may still have to print an error.
            return shell.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return System.console() != null;
        }
    }

    /** Reads byte by byte, since a buffered reader could swallow the next line of an interactive shell. */
    private static String readAnswer() {
        StringBuilder line = new StringBuilder();
        try {
            for (int next = System.in.read(); next >= 0 && next != '\n'; next = System.in.read()) {
                line.append((char) next);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the answer from standard input", e);
        }
        return line.toString();
    }

    private static int askStty(Stream stream) {
        boolean isOutput = stream == Stream.OUTPUT;
        // stty inherits the stream being tested, and writes its answer to the other output stream.
        ProcessBuilder stty = isOutput
                ? new ProcessBuilder("sh", "-c", "stty size <&1 >&2").redirectOutput(Redirect.INHERIT)
                : new ProcessBuilder("sh", "-c", "stty size <&2 2>&1").redirectError(Redirect.INHERIT);
        try {
            Process process = stty.start();
            try (InputStream answer = isOutput ? process.getErrorStream() : process.getInputStream()) {
                String size = new String(answer.readAllBytes(), StandardCharsets.US_ASCII).strip();
                if (!size.matches("\\d+ \\d{1,9}")) {
                    return 0;
                }
                int columns = Integer.parseInt(size.substring(size.indexOf(' ') + 1));
                // A serial terminal reports 0 columns, so treat its width as unlimited.
                return columns == 0 ? Integer.MAX_VALUE : columns;
            }
        } catch (IOException e) {
            return 0;
        }
    }
}

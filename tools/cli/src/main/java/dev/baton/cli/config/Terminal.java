package dev.baton.cli.config;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/** The terminal that shows the output of a command, if there is one. */
public interface Terminal {
    /** Stands for pipes and files. */
    Terminal NONE = stream -> 0;

    /** The streams that a command writes. */
    enum Stream {
        OUTPUT,
        ERROR
    }

    /** Returns the present number of columns, or 0 if the stream does not go to a terminal. */
    int columns(Stream stream);

    /** Returns the terminal of this process. It asks {@code stty}, because JLine would first unpack a native library. */
    static Terminal ofProcess() {
        return stream -> stream == Stream.OUTPUT && System.console() == null ? 0 : askStty(stream);
    }

    private static int askStty(Stream stream) {
        boolean isOutput = stream == Stream.OUTPUT;
        // The program inherits the stream in question, and answers on the other one.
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
                // A serial line does not know its width.
                return columns == 0 ? Integer.MAX_VALUE : columns;
            }
        } catch (IOException e) {
            return 0;
        }
    }
}

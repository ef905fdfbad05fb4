package dev.baton.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.config.Settings;
import dev.baton.cli.main.BatonMain;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs {@code baton} commands in this process, and compares their output with recorded sessions. */
public final class Terminal {
    private final Settings settings;

    /** The exit code of the last command. */
    private int exitCode;

    /** @param settings environment variables without their prefix, for example {@code CONNECT} */
    public Terminal(Map<String, String> settings) {
        this.settings = new Settings(
                settings.entrySet().stream().collect(Collectors.toMap(e -> "BATON_" + e.getKey(), Map.Entry::getValue)),
                Path.of("/nonexistent"));
    }

    /** Runs a command and returns its output. */
    public String run(String... words) {
        return run(new StringWriter(), words);
    }

    /** Like {@link #run(String...)}, but lets another thread read the output while the command runs. */
    public String run(StringWriter text, String... words) {
        PrintWriter out = new PrintWriter(text, true);
        exitCode = BatonMain.run(settings, out, out, words);
        // On a busy machine, any step can last long enough to be reported. Deliberate waits start at 0 s, and remain.
        return text.toString().replaceAll("(?m)^.+: ([1-9]\\d* s elapsed|\\d+ %(, .* left)?)\\R", "");
    }

    public int exitCode() {
        return exitCode;
    }

    /** Runs lines in one interactive shell and returns its output. */
    public synchronized String shell(String... lines) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)));
        try {
            return run("shell");
        } finally {
            System.setIn(before);
        }
    }

    /**
     * Runs the commands of a session and compares their output. Lines that begin with {@code $ baton} are commands, and
     * a line {@code = 4} expects an exit code. A {@code *} matches any word, and runs of spaces are treated as one.
     */
    public void replay(String session) {
        String[] commands = session.split("(?m)^\\$ baton ");
        for (String part : Arrays.asList(commands).subList(1, commands.length)) {
            List<String> lines = part.lines().filter(line -> !line.isBlank()).toList();
            List<String> expected = lines.stream()
                    .skip(1)
                    .filter(line -> !line.startsWith("= "))
                    .toList();
            int code = lines.stream()
                    .filter(line -> line.startsWith("= "))
                    .map(line -> Integer.parseInt(line.substring(2)))
                    .findFirst()
                    .orElse(0);
            String output = run(lines.get(0).split(" "));
            String pattern = expected.stream()
                    .map(line -> Arrays.stream(line.strip().split("\\s+"))
                            .map(word -> word.equals("*") ? "\\S+" : Pattern.quote(word))
                            .collect(Collectors.joining("\\s+")))
                    .collect(Collectors.joining("\\s*\n\\s*"));
            assertThat(output).as(lines.get(0)).matches("\\s*" + pattern + "\\s*");
            assertThat(exitCode).as("exit code of " + lines.get(0)).isEqualTo(code);
        }
    }
}

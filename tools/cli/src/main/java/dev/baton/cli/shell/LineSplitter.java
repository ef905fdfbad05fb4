package dev.baton.cli.shell;

import dev.baton.cli.output.Printer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a shell line into words. As in ZooKeeper's shell, a quote is special only at the start of a word, so
 * {@code set /a [1,"b"]} keeps its quotes.
 */
final class LineSplitter {
    /** How {@link Printer#quoted} writes a quote or a backslash in a word. */
    private static final String ESCAPE = "'\\\\(['\\\\])'";

    /** Completion leaves the quote before a path open, and the rest of that path must not become options. */
    private static final Pattern WORD =
            Pattern.compile("\"(?<double>[^\"]*)\"|'(?<single>[^']*(?:" + ESCAPE + "[^']*)*+)'|'(?<open>/[^']*)$|\\S+");

    private LineSplitter() {}

    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            if (matcher.group("double") != null) {
                words.add(matcher.group("double"));
            } else if (matcher.group("single") != null) {
                words.add(matcher.group("single").replaceAll(ESCAPE, "$1"));
            } else {
                words.add(Objects.requireNonNullElse(matcher.group("open"), matcher.group()));
            }
        }
        return words;
    }
}

package dev.baton.server.file;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads configuration files in any encoding. Lines that are valid UTF-8 are decoded as such. Others are decoded as ISO
 * 8859-1, which Apache ZooKeeper uses for the whole file, so a comment can never make a file unreadable.
 */
public final class ConfigText {
    private static final char UNREADABLE = '\uFFFD';

    private static final Pattern COMMENT = Pattern.compile("^\\s*[#!]");
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\\n$");

    /** Some editors start a UTF-8 file with these bytes, which would otherwise become part of the first key. */
    private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

    /**
     * An option in a file.
     *
     * @param line the one-based number of its first line
     */
    public record Entry(int line, String key, String value) {}

    /** An option for a path with a backslash that would silently be lost, as in {@code dataDir=C:\data}. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("\\s*[\\w.]*(?i:dir|file|path|location)\\s*="
            + "([^\\\\]++|\\\\[\\\\:=#!\\s]|\\\\u\\p{XDigit}{4})*+" // text and intended escape sequences
            + "\\\\");

    private ConfigText() {}

    /**
     * Returns the options of a file in line order. An option can span several lines.
     *
     * @throws IllegalArgumentException if a line has an invalid escape sequence, or an unescaped Windows path
     */
    public static List<Entry> entries(Path file) throws IOException {
        List<Entry> entries = new ArrayList<>();
        StringBuilder option = new StringBuilder();
        int number = 0;
        int first = 1;
        String[] lines = read(file).split("\n");
        for (String line : lines) {
            number++;
            option.append(line).append('\n');
            if (number == lines.length || !isContinued(option.toString())) {
                if (WINDOWS_PATH.matcher(option).lookingAt()) {
                    throw new IllegalArgumentException(
                            "line " + first + " has a path with backslashes, which are escape"
                                    + " characters in this file. Use forward slashes, as in C:/baton/data.");
                }
                Properties read = new Properties();
                read.load(new StringReader(option.toString()));
                for (String key : read.stringPropertyNames()) {
                    entries.add(new Entry(first, key, read.getProperty(key, "").trim()));
                }
                option.setLength(0);
                first = number + 1;
            }
        }
        return entries;
    }

    /** Returns whether an option continues on the next line, that is, ends with an odd number of backslashes. */
    static boolean isContinued(String option) {
        return CONTINUED.matcher(option).find() && !COMMENT.matcher(option).find();
    }

    /** Returns a path as the value of an option, in which a backslash would start an escape sequence. */
    public static String valueOf(Path path) {
        return path.toString().replace(File.separatorChar, '/').replace("\\", "\\\\");
    }

    /** Returns the text of a file. */
    public static String read(Path file) throws IOException {
        return bytesAsText(file).lines().map(ConfigText::decode).collect(Collectors.joining("\n"));
    }

    /**
     * Reads a file as one character per byte, skipping any byte order mark, so that {@link #bytes} can restore its
     * content.
     */
    static String bytesAsText(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        if (text.startsWith("\u00FF\u00FE")) { // UTF-16, which Windows PowerShell writes for "echo 1 > myid"
            byte[] utf8 = new String(bytes(text), StandardCharsets.UTF_16).getBytes(StandardCharsets.UTF_8);
            return new String(utf8, StandardCharsets.ISO_8859_1);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(BYTE_ORDER_MARK.length()) : text;
    }

    /** Converts text returned by {@link #bytesAsText} back to bytes. */
    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String decode(String line) {
        String utf8 = new String(bytes(line), StandardCharsets.UTF_8);
        return utf8.indexOf(UNREADABLE) < 0 ? utf8 : line;
    }
}

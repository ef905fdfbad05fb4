package dev.baton.recipes.internal.starter;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the flaws that make a YAML or properties document mean something other than what an editor shows. The
 * command-line tool refuses them in a file, and the starter warns of them in a znode.
 */
public final class SettingsText {
    /** The lines after {@code |} or {@code >} that are indented further, and so are text. */
    private static final Pattern BLOCK_SCALAR =
            Pattern.compile("(?m)^( *+)(?:.* )?[|>][-+\\d]*(?: +#.*| *)$(?:\\R(?:\\1 .*| *$))*+");

    /** A no-break space in the indentation, or directly after a key or a dash. */
    private static final Pattern NO_BREAK_SPACE =
            Pattern.compile("(?m)^[ \\t]*+(- +)*+(-|[\\p{L}\\p{M}\\d_.-]+:)?[\\u00A0\\u2007\\u202F]");

    /** What a key can contain on purpose: a space in brackets, or a joiner or space inside text of another script. */
    private static final Pattern MEANT = Pattern.compile("\\p{Zs}(?=[^\\[]*])"
            + "|(?<=[^\\p{ASCII}\\p{Z}\\p{Cf}])[\\u200C\\u200D\\u3000](?=[^\\p{ASCII}\\p{Z}\\p{Cf}])");

    /** This includes the Hangul fillers, and a variation selector after ASCII. */
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}\\u3164\\uFFA0&&[^ ]]|(?<=\\p{ASCII})\\p{InVariationSelectors}");

    private final Consumer<String> flaws;

    /** @param flaws receives each flaw and its remedy, as text that can follow "it has" and quotes no value */
    public SettingsText(Consumer<String> flaws) {
        this.flaws = flaws;
    }

    public void checkIndentation(String yaml) {
        String structure = BLOCK_SCALAR
                .matcher(yaml)
                .replaceAll(block -> Matcher.quoteReplacement(block.group().replaceAll("(?<=[\\r\\n]).+", "")));
        Matcher space = NO_BREAK_SPACE.matcher(structure);
        if (space.find()) {
            long line = structure.substring(0, space.end()).lines().count();
            flaws.accept("a no-break space in line " + line + ". Replace it with an ordinary space");
        }
    }

    public void checkKey(String key) {
        if (INVISIBLE.matcher(MEANT.matcher(key).replaceAll("")).find()) {
            String shown = INVISIBLE
                    .matcher(key)
                    .replaceAll(found ->
                            String.format(Locale.ROOT, "<U+%04X>", found.group().codePointAt(0)));
            flaws.accept("an invisible character in the key " + shown + ". Type the line again");
        }
    }

    public void reportRepeated(String key) {
        flaws.accept("the key " + key + " more than once in one document. Merge them, or remove one");
    }

    /** Returns a parser's message as one line, without its quotations of the document, which may contain passwords. */
    public static String withoutQuotedLines(@Nullable String message) {
        return String.valueOf(message)
                .lines()
                .filter(line -> !line.startsWith("  ") && !line.isBlank())
                .map(String::strip)
                .collect(Collectors.joining(" "));
    }

    /** Returns the documents of a properties file, and reports repeated keys. */
    public List<Map<String, String>> readProperties(String text) throws IOException {
        List<Map<String, String>> documents = new ArrayList<>();
        StringBuilder document = new StringBuilder();
        String previous = "";
        for (String line : text.lines().toList()) {
            // As in Spring Boot, a separator that follows a comment is part of that comment.
            if (line.matches("[#!]---\\s*") && !previous.startsWith(line.substring(0, 1))) {
                documents.add(parse(document.toString()));
                document.setLength(0);
                previous = "";
            } else {
                document.append(line).append('\n');
                previous = line.strip();
            }
        }
        documents.add(parse(document.toString()));
        return documents;
    }

    private Map<String, String> parse(String document) throws IOException {
        Map<String, String> values = new TreeMap<>();
        new Properties() {
            @Override
            @SuppressWarnings("UnsynchronizedOverridesSynchronized") // confined to this call
            public @Nullable Object put(Object key, Object value) {
                if (values.put((String) key, (String) value) != null) {
                    reportRepeated((String) key);
                }
                return null;
            }
        }.load(new StringReader(document));
        return values;
    }
}

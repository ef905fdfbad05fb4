package dev.baton.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the text that people read: Javadoc, comments, messages and pages.
 *
 * <p>{@code docs/glossary.md} has the list of words to avoid. The numbers below may only fall: when you improve a text,
 * lower the number in the same commit.
 */
class WordingTest {
    private static final Path ROOT = Repository.ROOT;
    private static final Path GLOSSARY = ROOT.resolve("docs/glossary.md");

    /** The number of places with words to avoid, in all modules and pages. */
    private static final int AVOIDED_WORDS_MAX = 6;

    /** The number of sentences with more than 25 words, in the Javadoc of public types and on pages. */
    private static final int LONG_SENTENCES_MAX = 0;

    private static final int WORDS_OF_A_SENTENCE_MAX = 25;

    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*");
    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\\n]|\\\\.)*\"");
    private static final Pattern JAVADOC = Pattern.compile("(?s)/\\*\\*.*?\\*/");
    private static final Pattern PUBLIC_TYPE =
            Pattern.compile("(?m)^public (?:\\w+ )*(?:class|interface|record|enum|@interface) ");
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```|<pre>.*?</pre>|^\\|.*?$|^#.*?$");
    private static final Pattern INLINE = Pattern.compile("\\{@\\w+ ([^{}]*)}|`[^`\n]*`|<[^>]*>|]\\([^)]*\\)");
    private static final Pattern SENTENCE_END =
            Pattern.compile("(?<=[.!?])\\s+|\\n\\s*\\n|(?m)^\\s*(?:@|[-*] |\\d+\\. )");

    @Test
    void avoidedWordsBecomeFewer() throws IOException {
        Pattern avoided = avoidedWords();
        Map<Path, Integer> found = new TreeMap<>();
        for (Map.Entry<Path, String> text : texts().entrySet()) {
            int count = (int) avoided.matcher(text.getValue()).results().count();
            if (count > 0) {
                found.put(ROOT.relativize(text.getKey()), count);
            }
        }
        assertThat(total(found))
                .as(
                        "places with words that docs/glossary.md says to avoid; if there are fewer now, lower the"
                                + " number: %s",
                        found)
                .isEqualTo(AVOIDED_WORDS_MAX);
    }

    @Test
    void longSentencesBecomeFewer() throws IOException {
        Map<Path, Integer> found = new TreeMap<>();
        for (Path file : files()) {
            String text = Files.readString(file);
            String prose = file.toString().endsWith(".md")
                    ? text
                    : PUBLIC_TYPE.matcher(text).find() ? matches(JAVADOC, text) : "";
            int count = longSentences(prose).size();
            if (count > 0) {
                found.put(ROOT.relativize(file), count);
            }
        }
        assertThat(total(found))
                .as("sentences with more than 25 words; if there are fewer now, lower the number: %s", found)
                .isEqualTo(LONG_SENTENCES_MAX);
    }

    @Test
    void bothChecksFindWhatTheyLookFor() throws IOException {
        assertThat(avoidedWords().matcher("Whoever holds the lock may write.").find())
                .isTrue();
        assertThat(avoidedWords().matcher("The holder may write.").find()).isFalse();
        String words = "one two three four five six seven eight nine ten eleven twelve thirteen ";
        assertThat(longSentences("/** " + words + words + "end. Short one. */")).hasSize(1);
        assertThat(longSentences("/** " + words + ". " + words + ". */")).isEmpty();
    }

    /** Reads the list below the heading "Words to avoid". */
    private static Pattern avoidedWords() throws IOException {
        String glossary = Files.readString(GLOSSARY);
        String section = glossary.substring(glossary.indexOf("## Words to avoid"));
        List<String> words = new ArrayList<>();
        Matcher row = Pattern.compile("(?m)^\\| ([^|]+?) +\\| [^|]+\\|$").matcher(section);
        while (row.find()) {
            for (String word : row.group(1).split(", ")) {
                words.add(Pattern.quote(word));
            }
        }
        assertThat(words).hasSizeGreaterThan(10);
        return Pattern.compile("(?i)\\b(?:" + String.join("|", words) + ")\\b");
    }

    static List<String> longSentences(String prose) {
        String plain = INLINE.matcher(CODE.matcher(prose).replaceAll("\n\n")).replaceAll(" x ");
        List<String> found = new ArrayList<>();
        for (String sentence : SENTENCE_END.split(plain.replaceAll("(?m)^\\s*(?:/?\\*+/?|//)", ""))) {
            long words = Stream.of(sentence.trim().split("\\s+"))
                    .filter(word -> word.matches(".*\\w.*"))
                    .count();
            if (words > WORDS_OF_A_SENTENCE_MAX) {
                found.add(sentence.trim());
            }
        }
        return found;
    }

    /** Returns comments and strings of sources, and whole pages. */
    private static Map<Path, String> texts() throws IOException {
        Map<Path, String> texts = new HashMap<>();
        for (Path file : files()) {
            String text = Files.readString(file);
            texts.put(
                    file,
                    file.toString().endsWith(".md")
                            ? text
                            : matches(COMMENT, text)
                                    + matches(STRING, COMMENT.matcher(text).replaceAll("")));
        }
        return texts;
    }

    private static String matches(Pattern pattern, String text) {
        StringBuilder found = new StringBuilder();
        pattern.matcher(text)
                .results()
                .forEach(match -> found.append(match.group()).append("\n\n"));
        return found.toString();
    }

    private static List<Path> files() throws IOException {
        List<Path> found = new ArrayList<>(Repository.files(".md"));
        found.addAll(Repository.files(".java"));
        found.removeIf(file -> file.equals(GLOSSARY) || file.endsWith("WordingTest.java"));
        return found;
    }

    private static int total(Map<Path, Integer> found) {
        return found.values().stream().mapToInt(Integer::intValue).sum();
    }
}

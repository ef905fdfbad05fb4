package dev.baton.server.options;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Reads, prints and checks the values of an option.
 *
 * <p>Existing Apache ZooKeeper configurations must keep working, so a type also defines the value to use in place of an
 * invalid one. Startup fails only for values that Apache ZooKeeper rejects too, or whose replacement would break a
 * guarantee.
 *
 * @param parser reads a value; throws {@link IllegalArgumentException} if the text cannot be parsed
 * @param printer returns the text of a value
 * @param accepted returns whether a value is in the allowed range
 * @param allowed a description of the allowed values, including their unit
 * @param replacement chooses the value to use instead of one that is not allowed
 * @param isPath whether a value names a file or directory
 */
record OptionType<T>(
        Function<String, T> parser,
        Function<T, String> printer,
        Predicate<T> accepted,
        String allowed,
        Replacement<T> replacement,
        boolean isPath) {

    /** The value of an empty interval, which differs from 0. */
    static final Duration NO_INTERVAL = ChronoUnit.FOREVER.getDuration();

    /** Chooses the value that the server uses instead of one that is not allowed. */
    interface Replacement<T> {
        /**
         * Returns the value to use, or null to fail startup.
         *
         * @param parsed the out-of-range value, or null if the text cannot be parsed
         * @param standard the option's default
         */
        @Nullable
        T choose(@Nullable T parsed, T standard);
    }

    /** Creates a type whose values are not paths. */
    OptionType(
            Function<String, T> parser,
            Function<T, String> printer,
            Predicate<T> accepted,
            String allowed,
            Replacement<T> replacement) {
        this(parser, printer, accepted, allowed, replacement, false);
    }

    /** Creates a type that rejects invalid values instead of replacing them. */
    OptionType(Function<String, T> parser, Function<T, String> printer, Predicate<T> accepted, String allowed) {
        this(parser, printer, accepted, allowed, (parsed, standard) -> null);
    }

    OptionType<T> withReplacement(Replacement<T> other) {
        return new OptionType<>(parser, printer, accepted, allowed, other, isPath);
    }

    private OptionType<T> asPath() {
        return new OptionType<>(parser, printer, accepted, allowed, replacement, true);
    }

    T parse(String text) {
        return parser.apply(text);
    }

    String print(T value) {
        return printer.apply(value);
    }

    boolean accepts(T value) {
        return accepted.test(value);
    }

    // Types share the common lambdas, because linking each one on first use adds to the startup time.

    private static <T> Function<T, String> asText() {
        return String::valueOf;
    }

    private static <T> Predicate<T> anyValue() {
        return value -> true;
    }

    private static Predicate<Integer> from(int min, int max) {
        return value -> value >= min && value <= max;
    }

    /** Accepts a decimal number in this range, and rejects anything else. */
    static OptionType<Integer> exactInts(int min, int max, String unit) {
        return new OptionType<>(Integer::valueOf, asText(), from(min, max), wholeNumber(min, max, unit));
    }

    /** Accepts a decimal number, and clamps it to the range. */
    static OptionType<Integer> ints(int min, int max, String unit) {
        return exactInts(min, max, unit)
                .withReplacement((parsed, standard) -> parsed == null ? null : Math.max(min, Math.min(parsed, max)));
    }

    /**
     * Accepts a number as Apache ZooKeeper reads system properties, including hexadecimal and octal notation. A
     * non-numeric value is replaced with the default, and a number is clamped to the range.
     */
    static OptionType<Integer> propertyInts(int min, int max, String unit) {
        return new OptionType<>(
                Integer::decode,
                asText(),
                from(min, max),
                wholeNumber(min, max, unit),
                (parsed, standard) -> parsed == null ? standard : Math.max(min, Math.min(parsed, max)));
    }

    /** Like {@link #propertyInts}, for long values. */
    static OptionType<Long> propertyLongs(long min, long max, String unit) {
        return new OptionType<>(
                Long::decode,
                asText(),
                v -> v >= min && v <= max,
                wholeNumber(min, max, unit),
                (parsed, standard) -> parsed == null ? standard : Math.max(min, Math.min(parsed, max)));
    }

    private static String wholeNumber(long min, long max, String unit) {
        return "an integer from " + min + " to " + max + (unit.isEmpty() ? "" : " (" + unit + ")");
    }

    /**
     * Accepts a number of hours or, as Apache ZooKeeper does since 3.10, a number with a unit in any case. The result is
     * clamped to the range from zero to the maximum.
     */
    static OptionType<Duration> intervals(int hoursMax) {
        Duration max = Duration.ofHours(hoursMax);
        return new OptionType<>(
                OptionType::parseInterval,
                OptionType::printInterval,
                value -> value.equals(NO_INTERVAL) || (!value.isNegative() && value.compareTo(max) <= 0),
                wholeNumber(0, hoursMax, "hours") + ", one with the unit ms, s, m, h or d, or empty",
                (parsed, standard) -> parsed == null ? null : parsed.isNegative() ? Duration.ZERO : max);
    }

    private static Duration parseInterval(String text) {
        if (text.isEmpty()) {
            return NO_INTERVAL;
        }
        String number = text.replaceFirst("\\D+$", "");
        int amount = Integer.parseInt(number);
        return switch (text.substring(number.length()).toLowerCase(Locale.ROOT)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h", "" -> Duration.ofHours(amount);
            case "d" -> Duration.ofDays(amount);
            default -> throw new IllegalArgumentException(text);
        };
    }

    /** Prints whole hours without a unit, which every ZooKeeper release can read. */
    private static String printInterval(Duration value) {
        if (value.equals(NO_INTERVAL)) {
            return "";
        }
        if (value.toMillisPart() != 0) {
            return value.toMillis() + "ms";
        }
        if (value.toSecondsPart() != 0) {
            return value.toSeconds() + "s";
        }
        return value.toMinutesPart() != 0 ? value.toMinutes() + "m" : Long.toString(value.toHours());
    }

    /** Accepts true, false, yes and no, ignoring case. */
    static OptionType<Boolean> flags() {
        return new OptionType<>(OptionType::parseFlag, asText(), anyValue(), "true, false, yes or no");
    }

    /**
     * Accepts true and false, ignoring case. Any other text means false, as in Apache ZooKeeper for the options that it
     * reads from system properties.
     */
    static OptionType<Boolean> propertyFlags() {
        return words("true", "false", false);
    }

    /**
     * Accepts yes and no in lowercase. Any other text has the given meaning, as in Apache ZooKeeper, where each option
     * of this type has a safe default.
     */
    static OptionType<Boolean> yesOrNo(boolean otherwise) {
        return words("yes", "no", otherwise);
    }

    private static OptionType<Boolean> words(String yes, String no, boolean otherwise) {
        Function<String, Boolean> parser = text -> {
            String word = yes.equals("true") ? text.toLowerCase(Locale.ROOT) : text;
            if (word.equals(yes) || word.equals(no)) {
                return word.equals(yes);
            }
            throw new IllegalArgumentException(text);
        };
        return new OptionType<>(
                parser, v -> v ? yes : no, anyValue(), yes + " or " + no, (parsed, standard) -> otherwise);
    }

    private static Boolean parseFlag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes" -> true;
            case "false", "no" -> false;
            default -> throw new IllegalArgumentException(text);
        };
    }

    static OptionType<Path> paths() {
        return new OptionType<Path>(OptionType::parsePath, asText(), anyValue(), "the path of a directory").asPath();
    }

    /** Accepts the path of a file, or an empty string. */
    static OptionType<String> optionalFiles() {
        return texts("the path of a file, or empty").asPath();
    }

    /** Accepts the path of a directory, or an empty string. */
    static OptionType<String> optionalDirectories(String allowed) {
        return texts(allowed).asPath();
    }

    private static Path parsePath(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("empty path");
        }
        return Path.of(text);
    }

    static OptionType<String> texts(String allowed) {
        return new OptionType<>(Function.identity(), Function.identity(), anyValue(), allowed);
    }

    /** Accepts a string that is empty or has at least this many bytes, and prints it as asterisks. */
    static OptionType<String> secrets(int bytesMin, String which) {
        return new OptionType<>(
                Function.identity(),
                OptionType::masked,
                text -> text.isEmpty() || text.getBytes(StandardCharsets.UTF_8).length >= bytesMin,
                "text of " + bytesMin + " bytes or more" + which + ", or empty");
    }

    /** Accepts any string and prints it as asterisks. */
    static OptionType<String> passwords(String allowed) {
        return new OptionType<>(Function.identity(), OptionType::masked, anyValue(), allowed);
    }

    private static String masked(String secret) {
        return secret.isEmpty() ? "" : "********";
    }

    /** Accepts a Java regular expression. */
    static OptionType<String> patterns() {
        return new OptionType<>(
                Function.identity(), Function.identity(), OptionType::isPattern, "a regular expression");
    }

    private static boolean isPattern(String text) {
        try {
            return Pattern.compile(text).pattern().equals(text);
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    static OptionType<String> oneOf(String first, String... others) {
        List<String> values = new ArrayList<>(List.of(first));
        values.addAll(List.of(others));
        return oneOf(values, Function.identity());
    }

    /** Accepts one of these values, ignoring case. */
    static OptionType<String> oneOfIgnoringCase(String... values) {
        List<String> allowed = List.of(values);
        return oneOf(
                allowed,
                text -> allowed.stream()
                        .filter(value -> value.equalsIgnoreCase(text))
                        .findFirst()
                        .orElse(text));
    }

    /** Accepts the name of any hash algorithm that the JDK supports. */
    static OptionType<String> digestAlgorithms() {
        return new OptionType<>(
                Function.identity(),
                Function.identity(),
                OptionType::isDigestAlgorithm,
                "a hash algorithm of the JDK, for example SHA1, SHA-256 or SHA3-256");
    }

    private static boolean isDigestAlgorithm(String name) {
        try {
            return !MessageDigest.getInstance(name).getAlgorithm().isEmpty();
        } catch (NoSuchAlgorithmException e) {
            return false;
        }
    }

    private static OptionType<String> oneOf(List<String> allowed, Function<String, String> parser) {
        List<String> shown =
                allowed.stream().map(v -> v.isEmpty() ? "(empty)" : v).toList();
        return new OptionType<>(parser, Function.identity(), allowed::contains, "one of " + String.join(", ", shown));
    }

    /** Accepts a comma-separated subset of these values, which may be empty. */
    static OptionType<List<String>> wordsOf(String... values) {
        List<String> allowed = List.of(values);
        return new OptionType<>(
                OptionType::split,
                OptionType::join,
                allowed::containsAll,
                String.join(", ", values) + ", separated by commas, or empty");
    }

    /** Accepts a comma-separated list. */
    static OptionType<List<String>> words(String allowed) {
        return new OptionType<>(OptionType::split, OptionType::join, anyValue(), allowed);
    }

    /** Accepts a comma-separated list of host names, each of which can begin with a wildcard label. */
    static OptionType<List<String>> hostNames() {
        return new OptionType<>(
                OptionType::split,
                OptionType::join,
                names -> names.stream().allMatch(name -> name.matches("(\\*\\.)?\\w[\\w.-]*")),
                "host names without ports, separated by commas, such as baton,*.example.com");
    }

    private static String join(List<String> words) {
        return String.join(",", words);
    }

    private static List<String> split(String text) {
        List<String> words = new ArrayList<>();
        for (String word : text.split(",", -1)) {
            if (!word.isBlank()) {
                words.add(word.trim());
            }
        }
        return List.copyOf(words);
    }
}

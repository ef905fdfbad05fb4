package dev.baton.cli;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the durations in options, such as {@code 500ms}, {@code 30s}, {@code 1.5h}, {@code 1h30m} or {@code 7d}. */
public final class Interval {
    private static final String NUMBER = "(\\d{1,13}(?:\\.\\d{1,9})?|\\.\\d{1,9})";
    private static final Pattern PART = Pattern.compile(NUMBER + "(ms|s|m|h|d)");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    /** The maximum duration, about 146 years. A deadline this far ahead still fits in a long of nanoseconds. */
    private static final BigDecimal NANOS_MAX = BigDecimal.valueOf(Long.MAX_VALUE / 2);

    private Interval() {}

    /** Parses a duration, or returns null if the text is invalid. Each number must have a unit. */
    public static @Nullable Duration tryParse(String text) {
        Matcher part = PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        while (part.region(end, text.length()).lookingAt()) {
            long unit = UNITS.getOrDefault(part.group(2), ChronoUnit.SECONDS)
                    .getDuration()
                    .toNanos();
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            end = part.end();
        }
        return end == 0 || end < text.length()
                ? null
                : Duration.ofNanos(nanos.min(NANOS_MAX).longValue());
    }

    /**
     * Parses a duration in which a plain number has the given unit.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    static Duration parse(String text, String defaultUnit) {
        Duration duration = tryParse(text.matches(NUMBER) ? text + defaultUnit : text);
        if (duration == null) {
            throw new IllegalArgumentException(
                    "cannot parse duration '" + text + "': expected a value such as 500ms, 30s, 5m, 1h30m or 7d");
        }
        return duration;
    }

    private static Duration parseOption(String text, String defaultUnit) {
        try {
            return parse(text, defaultUnit);
        } catch (IllegalArgumentException e) {
            // For this type, picocli prints just the message.
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Converts a duration option that requires a unit and must not be zero. */
    public static final class Positive implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration duration = parseOption(text, "");
            if (duration.toMillis() == 0) {
                throw new TypeConversionException("the duration must be at least 1ms");
            }
            return duration;
        }
    }

    /** Converts a duration option in which a plain number means seconds. */
    public static final class Seconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseOption(text, "s");
        }
    }

    /** Converts a duration option from ZooKeeper's shell, in which a plain number means milliseconds. */
    public static final class Millis implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseOption(text, "ms");
        }
    }
}

package dev.baton.spring.autoconfigure;

import java.io.Serial;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;

/**
 * Thrown when a property or annotation has an invalid value. Spring Boot reports it as a failure analysis, without a
 * stack trace.
 */
public final class BatonConfigurationException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String property;
    private final @Nullable String value;
    private final String action;

    /**
     * Creates the exception without a cause.
     *
     * @param property full name of the property, or the annotation and its location
     * @param value its value, or null if it has none
     * @param why what is wrong with the value
     * @param action how to fix the problem, in complete sentences
     */
    public BatonConfigurationException(String property, @Nullable String value, String why, String action) {
        this(property, value, why, action, null);
    }

    /**
     * Creates the exception.
     *
     * @param property full name of the property, or the annotation and its location
     * @param value its value, or null if it has none
     * @param why what is wrong with the value
     * @param action how to fix the problem, in complete sentences
     * @param cause exception that revealed the problem, or null
     */
    public BatonConfigurationException(
            String property, @Nullable String value, String why, String action, @Nullable Throwable cause) {
        super((value == null ? property : property + "=" + value) + ": " + why, cause);
        this.property = property;
        this.value = value;
        this.action = action;
    }

    /**
     * Runs code that validates a property value, and reports a failure with the name of the property.
     *
     * @param use throws an {@link IllegalArgumentException} if the value is invalid
     */
    public static <T> T checked(String property, Object value, Supplier<T> use) {
        try {
            return use.get();
        } catch (IllegalArgumentException e) {
            throw new BatonConfigurationException(
                    property,
                    value instanceof Duration duration ? format(duration) : value.toString(),
                    String.valueOf(e.getMessage()),
                    "Correct the value.",
                    e);
        }
    }

    /** Checks that a property value is a valid znode path, and returns it. */
    public static String checkedPath(String property, String value) {
        if (!value.matches("/|(/[^/]+)+")) {
            throw new BatonConfigurationException(
                    property,
                    value,
                    "it is not a valid znode path",
                    "Set a path that begins with a slash and does not end with one.");
        }
        return value;
    }

    /** Returns the full name of the property. */
    public String property() {
        return property;
    }

    /** Returns the value of the property, or null if it has none. */
    public @Nullable String value() {
        return value;
    }

    /** Returns how to fix the problem, in complete sentences. */
    public String action() {
        return action;
    }

    /** Formats a duration as it is written in a property, such as 30s or 100ms. */
    static String format(Duration value) {
        return DurationStyle.SIMPLE.print(value, value.toNanosPart() == 0 ? ChronoUnit.SECONDS : ChronoUnit.MILLIS);
    }
}

package dev.baton.server.options;

import dev.baton.data.InternalApi;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One option of the server: its names, its default, its allowed values and its description. Immutable.
 *
 * @param <T> the type of the value
 */
@InternalApi
public final class ServerOption<T> {
    private final String key;
    private final String property;
    private final OptionType<T> type;
    private final T defaultValue;
    private final String description;

    ServerOption(String key, String property, OptionType<T> type, T defaultValue, String description) {
        this.key = key;
        this.property = property;
        this.type = type;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    /** Returns the option's key in a configuration file, without the {@code zookeeper.} prefix. */
    public String key() {
        return key;
    }

    /** Returns the name of the option's system property. */
    public String property() {
        return property;
    }

    /**
     * Returns all names of the system property, in order of precedence. Apache ZooKeeper reads some properties without
     * the {@code zookeeper.} prefix, but operators often add it anyway.
     */
    public List<String> properties() {
        String prefixed = "zookeeper." + key;
        return property.equals(prefixed) ? List.of(property) : List.of(property, prefixed);
    }

    /** Returns the value that applies if the option is not set. */
    public T defaultValue() {
        return defaultValue;
    }

    /** Returns a description of the option, in one or more sentences. */
    public String description() {
        return description;
    }

    /** Returns a description of the allowed values with their unit. */
    public String allowed() {
        return type.allowed();
    }

    /**
     * A value that was read from text.
     *
     * @param <T> the type of the value
     * @param value the value to use
     * @param warning a warning for the operator if the server replaced the given value, or null
     */
    public record Reading<T>(T value, @Nullable String warning) {}

    /**
     * Reads a value from text. Apache ZooKeeper accepts some values that are not allowed here. For these, the result is
     * the nearest allowed value, with a warning.
     *
     * @throws InvalidOptionException if the value is invalid and has no replacement; the message names the key, the
     *     value and the allowed values
     */
    public Reading<T> read(String text) {
        T parsed = parseOrNull(text);
        if (parsed != null && type.accepts(parsed)) {
            return new Reading<>(parsed, null);
        }
        T other = type.replacement().choose(parsed, defaultValue);
        if (other == null) {
            throw refused(text, parsed);
        }
        return new Reading<>(
                other,
                "Option " + key + ": value '" + text.trim() + "' is invalid, so the server uses "
                        + quoted(format(other)) + ". Expected " + allowed() + ".");
    }

    /**
     * Like {@link #read}, but replaces no value.
     *
     * @throws InvalidOptionException if the value is not allowed
     */
    public T parse(String text) {
        T parsed = parseOrNull(text);
        if (parsed == null || !type.accepts(parsed)) {
            throw refused(text, parsed);
        }
        return parsed;
    }

    private @Nullable T parseOrNull(String text) {
        try {
            return type.parse(text.trim());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns the value if it is allowed.
     *
     * @throws InvalidOptionException if it is not; the message names the key, the value and the allowed values
     */
    public T validate(T value) {
        Objects.requireNonNull(value, key);
        if (!type.accepts(value)) {
            throw refused(type.print(value));
        }
        return value;
    }

    /** Returns the value as text for a configuration file. Passwords are masked with asterisks. */
    public String format(T value) {
        return type.print(value);
    }

    private InvalidOptionException refused(String text, @Nullable T parsed) {
        // Report the printed form, which masks secrets.
        return refused(parsed == null ? text : type.print(parsed));
    }

    private InvalidOptionException refused(String value) {
        return new InvalidOptionException("Option " + key + ": value '" + value.trim() + "' is invalid. Expected "
                + allowed() + ". Default: " + quoted(format(defaultValue)) + ".");
    }

    private static String quoted(String value) {
        return value.isEmpty() ? "empty" : value;
    }

    @Override
    public String toString() {
        return key;
    }

    /** Returns whether the value is the path of a file or directory. */
    public boolean isPath() {
        return type.isPath();
    }
}

package dev.baton.recipes.config;

import dev.baton.client.internal.Arguments;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A change to a configuration, with its author and reason. Immutable. */
public final class ConfigUpdate {
    private final SortedMap<String, String> changes;
    private final Set<String> removed;
    private final boolean replaceAll;
    private final String author;
    private final String reason;

    private ConfigUpdate(
            Map<String, String> changes, Set<String> removed, boolean replaceAll, String author, String reason) {
        this.changes = new TreeMap<>(changes);
        this.removed = new TreeSet<>(removed);
        this.replaceAll = replaceAll;
        this.author = Arguments.notBlank("author", author);
        this.reason = Arguments.notBlank("reason", reason);

        changes.forEach(
                (key, value) -> Objects.requireNonNull(value, "the value of " + Arguments.notBlank("key", key)));
        removed.forEach(key -> Arguments.notBlank("key", key));
        if (!Collections.disjoint(changes.keySet(), removed)) {
            throw new IllegalArgumentException(
                    "an update must not both change and remove the same key; it removes " + removed);
        }
    }

    /**
     * Returns an update that sets some keys and keeps all others.
     *
     * @param changes the new values by key; a value can be empty, but a key cannot
     * @param author who is making the change; not empty
     * @param reason the reason for the change; not empty
     */
    public static ConfigUpdate of(Map<String, String> changes, String author, String reason) {
        return new ConfigUpdate(changes, Set.of(), false, author, reason);
    }

    /** Returns an update that replaces the whole configuration with the given keys. */
    public static ConfigUpdate replaceAll(Map<String, String> values, String author, String reason) {
        return new ConfigUpdate(values, Set.of(), true, author, reason);
    }

    /** Returns an update that also removes these keys. */
    public ConfigUpdate withRemoved(String... keys) {
        return new ConfigUpdate(changes, Set.of(keys), replaceAll, author, reason);
    }

    String author() {
        return author;
    }

    String reason() {
        return reason;
    }

    /** Returns the values after the update. */
    SortedMap<String, String> applyTo(SortedMap<String, String> before) {
        TreeMap<String, String> values = replaceAll ? new TreeMap<>() : new TreeMap<>(before);
        values.keySet().removeAll(removed);
        values.putAll(changes);
        return values;
    }

    @Override
    public String toString() {
        return "ConfigUpdate[" + (replaceAll ? "replace all with " : "set ") + changes.keySet()
                + (removed.isEmpty() ? "" : ", remove " + removed) + ", " + author + ": " + reason + "]";
    }
}

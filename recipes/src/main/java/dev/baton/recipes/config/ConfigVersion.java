package dev.baton.recipes.config;

import dev.baton.data.InternalApi;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One version of a configuration. Immutable.
 *
 * @param number the version number, starting at 1; 0 for {@link #NONE}
 * @param values all values by key
 * @param author who published the version
 * @param reason why it was published
 * @param publishedAtMillis when it was published, in milliseconds since the epoch by the publisher's clock
 * @param id an id that is unique to each publication
 */
public record ConfigVersion(
        long number,
        SortedMap<String, String> values,
        String author,
        String reason,
        long publishedAtMillis,
        String id) {
    /** The empty configuration before the first publication. */
    public static final ConfigVersion NONE = new ConfigVersion(0, Collections.emptySortedMap(), "", "", 0, "");

    @InternalApi
    public ConfigVersion {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /**
     * The change to one key between two versions.
     *
     * @param key the key
     * @param before the earlier value; null if the key did not exist
     * @param after the later value; null if the key was removed
     */
    public record Difference(
            String key, @Nullable String before, @Nullable String after) {
        @InternalApi
        public Difference {}
    }

    /** Returns the differences from an earlier version, sorted by key. */
    public List<Difference> since(ConfigVersion earlier) {
        TreeSet<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(earlier.values.keySet());
        return keys.stream()
                .map(key -> new Difference(key, earlier.values.get(key), values.get(key)))
                .filter(difference -> !Objects.equals(difference.before(), difference.after()))
                .toList();
    }
}

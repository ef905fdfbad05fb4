package dev.baton.recipes.config;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The instances that see a version during a roll-out.
 *
 * @param labels an instance needs one of these labels; empty for all instances
 * @param percent the percentage of these instances. A stable hash selects them, so an instance in 5 percent is in 20
 *     percent too
 */
public record Audience(Set<String> labels, int percent) {
    private static final int PARTS_PER_PERCENT = 100;

    /** All instances. */
    public static final Audience ALL = new Audience(Set.of(), 100);

    public Audience {
        labels = Collections.unmodifiableSet(new TreeSet<>(labels));
        if (percent < 0 || percent > 100) {
            throw new IllegalArgumentException("percent is " + percent + "; it must be 0 to 100");
        }
    }

    /** Returns a percentage of all instances. */
    public static Audience percent(int percent) {
        return new Audience(Set.of(), percent);
    }

    /** Returns the instances that have one of these labels. */
    public static Audience labelled(String... labels) {
        return new Audience(Set.of(labels), 100);
    }

    /** Returns whether an instance belongs to the audience. The path of the configuration is part of the hash. */
    boolean includes(String path, ConfigInstance instance) {
        boolean labelled = labels.isEmpty() || instance.labels().stream().anyMatch(labels::contains);
        return labelled && placeOf(path, instance.id()) < percent * PARTS_PER_PERCENT;
    }

    /**
     * Returns the place of an instance, 0 to 9,999. It is always the same for a key and an instance, and all places are
     * equally likely. An instance belongs to the first {@code n} ten-thousandths if its place is below {@code n}.
     */
    static int placeOf(String key, String instance) {
        long hash = 0xcbf29ce484222325L;
        String text = key + "\n" + instance;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return (int) Long.remainderUnsigned(hash ^ (hash >>> 33), 10_000);
    }
}

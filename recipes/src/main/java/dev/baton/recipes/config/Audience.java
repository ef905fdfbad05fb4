package dev.baton.recipes.config;

import dev.baton.client.Incubating;
import dev.baton.client.internal.Arguments;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The instances that see a version during a rollout.
 *
 * @param labels the labels of which an instance must have at least one; empty to match all instances
 * @param percent the percentage of the matching instances. They are selected by a stable hash, so an instance that is
 *     in the first 5 percent is also in the first 20 percent
 */
@Incubating
public record Audience(Set<String> labels, int percent) {
    private static final int PARTS_PER_PERCENT = 100;

    /** All instances. */
    public static final Audience ALL = new Audience(Set.of(), 100);

    public Audience {
        labels = Collections.unmodifiableSet(new TreeSet<>(labels));
        labels.forEach(label -> Arguments.notBlank("label", label));
        Arguments.between("percent", percent, 0, 100);
    }

    /** Returns an audience of the given percentage of all instances. */
    public static Audience percent(int percent) {
        return new Audience(Set.of(), percent);
    }

    /** Returns an audience of the instances that have one of the given labels. */
    public static Audience labelled(String... labels) {
        return new Audience(Set.copyOf(Arguments.notBlank("label", List.of(labels))), 100);
    }

    /** Returns whether an instance belongs to the audience. The path of the configuration is part of the hash. */
    boolean includes(String path, ConfigInstance instance) {
        boolean labelled = labels.isEmpty() || instance.labels().stream().anyMatch(labels::contains);
        return labelled && placeOf(path, instance.id()) < percent * PARTS_PER_PERCENT;
    }

    /**
     * Returns an instance's bucket, from 0 to 9,999. It is stable for a given key and instance, and uniformly
     * distributed. To select {@code n} in 10,000 instances, take those whose bucket is below {@code n}.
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

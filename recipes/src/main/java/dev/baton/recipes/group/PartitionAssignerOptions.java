package dev.baton.recipes.group;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;

/** Options of a member of a {@link PartitionAssigner}. Immutable: each {@code with} method returns a changed copy. */
public final class PartitionAssignerOptions {

    private final String id;
    private final Duration quietPeriod;

    private PartitionAssignerOptions(String id, Duration quietPeriod) {

        if (quietPeriod.isNegative()) {
            throw new IllegalArgumentException("quietPeriod is " + quietPeriod + "; it must not be negative");
        }
        this.id = RecipeUtils.name("member id", id);
        this.quietPeriod = quietPeriod;
    }

    /**
     * Returns the options of a member with a quiet period of 1 s. The id must be unique among the
     * members.
     */
    public static PartitionAssignerOptions of(String id) {
        return new PartitionAssignerOptions(id, Duration.ofSeconds(1));
    }

    /**
     * Sets how long the group must stay unchanged before partitions move. A member that returns within this time keeps
     * its partitions. If the group changes all the time, partitions move after ten such periods. The option of the
     * leader counts.
     */
    public PartitionAssignerOptions withQuietPeriod(Duration newPeriod) {
        return new PartitionAssignerOptions(id, newPeriod);
    }

    String id() {
        return id;
    }

    Duration quietPeriod() {
        return quietPeriod;
    }
}

package dev.baton.recipes.group;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.function.Consumer;

/** Options of a member of a {@link PartitionAssigner}. Immutable: each {@code with} method returns a changed copy. */
public final class PartitionAssignerOptions {

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private final String id;
        private Duration quietPeriod = Duration.ofSeconds(1);

        Values(String id) {
            this.id = id;
        }
    }

    private PartitionAssignerOptions(Values values) {

        if (values.quietPeriod.isNegative()) {
            throw new IllegalArgumentException("quietPeriod is " + values.quietPeriod + "; it must not be negative");
        }
        this.values = values;
    }

    private PartitionAssignerOptions with(Consumer<Values> change) {
        Values copy = new Values(values.id);
        copy.quietPeriod = values.quietPeriod;
        change.accept(copy);
        return new PartitionAssignerOptions(copy);
    }

    /**
     * Returns the options of a member with a quiet period of 1 s. The id must be unique among the
     * members.
     */
    public static PartitionAssignerOptions of(String id) {
        return new PartitionAssignerOptions(new Values(RecipeUtils.name("member id", id)));
    }

    /**
     * Sets how long the group must stay unchanged before partitions move. A member that returns within this time keeps
     * its partitions. If the group changes all the time, partitions move after ten such periods. The option of the
     * leader counts.
     */
    public PartitionAssignerOptions withQuietPeriod(Duration newPeriod) {
        return with(v -> v.quietPeriod = newPeriod);
    }

    String id() {
        return values.id;
    }

    Duration quietPeriod() {
        return values.quietPeriod;
    }
}

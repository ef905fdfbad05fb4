package dev.baton.recipes.group;

import dev.baton.client.internal.Arguments;
import java.time.Duration;
import java.util.function.Consumer;

/** Options for a member of a {@link PartitionAssigner}. Immutable: each {@code with} method returns a modified copy. */
public final class PartitionAssignerOptions {

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private final String id;
        private Duration quietPeriod = Duration.ofSeconds(1);

        Values(String id) {
            this.id = id;
        }
    }

    private PartitionAssignerOptions(Values values) {

        Arguments.notNegative("quietPeriod", values.quietPeriod);
        this.values = values;
    }

    private PartitionAssignerOptions with(Consumer<Values> change) {
        Values copy = new Values(values.id);
        copy.quietPeriod = values.quietPeriod;
        change.accept(copy);
        return new PartitionAssignerOptions(copy);
    }

    /**
     * Returns options with the given member id, which must be unique in the group and a valid path segment.
     */
    public static PartitionAssignerOptions of(String id) {
        return new PartitionAssignerOptions(new Values(Arguments.name("member id", id)));
    }

    /**
     * Sets how long the group must stay unchanged before partitions are rebalanced. A member that returns within this
     * time keeps its partitions. If the group keeps changing, partitions move after ten such periods. The leader's
     * setting applies. The default is one second.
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

package dev.baton.recipes.group;

import java.time.Duration;
import java.util.function.Consumer;

/** Options of a {@link GroupView}. Immutable: each {@code with} method returns a changed copy. */
public final class GroupViewOptions {
    /** Reads the data of members, and calls listeners after each change. */
    public static final GroupViewOptions DEFAULT = new GroupViewOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private boolean readsData = true;
        private Duration quietPeriod = Duration.ZERO;
    }

    private GroupViewOptions(Values values) {
        if (values.quietPeriod.isNegative()) {
            throw new IllegalArgumentException("quietPeriod is " + values.quietPeriod + "; it must not be negative");
        }
        this.values = values;
    }

    private GroupViewOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.readsData = values.readsData;
        copy.quietPeriod = values.quietPeriod;
        change.accept(copy);
        return new GroupViewOptions(copy);
    }

    /**
     * Reads only the ids of members: one request at the start, and one when a member leaves. {@link GroupMember#data()} is
     * then empty, and {@link GroupMember#fencingToken()} is 0.
     */
    public GroupViewOptions withoutData() {
        return with(v -> v.readsData = false);
    }

    /**
     * Sets how long the group must stay unchanged before the view calls its listeners. If the group changes all the
     * time, the view calls them after ten such periods. The period applies to the first state too, but not to
     * {@link GroupView#snapshot}. Default zero.
     */
    public GroupViewOptions withQuietPeriod(Duration newPeriod) {
        return with(v -> v.quietPeriod = newPeriod);
    }

    boolean readsData() {
        return values.readsData;
    }

    Duration quietPeriod() {
        return values.quietPeriod;
    }
}

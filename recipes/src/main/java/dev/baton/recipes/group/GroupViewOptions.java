package dev.baton.recipes.group;

import dev.baton.client.internal.Arguments;
import java.time.Duration;
import java.util.function.Consumer;

/** Options for a {@link GroupView}. Immutable: each {@code with} method returns a modified copy. */
public final class GroupViewOptions {
    /** The default options: the view reads the members' data, and notifies listeners after each change. */
    public static final GroupViewOptions DEFAULT = new GroupViewOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private boolean readsData = true;
        private Duration quietPeriod = Duration.ZERO;
    }

    private GroupViewOptions(Values values) {
        Arguments.notNegative("quietPeriod", values.quietPeriod);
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
     * Reads only the members' ids, which takes one request at startup and one when a member leaves.
     * {@link GroupMember#data()} is then empty, and {@link GroupMember#fencingToken()} is 0.
     */
    public GroupViewOptions withoutData() {
        return with(v -> v.readsData = false);
    }

    /**
     * Debounces listeners by setting how long the group must stay unchanged before they are called. If the group keeps
     * changing, they are called after ten such periods. The period also applies to the initial state, but not to
     * {@link GroupView#snapshot}. The default is zero.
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

package dev.baton.recipes.group;

import java.time.Duration;

/** Options of a {@link GroupView}. Immutable: each {@code with} method returns a changed copy. */
public final class GroupViewOptions {
    /** Reads the data of members, and calls listeners after each change. */
    public static final GroupViewOptions DEFAULT = new GroupViewOptions(true, Duration.ZERO);

    private final boolean readsData;
    private final Duration quietPeriod;

    private GroupViewOptions(boolean readsData, Duration quietPeriod) {
        if (quietPeriod.isNegative()) {
            throw new IllegalArgumentException("quietPeriod is " + quietPeriod + "; it must not be negative");
        }
        this.readsData = readsData;
        this.quietPeriod = quietPeriod;
    }

    /**
     * Reads only the ids of members: one request at the start, and one when a member leaves. {@link GroupMember#data()} is
     * then empty, and {@link GroupMember#fencingToken()} is 0.
     */
    public GroupViewOptions withoutData() {
        return new GroupViewOptions(false, quietPeriod);
    }

    /**
     * Sets how long the group must stay unchanged before the view calls its listeners. If the group changes all the
     * time, the view calls them after ten such periods. The period applies to the first state too, but not to
     * {@link GroupView#snapshot}. Default zero.
     */
    public GroupViewOptions withQuietPeriod(Duration newPeriod) {
        return new GroupViewOptions(readsData, newPeriod);
    }

    boolean readsData() {
        return readsData;
    }

    Duration quietPeriod() {
        return quietPeriod;
    }
}

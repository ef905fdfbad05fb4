package dev.baton.recipes.leader;

import dev.baton.client.internal.Arguments;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.lock.LockOwner;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options for a {@link LeaderLatch}. Immutable: each {@code with} method returns a modified copy. */
public final class LeaderOptions {
    /** The znode layout, which determines which Curator recipe can share the election. */
    public enum Layout {
        /** The layout of Curator's {@code LeaderLatch}: {@code _c_<uuid>-latch-<number>}. */
        LATCH("latch-"),
        /** The layout of Curator's {@code LeaderSelector}, and of its mutex: {@code _c_<uuid>-lock-<number>}. */
        SELECTOR("lock-");

        private final String label;

        Layout(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }

    /** The default options: the host name and process id as the id, Curator's latch layout, and no health check. */
    public static final LeaderOptions DEFAULT = new LeaderOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private String id = "";
        private Layout layout = Layout.LATCH;
        private @Nullable HealthCheck health;
        private @Nullable Duration revocationGrace;
    }

    private LeaderOptions(Values values) {

        this.values = values;
    }

    private LeaderOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.id = values.id;
        copy.layout = values.layout;
        copy.health = values.health;
        copy.revocationGrace = values.revocationGrace;
        change.accept(copy);
        return new LeaderOptions(copy);
    }

    /**
     * Returns the default options with the given id.
     *
     * @param id identifies this participant in {@link Participant#id()}, for example the pod name
     */
    public static LeaderOptions of(String id) {
        return DEFAULT.with(v -> v.id = Arguments.notBlank("id", id));
    }

    /**
     * Sets the znode layout, for sharing the election with Curator clients. While a Curator participant with the other
     * layout is present, the latch steps down, stays out of the election and reports a
     * {@link dev.baton.recipes.LayoutMismatchException}. Baton's own latches exclude each other in any layout.
     */
    public LeaderOptions withLayout(Layout newLayout) {
        Objects.requireNonNull(newLayout, "layout");
        return with(v -> v.layout = newLayout);
    }

    /**
     * Allows the process to lead only while a health check passes.
     *
     * @param check a check created by {@link HealthCheck#polling}
     */
    public LeaderOptions withHealthCheck(HealthCheck check) {
        return with(v -> v.health = HealthChecker.requirePolling(check));
    }

    /**
     * Limits how long the ensemble waits for an interrupted {@link LeaderTask} to return. After this grace period,
     * another participant can become leader even though the task is still running, and only resources that check the
     * {@linkplain Leadership#fencingToken() fencing token} are safe from it. By default, the wait lasts as long as the
     * session.
     */
    public LeaderOptions withRevocationGrace(Duration newGrace) {
        Arguments.positive("revocationGrace", newGrace);
        return with(v -> v.revocationGrace = newGrace);
    }

    String id() {
        return values.id.isEmpty() ? LockOwner.currentProcess() : values.id;
    }

    Layout layout() {
        return values.layout;
    }

    @Nullable
    HealthCheck health() {
        return values.health;
    }

    @Nullable
    Duration revocationGrace() {
        return values.revocationGrace;
    }
}

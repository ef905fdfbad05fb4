package dev.baton.recipes.leader;

import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.lock.LockOwner;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options of a {@link LeaderLatch}. Immutable: each {@code with} method returns a changed copy. */
public final class LeaderOptions {
    /** The znodes that Baton shares with Curator's clients. */
    public enum Layout {
        /** Znodes of Curator's {@code LeaderLatch}: {@code _c_<uuid>-latch-<number>}. */
        LATCH("latch-"),
        /**
         * Znodes of Curator's {@code LeaderSelector}, which are those of its mutex: {@code _c_<uuid>-lock-<number>}.
         */
        SELECTOR("lock-");

        private final String label;

        Layout(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }

    /** The host name and the process id as the id, the layout of Curator's latch, and no health check. */
    public static final LeaderOptions DEFAULT = new LeaderOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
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
     * Returns the default options with an id.
     *
     * @param id names this participant for {@link Participant#id()}, for example the name of the pod
     */
    public static LeaderOptions of(String id) {
        return DEFAULT.with(v -> v.id = id);
    }

    /**
     * Shares the znodes of the given layout with Curator's clients. All participants of an election need the same
     * layout.
     */
    public LeaderOptions withLayout(Layout newLayout) {
        return with(v -> v.layout = newLayout);
    }

    /**
     * Lets the process lead only while a health check succeeds.
     *
     * @param check from {@link HealthCheck#polling}
     */
    public LeaderOptions withHealthCheck(HealthCheck check) {
        return with(v -> v.health = HealthChecker.requirePolling(check));
    }

    /**
     * Limits how long the ensemble waits for a {@link LeaderTask} that was interrupted. After this time another
     * participant can lead although the task still runs. Only resources that check the
     * {@linkplain Leadership#fencingToken() fencing token} are safe from the old task then. By default the wait ends
     * with the session.
     */
    public LeaderOptions withRevocationGrace(Duration newGrace) {
        RecipeUtils.positiveOrNull("revocationGrace", newGrace);
        return with(v -> v.revocationGrace = newGrace);
    }

    String id() {
        if (!values.id.isEmpty()) {
            return values.id;
        }
        LockOwner here = LockOwner.UNNAMED.forCurrentThread();
        return here.host() + ":" + here.pid();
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

package dev.baton.recipes.lock;

import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options of a lock. Immutable: each {@code with} method returns a changed copy. Clients with different options still
 * exclude each other; only the {@link Layout} must fit.
 */
public final class LockOptions {
    /**
     * The znodes that Baton shares with clients of another kind. Baton's clients see the participants of all layouts.
     * Curator's and kazoo's clients do not see each other's, so a lock can be shared with one of the two only.
     */
    public enum Layout {
        /** Znodes of Curator's {@code InterProcessMutex}: {@code _c_<uuid>-lock-<number>}. */
        CURATOR("lock-", true),
        /** Znodes that kazoo's {@code Lock} understands: {@code _c_<uuid>-__lock__<number>}. */
        KAZOO("__lock__", false);

        private final String label;
        private final boolean container;

        Layout(String label, boolean container) {
            this.label = label;
            this.container = container;
        }

        String label() {
            return label;
        }

        /** Returns whether the other clients accept that the lock's own znode disappears with the last participant. */
        boolean hasContainer() {
            return container;
        }
    }

    /** No limits, no health check, and an owner without names. */
    public static final LockOptions DEFAULT = new LockOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private LockOwner owner = LockOwner.UNNAMED;
        private Layout layout = Layout.CURATOR;
        private @Nullable Duration maxHold;
        private @Nullable Duration revocationGrace;
        private @Nullable HealthCheck healthCheck;
        private @Nullable Supplier<@Nullable String> trace;
        private @Nullable LockListener listener;

        Values copy() {
            Values copy = new Values();
            copy.owner = owner;
            copy.layout = layout;
            copy.maxHold = maxHold;
            copy.revocationGrace = revocationGrace;
            copy.healthCheck = healthCheck;
            copy.trace = trace;
            copy.listener = listener;
            return copy;
        }
    }

    private LockOptions(Values values) {
        this.values = values;
    }

    private LockOptions with(Consumer<Values> change) {
        Values changed = values.copy();
        change.accept(changed);
        return new LockOptions(changed);
    }

    /** Names the owner, which other clients and tools see, see {@link Mutex#participants()}. */
    public LockOptions withOwner(LockOwner owner) {
        return with(v -> v.owner = owner);
    }

    /**
     * Gives up the lock with {@link LostReason#HELD_TOO_LONG} when it has been held for this time. By default there is
     * no limit.
     */
    public LockOptions withMaxHold(Duration maxHold) {
        RecipeUtils.positiveOrNull("maxHold", maxHold);
        return with(v -> v.maxHold = maxHold);
    }

    /**
     * Gives up the lock with {@link LostReason#REVOKED} when this time has passed since a request for revocation. By
     * default the holder decides, see {@link LockHandle#revocationRequested()}.
     */
    public LockOptions withRevocationGrace(Duration revocationGrace) {
        RecipeUtils.positiveOrNull("revocationGrace", revocationGrace);
        return with(v -> v.revocationGrace = revocationGrace);
    }

    /**
     * Holds the lock only while a health check succeeds, because a process with a live session can still be unable to
     * work. The first check follows the acquisition. When a check fails, the client gives up the lock with
     * {@link LostReason#UNHEALTHY}. It first cancels tasks under {@link LockHandle#run} and
     * {@link FencedLock#withLock}, and then removes the znode.
     *
     * @param check from {@link HealthCheck#polling}
     */
    public LockOptions withHealthCheck(HealthCheck check) {
        HealthChecker.requirePolling(check);
        return with(v -> v.healthCheck = check);
    }

    /** Adds the id that logs and traces use for the work under the lock, for {@link LockOwner#trace()}. */
    public LockOptions withTrace(String trace) {
        return with(v -> {
            v.owner = v.owner.withTrace(trace);
            v.trace = null;
        });
    }

    /**
     * Adds an id of the work that can change with each acquisition, for {@link LockOwner#trace()}.
     *
     * @param trace called by each acquisition on the caller's thread, for example {@code () -> MDC.get("traceId")};
     *     null means no id. If it throws, the acquisition fails. A {@link CohortLock} shows the id of the member that
     *     waits first when the process acquires the lock
     */
    public LockOptions withTrace(Supplier<@Nullable String> trace) {
        return with(v -> v.trace = trace);
    }

    /**
     * Shares the lock with clients of another kind. Only a mutex has a choice; the default is {@link Layout#CURATOR}.
     */
    public LockOptions withLayout(Layout layout) {
        return with(v -> v.layout = layout);
    }

    /**
     * Reports each acquisition, release and loss to a listener, which can serve many locks. A semaphore does not use
     * it.
     */
    public LockOptions withListener(LockListener listener) {
        return with(v -> v.listener = listener);
    }

    /** Returns the owner. */
    LockOwner owner() {
        return values.owner;
    }

    /** Returns the owner with the host, the process, the calling thread and the current trace. */
    LockOwner ownerForCurrentThread() {
        LockOwner here = values.owner.forCurrentThread();
        Supplier<@Nullable String> trace = values.trace;
        String now = trace == null ? null : trace.get();
        return now == null ? here : here.withTrace(now);
    }

    /** Returns how long a holder can keep the lock; null for no limit. */
    @Nullable
    Duration maxHold() {
        return values.maxHold;
    }

    /** Returns how long a holder can keep the lock after a request for revocation; null for no limit. */
    @Nullable
    Duration revocationGrace() {
        return values.revocationGrace;
    }

    /** Returns the health check; null if there is none. */
    @Nullable
    HealthCheck healthCheck() {
        return values.healthCheck;
    }

    Layout layout() {
        return values.layout;
    }

    @Nullable
    LockListener listener() {
        return values.listener;
    }

    /** Returns whether each acquisition reads its own trace. */
    boolean hasChangingTrace() {
        return values.trace != null;
    }

    /** Returns these options with the current trace for all later acquisitions. */
    LockOptions withCurrentTrace() {
        return values.trace == null ? this : withTrace(ownerForCurrentThread().trace());
    }

    /** Throws an exception if the recipe has no choice of layouts. */
    void requireCuratorLayout(String recipe) {
        if (values.layout != Layout.CURATOR) {
            throw new IllegalArgumentException(recipe + " has no layout " + values.layout + "; only a mutex has it");
        }
    }
}

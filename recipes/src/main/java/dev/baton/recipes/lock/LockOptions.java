package dev.baton.recipes.lock;

import dev.baton.client.internal.Arguments;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.HealthChecker;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options for a lock. Immutable: each {@code with} method returns a modified copy. Clients with different options still
 * exclude each other, provided that their {@linkplain Layout layouts} are compatible.
 */
public final class LockOptions {
    /**
     * The znode layout, which determines which other client library can share the lock. Baton clients recognize the
     * participants of all layouts. Curator and kazoo clients do not recognize each other's, so a lock can be shared
     * with only one of the two.
     */
    public enum Layout {
        /** The layout of Curator's {@code InterProcessMutex}: {@code _c_<uuid>-lock-<number>}. */
        CURATOR("lock-", true),
        /** A layout that kazoo's {@code Lock} understands: {@code _c_<uuid>-__lock__<number>}. */
        KAZOO("__lock__", false),
        /**
         * Curator's layout, for a path on which all kazoo clients are configured with matching
         * {@code extra_lock_patterns}. Baton cannot verify that setting, so with {@link #CURATOR} an acquisition fails
         * if it finds a kazoo participant.
         */
        CURATOR_AND_KAZOO("lock-", false);

        private final String label;
        private final boolean container;

        Layout(String label, boolean container) {
            this.label = label;
            this.container = container;
        }

        String label() {
            return label;
        }

        /**
         * Returns whether the lock's parent znode may be a container, that is, whether the other client library
         * tolerates it disappearing with the last participant.
         */
        boolean hasContainer() {
            return container;
        }
    }

    /** The default options: no limits, no health check and an unnamed owner. */
    public static final LockOptions DEFAULT = new LockOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private LockOwner owner = LockOwner.UNNAMED;
        private Layout layout = Layout.CURATOR;
        private @Nullable Duration maxHold;
        private @Nullable Duration revocationGrace;
        private @Nullable HealthCheck healthCheck;
        private @Nullable Supplier<@Nullable String> trace;
        private @Nullable LockListener listener;

        /** Whether these options belong to one acquisition, so that the owner already describes the calling thread. */
        private boolean ofCaller;

        /** The thread that will hold the lock, used to detect a thread waiting for itself; null if unknown. */
        private @Nullable Object thread;

        Values copy() {
            Values copy = new Values();
            copy.owner = owner;
            copy.layout = layout;
            copy.maxHold = maxHold;
            copy.revocationGrace = revocationGrace;
            copy.healthCheck = healthCheck;
            copy.trace = trace;
            copy.listener = listener;
            copy.ofCaller = ofCaller;
            copy.thread = thread;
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

    /** Sets the owner that is shown to other clients and tools. See {@link Mutex#participants()}. */
    public LockOptions withOwner(LockOwner owner) {
        Objects.requireNonNull(owner, "owner");
        return with(v -> v.owner = owner);
    }

    /**
     * Sets the maximum time to hold the lock, after which the client gives it up with {@link LostReason#HELD_TOO_LONG}.
     * By default there is no limit.
     */
    public LockOptions withMaxHold(Duration maxHold) {
        Arguments.positive("maxHold", maxHold);
        return with(v -> v.maxHold = maxHold);
    }

    /**
     * Sets the grace period after a revocation request, after which the client gives up the lock with
     * {@link LostReason#REVOKED}. By default the holder decides when to release; see
     * {@link LockHandle#revocationRequested()}.
     */
    public LockOptions withRevocationGrace(Duration revocationGrace) {
        Arguments.positive("revocationGrace", revocationGrace);
        return with(v -> v.revocationGrace = revocationGrace);
    }

    /**
     * Holds the lock only while a health check passes, because a process with a live session may still be unable to
     * work. The first check runs after the lock is acquired. When a check fails, the client gives up the lock with
     * {@link LostReason#UNHEALTHY}: it first cancels tasks running in {@link LockHandle#run} and
     * {@link FencedLock#withLock}, and then removes the znode.
     *
     * @param check a check created by {@link HealthCheck#polling}
     */
    public LockOptions withHealthCheck(HealthCheck check) {
        HealthChecker.requirePolling(check);
        return with(v -> v.healthCheck = check);
    }

    /** Sets the trace id of the work done under the lock, which is shown by {@link LockOwner#trace()}. */
    public LockOptions withTrace(String trace) {
        return with(v -> {
            v.owner = v.owner.withTrace(trace);
            v.trace = null;
        });
    }

    /**
     * Sets a supplier for the trace id shown by {@link LockOwner#trace()}, so that each acquisition can have its own.
     *
     * @param trace called on the caller's thread for each acquisition, for example {@code () -> MDC.get("traceId")};
     *     null means no id. If it throws, the acquisition fails. A {@link CohortLock} shows the id of the member that
     *     is first in line when the process acquires the lock
     */
    public LockOptions withTrace(Supplier<@Nullable String> trace) {
        Objects.requireNonNull(trace, "trace");
        return with(v -> v.trace = trace);
    }

    /**
     * Sets the znode layout, for sharing the lock with another client library. Only a mutex supports
     * {@link Layout#KAZOO}. The default is {@link Layout#CURATOR}. An acquisition that finds another library's
     * participant in a different layout fails with {@link dev.baton.recipes.LayoutMismatchException}.
     */
    public LockOptions withLayout(Layout layout) {
        Objects.requireNonNull(layout, "layout");
        return with(v -> v.layout = layout);
    }

    /**
     * Reports each acquisition, release and loss to a listener, which can serve many locks. Semaphores do not use it.
     */
    public LockOptions withListener(LockListener listener) {
        Objects.requireNonNull(listener, "listener");
        return with(v -> v.listener = listener);
    }

    /** Returns the owner. */
    LockOwner owner() {
        return values.owner;
    }

    /** Returns the owner with the host, the process id, the calling thread and the current trace id filled in. */
    LockOwner ownerForCurrentThread() {
        if (values.ofCaller) {
            return values.owner;
        }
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

    /** Returns how long a holder may keep the lock after a revocation request, or null for no limit. */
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
    Object thread() {
        return values.thread;
    }

    @Nullable
    LockListener listener() {
        return values.listener;
    }

    /** Captures the calling thread and its trace id in the owner, before the acquisition moves to the event loop. */
    LockOptions forCaller() {
        return values.ofCaller ? this : forCaller(ownerForCurrentThread(), Thread.currentThread());
    }

    /** Returns the options for an acquisition on behalf of an owner from {@link #ownerForCurrentThread}. */
    LockOptions forCaller(LockOwner caller, @Nullable Object thread) {
        return with(v -> {
            v.owner = caller;
            v.ofCaller = true;
            v.thread = thread;
        });
    }

    /** Rejects any layout other than Curator's, for recipes that support only that one. */
    void requireCuratorLayout(String recipe) {
        if (values.layout == Layout.KAZOO) {
            throw new IllegalArgumentException(
                    recipe + " does not support the layout " + values.layout + "; only a mutex does");
        }
    }
}

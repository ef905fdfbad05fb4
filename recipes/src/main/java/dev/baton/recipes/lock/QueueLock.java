package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.hook.BlockingLockHook;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A lock whose participants wait in a queue of znodes: a {@link Mutex}, or one side of a
 * {@link DistributedReadWriteLock}. These differ only in the names of their znodes and in the {@link AdmissionRule}.
 */
sealed class QueueLock implements FencedLock permits Mutex {
    final SessionMonitor monitor;
    final LockOptions options;
    private final String path;
    private final String label;
    private final AdmissionRule rule;

    /**
     * Creates a lock whose participants are admitted by the given rule.
     *
     * @param label the part of a znode's name before the sequence number
     */
    QueueLock(SessionMonitor monitor, String path, String label, AdmissionRule rule, LockOptions options) {
        this.monitor = monitor;
        this.path = path;
        this.label = label;
        this.rule = rule;
        this.options = options;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        LockOptions own = options.forCaller();
        ContentionSpec spec = spec(true, timeout, own);
        return monitor.context().call(() -> contend(spec, own), LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return tryAcquireAsync(Duration.ZERO);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        boolean waits = !timeout.isZero();
        LockOptions own = options.forCaller();
        ContentionSpec spec = spec(waits, waits ? timeout : monitor.client().operationTimeout(), own);
        LockListener listener = options.listener();
        Supplier<CompletableFuture<Optional<LockHandle>>> attempt = () -> Acquisition.tryAcquire(monitor, spec, own);
        GaveUpReason ifEmpty = waits ? GaveUpReason.TIMEOUT : GaveUpReason.BUSY;
        return monitor.context()
                .call(
                        () -> listener == null
                                ? attempt.get()
                                : AcquisitionReporter.optional(monitor.context(), path, listener, ifEmpty, attempt),
                        taken -> taken.ifPresent(LockHandle::release));
    }

    /** Starts an acquisition and reports it to the configured listener. Must be called on the event loop. */
    CompletableFuture<LockHandle> contend(ContentionSpec spec, LockOptions own) {
        LockListener listener = options.listener();
        Supplier<CompletableFuture<LockHandle>> attempt = () -> Acquisition.acquire(monitor, spec, own);
        return listener == null
                ? attempt.get()
                : AcquisitionReporter.waiting(monitor.context(), path, listener, attempt);
    }

    private ContentionSpec spec(boolean waits, Duration timeout, LockOptions own) {
        return ContentionSpec.of(path, label, rule, waits, timeout)
                .withData(own.owner()::encode)
                .withPersistentParent(!options.layout().hasContainer())
                .withKazooWaits(options.layout() == LockOptions.Layout.CURATOR_AND_KAZOO);
    }

    /** Returns a copy of this lock with different options. */
    QueueLock with(LockOptions newOptions) {
        return new QueueLock(monitor, path, label, rule, newOptions);
    }

    /** Returns a key that is equal for all instances that represent this lock on the same client. */
    Object identity() {
        return List.of(rule, monitor.context().nodeKey(path));
    }

    /** Returns the queue locks that a lock consists of. A lock that the application implements has none. */
    private static List<QueueLock> partsOf(FencedLock lock) {
        if (lock instanceof QueueLock one) {
            return List.of(one);
        }
        if (lock instanceof CohortLock cohort) {
            return partsOf(cohort.shared());
        }
        return lock instanceof MultiLock several
                ? several.locks().stream()
                        .flatMap(part -> partsOf(part).stream())
                        .toList()
                : List.of();
    }

    /**
     * Throws an exception if called on the callback thread of the lock's client, which must not block, or if the
     * {@link BlockingLockHook} rejects the lock.
     */
    static void checkBlockingCall(FencedLock lock) {
        BlockingLockHook.run(lock.path());
        for (QueueLock part : partsOf(lock)) {
            part.monitor.context().checkMayBlock();
        }
    }

    /** Returns the path of a single lock on the server, or just its path if the application implements it. */
    static String serverPathOf(FencedLock lock) {
        List<QueueLock> parts = partsOf(lock);
        return parts.isEmpty() ? lock.path() : parts.get(0).monitor.context().serverPath(lock.path());
    }

    /** Returns {@link Waits#replyTimeout} for the client of a lock, or zero if that is not known. */
    static Duration replyTimeoutOf(FencedLock lock) {
        List<QueueLock> parts = partsOf(lock);
        return parts.isEmpty()
                ? Duration.ZERO
                : Waits.replyTimeout(parts.get(0).monitor.client());
    }

    /**
     * Returns the context in which to combine a lock with others: that of its first part. A lock that the application
     * implements is user code, so it must not be called on a client's event loop.
     */
    static RecipeContext contextOf(FencedLock lock) {
        return isBuiltIn(lock) ? partsOf(lock).get(0).monitor.context() : RecipeContext.withoutClient();
    }

    /** Returns whether a lock consists only of Baton's own implementations, with no application-provided parts. */
    static boolean isBuiltIn(FencedLock lock) {
        if (lock instanceof CohortLock cohort) {
            return isBuiltIn(cohort.shared());
        }
        return lock instanceof MultiLock several
                ? several.locks().stream().allMatch(QueueLock::isBuiltIn)
                : lock instanceof QueueLock;
    }

    /**
     * Returns a copy of a lock that records the calling thread and its trace id as the owner, for an acquisition that
     * continues on another thread; see {@link LockOptions#forCaller()}.
     *
     * @param keptByCaller whether the calling thread keeps the lock, rather than passing it on to other threads
     */
    static FencedLock forCaller(FencedLock lock, boolean keptByCaller) {
        if (lock instanceof QueueLock one) {
            return one.with(
                    keptByCaller
                            ? one.options.forCaller()
                            : one.options.forCaller(one.options.ownerForCurrentThread(), null));
        }
        return lock instanceof MultiLock several ? several.forCaller(keptByCaller) : lock;
    }

    /** Describes who holds the given lock, for a thread that is waiting for it as a member of a cohort. */
    static CompletableFuture<String> describeHolder(FencedLock lock, Thread caller) {
        return isBuiltIn(lock)
                ? TimeoutReport.ofFirstBlocked(partsOf(lock), caller)
                : CompletableFuture.completedFuture("this process is still waiting for " + lock);
    }

    @Override
    public String toString() {
        return rule == AdmissionRule.MUTEX
                ? "Mutex[" + path + "]"
                : "DistributedReadWriteLock[" + path + (rule == AdmissionRule.READER ? ", read]" : ", write]");
    }
}

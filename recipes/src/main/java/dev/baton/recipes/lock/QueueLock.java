package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.hook.BlockingLockHook;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A lock whose participants wait in a queue of znodes: a {@link Mutex}, or one side of a
 * {@link DistributedReadWriteLock}. They differ in the names of their znodes and in the {@link AdmissionRule}.
 */
sealed class QueueLock implements FencedLock permits Mutex {
    final SessionMonitor monitor;
    final LockOptions options;
    private final String path;
    private final String label;
    private final AdmissionRule rule;

    /** @param label the part of a znode's name before the number */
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
        return monitor.callbacks().result(contend(() -> spec(true, timeout)), LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        LockListener listener = options.listener();
        Supplier<CompletableFuture<Optional<LockHandle>>> attempt = () ->
                Acquisition.tryAcquire(monitor, spec(false, monitor.client().operationTimeout()), options);
        return monitor.callbacks()
                .result(
                        listener == null
                                ? attempt.get()
                                : AcquisitionReporter.immediate(monitor.callbacks(), path, listener, attempt),
                        taken -> taken.ifPresent(LockHandle::release));
    }

    /** Starts an acquisition, and reports it to the listener of the options. The result needs no callback thread. */
    CompletableFuture<LockHandle> contend(Supplier<ContentionSpec> spec) {
        LockListener listener = options.listener();
        Supplier<CompletableFuture<LockHandle>> attempt = () -> Acquisition.acquire(monitor, spec.get(), options);
        return listener == null
                ? attempt.get()
                : AcquisitionReporter.waiting(monitor.callbacks(), path, listener, attempt);
    }

    /** Returns the parameters of one participation of the calling thread. */
    ContentionSpec spec(boolean waits, Duration timeout) {
        return ContentionSpec.of(path, label, rule, waits, timeout)
                .withData(options.ownerForCurrentThread()::encode)
                .withPersistentParent(!options.layout().hasContainer());
    }

    /** Returns the same lock with other options. */
    QueueLock with(LockOptions newOptions) {
        return new QueueLock(monitor, path, label, rule, newOptions);
    }

    /** Returns a key that is equal for all objects of one client that stand for this lock. */
    Object identity() {
        return List.of(rule, ClientHooks.nodeKey(monitor.client(), path));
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
     * Throws an exception if this is the callback thread of the lock's client, which must not wait, or if the
     * {@link BlockingLockHook} refuses the lock.
     */
    static void checkBlockingCall(FencedLock lock) {
        BlockingLockHook.run(lock.path());
        for (QueueLock part : partsOf(lock)) {
            RecipeUtils.refuseOnCallbackThread(part.monitor.client());
        }
    }

    /** Returns the callbacks for the users of a lock. Those of several locks are the callbacks of the first one. */
    static Callbacks callbacksOf(FencedLock lock) {
        List<QueueLock> parts = partsOf(lock);
        return parts.isEmpty()
                ? Callbacks.withoutClient()
                : parts.get(0).monitor.callbacks();
    }

    /**
     * Returns a lock with the current trace, see {@link LockOptions#withTrace}, for an acquisition that another thread
     * starts later. A {@link CohortLock} keeps the trace of each member itself.
     */
    static FencedLock withCurrentTrace(FencedLock lock) {
        if (lock instanceof QueueLock one) {
            return one.options.hasChangingTrace() ? one.with(one.options.withCurrentTrace()) : one;
        }
        return lock instanceof MultiLock several ? several.withCurrentTrace() : lock;
    }

    @Override
    public String toString() {
        return rule == AdmissionRule.MUTEX
                ? "Mutex[" + path + "]"
                : "DistributedReadWriteLock[" + path + (rule == AdmissionRule.READER ? ", read]" : ", write]");
    }
}

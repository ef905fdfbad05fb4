package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.SessionMonitor;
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
sealed class QueueLock extends AbstractLock permits Mutex {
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
        return monitor.context().callNow(() -> contend(spec, own), LockHandle::release);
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
                .callNow(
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

    @Override
    RecipeContext context() {
        return monitor.context();
    }

    @Override
    boolean isBuiltIn() {
        return true;
    }

    @Override
    String serverPath() {
        return context().serverPath(path);
    }

    @Override
    Object identity() {
        return List.of(rule, queueKey());
    }

    @Override
    Object queueKey() {
        return context().nodeKey(path);
    }

    @Override
    Duration replyTimeout() {
        return Waits.replyTimeout(monitor.client());
    }

    @Override
    FencedLock forCaller(boolean keptByCaller) {
        return with(keptByCaller ? options.forCaller() : options.forCaller(options.ownerForCurrentThread(), null));
    }

    @Override
    CompletableFuture<TimeoutReport> describeHolder(Thread caller) {
        return TimeoutReport.ofLongestWaiting(monitor.client(), path, caller);
    }

    @Override
    public String toString() {
        return rule == AdmissionRule.MUTEX
                ? "Mutex[" + path + "]"
                : "DistributedReadWriteLock[" + path + (rule == AdmissionRule.READER ? ", read]" : ", write]");
    }
}

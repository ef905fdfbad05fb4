package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock whose participants wait in a queue of znodes: a {@link Mutex}, or one side of a
 * {@link DistributedReadWriteLock}. These differ only in the names of their znodes and in the {@link AdmissionRule}.
 *
 * <p>Each call starts an {@link Acquisition} on the event loop, for which a {@link ContentionDriver} runs the protocol in
 * {@link dev.baton.recipes.internal.statemachine.ContentionMachine}.
 */
sealed class QueueLock implements FencedLock permits Mutex {
    final RecipeContext context;
    final LockOptions options;
    private final String path;
    private final String label;
    private final AdmissionRule rule;

    /**
     * Creates a lock whose participants are admitted by the given rule.
     *
     * @param label the part of a znode's name before the sequence number
     */
    QueueLock(RecipeContext context, String path, String label, AdmissionRule rule, LockOptions options) {
        this.context = context;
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
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        context.checkMayLock(path);
        return AbstractHandle.keptByCaller(context.await(() -> acquireAsync(timeout)));
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        LockOptions own = options.forCaller();
        return acquireAsync(spec(true, timeout, own), own);
    }

    CompletableFuture<LockHandle> acquireAsync(ContentionSpec spec, LockOptions own) {
        Acquisition acquisition = new Acquisition(spec, own, /* failsAfterTimeout= */ true);
        return context.callNow(
                () -> Futures.mapped(acquisition.start(), Optional::orElseThrow, LockHandle::release),
                LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire() {
        context.checkMayLock(path);
        return context.awaitRead("lock", path, this::tryAcquireAsync).map(AbstractHandle::keptByCaller);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return tryAcquireAsync(Duration.ZERO);
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        context.checkMayLock(path);
        return context.await(timeout, () -> tryAcquireAsync(timeout)).map(AbstractHandle::keptByCaller);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        boolean waits = !timeout.isZero();
        LockOptions own = options.forCaller();
        ContentionSpec spec = spec(waits, waits ? timeout : context.client().operationTimeout(), own);
        // If the call does not wait for other participants, a timeout means that no server has replied.
        Acquisition acquisition = new Acquisition(spec, own, /* failsAfterTimeout= */ !waits);
        return context.callNow(acquisition::start, taken -> taken.ifPresent(LockHandle::release));
    }

    @Override
    public JavaLock asJavaLock() {
        return new JavaLock(this, identity(), queueKey());
    }

    private ContentionSpec spec(boolean waits, Duration timeout, LockOptions own) {
        return ContentionSpec.of(path, label, rule, waits, timeout)
                .withData(own.owner()::encode)
                .withPersistentParent(!options.layout().hasContainer())
                .withKazooWaits(options.layout() == LockOptions.Layout.CURATOR_AND_KAZOO);
    }

    /** One attempt to acquire the lock, in the order of its steps. Confined to the event loop once started. */
    private final class Acquisition implements ContentionDriver.Listener {
        private final ContentionSpec spec;
        private final LockOptions own;
        private final boolean failsAfterTimeout;

        /** The result, which is empty if the acquisition gives up without an error. */
        private final CompletableFuture<Optional<LockHandle>> result = new CompletableFuture<>();

        private @Nullable ContentionDriver driver;

        Acquisition(ContentionSpec spec, LockOptions own, boolean failsAfterTimeout) {
            this.spec = spec;
            this.own = own;
            this.failsAfterTimeout = failsAfterTimeout;
        }

        CompletableFuture<Optional<LockHandle>> start() {
            LockListener listener = own.listener();
            GaveUpReason ifEmpty = spec.waits() ? GaveUpReason.TIMEOUT : GaveUpReason.BUSY;
            return listener == null
                    ? awaitRoom()
                    : AcquisitionReporter.report(context, path, listener, ifEmpty, this::awaitRoom);
        }

        private CompletableFuture<Optional<LockHandle>> awaitRoom() {
            if (spec.replaced() != null) {
                return joinQueue(spec.timeout()); // a downgrade is a partial release, so it does not wait for room
            }
            return Waits.whenRoom(context, spec.timeout(), this::joinQueue, () -> {
                if (failsAfterTimeout) {
                    throw timedOut(TimeoutReport.notBusy(context.describeBacklog()));
                }
                return Optional.empty();
            });
        }

        private CompletableFuture<Optional<LockHandle>> joinQueue(Duration left) {
            ContentionDriver started = ContentionDriver.start(context, spec.withTimeout(left), this);
            started.requestedBy(own.thread());
            driver = started;
            result.whenComplete((handle, error) -> {
                if (error != null) {
                    started.abandon();
                }
            });
            return result;
        }

        @Override
        public boolean admitted(HeldNode held) {
            return result.complete(Optional.of(NodeHandle.of(List.of(held), own)));
        }

        @Override
        public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
            switch (reason) {
                case BUSY -> result.complete(Optional.empty());
                case TIMEOUT -> timeOut();
                case CANCELLED -> result.cancel(false);
                case REPLACED_NODE_GONE ->
                    result.completeExceptionally(new LockLostException(errorContext(), "the write lock was lost"));
                case CLOSED, REFUSED ->
                    result.completeExceptionally(
                            cause != null ? cause : new ClientClosedException(errorContext(), Applied.NO));
            }
        }

        @Override
        public void lost(LostReason reason) {
            result.completeExceptionally(
                    new LockLostException(errorContext(), "the lock was lost during acquisition: " + reason));
        }

        private void timeOut() {
            if (failsAfterTimeout) {
                TimeoutReport.ofLock(context.client(), path, Objects.requireNonNull(driver), own.thread())
                        .thenAccept(report -> result.completeExceptionally(timedOut(report)));
            } else {
                result.complete(Optional.empty());
            }
        }

        private LockTimeoutException timedOut(TimeoutReport report) {
            return new LockTimeoutException(errorContext(), spec.timeout(), report.text(), report.isBusy());
        }

        private ErrorContext errorContext() {
            return Failures.context("lock", path, context.client());
        }
    }

    // ---- for the recipes that are built on this lock

    /**
     * Returns the given lock, or the one that it shares if it is a cohort lock. Rejects other implementations, because
     * their place in the order of a multi-lock is unknown, and their code must not run on the event loop.
     */
    static QueueLock underlying(FencedLock lock) {
        Objects.requireNonNull(lock, "lock");
        FencedLock inner = lock instanceof CohortLock cohort ? cohort.lock : lock;
        if (inner instanceof QueueLock queue && queue.context != null) { // the fields of a mock are null
            return queue;
        }
        throw new IllegalArgumentException("expected a Mutex, a CohortLock or one side of a DistributedReadWriteLock,"
                + " but got a mock or another implementation: " + lock);
    }

    /** Returns a copy of this lock with different options. */
    QueueLock with(LockOptions newOptions) {
        return new QueueLock(context, path, label, rule, newOptions);
    }

    /**
     * Returns a lock that records the calling thread and its trace id as the owner, for an acquisition that continues
     * on another thread; see {@link LockOptions#forCaller()}.
     *
     * @param keptByCaller whether the calling thread keeps the lock, rather than passing it on to other threads
     */
    FencedLock forCaller(boolean keptByCaller) {
        return with(keptByCaller ? options.forCaller() : options.forCaller(options.ownerForCurrentThread(), null));
    }

    /** Returns a key that is equal for all instances that represent this lock on the same client. */
    Object identity() {
        return List.of(rule, queueKey());
    }

    /** Returns a key that is equal for all locks of a client that wait in the same queue, such as readers and writers. */
    Object queueKey() {
        return context.nodeKey(path);
    }

    @Override
    public String toString() {
        return rule == AdmissionRule.MUTEX
                ? "Mutex[" + path + "]"
                : "DistributedReadWriteLock[" + path + (rule == AdmissionRule.READER ? ", read]" : ", write]");
    }
}

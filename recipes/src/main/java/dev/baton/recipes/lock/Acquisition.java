package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Completes the caller's future with the outcome of one attempt to acquire a lock. Confined to the event loop. */
final class Acquisition<T> implements ContentionDriver.Listener {
    private final BatonClient client;
    private final ContentionSpec spec;
    private final LockOptions options;
    private final Function<LockHandle, T> granted;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final @Nullable T whenBusy;

    /** The result to return on timeout, or null to fail with an exception that names the holder. */
    private final @Nullable T afterTimeout;

    private @Nullable ContentionDriver driver;

    private Acquisition(
            BatonClient client,
            ContentionSpec spec,
            LockOptions options,
            Function<LockHandle, T> granted,
            @Nullable T whenBusy,
            @Nullable T afterTimeout) {
        this.afterTimeout = afterTimeout;
        this.client = client;
        this.spec = spec;
        this.options = options;
        this.granted = granted;
        this.whenBusy = whenBusy;
    }

    /** Acquires a lock, waiting if necessary. */
    static CompletableFuture<LockHandle> acquire(SessionMonitor monitor, ContentionSpec spec, LockOptions options) {
        return new Acquisition<LockHandle>(monitor.client(), spec, options, handle -> handle, null, null)
                .start(monitor);
    }

    /**
     * Acquires a lock if it becomes free before the timeout. If {@code spec} says not to wait for other participants,
     * the timeout only limits the wait for a server, and the call fails if it expires.
     */
    static CompletableFuture<Optional<LockHandle>> tryAcquire(
            SessionMonitor monitor, ContentionSpec spec, LockOptions options) {
        Optional<LockHandle> none = Optional.empty();
        return new Acquisition<>(monitor.client(), spec, options, Optional::of, none, spec.waits() ? none : null)
                .start(monitor);
    }

    private CompletableFuture<T> start(SessionMonitor monitor) {
        if (spec.replaced() != null) {
            return contend(monitor, spec.timeout()); // a downgrade is a partial release, so it does not wait for room
        }
        return Waits.whenRoom(monitor.context(), spec.timeout(), left -> contend(monitor, left), () -> {
            if (afterTimeout == null) {
                throw timedOut(TimeoutReport.notBusy(monitor.context().describeBacklog()));
            }
            return afterTimeout;
        });
    }

    private LockTimeoutException timedOut(TimeoutReport report) {
        return new LockTimeoutException(
                Failures.context("lock", spec.parent(), client), spec.timeout(), report.text(), report.isBusy());
    }

    private CompletableFuture<T> contend(SessionMonitor monitor, Duration left) {
        ContentionDriver started = ContentionDriver.start(monitor, spec.withTimeout(left), this);
        started.requestedBy(options.thread());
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
        return result.complete(granted.apply(NodeHandle.of(List.of(held), options)));
    }

    @Override
    public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
        if (reason == NotAdmittedReason.BUSY && whenBusy != null) {
            result.complete(whenBusy);
        } else if (reason == NotAdmittedReason.TIMEOUT && afterTimeout != null) {
            result.complete(afterTimeout);
        } else if (reason == NotAdmittedReason.TIMEOUT) {
            TimeoutReport.ofLock(client, spec.parent(), Objects.requireNonNull(driver), options.thread())
                    .thenAccept(report -> result.completeExceptionally(timedOut(report)));
        } else {
            result.completeExceptionally(LockFailures.notAdmitted(client, spec, reason, cause));
        }
    }

    @Override
    public void lost(LostReason reason) {
        result.completeExceptionally(LockFailures.lostDuringAcquisition(client, spec, reason));
    }
}

package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NotAdmittedReason;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects one participation in a lock with the future of its caller. */
final class Acquisition<T> implements ContentionDriver.Listener {
    private final BatonClient client;
    private final ContentionSpec spec;
    private final LockOptions options;
    private final Function<LockHandle, T> granted;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final @Nullable T whenBusy;

    private Acquisition(
            BatonClient client,
            ContentionSpec spec,
            LockOptions options,
            Function<LockHandle, T> granted,
            @Nullable T whenBusy) {
        this.client = client;
        this.spec = spec;
        this.options = options;
        this.granted = granted;
        this.whenBusy = whenBusy;
    }

    /** Acquires a lock, and waits for it. */
    static CompletableFuture<LockHandle> acquire(SessionMonitor monitor, ContentionSpec spec, LockOptions options) {
        return new Acquisition<LockHandle>(monitor.client(), spec, options, handle -> handle, null).start(monitor);
    }

    /** Acquires a lock if it is free, as {@link #acquire}. The timeout of {@code spec} limits the wait for a server. */
    static CompletableFuture<Optional<LockHandle>> tryAcquire(
            SessionMonitor monitor, ContentionSpec spec, LockOptions options) {
        return new Acquisition<>(monitor.client(), spec, options, Optional::of, Optional.<LockHandle>empty())
                .start(monitor);
    }

    /** Returns the result of an acquisition, which is empty after a {@link LockTimeoutException}. */
    static CompletableFuture<Optional<LockHandle>> emptyAfterTimeout(CompletableFuture<LockHandle> acquisition) {
        CompletableFuture<Optional<LockHandle>> outcome = acquisition
                .thenApply(Optional::of)
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof LockTimeoutException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error));
        return RecipeUtils.cancelling(acquisition, outcome, taken -> taken.ifPresent(LockHandle::release));
    }

    private CompletableFuture<T> start(SessionMonitor monitor) {
        ContentionDriver driver = ContentionDriver.start(monitor, spec, this);
        result.whenComplete((handle, error) -> {
            if (error != null) {
                driver.abandon();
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
        } else {
            result.completeExceptionally(errorOf(reason, cause));
        }
    }

    @Override
    public void lost(LostReason reason) {
        result.completeExceptionally(new LockLostException(context(), "lost during its acquisition: " + reason));
    }

    private Throwable errorOf(NotAdmittedReason reason, @Nullable Throwable cause) {
        return switch (reason) {
            case TIMEOUT -> new LockTimeoutException(context(), spec.timeout(), RecipeUtils.describeState(client));
            case CANCELLED -> new CancellationException("the acquisition of " + spec.parent() + " was cancelled");
            case REPLACED_NODE_GONE -> new LockLostException(context(), "the write lock was lost");
            case NOT_OURS -> new LockLostException(context(), "this session does not hold it");
            case BUSY ->
                spec.existing() != null
                        ? new LockLostException(context(), "this session only waited for it, and waits no longer")
                        : new IllegalStateException("an acquisition that waits cannot end with BUSY");
            case CLOSED, REFUSED -> cause != null ? cause : new ClientClosedException(context(), Applied.NO);
        };
    }

    private ErrorContext context() {
        return new ErrorContext("lock", spec.parent(), client.lastZxid());
    }

    /** Returns the path, or throws an exception if it cannot be the path of a lock. */
    static String checkedPath(String path) {
        String defect = path.equals(ZnodePath.ROOT) ? "the root cannot be a lock" : ZnodePath.defectOf(path);
        if (defect != null) {
            throw new IllegalArgumentException("invalid path '" + path + "': " + defect);
        }
        return path;
    }
}

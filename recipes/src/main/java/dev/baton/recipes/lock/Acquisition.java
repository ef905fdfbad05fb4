package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Optional;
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
            result.completeExceptionally(LockFailures.notAdmitted(client, spec, reason, cause));
        }
    }

    @Override
    public void lost(LostReason reason) {
        result.completeExceptionally(LockFailures.lostDuringAcquisition(client, spec, reason));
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

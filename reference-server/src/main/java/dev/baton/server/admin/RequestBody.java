package dev.baton.server.admin;

import dev.baton.server.storage.SnapshotReceiver;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** A request body that is too large to hold in memory. */
public interface RequestBody {
    /**
     * Copies the body to a snapshot receiver. May be called once, from any thread.
     *
     * @param pendingBytes returns how many bytes the target has not written yet, for backpressure
     * @param bytesMax the maximum body size
     * @return a future that fails with an {@link AdminException} if the body is too long or is truncated
     */
    CompletableFuture<Void> copyTo(SnapshotReceiver target, LongSupplier pendingBytes, long bytesMax);
}

package dev.baton.server.net.admin;

import dev.baton.server.storage.SnapshotReceiver;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** A request body that is too large to hold in memory. */
public interface RequestBody {
    /**
     * Copies the body. Any thread can call this method, once.
     *
     * @param pendingBytes returns how many bytes the target has not written yet. Used for backpressure
     * @param bytesMax the maximum body size
     * @return fails with an {@link AdminException} if the body is too long or ends early
     */
    CompletableFuture<Void> copyTo(SnapshotReceiver target, LongSupplier pendingBytes, long bytesMax);
}

package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The locks of a {@link MultiLock} that this client has acquired. It behaves like a {@link LockHandle}, except that it
 * has a fencing token for each part. It is held as long as all parts are. If one is lost, the client releases the
 * others. Thread-safe.
 */
public interface MultiLockHandle extends DistributedLease, AutoCloseable {
    /**
     * Returns the fencing token of one part, for the resource that this part protects. No single number could be
     * ordered correctly against the earlier and later holders of every part.
     *
     * @param lockPath the {@linkplain FencedLock#path() path} of the part
     * @throws IllegalArgumentException if no part has that path, or if parts in several namespaces do
     */
    long fencingToken(String lockPath);

    /** Returns the last known state, which is the worst state of any part. See {@link LockHandle#state()}. */
    LockState state();

    /** Returns a future that completes when any part is lost. See {@link LockHandle#lost()}. */
    @CheckReturnValue
    CompletableFuture<LostReason> lost();

    /** Runs an action when any part is lost. See {@link LockHandle#onLost}. */
    void onLost(Consumer<LostReason> action);

    /** Returns a future that completes when any part is revoked. See {@link LockHandle#revocationRequested()}. */
    @CheckReturnValue
    CompletableFuture<Void> revocationRequested();

    /** Adds a listener for the {@linkplain #state() state}. See {@link LockHandle#addListener}. */
    ListenerRegistration addListener(Consumer<LockState> listener);

    /** Runs a task on the calling thread, and cancels it if any part is lost. See {@link LockHandle#run}. */
    <T, E extends Exception> T run(MultiLockedTask<T, E> task) throws E, InterruptedException;

    /** Releases all parts. Returns immediately and deletes the znodes in the background. */
    void release();

    /** Releases all parts. See {@link LockHandle#releaseAsync()}. */
    @CheckReturnValue
    CompletableFuture<Void> releaseAsync();

    /** Releases all parts; equivalent to {@link #release()}. */
    @Override
    default void close() {
        release();
    }
}

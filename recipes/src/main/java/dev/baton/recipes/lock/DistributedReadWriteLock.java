package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that one writer or any number of readers can hold at a time. Keep the {@link LockHandle} that you acquire, see
 * {@link FencedLock}.
 *
 * <p>The lock is fair: it admits participants in the order in which they reached the ensemble. So a reader waits for
 * each writer before it. A holder of the write lock can change to the read lock with {@link #downgrade}. The opposite
 * is impossible, because two readers would wait for each other. Thread-safe, and has nothing to close.
 *
 * <p>Both locks behave like a {@link Mutex} when the connection breaks, the session is lost or the client is closed.
 * The fencing token of a writer is larger than those of all holders before it. The token of a reader is larger than
 * those of all writers before it.
 *
 * <p>The znodes are those of Curator's {@code InterProcessReadWriteLock}, so clients of both kinds exclude each other.
 * Below the lock's path each participant has an ephemeral znode, {@code _c_<uuid>-__READ__<number>} or
 * {@code _c_<uuid>-__WRIT__<number>}.
 */
public final class DistributedReadWriteLock {
    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final QueueLock readers;
    private final QueueLock writers;

    private DistributedReadWriteLock(String path, LockOptions options, SessionMonitor monitor) {
        this.client = monitor.client();
        this.callbacks = monitor.callbacks();
        this.path = Acquisition.checkedPath(path);
        options.requireCuratorLayout("a read-write lock");
        this.readers = new QueueLock(monitor, path, AdmissionRule.READER_LABEL, AdmissionRule.READER, options);
        this.writers = new QueueLock(monitor, path, AdmissionRule.WRITER_LABEL, AdmissionRule.WRITER, options);
    }

    /**
     * Returns the lock at a path. Sends no request.
     *
     * @param path any path except the root; only for this lock, without other children
     */
    public static DistributedReadWriteLock on(BatonClient client, String path) {
        return on(client, path, LockOptions.DEFAULT);
    }

    /** Returns the lock at a path, with options. Sends no request. */
    public static DistributedReadWriteLock on(BatonClient client, String path, LockOptions options) {
        return new DistributedReadWriteLock(path, options, new SessionMonitor(client, path));
    }

    /** Returns the path of the lock. */
    public String path() {
        return path;
    }

    /** Returns the read lock, which any number of readers can hold at a time. */
    public FencedLock readLock() {
        return readers;
    }

    /** Returns the write lock, which one writer can hold while there is no reader. */
    public FencedLock writeLock() {
        return writers;
    }

    /**
     * Changes the write lock to the read lock. No other writer can hold the lock in between.
     *
     * @param writer a handle of this lock's {@link #writeLock()}. It is released when the call returns normally, and
     *     unchanged otherwise
     * @return the handle of the read lock
     * @throws LockLostException if the write lock was lost
     * @throws LockTimeoutException if no server answers within the timeout of the client
     */
    @CheckReturnValue
    public LockHandle downgrade(LockHandle writer) throws InterruptedException {
        return RecipeUtils.await(client, () -> downgradeAsync(writer), LockHandle::release);
    }

    /** Changes the write lock to the read lock, as {@link #downgrade}. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> downgradeAsync(LockHandle writer) {
        String name = ZnodePath.name(writer.path());
        if (!ZnodePath.parent(writer.path()).equals(path) || !name.contains(AdmissionRule.WRITER_LABEL)) {
            throw new IllegalArgumentException(writer + " does not hold the write lock of " + this);
        }
        ContentionSpec spec = ContentionSpec.of(
                        path,
                        AdmissionRule.READER_LABEL,
                        AdmissionRule.readerBehind(name),
                        true,
                        client.operationTimeout())
                .withReplaced(name)
                .withData(readers.options.ownerForCurrentThread()::encode);
        CompletableFuture<LockHandle> reader = readers.contend(() -> spec);
        reader.thenRun(writer::release);
        return callbacks.result(reader, LockHandle::release);
    }

    /**
     * Returns the holders and then the waiting participants in their order, as the connected server knows them.
     * {@link #isWriter} distinguishes writers from readers.
     */
    public List<LockParticipant> participants() throws InterruptedException {
        return RecipeUtils.await(client, this::participantsAsync);
    }

    /** Returns the holders and the waiting participants, as {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return callbacks.result(LockParticipants.list(client, path));
    }

    /** Returns whether a participant of such a lock is a writer. */
    public static boolean isWriter(LockParticipant participant) {
        return ZnodePath.name(participant.path()).contains(AdmissionRule.WRITER_LABEL);
    }

    /**
     * Asks a holder to release the lock, see {@link LockHandle#revocationRequested()}.
     *
     * @return the holder, or empty if it has released the lock already
     */
    public Optional<LockParticipant> requestRevocation(LockParticipant holder) throws InterruptedException {
        return RecipeUtils.await(client, () -> requestRevocationAsync(holder));
    }

    /** Asks a holder to release the lock, as {@link #requestRevocation}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync(LockParticipant holder) {
        return callbacks.result(LockParticipants.revoke(client, holder)
                .thenApply(Optional::of)
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof NoNodeException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error)));
    }

    @Override
    public String toString() {
        return "DistributedReadWriteLock[" + path + "]";
    }
}

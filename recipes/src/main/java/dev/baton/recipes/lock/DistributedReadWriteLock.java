package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed lock that can be held by either one writer or any number of readers. Keep the {@link LockHandle} that
 * you acquire; see {@link FencedLock}.
 *
 * <p>The lock is fair: it admits participants in the order in which their requests reached the ensemble, so a reader
 * waits for every writer ahead of it. A writer can switch to the read lock with {@link #downgrade}. Upgrading is not
 * supported, because two readers that tried it would deadlock. This class is thread-safe and does not need to be
 * closed.
 *
 * <p>Both locks behave like a {@link Mutex} when the connection is lost, the session expires or the client is closed. A
 * writer's fencing token is larger than those of all previous holders. A reader's token is larger than those of all
 * previous writers, except that a downgraded lock keeps its token.
 *
 * <p>The znode layout is that of Curator's {@code InterProcessReadWriteLock}, so Baton and Curator clients exclude each
 * other. Each participant has an ephemeral znode under the lock's path, either {@code _c_<uuid>-__READ__<number>} or
 * {@code _c_<uuid>-__WRIT__<number>}.
 */
public final class DistributedReadWriteLock {
    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final QueueLock readers;
    private final QueueLock writers;

    private DistributedReadWriteLock(String path, LockOptions options, RecipeContext context) {
        this.client = context.client();
        this.context = context;
        this.path = Arguments.path(path);
        options.requireCuratorLayout("a read-write lock");
        this.readers = new QueueLock(context, path, AdmissionRule.READER_LABEL, AdmissionRule.READER, options);
        this.writers = new QueueLock(context, path, AdmissionRule.WRITER_LABEL, AdmissionRule.WRITER, options);
    }

    /**
     * Returns the lock at a path. Sends no request.
     *
     * @param path any path except the root; it must be dedicated to this lock and have no other children
     */
    public static DistributedReadWriteLock on(BatonClient client, String path) {
        return on(client, path, LockOptions.DEFAULT);
    }

    /** Returns the lock at a path, with options. Sends no request. */
    public static DistributedReadWriteLock on(BatonClient client, String path, LockOptions options) {
        return new DistributedReadWriteLock(path, options, RecipeContext.of(client));
    }

    /** Returns the path of the lock. */
    public String path() {
        return path;
    }

    /** Returns the read lock, which any number of readers can hold at a time. */
    public FencedLock readLock() {
        return readers;
    }

    /** Returns the write lock, which one writer can hold at a time, and only while there are no readers. */
    public FencedLock writeLock() {
        return writers;
    }

    /**
     * Downgrades the write lock to the read lock. No other writer can acquire the lock in between.
     *
     * @param writer a handle of this lock's {@link #writeLock()}. It is released if the call returns normally, and left
     *     unchanged otherwise
     * @return the handle of the read lock, which keeps the writer's fencing token
     * @throws IllegalArgumentException if the handle belongs to another lock, including a {@link CohortLock} that
     *     wraps the write lock
     * @throws LockLostException if the write lock was lost, or is held by another client
     * @throws LockTimeoutException if no server replies within the client's timeout
     */
    @CheckReturnValue
    public LockHandle downgrade(LockHandle writer) {
        LockHandle reader = context.awaitRead("downgrade", path, () -> downgradeAsync(writer));
        // Release the write lock here too, since this thread may wake up before the event loop has released that lock.
        writer.release();
        return AbstractHandle.keptByCaller(reader);
    }

    /**
     * Asynchronous version of {@link #downgrade}. If you cancel the future just as the downgrade succeeds, both locks
     * are released, so check the writer's state after cancelling.
     */
    @CheckReturnValue
    public CompletableFuture<LockHandle> downgradeAsync(LockHandle writer) {
        if (writer instanceof CohortHandle) {
            // A downgrade releases the writer's handle, which would pass the write lock to the cohort's next thread.
            throw new IllegalArgumentException(
                    "cannot downgrade the handle of a cohort lock; acquire writeLock() directly: " + writer);
        }
        String name = ZnodePath.name(writer.participantPath());
        if (!ZnodePath.parent(writer.participantPath()).equals(path) || !name.contains(AdmissionRule.WRITER_LABEL)) {
            throw new IllegalArgumentException(writer + " does not hold the write lock of " + this);
        }
        LockOptions own = readers.options.forCaller();
        ContentionSpec spec = ContentionSpec.of(
                        path,
                        AdmissionRule.READER_LABEL,
                        AdmissionRule.readerBehind(name),
                        true,
                        client.operationTimeout())
                .withReplaced(new ContentionSpec.ReplacedNode(name, writer.fencingToken()))
                .withData(own.owner()::encode);
        CompletableFuture<LockHandle> reader = readers.acquireAsync(spec, own);
        // Release the writer only if the result reaches the caller; a cancelled call must leave it held.
        CallbackFuture.sourceOf(reader).thenRun(writer::release);
        return reader;
    }

    /**
     * Returns the holders followed by the waiting participants in order, as seen by the connected server. Use
     * {@link #isWriter} to tell writers from readers.
     */
    public List<LockParticipant> participants() {
        return context.awaitRead("participants", path, this::participantsAsync);
    }

    /** Asynchronous version of {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return context.call(() -> LockParticipants.list(client, path));
    }

    /** Returns whether a participant in a read-write lock is a writer. */
    public static boolean isWriter(LockParticipant participant) {
        return AdmissionRule.isWriter(ZnodePath.name(participant.participantPath()));
    }

    /**
     * Asks a holder to release the lock. See {@link LockHandle#revocationRequested()}.
     *
     * @return the holder, or empty if it has already released the lock
     */
    public Optional<LockParticipant> requestRevocation(LockParticipant holder) {
        return context.awaitWrite("requestRevocation", path, () -> requestRevocationAsync(holder));
    }

    /** Asynchronous version of {@link #requestRevocation}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync(LockParticipant holder) {
        Objects.requireNonNull(holder, "holder");
        return context.call(view -> LockParticipants.revoke(view, holder)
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

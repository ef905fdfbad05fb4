package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The period in which this process leads, from the election to its end. {@link FencedLease} describes how it
 * protects shared data. Thread-safe.
 */
public final class Leadership implements FencedLease {
    private static final Duration PUBLISH_LIMIT = Duration.ofMinutes(1);

    private final HeldNode held;
    private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> taskReturned = new CompletableFuture<>();
    private final CompletableFuture<Void> nodeRemovable = new CompletableFuture<>();

    /** The value of the latest call of {@link #publishAsync}. */
    private volatile @Nullable LeaderMetadata metadata;

    /**
     * Creates a leadership.
     *
     * @param hasTask whether the znode stays until {@link #endTask}
     */
    Leadership(HeldNode held, boolean hasTask) {
        this.held = held;
        if (!hasTask) {
            endTask();
        }
    }

    @Override
    public long fencingToken() {
        return held.fencingToken();
    }

    /** Returns the path of the leader's znode. */
    public String path() {
        return held.path();
    }

    /** Returns the id of the session that owns the znode. The leadership ends with it. */
    public long sessionId() {
        return held.sessionId();
    }

    @Override
    public boolean isHeld() {
        return !ended.isDone() && held.isProven();
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            throw RecipeUtils.withStackTrace(notLeading());
        }
    }

    @Override
    public Duration remainingLease() {
        return ended.isDone() ? Duration.ZERO : Duration.ofNanos(held.remainingNanos());
    }

    /**
     * Returns a future that completes with the reason when the leadership ends, before
     * {@link LeaderListener#onEnded}.
     */
    @CheckReturnValue
    public CompletableFuture<EndReason> ended() {
        return held.callbacks().result(ended.copy());
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return transaction.prepend(held.client().transaction().check(held.path()));
    }

    /**
     * Publishes a value of this leader, for example its address, and replaces the previous one. Other clients read it
     * with {@link Participant#value()} until the leadership ends. The client needs the right to write the data of the
     * election's znode.
     *
     * @param value at most some kilobytes, since each change sends it to each {@link LeaderView}
     * @throws LockLostException if the leadership has ended
     */
    public void publish(String value) throws InterruptedException {
        RecipeUtils.await(held.client(), () -> publishAsync(value));
    }

    /**
     * Publishes a value of this leader, as {@link #publish}. The client repeats the request for up to one minute while
     * the connection is broken.
     *
     * @return completes when the ensemble has this value or a later one; fails with {@link LockLostException} if the
     *     leadership has ended
     */
    @CheckReturnValue
    public CompletableFuture<Void> publishAsync(String value) {
        metadata = new LeaderMetadata(fencingToken(), value);
        return held.callbacks().unwrappedResult(writePublished());
    }

    private CompletableFuture<Void> writePublished() {
        return RecipeUtils.retry(PUBLISH_LIMIT, this::tryPublished).thenCompose(written -> {
            // a later call can replace the value before this write
            return written.equals(metadata) ? CompletableFuture.completedFuture(null) : writePublished();
        });
    }

    private CompletableFuture<LeaderMetadata> tryPublished() {
        LeaderMetadata newest = Objects.requireNonNull(metadata);
        if (ended.isDone()) {
            return CompletableFuture.failedFuture(notLeading());
        }
        String election = ZnodePath.parent(held.path());
        return fence(held.client().transaction().setData(election, newest.encode()))
                .commitAsync()
                .handle((done, wrapped) -> {
                    Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                    if (error != null) {
                        throw new CompletionException(error instanceof NoNodeException ? notLeading() : error);
                    }
                    return newest;
                });
    }

    private LockLostException notLeading() {
        return new LockLostException(
                new ErrorContext("lead", held.path(), held.client().lastZxid()),
                held.state().toString());
    }

    void end(EndReason reason) {
        ended.complete(reason);
    }

    /** Reports that the leader's task has returned, or will not start. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    void endTask() {
        // first: the removal of the znode depends on nodeRemovable
        taskReturned.complete(null);
        nodeRemovable.complete(null);
    }

    /** Lets the driver remove the znode although the leader's task still runs. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    void allowNodeRemoval() {
        nodeRemovable.complete(null);
    }

    /** Returns a future that completes when the driver can remove the znode. */
    CompletableFuture<Void> nodeRemovable() {
        return nodeRemovable;
    }

    /** Returns a future that completes when the leader's task has returned, or when there is none. */
    CompletableFuture<Void> taskReturned() {
        return taskReturned;
    }

    @Override
    public String toString() {
        return "Leadership[" + held + "]";
    }
}

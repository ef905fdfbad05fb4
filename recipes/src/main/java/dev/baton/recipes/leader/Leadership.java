package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.EventFutures;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A term of leadership: one continuous period during which this process is the leader. See
 * {@link dev.baton.recipes.DistributedLease} for how to use it to protect shared data. Thread-safe.
 */
public final class Leadership implements FencedLease {
    private static final Duration PUBLISH_LIMIT = Duration.ofMinutes(1);

    private final HeldNode held;
    private final Executor callbacks;
    private final CompletableFuture<EndReason> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> taskReturned = new CompletableFuture<>();
    private final CompletableFuture<Void> nodeRemovable = new CompletableFuture<>();
    private final EventFutures<EndReason> endFutures = new EventFutures<>(this::observeEnd);

    /** The value most recently passed to {@link #publishAsync}. */
    private @Nullable LeaderMetadata metadata;

    /**
     * Whether the leader has resigned. Set by the resigning thread, so that the leadership is over by the time its call
     * returns.
     */
    private volatile boolean renounced;

    /**
     * Creates a leadership.
     *
     * @param hasTask whether a leader task runs, in which case the znode is kept until {@link #endTask}
     */
    Leadership(HeldNode held, boolean hasTask, Executor callbacks) {
        this.held = held;
        this.callbacks = callbacks;
        if (!hasTask) {
            endTask();
        }
    }

    @Override
    public long fencingToken() {
        return held.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return List.of(held.exclusiveHold());
    }

    /** Returns the path of the leader's own znode, which is a child of the election's path. */
    public String participantPath() {
        return held.path();
    }

    /** Returns the id of the session that owns the znode. The leadership ends with it. */
    public long sessionId() {
        return held.sessionId();
    }

    @Override
    public boolean isHeld() {
        return !hasEnded() && held.isProven();
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            throw Failures.withStackTrace(notLeading(Applied.NO));
        }
    }

    @Override
    public Duration remainingLease() {
        return hasEnded() ? Duration.ZERO : Duration.ofNanos(held.remainingNanos());
    }

    /**
     * Returns a future that completes with the reason when the leadership ends, before
     * {@link LeaderListener#onEnded}.
     */
    @CheckReturnValue
    public CompletableFuture<EndReason> ended() {
        return endFutures.get();
    }

    private CompletableFuture<EndReason> observeEnd() {
        return held.context().observe(ended, callbacks);
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return transaction.prepend(held.client().transaction().check(held.path()));
    }

    /**
     * Publishes a value, such as the leader's address, replacing the previous one. Other clients can read it with
     * {@link Participant#value()} until the leadership ends. The client needs write permission on the election's znode.
     *
     * @param value the value; keep it to a few kilobytes, since every change is sent to every {@link LeaderView}
     * @throws LockLostException if the leadership has ended
     */
    public void publish(String value) {
        held.context().awaitWrite("publish", participantPath(), () -> publishAsync(value));
    }

    /**
     * Asynchronous version of {@link #publish}. While disconnected, the client retries for up to one minute.
     *
     * @return a future that completes when the ensemble has stored this value or a later one, or fails with
     *     {@link LockLostException} if the leadership has ended
     */
    @CheckReturnValue
    public CompletableFuture<Void> publishAsync(String value) {
        Objects.requireNonNull(value, "value");
        LeaderMetadata next = new LeaderMetadata(fencingToken(), value);
        return held.context().call(() -> {
            metadata = next;
            return new Publication().write();
        });
    }

    /** The state of one call to {@link #publishAsync}. Confined to the event loop. */
    private final class Publication {
        /** Whether any write of this call may have been applied. */
        private Applied applied = Applied.NO;

        private final BatonClient view = held.context().clientForCall(() -> false);

        CompletableFuture<Void> write() {
            return Requests.retry(held.client(), PUBLISH_LIMIT, this::attempt).thenCompose(written -> {
                // Write again if a later call has changed the value in the meantime.
                return written.equals(metadata) ? CompletableFuture.completedFuture(null) : write();
            });
        }

        private CompletableFuture<LeaderMetadata> attempt() {
            LeaderMetadata newest = Objects.requireNonNull(metadata);
            if (hasEnded()) {
                return CompletableFuture.failedFuture(notLeading(applied));
            }
            String election = ZnodePath.parent(held.path());
            return fence(view.transaction().setData(election, newest.encode()))
                    .commitAsync()
                    .handle((done, wrapped) -> {
                        Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                        if (error == null || Failures.isOutcomeUnknown(error)) {
                            applied = Applied.UNKNOWN;
                        }
                        if (error != null) {
                            throw new CompletionException(
                                    error instanceof NoNodeException ? notLeading(applied) : error);
                        }
                        return newest;
                    });
        }
    }

    private LockLostException notLeading(Applied applied) {
        return new LockLostException(
                new ErrorContext("lead", held.path(), held.client().lastZxid()),
                held.state().toString(),
                applied,
                null);
    }

    void end(EndReason reason) {
        ended.complete(reason);
    }

    void renounce() {
        renounced = true;
    }

    boolean hasEnded() {
        return renounced || ended.isDone();
    }

    /** Reports that the leader's task has returned, or will not start. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    void endTask() {
        held.context().runOnLoop(() -> {
            // Complete taskReturned first, because completing nodeRemovable triggers the removal of the znode.
            taskReturned.complete(null);
            nodeRemovable.complete(null);
        });
    }

    /** Allows the driver to remove the znode even though the leader's task is still running. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    void allowNodeRemoval() {
        held.context().runOnLoop(() -> nodeRemovable.complete(null));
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

package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One compare-and-set of a znode. The update reads the znode, computes new data, and writes them if no other client was
 * faster. It repeats this until it succeeds, with one request at a time.
 *
 * <pre>
 *   read --> compute --keep--> done
 *              \--write at version v--> done
 *                    |--conflict: another client was faster --> pause from the second time on, read after a sync
 *                    \--outcome unknown --> read after a sync
 *                          still v            --> the same write again; only one of the two can succeed
 *                          v+1, other data    --> another client's write: compute again
 *                          v+1, own data      --> own write if no other client writes the same data, otherwise unknown
 *                          anything else      --> unknown, or compute again if the change may be made twice
 * </pre>
 *
 * <p>A server makes even a failed write durable before it replies, and delays other writes meanwhile. So a write that
 * must fail costs all clients time. After a conflict, another client's write is usually under way. A plain read would
 * show the state before it. So the update pauses first and then reads after a sync.
 */
public final class NodeUpdate extends SessionTask {
    /** Computes the new data of a znode. The update can call it several times, so it must have no side effects. */
    @FunctionalInterface
    public interface Change {
        /** Returns the data to write, or null to leave the znode as it is. The znode may be missing. */
        byte @Nullable [] apply(NodeSnapshot present);

        /** Returns whether a later state shows that the ensemble has made the change; null if it does not show that. */
        default @Nullable Boolean isMadeIn(NodeSnapshot later) {
            return null;
        }
    }

    /** Says what a lost reply means for a change. */
    public enum WriteIdentity {
        /** Other clients can write the same data, and to make the change twice would be wrong. */
        AMBIGUOUS,
        /** No other client ever writes the data of this change. */
        DISTINCT,
        /** To make the change twice has the same effect as once. */
        REPEATABLE
    }

    /**
     * The end of an update.
     *
     * @param after the znode after the change
     * @param written whether a write was necessary
     */
    public record Result(NodeSnapshot after, boolean written) {}

    /** A write of these data over this state of the znode. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Write(NodeSnapshot over, byte[] data) {}

    private static final CreateOptions WITH_PARENTS = CreateOptions.DEFAULT.withParents();

    private final Change change;
    private final WriteIdentity identity;
    private final CompletableFuture<Result> result = new CompletableFuture<>();

    /** The state for the next attempt; null if the update must read first. */
    private @Nullable NodeSnapshot known;

    /** Whether {@link #known} includes all earlier commits. Only then can the update leave the znode as it is. */
    private boolean synced;

    /** The write whose reply was lost, and which the ensemble can have made or still make. */
    private @Nullable Write unresolved;

    /** Whether the last write has lost its reply, and no read has succeeded since. */
    private boolean replyLost;

    private boolean reading;
    private boolean writing;
    private int conflicts;

    /**
     * Creates an update that has not started.
     *
     * @param cached the last known state of the znode, which saves the first read; null if there is none
     * @param serial runs the change
     */
    NodeUpdate(
            BatonClient client,
            String verb,
            String path,
            Change change,
            WriteIdentity identity,
            @Nullable NodeSnapshot cached,
            SerialExecutor serial) {
        super(client, verb, path, serial);
        this.change = change;
        this.identity = identity;
        this.known = cached;
    }

    /**
     * Makes a change. Creates the znode and its parents if they do not exist.
     *
     * @param change must not run code of the user
     * @param timeout the time for all attempts
     * @return completes when it is certain that the ensemble has made the change, or that it is not necessary. Fails
     *     with {@link OutcomeUnknownException} if a reply was lost, and another client has changed the znode since or
     *     the time was over. Fails with {@link DeadlineExceededException} if the change was not made in time. Otherwise
     *     fails with the error of the server. A cancellation ends the attempts, but a request that is under way can
     *     still succeed. If parents are missing, it can even do so after a later read, because the creation takes
     *     several requests
     */
    public static CompletableFuture<Result> runAsync(
            BatonClient client, String verb, String path, Change change, WriteIdentity identity, Duration timeout) {
        return new NodeUpdate(client, verb, path, change, identity, null, new SerialExecutor()).runAsync(timeout);
    }

    /** Starts this update. Call it once. */
    CompletableFuture<Result> runAsync(Duration timeout) {
        begin();
        RecipeUtils.onTimeout(
                result,
                timeout,
                () -> tell(() -> fail(RecipeUtils.deadlineExceeded(RecipeUtils.context(verb, path, client), client))));
        result.whenComplete((value, error) -> {
            if (error instanceof CancellationException) {
                tell(this::end);
            }
        });
        return result;
    }

    @Override
    void proceed() {
        if (reading || writing) {
            return;
        }
        NodeSnapshot present = known;
        if (present == null) {
            read(replyLost || conflicts > 0);
            return;
        }
        byte[] data = unresolved != null ? unresolved.data() : change.apply(present);
        if (data != null) {
            write(new Write(present, data));
        } else if (synced) {
            succeed(present, false);
        } else {
            read(true);
        }
    }

    private void read(boolean sync) {
        reading = true;
        onReply(
                NodeWatch.readDataAsync(client, path, sync),
                snapshot -> {
                    reading = false;
                    known = snapshot;
                    synced = sync;
                    replyLost = false;
                    if (unresolved != null) {
                        resolve(unresolved, snapshot);
                    }
                },
                error -> {
                    reading = false;
                    if (RecipeUtils.failureOf(error) == NodeFailure.REFUSED) {
                        fail(error);
                    } else {
                        backOff();
                    }
                });
    }

    /** Finds out whether the ensemble made the write whose reply was lost. */
    private void resolve(Write lost, NodeSnapshot now) {
        NodeSnapshot before = lost.over();
        boolean sameNode = now.exists() && before.exists() && now.czxid() == before.czxid();
        if (sameNode ? now.version() == before.version() : !now.exists() && !before.exists()) {
            return; // not made yet; the same write again excludes the first one
        }
        if (identity == WriteIdentity.REPEATABLE) {
            unresolved = null;
            return;
        }
        Boolean made = change.isMadeIn(now);
        boolean next = before.exists() ? sameNode && now.version() == before.version() + 1 : now.version() == 0;
        if (made == null && next && !now.holds(lost.data())) {
            made = false;
        } else if (made == null && next && identity == WriteIdentity.DISTINCT) {
            made = true;
        }
        if (made == null) {
            failWithUnknownOutcome();
        } else if (made) {
            succeed(now, true);
        } else {
            unresolved = null;
        }
    }

    private void write(Write write) {
        long sentNanos = System.nanoTime();
        CompletableFuture<Stat> request = write.over().exists()
                ? client.setDataAsync(path, write.data(), write.over().version())
                : client.createAsync(path, write.data(), WITH_PARENTS).thenApply(CreateResult::stat);
        writing = true;
        onReply(request, stat -> succeed(NodeSnapshot.of(stat).withData(write.data()), true), error -> {
            writing = false;
            known = null;
            switch (RecipeUtils.failureOf(error)) {
                case OUTCOME_UNKNOWN -> {
                    unresolved = write;
                    replyLost = true;
                }
                case CONFLICT -> {
                    if (++conflicts > 1) {
                        pause(RecipeTimer.contentionNanos(System.nanoTime() - sentNanos));
                    }
                }
                case TRANSIENT -> backOff();
                case REFUSED -> fail(error);
            }
        });
    }

    private void succeed(NodeSnapshot after, boolean written) {
        end();
        result.complete(new Result(after, written));
    }

    /** Ends the update with this error, unless the ensemble can have made a write. */
    @Override
    void fail(Throwable error) {
        if (writing || unresolved != null) {
            failWithUnknownOutcome();
        } else {
            end();
            result.completeExceptionally(error);
        }
    }

    private void failWithUnknownOutcome() {
        end();
        result.completeExceptionally(new OutcomeUnknownException(
                RecipeUtils.context(verb, path, client), "another client has changed the znode since"));
    }
}

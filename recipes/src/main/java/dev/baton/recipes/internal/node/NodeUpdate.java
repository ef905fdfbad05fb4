package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An optimistic update of one znode. It reads the znode, computes the new data, and writes it if the version is
 * unchanged, retrying until it succeeds. Only one request is in flight at a time.
 *
 * <pre>
 *   read --> compute --keep--> done
 *              \--write at version v--> done
 *                    \--conflict: another client was faster --> back off from the second time on, read after a sync
 * </pre>
 *
 * <p>Each read follows a sync, and no state is carried over from earlier updates, because a version does not identify a
 * state: it restarts at 0 when another client deletes and recreates the znode, and a lagging server can still show the
 * old one. The protocol cannot make a write conditional on the czxid, so a znode that is replaced between the read and
 * the write can still be overwritten. The update then sees a different czxid in the reply, and does not report success.
 *
 * <p>A server makes even a failed write durable before replying, which delays other writes. Failed writes therefore
 * slow down all clients, and the update backs off after repeated conflicts.
 */
public final class NodeUpdate extends SessionTask {
    /** Computes the new data of a znode. The update can call it several times, so it must have no side effects. */
    @FunctionalInterface
    public interface Change {
        /** Returns the data to write, or null to leave the znode as it is. The znode may be missing. */
        byte @Nullable [] apply(NodeSnapshot present);

        /** Computes the data. A change that runs user code overrides this method to do that off the event loop. */
        default CompletableFuture<byte @Nullable []> applyAsync(NodeSnapshot present) {
            return CompletableFuture.completedFuture(apply(present));
        }

        /**
         * Returns whether the update may add a child to an existing znode, so that the server does not remove the znode
         * if it is a container. Removal would reset the stored state, and so repeat counter values or ids.
         */
        default boolean keepsContainer() {
            return true;
        }
    }

    /**
     * The result of an update.
     *
     * @param after the znode after the change
     * @param written whether a write was necessary
     */
    public record Result(NodeSnapshot after, boolean written) {}

    private static final CreateOptions WITH_PARENTS = CreateOptions.DEFAULT.withParents();

    /**
     * The name of the child that keeps a container from being removed. It starts with a letter, so that it sorts after
     * all participants if Curator has a lock at the same path.
     */
    private static final String KEEP = "baton-keep";

    private final Change change;
    private final CompletableFuture<Result> result = new CompletableFuture<>();

    /** The znode state on which the next attempt is based; null if the update must read the znode first. */
    private @Nullable NodeSnapshot known;

    /**
     * Whether reads must follow a quorum sync. Set when the change needs no write, since there is then no version check
     * to reveal a stale read.
     */
    private boolean confirming;

    private boolean reading;
    private boolean computing;
    private boolean writing;
    private int conflicts;

    private NodeUpdate(BatonClient client, String verb, String path, Change change) {
        super(client, verb, path);
        this.change = change;
    }

    /**
     * Applies a change, creating the znode and its parents if they do not exist.
     *
     * @param change runs on the event loop
     * @param timeout the total time for all attempts
     * @return a future that completes when the change is known to be applied or unnecessary. It fails with
     *     {@link OutcomeUnknownException} if the session was lost or the timeout expired during a write,
     *     with {@link DeadlineExceededException} if the change was not applied in time, and
     *     otherwise with the server's error. Cancelling it stops the retries, but a request in flight can still
     *     succeed. If parents are missing, it can even succeed after a later read, because creating them takes several
     *     requests
     */
    public static CompletableFuture<Result> runAsync(
            BatonClient client, String verb, String path, Change change, Duration timeout) {
        return new NodeUpdate(client, verb, path, change).runAsync(timeout);
    }

    private CompletableFuture<Result> runAsync(Duration timeout) {
        begin();
        context.onTimeout(
                result,
                timeout,
                () -> tell(() -> fail(Failures.deadlineExceeded(Failures.context(verb, path, client), client))));
        result.whenComplete((value, error) -> {
            if (error instanceof CancellationException) {
                tell(this::end);
            }
        });
        return result;
    }

    @Override
    public void sessionDown() {
        super.sessionDown();
        // Read the znode again after reconnecting, because this state will be outdated by then.
        known = null;
    }

    @Override
    void proceed() {
        if (reading || computing || writing) {
            return;
        }
        NodeSnapshot present = known;
        if (present == null) {
            read();
            return;
        }
        computing = true;
        change.applyAsync(present)
                .whenComplete((data, error) -> tell(() -> {
                    computing = false;
                    if (error != null) {
                        fail(CallbackFuture.unwrapped(error));
                    } else if (known != null) { // otherwise the connection was lost, and the znode will be read again
                        computed(present, data);
                    }
                }));
    }

    private void computed(NodeSnapshot present, byte @Nullable [] data) {
        if (data != null) {
            write(present, data);
        } else if (!confirming) {
            // There is nothing to write, so no version check would reveal a stale read from a deposed leader. Confirm
            // the state by reading it again after a quorum sync.
            confirming = true;
            known = null;
        } else {
            succeed(present, false);
        }
    }

    private void read() {
        reading = true;
        onReply(
                confirming
                        ? NodeWatch.readConfirmedAsync(client, path, true)
                        : NodeWatch.readDataAsync(client, path, true),
                snapshot -> {
                    reading = false;
                    known = snapshot;
                },
                error -> {
                    reading = false;
                    if (Failures.failureOf(error) == NodeFailure.REFUSED) {
                        fail(error);
                    } else {
                        backOff();
                    }
                });
    }

    private void write(NodeSnapshot over, byte[] data) {
        long sentNanos = System.nanoTime();
        // The write is not sent, or sent again, on a later connection: the znode may have been recreated by then.
        BatonClient view = context.clientForCall(() -> known == null);
        CompletableFuture<Stat> request = over.exists()
                ? overwrite(view, over, data)
                : view.createAsync(path, data, WITH_PARENTS).thenApply(CreateResult::stat);
        writing = true;
        onReply(request, stat -> written(over, data, stat), error -> {
            writing = false;
            known = null;
            if (error instanceof CancellationException) {
                return;
            }
            switch (Failures.failureOf(error)) {
                case OUTCOME_UNKNOWN ->
                    failWithUnknownOutcome("the write got no reply; " + Failures.describeState(client));
                case CONFLICT -> {
                    if (++conflicts > 1) {
                        pause(Requests.contentionNanos(System.nanoTime() - sentNanos));
                    }
                }
                case TRANSIENT -> backOff();
                case REFUSED -> fail(error);
            }
        });
    }

    /**
     * Writes to an existing znode. A znode that has never had data may be a container, created as the parent of a
     * nested lock, and the server would remove it along with its last child. Stats do not identify
     * containers, so the first write also adds a persistent child that keeps the znode from being removed.
     */
    private CompletableFuture<Stat> overwrite(BatonClient view, NodeSnapshot over, byte[] data) {
        if (!change.keepsContainer() || over.version() != 0 || over.bytes().length > 0) {
            return view.setDataAsync(path, data, over.version());
        }
        return view.transaction()
                .setData(path, data, 0)
                .create(ZnodePath.child(path, KEEP), new byte[0])
                .commitAsync()
                .thenApply(done -> done.stat(0))
                // An operator's ACL or quota may forbid creating the child. In that case write just the data, so that
                // the znode stays usable.
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof ServerErrorException refusal
                                && refusal.opIndex() == 1
                        ? view.setDataAsync(path, data, 0)
                        : CompletableFuture.failedFuture(error));
    }

    private void written(NodeSnapshot over, byte[] data, Stat stat) {
        NodeSnapshot after = NodeSnapshot.of(stat).withData(data);
        if (!over.exists() || stat.czxid() != 0) {
            succeedIfSameNode(over, after, stat.czxid());
            return;
        }
        // A result that was recovered after a lost reply has no czxid, so ask for it.
        onReply(
                Requests.retry(client, client.operationTimeout(), () -> client.existsAsync(path)),
                now -> succeedIfSameNode(over, after, now.map(Stat::czxid).orElse(0L)),
                this::fail);
    }

    private void succeedIfSameNode(NodeSnapshot over, NodeSnapshot after, long czxid) {
        if (over.exists() && czxid != over.czxid()) {
            failWithUnknownOutcome("another client deleted or recreated the znode during the update, and the write may"
                    + " have replaced the new znode's data");
        } else {
            succeed(after, true);
        }
    }

    private void succeed(NodeSnapshot after, boolean written) {
        end();
        result.complete(new Result(after, written));
    }

    /** Fails the update with this error, or with an unknown outcome if a write may have been applied. */
    @Override
    void fail(Throwable error) {
        if (writing) {
            failWithUnknownOutcome("the update timed out or was aborted while its write was pending");
        } else {
            end();
            result.completeExceptionally(error);
        }
    }

    private void failWithUnknownOutcome(String reason) {
        end();
        result.completeExceptionally(new OutcomeUnknownException(Failures.context(verb, path, client), reason));
    }
}

package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed mutual exclusion lock: of all clients that use the same path in an ensemble, only one can hold it at a
 * time. Keep the {@link LockHandle} that you acquire; see {@link FencedLock}.
 *
 * <p>The lock is fair: participants acquire it in the order in which their requests reached the ensemble. It is not
 * reentrant; for reentrancy, see {@link #asJavaLock()}. A mutex is thread-safe and does not need to be closed. One
 * instance supports any number of concurrent acquisitions.
 *
 * <p>A waiting acquisition handles failures as follows:
 *
 * <ul>
 *   <li><b>If the connection is lost</b>, it keeps waiting. After reconnecting, the client re-reads its znode and those
 *       ahead of it.
 *   <li><b>If the session expires</b>, or another client deletes the participant's znode, it continues with a new znode
 *       at the back of the queue.
 *   <li><b>If the reply to the create request is lost</b>, the client finds the znode by its unique name, so no
 *       orphaned znode is left behind.
 *   <li><b>If the timeout expires, the future is cancelled or the thread is interrupted</b>, the call gives up and the
 *       client removes the znode in the background, as after {@link LockHandle#release()}. On timeout, {@code acquire}
 *       first looks up the holder for its exception message, which takes two round trips of at most 250 ms each.
 *   <li><b>If the client is closed</b>, the call fails with {@link dev.baton.client.error.ClientClosedException}.
 *   <li><b>If the server rejects a request</b>, for example for lack of permission, the call fails with the
 *       corresponding exception.
 *   <li><b>If it finds a participant from another library that would ignore its znode</b>, the call fails with
 *       {@link dev.baton.recipes.LayoutMismatchException}.
 * </ul>
 *
 * <h2>Algorithm</h2>
 *
 * <ol>
 *   <li>Create an ephemeral sequential znode {@code _c_<uuid>-lock-<number>} under the lock's path, and list its
 *       siblings.
 *   <li>While any of them has a lower number, watch the nearest such znode, and wait until it is deleted.
 *   <li>Return the handle once the session lease lasts for at least one sixth of the session timeout. The fencing token
 *       is the zxid that created the znode.
 *   <li>To release the lock, delete the znode.
 * </ol>
 *
 * <p>These steps and their failure handling are in {@code dev.baton.recipes.internal.statemachine.ContentionMachine}.
 * {@code QueueLock} starts one for each acquisition, and {@code ContentionDriver} sends its requests.
 *
 * <p>The znode layout is that of Curator's {@code InterProcessMutex}, so Baton and Curator clients exclude each other.
 * The client creates the lock's path as a container, or as a persistent znode if the server does not support
 * containers. It deletes a path that it created a few seconds after the last use, so per-key locks leave nothing
 * behind. {@link LockOptions.Layout#KAZOO} shares the lock with kazoo clients instead, and keeps the path.
 */
public final class Mutex extends QueueLock {
    private Mutex(RecipeContext context, String path, LockOptions options) {
        super(context, path, options.layout().label(), AdmissionRule.MUTEX, options);
    }

    /**
     * Returns the mutex at a path. Sends no request.
     *
     * @param path any path except the root; it must be dedicated to this lock and have no other children
     */
    public static Mutex on(BatonClient client, String path) {
        return on(client, path, LockOptions.DEFAULT);
    }

    /** Returns the mutex at a path, with options. Sends no request. */
    public static Mutex on(BatonClient client, String path, LockOptions options) {
        return new Mutex(RecipeContext.of(client), Arguments.path(path), options);
    }

    /** Returns the holder followed by the waiting participants in order, as seen by the connected server. */
    public List<LockParticipant> participants() {
        return context.awaitRead("participants", path(), this::participantsAsync);
    }

    /** Asynchronous version of {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return context.call(() -> LockParticipants.list(context.client(), path()));
    }

    /**
     * Asks the holder to release the lock. See {@link LockHandle#revocationRequested()}. A Curator client receives the
     * request if it has made its lock revocable.
     *
     * @return the holder that received the request, or empty if there is none
     */
    public Optional<LockParticipant> requestRevocation() {
        return context.awaitWrite("requestRevocation", path(), this::requestRevocationAsync);
    }

    /** Asynchronous version of {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync() {
        return context.call(view -> LockParticipants.revokeFirst(view, path()));
    }
}

package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that one client at a time can hold, among all clients that use the same path of an ensemble. Keep the
 * {@link LockHandle} that you acquire, see {@link FencedLock}.
 *
 * <p>The lock is fair: participants hold it in the order in which they reached the ensemble. It is not reentrant, see
 * {@link #asJavaLock()}. A mutex is thread-safe and has nothing to close. One object can have any number of
 * acquisitions at a time.
 *
 * <p>While an acquisition waits, the following can happen:
 *
 * <ul>
 *   <li><b>The connection breaks:</b> the acquisition continues. After the reconnection the client reads its znode and
 *       the ones before it again.
 *   <li><b>The session is lost</b>, or another client deletes the participant's znode: the acquisition continues with a
 *       new znode. Its place is behind the participants that wait.
 *   <li><b>The creation of the znode has no reply:</b> the client finds the znode by its unique name. It leaves no
 *       znode behind.
 *   <li><b>The time is up, the future is cancelled, or the thread is interrupted:</b> the call ends at once. The client
 *       removes the znode in the background, as after {@link LockHandle#release()}.
 *   <li><b>The client is closed:</b> the call fails with {@link dev.baton.client.error.ClientClosedException}.
 *   <li><b>The server rejects a request</b>, for example because rights are missing: the call fails with the server's
 *       exception.
 * </ul>
 *
 * <p>An acquired lock has a session lease of at least a sixth of the session timeout.
 *
 * <p>The znodes are those of Curator's {@code InterProcessMutex}, so clients of both kinds exclude each other. Below
 * the lock's path each participant has an ephemeral znode {@code _c_<uuid>-lock-<number>}. The lowest number holds the
 * lock. The client creates the lock's path as a container, or as a persistent znode if the server has no containers.
 * {@link LockOptions.Layout#KAZOO} shares the lock with kazoo's clients instead.
 */
public final class Mutex extends QueueLock {
    private final BatonClient client;
    private final Callbacks callbacks;

    private Mutex(SessionMonitor monitor, String path, LockOptions options) {
        super(monitor, path, options.layout().label(), AdmissionRule.MUTEX, options);
        this.client = monitor.client();
        this.callbacks = monitor.callbacks();
    }

    /**
     * Returns the mutex at a path. Sends no request.
     *
     * @param path any path except the root; only for this lock, without other children
     */
    public static Mutex on(BatonClient client, String path) {
        return on(client, path, LockOptions.DEFAULT);
    }

    /** Returns the mutex at a path, with options. Sends no request. */
    public static Mutex on(BatonClient client, String path, LockOptions options) {
        return new Mutex(new SessionMonitor(client, Acquisition.checkedPath(path)), path, options);
    }

    /**
     * Returns a handle for a lock that another process held with this client's session, see
     * {@link BatonClient#detachSessionAsync()}. The new handle has the same znode and the same fencing token, and no
     * other client has held the lock in between. The old handle was lost with {@link LostReason#CLIENT_CLOSED} when the
     * other process detached the session.
     *
     * @param fencingToken the token of the old handle
     * @throws LockLostException if this session does not hold the lock with this token. A znode of the session that
     *     only waits for the lock is removed
     * @throws LockTimeoutException after the timeout of the client, or the last failure of the connection. The session
     *     can still hold the lock then: try again, or close the client
     */
    @CheckReturnValue
    public LockHandle resume(long fencingToken) throws InterruptedException {
        return RecipeUtils.await(client, () -> resumeAsync(fencingToken), LockHandle::release);
    }

    /** Returns a handle for a lock that another process held with this client's session, as {@link #resume}. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> resumeAsync(long fencingToken) {
        return callbacks.result(
                LockResumption.begin(this, client, fencingToken, client.operationTimeout()), LockHandle::release);
    }

    /** Returns the holder and then the waiting participants in their order, as the connected server knows them. */
    public List<LockParticipant> participants() throws InterruptedException {
        return RecipeUtils.await(client, this::participantsAsync);
    }

    /** Returns the holder and the waiting participants, as {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return callbacks.result(LockParticipants.list(client, path()));
    }

    /**
     * Asks the holder to release the lock, see {@link LockHandle#revocationRequested()}. A client of Curator receives
     * the request if it has made its lock revocable.
     *
     * @return the holder that received the request, or empty if there is none
     */
    public Optional<LockParticipant> requestRevocation() throws InterruptedException {
        return RecipeUtils.await(client, this::requestRevocationAsync);
    }

    /** Asks the holder to release the lock, as {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync() {
        return callbacks.unwrappedResult(LockParticipants.revokeFirst(client, path()));
    }
}

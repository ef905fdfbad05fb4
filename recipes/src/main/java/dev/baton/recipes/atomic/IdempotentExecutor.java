package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Runs a task once for each key among all clients, and returns the stored result to every caller. Thread-safe. It needs
 * no closing.
 *
 * <pre>{@code
 * IdempotentExecutor payments = IdempotentExecutor.on(client, "/payments");
 * Result receipt = payments.run("payment-17", Duration.ofSeconds(30), token -> pay(token));
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> the ensemble stores at most one result for a key, and every caller gets it. One client runs
 *       the task at a time, under a lock. If it fails or loses the lock, the next caller runs the task again. So the
 *       effects of the task must be protected by the fencing token, or repeatable.
 *   <li><b>The connection breaks</b> during the task: the task continues. The client stores the result if it reconnects
 *       within the timeout. Otherwise the call fails with {@link dev.baton.client.error.DeadlineExceededException}, and
 *       no result is stored.
 *   <li><b>The session is lost</b> during the task: the call fails with {@link ResultNotStoredException}. The ensemble
 *       checks the lock in the transaction that stores the result.
 *   <li><b>The reply is lost</b> when the client stores the result: the client looks for the result. If it has no time
 *       for that, the call fails with {@link OutcomeUnknownException}.
 *   <li><b>The task fails:</b> no result is stored. The next caller runs the task again.
 * </ul>
 *
 * <p>Znodes: {@code <path>/results/<key>} has the result as its data, {@code <path>/locks/<key>} is the lock. Results
 * stay until {@link #deleteResult}, or for their {@linkplain #withTimeToLive time to live}.
 */
public final class IdempotentExecutor {
    private static final Logger LOG = SafeLogger.of(IdempotentExecutor.class);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final CreateOptions resultOptions;

    /** A task that runs once for a key. */
    @FunctionalInterface
    public interface Task {
        /**
         * Runs the task. The client calls it on a separate daemon thread, which it may block.
         *
         * @param fencingToken the fencing token of the lock, which is larger than those of all earlier attempts for the
         *     key
         * @return the result to store
         */
        CompletableFuture<byte[]> run(long fencingToken) throws InterruptedException;
    }

    /**
     * The result for a key.
     *
     * @param value the result of the task
     * @param replayed whether another call has run the task
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Result(byte[] value, boolean replayed) {}

    private IdempotentExecutor(BatonClient client, Callbacks callbacks, String path, CreateOptions resultOptions) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = callbacks;
        this.path = RecipeUtils.path(path);
        this.resultOptions = resultOptions;
    }

    /** Returns an executor whose keys are below a path. Sends no request. */
    public static IdempotentExecutor on(BatonClient client, String path) {
        return new IdempotentExecutor(client, Callbacks.of(client), path, CreateOptions.DEFAULT);
    }

    /**
     * Returns this executor with a time to live for results. Apache ZooKeeper needs the setting
     * {@code zookeeper.extendedTypesEnabled=true} for this. Without it, results stay, and the client logs a warning.
     *
     * @param time the time for which the ensemble keeps a result, at least. Afterwards the task of the key can run
     *     again
     */
    public IdempotentExecutor withTimeToLive(Duration time) {
        return new IdempotentExecutor(
                client,
                callbacks,
                path,
                CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(RecipeUtils.positive(time)));
    }

    /**
     * Returns the stored result for a key, or runs the task and stores its result. The call fails with what the task
     * throws.
     *
     * @param key a name without slashes
     * @param timeout the longest wait for another client that runs the task, and for replies; it does not limit the
     *     task itself
     * @throws dev.baton.recipes.lock.LockTimeoutException if another client still runs the task after the timeout
     * @throws dev.baton.client.error.DeadlineExceededException if the ensemble did not reply in time
     * @throws ResultNotStoredException if this client lost the lock during the task
     */
    public Result run(String key, Duration timeout, Task task) throws InterruptedException {
        return RecipeUtils.await(client, () -> runAsync(key, timeout, task));
    }

    /** Does the same as {@link #run} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Result> runAsync(String key, Duration timeout, Task task) {
        String result = result(key);
        Mutex mutex = Mutex.on(client, ZnodePath.child(ZnodePath.child(path, "locks"), key));
        CompletableFuture<Result> answer = read(result, timeout)
                .thenCompose(stored -> stored.exists()
                        ? CompletableFuture.completedFuture(new Result(stored.bytes(), true))
                        : mutex.acquireAsync(timeout).thenCompose(lock -> underLock(result, lock, timeout, task)));
        return callbacks.unwrappedResult(answer);
    }

    private CompletableFuture<NodeSnapshot> read(String result, Duration timeout) {
        return RecipeUtils.retry(timeout, left -> NodeWatch.readAsync(client, result, left));
    }

    private CompletableFuture<Result> underLock(String result, LockHandle lock, Duration timeout, Task task) {
        CompletableFuture<Result> done = read(result, timeout)
                .thenCompose(stored -> stored.exists()
                        ? CompletableFuture.completedFuture(new Result(stored.bytes(), true))
                        : start(task, lock.fencingToken()).thenCompose(value -> store(result, lock, timeout, value)));
        return done.whenComplete((value, error) -> lock.release());
    }

    /** Starts the task on another thread, because it may wait for replies of this client. */
    private static CompletableFuture<byte[]> start(Task task, long token) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        RecipeTimer.background(() -> {
            try {
                RecipeUtils.forward(task.run(token), done);
            } catch (Throwable e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    private record Storing(
            String path, LockHandle lock, byte[] value, long deadlineNanos, CompletableFuture<Result> stored) {
        /** Returns the timeout for the next request. */
        Duration requestTimeout() {
            return RecipeUtils.requestLimit(deadlineNanos - System.nanoTime());
        }
    }

    private CompletableFuture<Result> store(String result, LockHandle lock, Duration timeout, byte[] value) {
        long deadlineNanos = System.nanoTime() + RecipeTimer.boundedNanos(timeout);
        Storing storing = new Storing(result, lock, value, deadlineNanos, new CompletableFuture<>());
        attempt(storing, resultOptions, 1);
        return storing.stored();
    }

    private void attempt(Storing storing, CreateOptions options, int number) {
        client.withTimeout(storing.requestTimeout())
                .transaction()
                .check(storing.lock().path())
                .create(storing.path(), storing.value(), options)
                .commitAsync()
                .whenComplete((done, error) -> {
                    if (error == null) {
                        storing.stored().complete(new Result(storing.value(), false));
                    } else if (error instanceof NoNodeException missing && missing.opIndex() == 0) {
                        storing.stored().completeExceptionally(new ResultNotStoredException(context(storing), error));
                    } else if (error instanceof NoNodeException) {
                        client.withTimeout(storing.requestTimeout())
                                .createAsync(
                                        ZnodePath.parent(storing.path()),
                                        null,
                                        CreateOptions.of(CreateMode.CONTAINER).withParents())
                                .whenComplete((made, ignored) -> again(storing, options, number, error));
                    } else if (error instanceof NodeExistsException || isUnknown(error)) {
                        lookUp(storing, options, number, error);
                    } else if (error instanceof UnimplementedException && options.ttl() != null) {
                        LOG.warn(
                                "the server does not support TTL nodes; results stay until you delete them path={}",
                                path,
                                error);
                        attempt(storing, CreateOptions.DEFAULT, number);
                    } else {
                        again(storing, options, number, error);
                    }
                });
    }

    private static boolean isUnknown(Throwable error) {
        return error instanceof BatonException known && known.applied() == Applied.UNKNOWN;
    }

    private ErrorContext context(Storing storing) {
        return RecipeUtils.context("run once", storing.path(), client);
    }

    private void again(Storing storing, CreateOptions options, int number, Throwable error) {
        long pause = number == 1 ? 0 : RecipeTimer.pauseNanos(number);
        boolean conflict = error instanceof NoNodeException || error instanceof NodeExistsException;
        boolean worthwhile = conflict || (error instanceof BatonException known && known.retryable());
        if (!worthwhile || storing.deadlineNanos() - System.nanoTime() - pause <= 0) {
            storing.stored()
                    .completeExceptionally(conflict ? RecipeUtils.deadlineExceeded(context(storing), client) : error);
            return;
        }
        var unused = RecipeTimer.afterNanos(pause, () -> attempt(storing, options, number + 1));
    }

    /** Looks for a result: of this call, whose reply was lost, or of another one. */
    private void lookUp(Storing storing, CreateOptions options, int number, Throwable cause) {
        read(storing.path(), storing.requestTimeout()).whenComplete((snapshot, error) -> {
            if (error != null) {
                storing.stored()
                        .completeExceptionally(new OutcomeUnknownException(
                                context(storing), "there was no time to look for the result"));
            } else if (snapshot.exists()) {
                storing.stored().complete(new Result(snapshot.bytes(), !snapshot.holds(storing.value())));
            } else {
                again(storing, options, number, cause);
            }
        });
    }

    /**
     * Deletes the result of a key, so that its task can run again.
     *
     * @return whether there was a result
     */
    public boolean deleteResult(String key) throws InterruptedException {
        return RecipeUtils.await(client, () -> deleteResultAsync(key));
    }

    /** Does the same as {@link #deleteResult} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> deleteResultAsync(String key) {
        return callbacks.unwrappedResult(client.deleteAsync(result(key)).handle((done, error) -> {
            if (error == null) {
                return true;
            }
            RecipeUtils.ignoring(NoNodeException.class, error);
            return false;
        }));
    }

    /** Returns the stored result for a key, or nothing if there is none. */
    public Optional<byte[]> getResult(String key) throws InterruptedException {
        return RecipeUtils.await(client, () -> getResultAsync(key));
    }

    /** Does the same as {@link #getResult} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<byte[]>> getResultAsync(String key) {
        return callbacks.unwrappedResult(
                NodeWatch.readAsync(client, result(key)).thenApply(IdempotentExecutor::stored));
    }

    private static Optional<byte[]> stored(NodeSnapshot snapshot) {
        return snapshot.exists() ? Optional.of(snapshot.bytes()) : Optional.empty();
    }

    private String result(String key) {
        return ZnodePath.child(ZnodePath.child(path, "results"), RecipeUtils.name("key", key));
    }

    @Override
    public String toString() {
        return "IdempotentExecutor[" + path + "]";
    }
}

package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Incubating;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeCleaner;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a task once per idempotency key across all clients, and returns the stored result to every caller. It is
 * thread-safe and does not need to be closed.
 *
 * <pre>{@code
 * IdempotentExecutor payments = IdempotentExecutor.on(client, "/payments");
 * Result receipt = payments.run("payment-17", Duration.ofSeconds(30), token -> pay(token));
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> the ensemble stores at most one result per key, and every caller gets that result. The task
 *       runs under a lock, on one client at a time. If that client fails or loses the lock, the next caller runs the
 *       task again, so the task's side effects must be either protected by the fencing token or safe to repeat.
 *   <li><b>If the connection is lost</b> during the task, the task keeps running. The client stores the result if it
 *       reconnects within the timeout. Otherwise the call fails with
 *       {@link dev.baton.client.error.DeadlineExceededException}, and no result is stored.
 *   <li><b>If the session expires</b> during the task, the call fails with {@link ResultNotStoredException}, because
 *       the transaction that stores the result also checks the lock.
 *   <li><b>If the reply is lost</b> when storing the result, the client checks whether it was stored. If there is no
 *       time left for that, the call fails with {@link OutcomeUnknownException}.
 *   <li><b>If the task fails</b>, no result is stored, and the next caller runs the task again.
 *   <li><b>If the caller is interrupted or cancels the future, or the client is closed</b>, a task that has not started
 *       never starts, and a thread inside {@link Task#run} is interrupted. The task's future is not cancelled: as long
 *       as the client is open, it holds the lock until that future completes, and stores its result. Closing the client
 *       waits for this, up to the close timeout.
 * </ul>
 *
 * <p>The result is stored in {@code <path>/results/<key>}, and the lock is {@code <path>/locks/<key>}. Results are kept
 * until {@link #deleteResult} is called or their {@linkplain #withTimeToLive time to live} expires.
 */
@Incubating
public final class IdempotentExecutor {
    private static final Logger LOG = SafeLogger.of(IdempotentExecutor.class);

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final CreateOptions resultOptions;

    /**
     * Tracks the warnings that have been logged. Shared by all executors of a client, because applications may create
     * one executor per call.
     */
    private static final class Warnings {
        boolean ofMissingTtl;
    }

    /** A task that runs once for a key. */
    @FunctionalInterface
    @Incubating
    public interface Task {
        /**
         * Runs the task. It is called on a separate daemon thread and may block.
         *
         * @param fencingToken the lock's fencing token, which is larger than those of all earlier attempts for the key
         * @return the result to store
         */
        CompletableFuture<byte[]> run(long fencingToken) throws InterruptedException;
    }

    /**
     * The result for a key.
     *
     * @param value the result of the task
     * @param replayed whether the result was produced by another call
     */
    @SuppressWarnings("ArrayRecordComponent")
    @Incubating
    public record Result(byte[] value, boolean replayed) {}

    private IdempotentExecutor(RecipeContext context, String path, CreateOptions resultOptions) {
        this.context = context;
        this.client = context.client();
        this.path = Arguments.path(path);
        this.resultOptions = resultOptions;
    }

    /** Returns an executor that stores its keys under a path. Sends no request. */
    public static IdempotentExecutor on(BatonClient client, String path) {
        return new IdempotentExecutor(RecipeContext.of(client), path, CreateOptions.DEFAULT);
    }

    /**
     * Returns a copy of this executor whose results expire. Apache ZooKeeper requires
     * {@code zookeeper.extendedTypesEnabled=true} for this. Without it, the client logs a warning and deletes its
     * results itself, tracking up to 65,536 at a time; results that have not expired when the client is closed then
     * remain.
     *
     * @param time the minimum time for which the ensemble keeps a result. Afterwards, the task for that key can run
     *     again
     */
    public IdempotentExecutor withTimeToLive(Duration time) {
        return new IdempotentExecutor(
                context,
                path,
                CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(Arguments.positive("timeToLive", time)));
    }

    /**
     * Returns the stored result for a key, or runs the task and stores its result. If the task throws an exception, the
     * call fails with it.
     *
     * @param key a name without slashes
     * @param timeout the maximum time to wait for another client that is running the task, and for replies; it does not
     *     limit the task itself
     * @throws dev.baton.recipes.lock.LockTimeoutException if another client is still running the task when the timeout
     *     expires
     * @throws dev.baton.client.error.DeadlineExceededException if the ensemble did not reply in time
     * @throws ResultNotStoredException if this client lost the lock during the task
     */
    public Result run(String key, Duration timeout, Task task) throws InterruptedException {
        return context.await(() -> runAsync(key, timeout, task));
    }

    /** Asynchronous version of {@link #run}. */
    @CheckReturnValue
    public CompletableFuture<Result> runAsync(String key, Duration timeout, Task task) {
        Objects.requireNonNull(task, "task");
        String result = result(key);
        Mutex mutex = Mutex.on(client, ZnodePath.child(ZnodePath.child(path, "locks"), key));
        Arguments.positive(timeout);
        return context.call(() -> runOnce(result, mutex, timeout, task));
    }

    private CompletableFuture<Result> runOnce(String result, Mutex mutex, Duration timeout, Task task) {
        CompletableFuture<Result> answer = new CompletableFuture<>();
        Futures.forward(
                read(result, timeout)
                        .thenCompose(stored -> stored.exists()
                                ? CompletableFuture.completedFuture(new Result(stored.bytes(), true))
                                : acquire(mutex, timeout, answer)
                                        .thenCompose(lock -> underLock(result, lock, timeout, task, answer))),
                answer);
        return answer;
    }

    /** Acquires the lock, giving up as soon as the caller stops waiting for the result. */
    private static CompletableFuture<LockHandle> acquire(Mutex mutex, Duration timeout, CompletableFuture<?> answer) {
        if (answer.isDone()) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<LockHandle> lock = mutex.acquireAsync(timeout);
        answer.whenComplete((value, error) -> lock.cancel(false));
        return lock;
    }

    private CompletableFuture<NodeSnapshot> read(String result, Duration timeout) {
        return Requests.retry(
                client, Waits.allowingReplies(client, timeout), left -> NodeWatch.readAsync(client, result, left));
    }

    private CompletableFuture<Result> underLock(
            String result, LockHandle lock, Duration timeout, Task task, CompletableFuture<Result> answer) {
        lock.lost().thenAccept(reason -> {
            if (reason == LostReason.CLIENT_CLOSED) {
                answer.completeExceptionally(
                        new ClientClosedException(Failures.context("run once", result, client), Applied.UNKNOWN));
            }
        });
        // Even if the caller has given up, hold the lock until the task has finished and its result is stored.
        // Otherwise another client would run the task concurrently, or repeat its side effects.
        CompletableFuture<Result> done = read(result, timeout)
                .thenCompose(stored -> stored.exists()
                        ? CompletableFuture.completedFuture(new Result(stored.bytes(), true))
                        : execute(task, lock.fencingToken(), answer)
                                .thenCompose(value -> store(result, lock, timeout, value, answer)));
        context.delayCloseUntil(done.handle((value, error) -> null));
        return done.whenComplete((value, error) -> lock.release());
    }

    /** Runs a task on a worker thread. Once nobody is waiting for the result, the task is skipped or interrupted. */
    private CompletableFuture<byte[]> execute(Task task, long token, CompletableFuture<?> answer) {
        return context.offload(
                        () -> Objects.requireNonNull(task.run(token), "the task returned null instead of a future"),
                        answer)
                // Hop back to the event loop, because the task's future may complete on any thread.
                .thenCompose(result -> result.whenCompleteAsync((value, error) -> {}, context::execute));
    }

    /**
     * The state of an attempt to store a task's result.
     *
     * @param mayBeStored whether an earlier write may have been applied, or may still be applied
     */
    private record Storing(
            String path,
            LockHandle lock,
            byte[] value,
            long deadlineNanos,
            CompletableFuture<Result> stored,
            boolean mayBeStored) {
        Storing afterLostReply() {
            return new Storing(path, lock, value, deadlineNanos, stored, true);
        }

        /** Returns the timeout for the next request. */
        Duration requestTimeout() {
            return Requests.requestLimit(deadlineNanos - System.nanoTime());
        }
    }

    private CompletableFuture<Result> store(
            String result, LockHandle lock, Duration timeout, byte[] value, CompletableFuture<?> answer) {
        long deadlineNanos = System.nanoTime() + RecipeContext.nanos(Waits.allowingReplies(client, timeout));
        Storing storing = new Storing(result, lock, value, deadlineNanos, new CompletableFuture<>(), false);
        attempt(storing, resultOptions, 1);
        return storing.stored().whenComplete((stored, error) -> {
            if (error != null && answer.isDone()) {
                LOG.warn(
                        "cannot store the result of an abandoned call, so its task may run again path={} reason={}",
                        result,
                        error.toString());
            }
        });
    }

    private void attempt(Storing storing, CreateOptions options, int number) {
        client.withTimeout(storing.requestTimeout())
                .transaction()
                .check(storing.lock().path())
                .create(storing.path(), storing.value(), options)
                .commitAsync()
                .whenComplete((done, error) -> {
                    if (error == null) {
                        deleteOnExpiry(storing.path(), done.created(1).stat(), options);
                        storing.stored().complete(new Result(storing.value(), false));
                    } else if (error instanceof NoNodeException missing && missing.opIndex() == 0) {
                        Runnable notStored = () -> storing.stored()
                                .completeExceptionally(new ResultNotStoredException(context(storing), error));
                        if (storing.mayBeStored()) {
                            // An earlier attempt to store the result may have been applied since the last lookup, so
                            // look for the result once more. No attempt can succeed from now on, because the lock is
                            // gone.
                            lookUp(storing, notStored);
                        } else {
                            notStored.run();
                        }
                    } else if (error instanceof NoNodeException) {
                        Requests.ensureContainer(
                                        client.withTimeout(storing.requestTimeout()), ZnodePath.parent(storing.path()))
                                .whenComplete(
                                        (made, failure) -> again(storing, options, number, refusalOr(failure, error)));
                    } else if (error instanceof NodeExistsException) {
                        lookUp(storing, () -> again(storing, options, number, error));
                    } else if (Failures.isOutcomeUnknown(error)) {
                        lookUp(storing, () -> again(storing.afterLostReply(), options, number, error));
                    } else if (error instanceof UnimplementedException && options.ttl() != null) {
                        warnOfMissingTtl(error);
                        attempt(storing, CreateOptions.DEFAULT, number);
                    } else {
                        again(storing, options, number, error);
                    }
                });
    }

    /**
     * Chooses the error to report after an attempt to create the parent znode: the error of that attempt if it is
     * permanent, and the original error otherwise.
     */
    private static Throwable refusalOr(@Nullable Throwable parentFailure, Throwable otherwise) {
        Throwable cause = parentFailure == null ? otherwise : CallbackFuture.unwrapped(parentFailure);
        return Failures.failureOf(cause) == NodeFailure.REFUSED ? cause : otherwise;
    }

    private void warnOfMissingTtl(Throwable error) {
        Warnings warned = context.shared(Warnings.class, Warnings::new);
        if (!warned.ofMissingTtl) {
            warned.ofMissingTtl = true;
            LOG.warn(
                    "the server does not support TTL nodes; results that have not expired when this client is closed"
                            + " will remain until you delete them. This is logged only once path={}",
                    path,
                    error);
        }
    }

    /**
     * Schedules the deletion of a result that should expire but was stored without a TTL, because the server does not
     * support TTL znodes.
     */
    private void deleteOnExpiry(String result, Stat stat, CreateOptions used) {
        Duration ttl = resultOptions.ttl();
        if (ttl != null && used.ttl() == null) {
            NodeCleaner.of(context)
                    .deleteLater(
                            context.serverPath(result), NodeCleaner.Fingerprint.of(stat), RecipeContext.nanos(ttl));
        }
    }

    private ErrorContext context(Storing storing) {
        return Failures.context("run once", storing.path(), client);
    }

    private void again(Storing storing, CreateOptions options, int number, Throwable error) {
        long pause = number == 1 ? 0 : Requests.backoffNanos(number);
        boolean conflict = error instanceof NoNodeException || error instanceof NodeExistsException;
        boolean worthwhile = conflict || (error instanceof BatonException known && known.retryable());
        if (!worthwhile || storing.deadlineNanos() - System.nanoTime() - pause <= 0) {
            Throwable last = conflict ? Failures.deadlineExceeded(context(storing), client) : error;
            storing.stored().completeExceptionally(storing.mayBeStored() ? Failures.afterUnknownWrite(last) : last);
            return;
        }
        context.scheduleNanos(pause, () -> attempt(storing, options, number + 1));
    }

    /** Looks for a stored result, either from this call (whose reply was lost) or from another. */
    private void lookUp(Storing storing, Runnable ifAbsent) {
        read(storing.path(), storing.requestTimeout()).whenComplete((snapshot, error) -> {
            if (error != null) {
                storing.stored()
                        .completeExceptionally(new OutcomeUnknownException(
                                context(storing), "could not check whether the result was stored"));
            } else if (snapshot.exists()) {
                storing.stored().complete(new Result(snapshot.bytes(), !snapshot.holds(storing.value())));
            } else {
                ifAbsent.run();
            }
        });
    }

    /**
     * Deletes the result of a key, so that its task can run again.
     *
     * @return whether there was a result
     */
    public boolean deleteResult(String key) {
        return context.awaitWrite("deleteResult", path, () -> deleteResultAsync(key));
    }

    /** Asynchronous version of {@link #deleteResult}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> deleteResultAsync(String key) {
        String result = result(key);
        return context.call(view -> view.deleteAsync(result).handle((done, error) -> {
            if (error == null) {
                return true;
            }
            Failures.ignoring(NoNodeException.class, error);
            return false;
        }));
    }

    /** Returns the stored result for a key, or empty if there is none. */
    public Optional<byte[]> getResult(String key) {
        return context.awaitRead("getResult", path, () -> getResultAsync(key));
    }

    /** Asynchronous version of {@link #getResult}. */
    @CheckReturnValue
    public CompletableFuture<Optional<byte[]>> getResultAsync(String key) {
        String result = result(key);
        return context.call(
                () -> NodeWatch.readEvenIfReadOnlyAsync(client, result).thenApply(IdempotentExecutor::stored));
    }

    private static Optional<byte[]> stored(NodeSnapshot snapshot) {
        return snapshot.exists() ? Optional.of(snapshot.bytes()) : Optional.empty();
    }

    private String result(String key) {
        return ZnodePath.child(ZnodePath.child(path, "results"), Arguments.name("key", key));
    }

    @Override
    public String toString() {
        return "IdempotentExecutor[" + path + "]";
    }
}

package dev.baton.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.wire.path.ZnodePath;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A position in the history of the ensemble. One process sends it to another, in a header for example. A read with
 * {@link #readAtLeast} there returns data that is at least as new as what the first process has seen.
 *
 * @param zxid the last transaction that the process has seen
 */
public record ConsistencyToken(long zxid) {
    private static final String PREFIX = "baton1-";

    /** Returns the position that a client has seen by its writes and reads. */
    public static ConsistencyToken of(BatonClient client) {
        return new ConsistencyToken(client.lastZxid());
    }

    /**
     * Parses the text that {@link #toString()} returns.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static ConsistencyToken parse(String text) {
        try {
            if (text.startsWith(PREFIX)) {
                return new ConsistencyToken(Long.parseUnsignedLong(text.substring(PREFIX.length()), 16));
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a consistency token", e);
        }
        throw new IllegalArgumentException("'" + text + "' is not a consistency token; it begins with " + PREFIX);
    }

    /** Returns the later of two positions. */
    public ConsistencyToken max(ConsistencyToken other) {
        return zxid >= other.zxid ? this : other;
    }

    /**
     * Reads data that is at least as new as this token. If the client has not seen the token's transaction yet, it
     * sends a {@code sync} together with the request.
     *
     * @param read one asynchronous request of this client, for example {@code () -> client.getDataAsync("/x")}
     */
    public <T> T readAtLeast(BatonClient client, Supplier<CompletableFuture<T>> read) throws InterruptedException {
        client.refuseOnCallbackThread();
        return await(client, readAtLeastAsync(client, read));
    }

    /** Reads data that is at least as new as this token, as {@link #readAtLeast} does, without waiting. */
    @CheckReturnValue
    public <T> CompletableFuture<T> readAtLeastAsync(BatonClient client, Supplier<CompletableFuture<T>> read) {
        return client.lastZxid() >= zxid ? read.get() : behindSync(client, read);
    }

    /**
     * Reads data that is at least as new as all transactions committed before this call. The client sends a
     * {@code sync} together with the request.
     *
     * <p>Baton's servers confirm the {@code sync} with a quorum. On servers of Apache ZooKeeper the result can be older
     * while the leader changes.
     *
     * @param read one asynchronous request of this client, for example {@code () -> client.getDataAsync("/x")}
     */
    public static <T> T readLinearizable(BatonClient client, Supplier<CompletableFuture<T>> read)
            throws InterruptedException {
        client.refuseOnCallbackThread();
        return await(client, readLinearizableAsync(client, read));
    }

    /**
     * Waits for the result, at most for the operation timeout. The caller's request needs the callback thread, which a
     * callback of the user can block.
     */
    private static <T> T await(BatonClient client, CompletableFuture<T> answer) throws InterruptedException {
        try {
            answer.get(client.operationTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            // the call below throws it
        } catch (TimeoutException e) {
            throw new DeadlineExceededException(
                    new ErrorContext("read", null, client.lastZxid()),
                    Applied.NO,
                    true,
                    "no reply, or a callback blocks the callback thread of " + client);
        }
        return client.await(answer);
    }

    /** Reads the newest data, as {@link #readLinearizable} does, without waiting. */
    @CheckReturnValue
    public static <T> CompletableFuture<T> readLinearizableAsync(
            BatonClient client, Supplier<CompletableFuture<T>> read) {
        return behindSync(client, read);
    }

    private static <T> CompletableFuture<T> behindSync(BatonClient client, Supplier<CompletableFuture<T>> read) {
        CompletableFuture<Void> synced = client.syncAsync(ZnodePath.ROOT);
        // The requests of a session take effect in order, so the client sends the read without waiting for the sync. If
        // the client repeats the read on another connection, the result is still new enough: a server that has seen
        // less than the session rejects the client. In another session, however, the earlier sync does not count.
        CompletableFuture<T> answer = read.get();
        CompletableFuture<T> result = new CompletableFuture<>();
        long session = client.sessionId();
        answer.whenComplete((value, error) -> synced.whenComplete((done, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (error != null) {
                result.completeExceptionally(error);
            } else if (client.sessionId() == session || session == 0) {
                result.complete(value);
            } else {
                behindSync(client, read).whenComplete((again, late) -> {
                    if (late == null) {
                        result.complete(again);
                    } else {
                        result.completeExceptionally(late);
                    }
                });
            }
        }));
        return result;
    }

    /** Returns the token as text, for headers. */
    @Override
    public String toString() {
        return PREFIX + Long.toHexString(zxid);
    }
}

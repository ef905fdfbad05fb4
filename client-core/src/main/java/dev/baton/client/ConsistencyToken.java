package dev.baton.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.session.QuorumCheck;
import dev.baton.wire.op.Sync;
import dev.baton.wire.path.ZnodePath;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A position in the ensemble's history, for read-your-writes consistency across processes. One process passes the token
 * to another, for example in a header. The receiver then calls {@link #readAtLeast} to read data that is at least as
 * recent as what the sender had seen.
 *
 * @param zxid the last transaction that the process has seen
 */
public record ConsistencyToken(long zxid) {
    private static final String PREFIX = "baton1-";

    /** Returns the latest position that a client has seen through its reads and writes. */
    public static ConsistencyToken of(BatonClient client) {
        return new ConsistencyToken(client.lastZxid());
    }

    /**
     * Parses the text returned by {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static ConsistencyToken parse(String text) {
        try {
            if (text.startsWith(PREFIX)) {
                return new ConsistencyToken(Long.parseUnsignedLong(text.substring(PREFIX.length()), 16));
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a consistency token; expected the result of toString()", e);
        }
        throw new IllegalArgumentException("'" + text + "' is not a consistency token; it must begin with " + PREFIX);
    }

    /**
     * Reads data that is at least as recent as this token. If the client has not yet seen the token's transaction, it
     * sends a {@code sync} ahead of the read. If the server is still behind after that, as a deposed Apache ZooKeeper
     * leader can be, the client reads once a quorum has answered.
     *
     * @param read makes one blocking request with {@code client}, for example {@code () -> client.getData("/x")}
     */
    public <T> T readAtLeast(BatonClient client, Supplier<T> read) {
        return client.lastZxid() >= zxid ? read.get() : afterSync(client, read, zxid);
    }

    /** Asynchronous version of {@link #readAtLeast}, for a read such as {@code () -> client.getDataAsync("/x")}. */
    @CheckReturnValue
    public <T> CompletableFuture<T> readAtLeastAsync(BatonClient client, Supplier<CompletableFuture<T>> read) {
        Objects.requireNonNull(read, "read");
        return client.lastZxid() >= zxid ? read.get() : behindSync(client, read, zxid, false);
    }

    /**
     * Reads data that reflects all transactions committed before this call, by sending a {@code sync} ahead of the
     * read.
     *
     * <p>Baton servers confirm the {@code sync} with a quorum. Apache ZooKeeper servers can return stale data during a
     * leader change.
     *
     * @param read makes one blocking request with {@code client}, for example {@code () -> client.getData("/x")}
     */
    public static <T> T readLinearizable(BatonClient client, Supplier<T> read) {
        return afterSync(client, read, 0);
    }

    /** Blocking version of {@link #behindSync}. */
    private static <T> T afterSync(BatonClient client, Supplier<T> read, long atLeast) {
        while (true) {
            long session = client.sessionId();
            if (!client.read("sync", ZnodePath.ROOT, view -> sync(view, atLeast, /* quorum= */ false))) {
                client.read("sync", ZnodePath.ROOT, view -> sync(view, atLeast, /* quorum= */ true));
            }
            T result = read.get();
            if (client.sessionId() == session || session == 0) {
                return result;
            }
        }
    }

    /** Asynchronous version of {@link #readLinearizable}. */
    @CheckReturnValue
    public static <T> CompletableFuture<T> readLinearizableAsync(
            BatonClient client, Supplier<CompletableFuture<T>> read) {
        return behindSync(client, read, 0, false);
    }

    /**
     * Sends a sync followed by the read, and repeats both if the server was still behind or the session has changed.
     *
     * @param atLeast the zxid that the server must have reached after a plain sync
     * @param quorum whether to send a no-op write, which needs a quorum, instead of a plain sync. The read is then
     *     accepted even if the server has not reached {@code atLeast}, since no newer data exists; the token may have
     *     come from another ensemble
     */
    private static <T> CompletableFuture<T> behindSync(
            BatonClient client, Supplier<CompletableFuture<T>> read, long atLeast, boolean quorum) {
        CompletableFuture<Boolean> synced = sync(client, atLeast, quorum);
        // A session's requests take effect in order, so the read can be sent without waiting for the sync. If the
        // client retries the read on another connection, the result is still recent enough, because a server that is
        // behind the session refuses the connection. The sync does not carry over to a new session, however.
        CompletableFuture<T> answer = read.get();
        CompletableFuture<T> result = new CompletableFuture<>();
        long session = client.sessionId();
        answer.whenComplete((value, error) -> synced.whenComplete((caughtUp, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (caughtUp && error != null) {
                result.completeExceptionally(error);
            } else if (caughtUp && (client.sessionId() == session || session == 0)) {
                result.complete(value);
            } else {
                behindSync(client, read, atLeast, quorum || !caughtUp).whenComplete((again, late) -> {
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

    /** Sends a sync, and returns whether the server has caught up. */
    private static CompletableFuture<Boolean> sync(BatonClient client, long atLeast, boolean quorum) {
        return quorum
                ? client.requests.call(ZnodePath.ROOT, at -> QuorumCheck.REQUEST, (body, seen) -> true)
                : client.requests.call(ZnodePath.ROOT, Sync.Request::new, (body, seen) -> seen >= atLeast);
    }

    /** Returns the token as text, suitable for a header. */
    @Override
    public String toString() {
        return PREFIX + Long.toHexString(zxid);
    }
}

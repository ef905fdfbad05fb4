package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * This process's membership in a {@link ProcessGroup}, which lasts until it is closed. Thread-safe.
 *
 * <ul>
 *   <li><b>If the connection is lost</b>, the process remains a member as long as the session is alive.
 *       {@link #isPresent()} returns false until the client reconnects.
 *   <li><b>If the session expires, or another client deletes the znode</b>, the process rejoins with its latest data
 *       and a larger fencing token.
 *   <li><b>If another member has the same id</b>, the process waits until that member has left. A client cannot tell
 *       two of its own members apart, so they must have different ids.
 *   <li><b>If the server rejects the znode</b>, the client retries with increasing backoff. If the server rejects new
 *       data, the old data is kept.
 *   <li><b>On close</b>, the client deletes the znode, even if it is disconnected at the time.
 *   <li><b>If the outcome of a request is unknown</b>, the client reads the znode's owner to find out.
 * </ul>
 */
public final class GroupMembership implements AutoCloseable {
    private final BatonClient client;
    private final String path;
    private final String id;
    private final PersistentNode node;

    GroupMembership(BatonClient client, String group, String id, byte[] data) {
        this.client = client;
        this.path = ZnodePath.child(group, id);
        this.id = id;
        this.node = PersistentNode.on(client, path, data).start();
    }

    /** Returns the id of this member. */
    public String id() {
        return id;
    }

    /**
     * Returns a future that completes when the member first becomes visible to other clients, or fails if the server
     * rejects it or the client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> joined() {
        return node.created();
    }

    /**
     * Waits for {@link #joined()} to complete. Returns whether it did so before the timeout; if not, the client keeps
     * trying.
     */
    public boolean awaitJoined(Duration timeout) throws InterruptedException {
        return node.awaitCreated(timeout);
    }

    /** Returns whether the znode existed when the client last read it, and belongs to the current session. */
    public boolean isPresent() {
        return node.isPresent();
    }

    /** Returns the zxid that created the znode, or 0 before it is first created. */
    public long fencingToken() {
        return node.fencingToken();
    }

    /**
     * Changes the member's data. Waits until other clients can see it, up to the client's operation timeout.
     *
     * @throws dev.baton.client.error.DeadlineExceededException if the timeout expires; the client still writes the data
     * @throws dev.baton.client.error.BatonException if the server rejects the data, in which case the old data is kept
     */
    public void setData(byte[] data) {
        Waits.awaitStored(client, "setData", path, () -> setDataAsync(data));
    }

    /** Asynchronous version of {@link #setData}. The future waits indefinitely for a connection. */
    @CheckReturnValue
    public CompletableFuture<Void> setDataAsync(byte[] data) {
        return node.setDataAsync(data);
    }

    /** Leaves the group. The future completes when the znode is deleted or is certain to disappear with its session. */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        return node.closeAsync();
    }

    /** Leaves the group like {@link #closeAsync()}, without waiting for the znode to be deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "GroupMembership[" + id + (isPresent() ? ", present" : ", not present") + "]";
    }
}

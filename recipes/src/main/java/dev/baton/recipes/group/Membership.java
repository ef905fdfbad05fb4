package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The membership of this process in a {@link ProcessGroup}, until it is closed. Thread-safe.
 *
 * <ul>
 *   <li><b>The connection breaks:</b> the process stays a member while the session lives. {@link #isPresent()} returns
 *       false until the reconnection.
 *   <li><b>The session is lost, or another client deletes the znode:</b> the process joins again. It has the last data
 *       and a larger fencing token.
 *   <li><b>Another member has the same id:</b> the process waits until that member has left.
 *   <li><b>The server refuses the znode:</b> the client tries again, with growing pauses. If the server refuses new
 *       data, the old data stay.
 *   <li><b>Close:</b> the client deletes the znode even if the connection is down at first.
 *   <li><b>A request has an unknown outcome:</b> the client reads the owner of the znode to find out.
 * </ul>
 */
public final class Membership implements AutoCloseable {
    private final BatonClient client;
    private final String path;
    private final String id;
    private final PersistentNode node;

    Membership(BatonClient client, String group, String id, byte[] data) {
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
     * Completes when other clients can see the member for the first time. Fails if the server refuses it, or the client
     * is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> joined() {
        return node.created();
    }

    /** Waits for {@link #joined()}. Returns whether that happened in time; if not, the client still tries. */
    public boolean awaitJoined(Duration timeout) throws InterruptedException {
        return node.awaitCreated(timeout);
    }

    /** Returns whether the znode existed when the client last read it, and belongs to the current session. */
    public boolean isPresent() {
        return node.isPresent();
    }

    /** Returns the zxid that created the znode, 0 before the first. */
    public long fencingToken() {
        return node.fencingToken();
    }

    /**
     * Changes the data. Waits until other clients can see them, but not longer than the client's operation timeout.
     *
     * @throws dev.baton.client.error.DeadlineExceededException if the time is up; the client still writes the data
     * @throws dev.baton.client.error.BatonException if the server refuses the data; the old data then stay
     */
    public void setData(byte[] data) throws InterruptedException {
        RecipeUtils.awaitChange(client, () -> setDataAsync(data), RecipeUtils.context("setData", path, client));
    }

    /** Does the same as {@link #setData} and returns a future, which waits for the connection without a limit. */
    @CheckReturnValue
    public CompletableFuture<Void> setDataAsync(byte[] data) {
        return node.setDataAsync(data);
    }

    /** Leaves the group. Completes when the znode is deleted, or will certainly end with its session. */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        return node.closeAsync();
    }

    /** Leaves the group, as {@link #closeAsync()}, and does not wait until the znode is deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "Membership[" + id + (isPresent() ? ", present" : ", not present") + "]";
    }
}

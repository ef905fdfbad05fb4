package dev.baton.recipes.node;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.TtlNode;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An ephemeral znode that the client keeps in existence, even across sessions, until you close this object.
 * Thread-safe.
 *
 * <pre>{@code
 * PersistentNode address = PersistentNode.on(client, "/gateways/eu-1", bytes).start();
 * address.awaitCreated(Duration.ofSeconds(10));
 * }</pre>
 *
 * <ul>
 *   <li><b>If the connection is lost</b>, the znode exists as long as the session is alive. {@link #isPresent()}
 *       returns false in the meantime.
 *   <li><b>If the session expires, or another client deletes the znode</b>, the client recreates it with the latest
 *       data and a new fencing token. A znode left from its previous session is replaced in a single transaction, so
 *       other clients see no gap.
 *   <li><b>If another session owns a znode at this path</b>, the client waits until it is deleted. This does not affect
 *       sequential znodes, whose names are unique. It also waits for an earlier {@code PersistentNode} of the same
 *       client and path to be closed.
 *   <li><b>If another client overwrites the data</b>, the client restores its own.
 *   <li><b>If the server rejects the znode</b>, the client retries with increasing backoff. If the server only rejects
 *       new data, the znode keeps the old data.
 *   <li><b>On close</b>, the client deletes the znode, even if it is disconnected at the time or the creation is still
 *       in progress.
 *   <li><b>If a reply is lost</b>, the client checks who owns the znode.
 * </ul>
 */
public final class PersistentNode implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(PersistentNode.class);

    private final RecipeContext context;
    private final BatonClient client;
    private final MaintainedNode node;
    private final Listeners<Consumer<PersistentNodeListener>> listeners = new Listeners<>();
    private final EventFutures<Void> creationFutures = new EventFutures<>(this::observeCreation);

    private boolean reportedPresent;
    private long reportedToken;
    private boolean ended;
    private volatile boolean closed;

    private PersistentNode(BatonClient client, String path, Function<MaintainedNode.Listener, MaintainedNode> factory) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.node = factory.apply(new MaintainedNode.Listener() {
            @Override
            public void present(long czxid) {
                onPresent(czxid);
            }

            @Override
            public void absent(Absence reason) {
                if (reason == Absence.TAKEN) {
                    LOG.info("the znode has another owner, waiting until it is deleted path={}", path);
                }
                onAbsent(reasonOf(reason));
            }
        });
    }

    /** Returns the znode at a path. Sends no request: {@link #start} creates it. */
    @CheckReturnValue
    public static PersistentNode on(BatonClient client, String path, byte[] data) {
        byte[] own = data.clone();
        return new PersistentNode(
                client, Arguments.path(path), listener -> EphemeralNode.of(client, path, own, false, listener));
    }

    /**
     * Like {@link #on}, but gives the znode a unique name, so that many processes can use the same path. If the path
     * ends in {@code name}, the znode is {@code _c_<uuid>-name<number>}, with a sequence number assigned by the server.
     * If it is lost or deleted, it is recreated with the same name.
     */
    @CheckReturnValue
    public static PersistentNode sequential(BatonClient client, String path, byte[] data) {
        byte[] own = data.clone();
        return new PersistentNode(
                client, Arguments.path(path), listener -> EphemeralNode.sequential(client, path, own, listener));
    }

    /**
     * Returns a znode that outlives this process for a limited time, so that other clients do not notice a quick
     * restart. Instead of being ephemeral, the znode has a time to live (TTL), which the client renews at half that
     * interval. If the server does not support TTL nodes, {@link #created()} fails with {@link UnimplementedException}.
     *
     * <ul>
     *   <li><b>If the session expires</b>, the znode remains, unless its TTL runs out before the client reconnects.
     *   <li><b>If the znode already exists</b>, the client writes the given data and keeps the znode alive, even if
     *       another client created it. Its TTL is unchanged. Data that other clients write later is kept until
     *       {@link #setData} is called.
     *   <li><b>Closing</b> does not delete the znode. The server removes it when its TTL runs out, unless it has other
     *       children.
     * </ul>
     */
    @CheckReturnValue
    public static PersistentNode withTtl(BatonClient client, String path, byte[] data, Duration ttl) {
        var unused = CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(ttl); // called only to validate the TTL
        byte[] own = data.clone();
        return new PersistentNode(
                client, Arguments.path(path), listener -> new TtlNode(client, path, own, ttl, listener));
    }

    /**
     * Creates the znode and its parents in the background, and maintains it until {@link #close} is called. Returns
     * immediately. Waiting for the znode or changing its data also starts it. Further calls have no effect.
     */
    public PersistentNode start() {
        node.start();
        return this;
    }

    /**
     * Returns a future that completes when the znode has first been created, or fails if the server rejects the znode
     * or the client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> created() {
        return creationFutures.get();
    }

    private CompletableFuture<Void> observeCreation() {
        return context.observe(node.start().established());
    }

    /**
     * Waits until the znode has first been created.
     *
     * @return whether it was created before the timeout; if not, the client keeps trying
     */
    public boolean awaitCreated(Duration timeout) throws InterruptedException {
        return context.awaitCompletion(this::created, timeout);
    }

    /** Returns whether the znode existed when the client last read it, and the connection has not been lost since. */
    public boolean isPresent() {
        return !closed && node.isPresent();
    }

    /**
     * Returns the path of the znode. For a sequential znode, this is the given path until the server has created it.
     */
    public String path() {
        return node.path();
    }

    /**
     * Returns the zxid that created the current znode, or 0 before it is first created. A recreated znode has a larger
     * token.
     */
    public long fencingToken() {
        return node.czxid();
    }

    /**
     * Sets the znode's data, which is also used when the znode is recreated. Waits up to
     * {@link BatonClient#operationTimeout()}.
     *
     * @return whether the ensemble stored this data, or newer data, before the timeout; if not, the client stores it
     *     later
     */
    public boolean setData(byte[] data) {
        return Waits.tryAwaitStored(client, "setData", path(), () -> setDataAsync(data));
    }

    /**
     * Sets the znode's data, which is also used when the znode is recreated.
     *
     * @return a future that completes when the ensemble has stored this data or newer data. It fails if the server
     *     rejects the data, or if this object or the client is closed
     */
    @CheckReturnValue
    public CompletableFuture<Void> setDataAsync(byte[] data) {
        byte[] own = data.clone();
        return context.callNow(() -> node.start().updateAsync(own));
    }

    /**
     * Adds a listener, which receives the current state as soon as it is known, and then each change, until the
     * registration is closed.
     */
    public ListenerRegistration addListener(PersistentNodeListener listener) {
        Objects.requireNonNull(listener, "listener");
        return listeners.add(context::callback, call -> call.accept(listener));
    }

    /**
     * Like {@link #close}, but returns a future that completes when the znode is deleted or is certain to disappear
     * with its session.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        // Return a copy, so that the listeners are notified even if the caller cancels the future.
        return context.callNow(() ->
                node.closeAsync().thenRun(() -> onAbsent(AbsentReason.CLOSED)).copy());
    }

    /** Stops maintaining the znode and deletes it in the background. Returns immediately. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    /**
     * Notifies the listeners that the znode is present. The state machine also calls this method after a data change,
     * which listeners are not told about.
     */
    private void onPresent(long token) {
        if (!ended && (!reportedPresent || token != reportedToken)) {
            reportedPresent = true;
            reportedToken = token;
            String path = path();
            listeners.publish(listener -> listener.onPresent(path, token));
        }
    }

    private void onAbsent(AbsentReason reason) {
        if (!ended) {
            ended = reason == AbsentReason.CLOSED || reason == AbsentReason.CLIENT_CLOSED;
            reportedPresent = false;
            listeners.publish(listener -> listener.onAbsent(reason));
        }
    }

    private static AbsentReason reasonOf(Absence reason) {
        return switch (reason) {
            case SUSPENDED -> AbsentReason.SUSPENDED;
            case SESSION_LOST -> AbsentReason.SESSION_LOST;
            case DELETED -> AbsentReason.DELETED;
            case TAKEN -> AbsentReason.TAKEN;
            case REFUSED -> AbsentReason.REFUSED;
            case CLIENT_CLOSED -> AbsentReason.CLIENT_CLOSED;
        };
    }

    @Override
    public String toString() {
        return "PersistentNode[" + path() + (isPresent() ? ", present" : ", not present") + "]";
    }
}

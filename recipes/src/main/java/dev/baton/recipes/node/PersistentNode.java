package dev.baton.recipes.node;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.node.TtlNode;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * An ephemeral znode that the client keeps until you close this object, also across sessions. Thread-safe.
 *
 * <pre>{@code
 * PersistentNode address = PersistentNode.on(client, "/gateways/eu-1", bytes).start();
 * address.awaitCreated(Duration.ofSeconds(10));
 * }</pre>
 *
 * <ul>
 *   <li><b>The connection breaks:</b> the znode exists while the session lives. Meanwhile {@link #isPresent()} is
 *       false.
 *   <li><b>The session is lost, or another client deletes the znode:</b> the client creates it again. It has the newest
 *       data and a new fencing token. It replaces the znode of its former session in one transaction, so that other
 *       clients always see one.
 *   <li><b>Another session owns a znode at this path:</b> the client waits until it is deleted. Sequential znodes have
 *       unique names.
 *   <li><b>Another client writes data into the znode:</b> the client writes its own data again.
 *   <li><b>The server refuses the znode:</b> the client tries again, less and less often. If the server refuses only
 *       new data, the znode keeps the old ones.
 *   <li><b>Close:</b> the client deletes the znode, also if the connection is down at that moment or the creation is
 *       still under way.
 *   <li><b>A reply is lost:</b> the client finds out who owns the znode.
 * </ul>
 */
public final class PersistentNode implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(PersistentNode.class);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final MaintainedNode node;
    private final List<Registration> listeners = new CopyOnWriteArrayList<>();
    private final SerialExecutor serial = new SerialExecutor();

    // only tasks of serial use these
    private Consumer<PersistentNodeListener> lastCall = listener -> {};
    private boolean reportedPresent;
    private long reportedToken;
    private boolean ended;

    private PersistentNode(BatonClient client, String path, Function<MaintainedNode.Listener, MaintainedNode> factory) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.node = factory.apply(new MaintainedNode.Listener() {
            @Override
            public void present(long czxid) {
                serial.execute(() -> onPresent(czxid));
            }

            @Override
            public void absent(Absence reason) {
                if (reason == Absence.TAKEN) {
                    LOG.info("another session owns the znode, the client waits until it is deleted path={}", path);
                }
                serial.execute(() -> onAbsent(reasonOf(reason)));
            }
        });
    }

    /** Returns the znode at a path. Sends no request: {@link #start} creates it. */
    @CheckReturnValue
    public static PersistentNode on(BatonClient client, String path, byte[] data) {
        byte[] own = data.clone();
        return new PersistentNode(
                client, RecipeUtils.path(path), listener -> EphemeralNode.of(client, path, own, false, listener));
    }

    /**
     * Does the same as {@link #on} with a unique name, so that many processes can use the same path. If the path ends
     * in {@code name}, the znode is {@code _c_<uuid>-name<number>}, with a number from the server. After a loss or a
     * deletion, the new znode has the same name.
     */
    @CheckReturnValue
    public static PersistentNode sequential(BatonClient client, String path, byte[] data) {
        byte[] own = data.clone();
        return new PersistentNode(
                client, RecipeUtils.path(path), listener -> EphemeralNode.sequential(client, path, own, listener));
    }

    /**
     * Returns a znode that survives the end of this process for a time. The znode is not ephemeral but has a time to
     * live, which the client renews twice as often as necessary. So other clients do not notice a quick restart. If the
     * server does not support such znodes, {@link #created()} fails with {@link UnimplementedException}.
     *
     * <ul>
     *   <li><b>The session is lost:</b> the znode stays, unless its time is over before the client reconnects.
     *   <li><b>The znode exists already:</b> the client writes the given data and keeps it, even if another client has
     *       created it. Its time to live stays the same. Later data of other clients stay until {@link #setData}.
     *   <li><b>Close</b> leaves the znode. The server removes it when its time is over, unless it has other children.
     * </ul>
     */
    @CheckReturnValue
    public static PersistentNode withTtl(BatonClient client, String path, byte[] data, Duration ttl) {
        var unused = CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(ttl); // rejects invalid times
        byte[] own = data.clone();
        return new PersistentNode(
                client, RecipeUtils.path(path), listener -> new TtlNode(client, path, own, ttl, listener));
    }

    /**
     * Creates the znode and its parents in the background, and keeps it until {@link #close}. Returns at once. A wait for
     * the znode or a change of its data starts it, too. A second call does nothing.
     */
    public PersistentNode start() {
        node.start();
        return this;
    }

    /**
     * Returns a future that completes when the znode exists for the first time. It fails if the server refuses the
     * znode, or if the client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> created() {
        return callbacks.result(node.start().established());
    }

    /**
     * Waits until the znode exists for the first time.
     *
     * @return whether it exists. If not, the client continues to try
     */
    public boolean awaitCreated(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(client, this::created, timeout);
    }

    /** Returns whether the znode existed when the client last read it, and the connection has not broken since. */
    public boolean isPresent() {
        return node.isPresent();
    }

    /**
     * Returns the path of the znode. For a sequential znode, this is the given path until the server has created it.
     */
    public String path() {
        return node.path();
    }

    /** Returns the zxid that created the present znode, or 0 before the first one. Later znodes have larger ones. */
    public long fencingToken() {
        return node.czxid();
    }

    /**
     * Writes new data into the znode, and into later ones. Uses {@link BatonClient#operationTimeout()}.
     *
     * @return whether the ensemble has stored the data, or later ones, in time. If not, the client stores them later
     */
    public boolean setData(byte[] data) throws InterruptedException {
        return RecipeUtils.isInTime(client, () -> setDataAsync(data), client.operationTimeout());
    }

    /**
     * Writes new data into the znode, and into later ones.
     *
     * @return a future that completes when the ensemble has stored the data, or later ones. It fails if the server
     *     refuses the data, or if this object or the client is closed
     */
    @CheckReturnValue
    public CompletableFuture<Void> setDataAsync(byte[] data) {
        return callbacks.result(node.start().updateAsync(data.clone()));
    }

    /**
     * Calls a listener with the current state first, as soon as it is known, and then after each change, until the
     * registration is closed.
     */
    public ListenerRegistration addListener(PersistentNodeListener listener) {
        Registration registration = new Registration(listener);
        serial.execute(() -> {
            listeners.add(registration);
            registration.call(lastCall);
        });
        return () -> {
            registration.closed = true;
            serial.execute(() -> listeners.remove(registration)); // after the addition above
        };
    }

    /**
     * Does the same as {@link #close}. The future completes when the znode is deleted, or is certain to end with its
     * session.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> closed = node.closeAsync();
        var unused = closed.thenRun(() -> serial.execute(() -> onAbsent(AbsentReason.CLOSED)));
        return callbacks.result(closed);
    }

    /** Deletes the znode in the background and ends this object. Returns at once. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    /** The machine also reports new data, which listeners do not hear of. */
    private void onPresent(long token) {
        if (!reportedPresent || token != reportedToken) {
            reportedPresent = true;
            reportedToken = token;
            callAll(listener -> listener.onPresent(path(), token));
        }
    }

    private void onAbsent(AbsentReason reason) {
        if (!ended) {
            ended = reason == AbsentReason.CLOSED || reason == AbsentReason.CLIENT_CLOSED;
            reportedPresent = false;
            callAll(listener -> listener.onAbsent(reason));
        }
    }

    private void callAll(Consumer<PersistentNodeListener> call) {
        lastCall = call;
        listeners.forEach(registration -> registration.call(call));
    }

    private final class Registration {
        private final PersistentNodeListener listener;
        private volatile boolean closed;

        Registration(PersistentNodeListener listener) {
            this.listener = listener;
        }

        void call(Consumer<PersistentNodeListener> call) {
            callbacks.execute(() -> {
                if (!closed) {
                    call.accept(listener);
                }
            });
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

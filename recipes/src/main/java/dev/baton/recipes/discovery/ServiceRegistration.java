package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.json.JsonValue;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a service instance registered until it is closed. Thread-safe.
 *
 * <ul>
 *   <li><b>If the connection is lost</b>, the instance stays registered as long as the session is alive.
 *   <li><b>If the session expires</b>, the client re-registers the latest version of the instance in the next session.
 *       If the old session's znode still exists, it is replaced in a single transaction, so other clients see no gap.
 *   <li><b>If a znode with the same id exists at startup</b>, it is probably left over from this process's previous
 *       run, and the client replaces it once. A registration that is replaced in this way waits until the new znode is
 *       deleted. A second registration of the same id on one client waits until the first is closed.
 *   <li><b>If an operator edits the znode</b>, the edit is kept, even across sessions, until {@link #update} changes
 *       the same field. If the operator sets {@code enabled} to false, other clients see the instance as draining until
 *       the operator sets it back to true. The client reverts edits that are invalid or that change the name, id or
 *       type.
 *   <li><b>If the server rejects the znode</b>, the client retries with increasing backoff. If the server rejects an
 *       update, the instance stays unchanged.
 *   <li><b>If another client deletes the znode</b>, the client re-registers the instance.
 *   <li><b>On close</b>, other clients see the instance as draining, and then the znode is deleted. This happens even
 *       if the client is disconnected at the time, or the registration is still in progress.
 *   <li><b>If the outcome of a request is unknown</b>, the client reads the znode's owner to find out.
 * </ul>
 */
public final class ServiceRegistration implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ServiceRegistration.class);

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final EphemeralNode node;
    private final EventFutures<Void> registrationFutures = new EventFutures<>(this::observeRegistration);

    // Guarded by this rather than confined to the event loop, because an update runs the user's function on the
    // caller's thread and must be visible when the call returns.
    private InstanceJson.Entry entry;
    private int edits;
    private JsonValue lastEdit = JsonValue.NULL;

    private volatile boolean closed;

    private volatile @Nullable RegistrationHealthMonitor healthMonitor;

    ServiceRegistration(BatonClient client, String path, ServiceInstance instance) {
        this.entry = new InstanceJson.Entry(instance, false);
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        byte[] json = InstanceJson.write(instance);
        this.node = instance.type() == ServiceType.DYNAMIC_SEQUENTIAL
                ? EphemeralNode.sequential(client, path, json, new NodeListener())
                : EphemeralNode.of(client, path, json, true, new NodeListener());
        node.start(); // only now, because the listener reads the field on another thread
    }

    /**
     * Returns a future that completes when other clients can see the instance, or fails if the server rejects it or the
     * client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> registered() {
        return registrationFutures.get();
    }

    private CompletableFuture<Void> observeRegistration() {
        return context.observe(node.established());
    }

    /**
     * Waits for {@link #registered()} to complete.
     *
     * @return whether the instance was registered before the timeout; if not, the client keeps trying
     * @throws BatonException if the server rejects the instance
     */
    public boolean awaitRegistered(Duration timeout) throws InterruptedException {
        return context.awaitCompletion(this::registered, timeout);
    }

    /** Returns whether the znode existed when the client last read it, and belongs to the current session. */
    public boolean isRegistered() {
        return !closed && node.isPresent();
    }

    /**
     * Returns the error with which the server is rejecting the registration, or empty if it is not. The client keeps
     * retrying in the meantime.
     */
    public Optional<Throwable> refusal() {
        return Optional.ofNullable(node.refused());
    }

    /**
     * Returns the zxid that created the znode, or 0 before it is first created. A later registration with the same id
     * has a larger token.
     */
    public long fencingToken() {
        return node.czxid();
    }

    /** Returns the instance as last updated or edited, with the state that this process set. */
    public ServiceInstance instance() {
        return entry().instance();
    }

    /**
     * Returns whether an operator has set {@code enabled} to false in the znode. Others then see the instance as
     * draining.
     */
    public boolean isDisabled() {
        return entry().disabled();
    }

    /**
     * Returns the path of the znode. For {@link ServiceType#DYNAMIC_SEQUENTIAL}, the path lacks its sequence number
     * until the instance is registered.
     */
    public String path() {
        return node.path();
    }

    /**
     * Updates the instance. Other clients see the old version until they see the new one, with no gap. Waits until the
     * update is visible, up to the client's operation timeout.
     *
     * @param change receives the current instance and returns the new one, with the same name, id and type. It may be
     *     called several times
     * @throws dev.baton.client.error.DeadlineExceededException if the timeout expires; the client still applies the
     *     change
     * @throws BatonException if the server rejects the change, in which case the instance stays unchanged
     */
    public void update(UnaryOperator<ServiceInstance> change) {
        Waits.awaitStored(client, "update", path, () -> updateAsync(change));
    }

    /** Asynchronous version of {@link #update}. The future waits indefinitely for a connection. */
    @CheckReturnValue
    public CompletableFuture<Void> updateAsync(UnaryOperator<ServiceInstance> change) {
        return change(change);
    }

    private CompletableFuture<Void> change(UnaryOperator<ServiceInstance> change) {
        while (true) {
            InstanceJson.Entry before = entry();
            ServiceInstance next = change.apply(before.instance());
            if (!isSame(next, before.instance())) {
                throw new IllegalArgumentException("an update must not change the name, id or type: " + next);
            }
            CompletableFuture<Void> done = replace(before, new InstanceJson.Entry(next, before.disabled()));
            if (done != null) {

                return done;
            }
        }
    }

    /** Keeps the fields that an operator's tool of a later release has added. */
    private synchronized byte[] toJson(InstanceJson.Entry next) {
        return InstanceJson.write(next, lastEdit);
    }

    private synchronized InstanceJson.Entry entry() {
        return entry;
    }

    private synchronized @Nullable CompletableFuture<Void> replace(
            InstanceJson.Entry before, InstanceJson.Entry after) {
        if (!entry.equals(before)) {
            return null;
        }
        InstanceJson.Entry next = checked(after);
        byte[] json = toJson(next);
        entry = next;
        int editsBefore = edits;
        // Queue while holding the monitor, so that updates reach the znode in order.
        return context.callNow(() -> node.updateAsync(unlessEdited(json, editsBefore)));
    }

    /**
     * Returns the data to write for a queued update. If an operator has edited the znode since the update was queued,
     * returns the current merged data instead of the update's own data, which would undo the edit.
     */
    private synchronized byte[] unlessEdited(byte[] json, int editsBefore) {
        return edits == editsBefore ? json : toJson(entry);
    }

    /** Derives the state from the health check, if there is one and the instance is not draining. */
    private InstanceJson.Entry checked(InstanceJson.Entry next) {
        RegistrationHealthMonitor monitor = healthMonitor;
        ServiceInstance instance = next.instance();
        if (monitor == null || instance.state() == InstanceState.DRAINING) {
            return next;
        }
        InstanceState state = monitor.isHealthy() ? InstanceState.UP : InstanceState.STARTING;
        return new InstanceJson.Entry(instance.withState(state), next.disabled());
    }

    /** Starts a health check. {@link ServiceDiscovery} calls it once, right after the registration. */
    void follow(RegistrationHealthMonitor monitor) {
        healthMonitor = monitor;
        context.execute(monitor::start);
    }

    /** Updates the instance if the health check has changed its state. */
    void review() {
        InstanceJson.Entry now = entry();
        InstanceJson.Entry next = checked(now);
        if (!next.equals(now)) {
            LOG.info("health changed path={} state={}", path, next.instance().state());
            var unused = change(UnaryOperator.identity());
        }
    }

    private final class NodeListener implements MaintainedNode.Listener {
        private boolean visible;

        @Override
        public void present(long czxid) {
            if (!visible) {
                LOG.info("registered path={}", path());
            }
            visible = true;
        }

        @Override
        public void absent(Absence reason) {
            visible = false;
            if (reason == Absence.TAKEN) {
                LOG.warn(
                        "another process has registered the same id, so this instance is not discoverable until"
                                + " that registration is removed. Give each instance its own id. path={}",
                        path);
            } else if (reason == Absence.REFUSED) {
                LOG.warn(
                        "the server rejected the registration, so this instance is not discoverable; will retry"
                                + " path={} reason={}",
                        path,
                        refusal().map(Throwable::toString).orElse("unknown"));
            }
        }

        @Override
        public void declined(byte[] data, byte @Nullable [] kept) {
            if (kept != null) {
                restore(data, kept);
            }
        }

        @Override
        public byte[] edited(byte @Nullable [] own, byte[] found, Consumer<byte[]> agreed) {
            return onEdit(own, found, agreed);
        }
    }

    /** Rolls back an update that the server has rejected, unless there is a newer update. */
    private synchronized void restore(byte[] refused, byte[] kept) {
        if (Arrays.equals(toJson(entry), refused)) {
            try {
                entry = InstanceJson.readEntry(kept);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot parse the instance data that this client wrote", e); // cannot happen for our own JSON
            }
        }
    }

    private static boolean isSame(ServiceInstance other, ServiceInstance instance) {
        return other.name().equals(instance.name())
                && other.id().equals(instance.id())
                && other.type() == instance.type();
    }

    /**
     * Handles instance data that this registration did not write. An operator's edit is adopted. If the data was left
     * by this process's previous run, only its {@code enabled} field is adopted.
     */
    private synchronized byte[] onEdit(byte @Nullable [] own, byte[] found, Consumer<byte[]> agreed) {
        try {
            InstanceJson.Entry edited = InstanceJson.readEntry(found);
            if (isSame(edited.instance(), entry.instance())) {
                InstanceJson.Entry next = checked(
                        own == null
                                ? new InstanceJson.Entry(entry.instance(), edited.disabled())
                                : entry.edited(InstanceJson.readEntry(own), edited));
                lastEdit = own == null ? lastEdit : JsonValue.parseObject(found);
                byte[] json = next.equals(edited) ? found : toJson(next);
                entry = next;
                edits++;
                agreed.accept(json);
                if (own != null || next.disabled()) {
                    LOG.info("an operator has edited the instance path={} disabled={}", path, next.disabled());
                }
                return json;
            }
        } catch (IOException e) {
            LOG.debug("the znode does not contain an instance path={}", path, e);
        }
        LOG.warn("another client overwrote the data of this instance, restoring it path={}", path);
        return toJson(entry);
    }

    /**
     * Changes the state, like {@link #update}. If the instance has a {@link HealthCheck},
     * {@link InstanceState#DRAINING} overrides it, and any other state hands control back to the check.
     */
    public void setState(InstanceState state) {
        update(now -> now.withState(state));
    }

    /** Asynchronous version of {@link #setState}. The future waits indefinitely for a connection. */
    @CheckReturnValue
    public CompletableFuture<Void> setStateAsync(InstanceState state) {
        Objects.requireNonNull(state, "state");
        return updateAsync(now -> now.withState(state));
    }

    /**
     * Reports that the instance is healthy. The report is valid for the duration given to {@link HealthCheck#ttl}. A
     * request is sent only if the state changes.
     *
     * @throws IllegalStateException if the instance was registered without such a check
     */
    public void passing() {
        report(true);
    }

    /** Reports that the instance is unhealthy; the counterpart of {@link #passing()}. */
    public void failing() {
        report(false);
    }

    private void report(boolean healthy) {
        RegistrationHealthMonitor monitor = healthMonitor;
        if (monitor == null || !monitor.isReportedByApplication()) {
            throw new IllegalStateException(path + " was registered without HealthCheck.ttl");
        }
        monitor.report(healthy);
    }

    /**
     * Deregisters the instance for a graceful shutdown, without losing calls. Other clients first see the instance as
     * {@link InstanceState#DRAINING}, and its znode is deleted after the grace period. This method blocks until then.
     * The instance must keep serving until this method has returned and its last request has completed.
     *
     * <p>Connected views see the new state within milliseconds. A client that is disconnected, or that caches an
     * address without a view, keeps calling the instance, so make the grace period long enough for such clients.
     *
     * @param gracePeriod the time between the state change and the deregistration. If no server accepts the new state
     *     within this time, the instance is deregistered without further delay
     */
    public void drain(Duration gracePeriod) throws InterruptedException {
        context.blocking().checkMayBlock();
        Futures.await(drainAsync(gracePeriod)); // an interrupted thread still starts the drain
    }

    /** Asynchronous version of {@link #drain}. */
    @CheckReturnValue
    public CompletableFuture<Void> drainAsync(Duration gracePeriod) {
        Arguments.notNegative("gracePeriod", gracePeriod);
        CompletableFuture<Void> draining = CallbackFuture.awaited(change(now -> now.withState(InstanceState.DRAINING)));
        return context.callNow(() -> endAfter(draining, gracePeriod));
    }

    private CompletableFuture<Void> endAfter(CompletableFuture<Void> draining, Duration gracePeriod) {
        CompletableFuture<Boolean> published = new CompletableFuture<>();
        draining.whenComplete((done, error) -> published.complete(error == null));
        context.onTimeout(published, gracePeriod, () -> published.complete(false));
        CompletableFuture<Void> gone = new CompletableFuture<>();
        published.thenAccept(inTime -> {
            var timer = context.schedule(inTime ? gracePeriod : Duration.ZERO, () -> Futures.forward(end(), gone));
            // Closing the registration or the client cuts the grace period short.
            node.finished().thenRun(() -> {
                timer.cancel();
                Futures.forward(end(), gone);
            });
        });
        return gone;
    }

    /**
     * Deregisters the instance. The future completes when the znode is deleted or is certain to disappear with its
     * session.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        return context.callNow(() -> end());
    }

    private CompletableFuture<Void> end() {
        RegistrationHealthMonitor monitor = healthMonitor;
        if (monitor != null) {
            monitor.stop();
        }
        InstanceJson.Entry last = entry();
        ServiceInstance draining = last.instance().withState(InstanceState.DRAINING);
        return node.closeAsync(toJson(new InstanceJson.Entry(draining, last.disabled())));
    }

    /** Deregisters the instance like {@link #closeAsync()}, without waiting for the znode to be deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "ServiceRegistration[" + path + (isRegistered() ? ", registered" : ", not registered") + "]";
    }
}

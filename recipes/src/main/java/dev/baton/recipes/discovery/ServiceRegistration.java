package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps an instance registered until it is closed. Thread-safe.
 *
 * <ul>
 *   <li><b>The connection breaks:</b> the instance stays registered while the session lives.
 *   <li><b>The session is lost:</b> the client registers the instance again with the next session, as last updated. If
 *       the znode of the former session still exists, one transaction replaces it, so others always see the instance.
 *   <li><b>A znode with the same id exists at the start:</b> it is probably that of the former run of this process. The
 *       client replaces it once. A registration that was replaced in this way waits until the new znode is deleted.
 *   <li><b>An operator edits the znode:</b> the edit stays, also in later sessions, until {@link #update} changes the
 *       same member. If the operator sets {@code enabled} to false, others see the instance as draining until the
 *       operator sets it to true. The client reverts an edit that changes the name, the id or the type, or is not
 *       valid.
 *   <li><b>The server refuses the znode:</b> the client tries again, with growing pauses. If the server refuses an
 *       update, the instance stays as it was.
 *   <li><b>Another client deletes the znode:</b> the client registers the instance again.
 *   <li><b>Close:</b> others see the instance as draining, and then the client deletes it. The client deletes the znode
 *       even if the connection is down at first, or the registration has not ended.
 *   <li><b>A request has an unknown outcome:</b> the client reads the owner of the znode to find out.
 * </ul>
 */
public final class ServiceRegistration implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(ServiceRegistration.class);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final EphemeralNode node;
    private InstanceJson.Entry entry; // guarded by this
    private volatile @Nullable RegistrationHealthMonitor healthMonitor;

    ServiceRegistration(BatonClient client, String path, ServiceInstance instance) {
        this.entry = new InstanceJson.Entry(instance, false);
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        byte[] json = InstanceJson.write(instance);
        this.node = instance.type() == ServiceType.DYNAMIC_SEQUENTIAL
                ? EphemeralNode.sequential(client, path, json, new NodeListener())
                        .start()
                : EphemeralNode.of(client, path, json, true, new NodeListener()).start();
    }

    /** Completes when other clients can see the instance. Fails if the server refuses it, or the client is closed. */
    @CheckReturnValue
    public CompletableFuture<Void> registered() {
        return callbacks.result(node.established());
    }

    /**
     * Waits for {@link #registered()}.
     *
     * @return whether the instance was registered in time; if not, the client still tries
     * @throws BatonException if the server refuses the instance
     */
    public boolean awaitRegistered(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(client, this::registered, timeout);
    }

    /** Returns whether the znode existed when the client last read it, and belongs to the current session. */
    public boolean isRegistered() {
        return node.isPresent();
    }

    /** Returns why the server refuses the registration; empty if it does not. The client tries again meanwhile. */
    public Optional<Throwable> refusal() {
        return Optional.ofNullable(node.refused());
    }

    /**
     * Returns the zxid that created the znode, 0 before the first. A later registration with the same id has a larger
     * one.
     */
    public long fencingToken() {
        return node.czxid();
    }

    /** Returns the instance as last updated or edited, with the state that was set here. */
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
     * Returns the path of the znode. For {@link ServiceType#DYNAMIC_SEQUENTIAL} it has no number before the
     * registration.
     */
    public String path() {
        return node.path();
    }

    /**
     * Changes the instance. Others see the old instance until they see the new one. Waits until they can, but not
     * longer than the client's operation timeout.
     *
     * @param change gets the current instance and returns the new one, with the same name, id and type. The client can
     *     call it several times
     * @throws dev.baton.client.error.DeadlineExceededException if the time is up; the client still makes the change
     * @throws BatonException if the server refuses the change; the instance then stays as it was
     */
    public void update(UnaryOperator<ServiceInstance> change) throws InterruptedException {
        RecipeUtils.awaitChange(client, () -> updateAsync(change), RecipeUtils.context("update", path, client));
    }

    /** Does the same as {@link #update} and returns a future, which waits for the connection without a limit. */
    @CheckReturnValue
    public CompletableFuture<Void> updateAsync(UnaryOperator<ServiceInstance> change) {
        return callbacks.result(change(change));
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
                node.writePrepared();
                return done;
            }
        }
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
        byte[] json = InstanceJson.write(next);
        entry = next;
        return node.prepareAsync(json);
    }

    /** Sets the state by the health check, if there is one and the instance is not draining. */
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
        monitor.start();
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
                        "another process has registered the same id, so others do not see this instance until that one"
                                + " ends. Give each instance its own id. path={}",
                        path);
            } else if (reason == Absence.REFUSED) {
                LOG.warn(
                        "the server refuses the registration, so others do not see this instance. The client tries"
                                + " again. path={} reason={}",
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

    /** Restores the instance after the server has refused an update, unless there is a newer update. */
    private synchronized void restore(byte[] refused, byte[] kept) {
        if (Arrays.equals(InstanceJson.write(entry), refused)) {
            try {
                entry = InstanceJson.readEntry(kept);
            } catch (IOException e) {
                throw new UncheckedIOException("invalid data that this client has written", e); // impossible
            }
        }
    }

    private static boolean isSame(ServiceInstance other, ServiceInstance instance) {
        return other.name().equals(instance.name())
                && other.id().equals(instance.id())
                && other.type() == instance.type();
    }

    /**
     * Handles data that another client has written: an operator, or the former run of this process. Of the latter's
     * data only the member {@code enabled} counts.
     */
    private synchronized byte[] onEdit(byte @Nullable [] own, byte[] found, Consumer<byte[]> agreed) {
        try {
            InstanceJson.Entry edited = InstanceJson.readEntry(found);
            if (isSame(edited.instance(), entry.instance())) {
                InstanceJson.Entry next = checked(
                        own == null
                                ? new InstanceJson.Entry(entry.instance(), edited.disabled())
                                : entry.edited(InstanceJson.readEntry(own), edited));
                byte[] json = next.equals(edited) ? found : InstanceJson.write(next);
                entry = next;
                agreed.accept(json);
                if (own != null || next.disabled()) {
                    LOG.info("an operator has edited the instance path={} disabled={}", path, next.disabled());
                }
                return json;
            }
        } catch (IOException e) {
            LOG.debug("not an instance path={}", path, e);
        }
        LOG.warn("another client has written other data than this instance, the client restores it path={}", path);
        return InstanceJson.write(entry);
    }

    /**
     * Changes the state, as {@link #update} does. If the instance has a {@link HealthCheck},
     * {@link InstanceState#DRAINING} takes precedence over it. Any other state lets the check decide again.
     */
    public void setState(InstanceState state) throws InterruptedException {
        update(now -> now.withState(state));
    }

    /** Does the same as {@link #setState} and returns a future, which waits for the connection without a limit. */
    @CheckReturnValue
    public CompletableFuture<Void> setStateAsync(InstanceState state) {
        return updateAsync(now -> now.withState(state));
    }

    /**
     * Reports that the instance is healthy, for the time of its {@link HealthCheck#ttl}. Sends a request only if that
     * changes the state.
     *
     * @throws IllegalStateException if the instance was registered without such a check
     */
    public void passing() {
        reportedHealth().report(true);
    }

    /** Reports that the instance is unhealthy. Otherwise as {@link #passing()}. */
    public void failing() {
        reportedHealth().report(false);
    }

    private RegistrationHealthMonitor reportedHealth() {
        RegistrationHealthMonitor monitor = healthMonitor;
        if (monitor == null || !monitor.isReportedByApplication()) {
            throw new IllegalStateException(path + " was registered without HealthCheck.ttl");
        }
        return monitor;
    }

    /**
     * Ends the registration without lost calls. Others see the instance as {@link InstanceState#DRAINING}, and its
     * znode goes a while later. This method waits until then. The instance must serve requests until this method
     * returns and the last request has ended.
     *
     * <p>Views that are connected learn of the new state within milliseconds. A client whose connection is broken, or
     * that stores an address without a view, still calls the instance. The grace period should be long enough for such
     * clients.
     *
     * @param gracePeriod the time between the new state and the end of the registration. If no server takes the new
     *     state within this time, the registration ends without a further pause
     */
    public void drain(Duration gracePeriod) throws InterruptedException {
        RecipeUtils.await(client, () -> drainAsync(gracePeriod));
    }

    /** Does the same as {@link #drain} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> drainAsync(Duration gracePeriod) {
        if (gracePeriod.isNegative()) {
            throw new IllegalArgumentException("gracePeriod is " + gracePeriod + "; it must not be negative");
        }
        CompletableFuture<Boolean> published = new CompletableFuture<>();
        change(now -> now.withState(InstanceState.DRAINING))
                .whenComplete((done, error) -> published.complete(error == null));
        RecipeUtils.onTimeout(published, gracePeriod, () -> published.complete(false));
        CompletableFuture<Void> gone = new CompletableFuture<>();
        published.thenAccept(inTime -> {
            var unused =
                    RecipeTimer.after(inTime ? gracePeriod : Duration.ZERO, () -> RecipeUtils.forward(end(), gone));
        });
        return callbacks.result(gone);
    }

    /** Ends the registration. Completes when the znode is deleted, or will certainly end with its session. */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        return callbacks.result(end());
    }

    private CompletableFuture<Void> end() {
        RegistrationHealthMonitor monitor = healthMonitor;
        if (monitor != null) {
            monitor.stop();
        }
        InstanceJson.Entry last = entry();
        ServiceInstance draining = last.instance().withState(InstanceState.DRAINING);
        return node.closeAsync(InstanceJson.write(new InstanceJson.Entry(draining, last.disabled())));
    }

    /** Ends the registration, as {@link #closeAsync()}, and does not wait until the znode is deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "ServiceRegistration[" + path + (isRegistered() ? ", registered" : ", not registered") + "]";
    }
}

package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.LastKnownFile;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows the instances of one service. {@link #snapshot()} sends no request. Thread-safe.
 *
 * <ul>
 *   <li><b>The connection breaks, or the session is lost:</b> the view keeps the last known instances and marks them as
 *       not current. After the reconnection it reads all instances again.
 *   <li><b>Many instances vanish at once:</b> the view still shows them for a while, as suspects; see
 *       {@link ServiceViewOptions}.
 *   <li><b>The ensemble cannot be reached at the start:</b> the view shows the instances of the snapshot file, if there
 *       is one. Those that are not registered any more count as vanished when the connection is there.
 *   <li><b>A znode has no valid instance:</b> the view ignores it and logs a warning once.
 * </ul>
 */
public final class ServiceView implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(ServiceView.class);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String service;
    private final String path;
    private final MassExpiryGuard guard;
    private final @Nullable LastKnownFile file;

    /** Not the event loop, since thousands of instances take time. */
    private final SerialExecutor serial = new SerialExecutor(RecipeTimer::background);

    private final OrderedNotifier<ServiceSnapshot> listeners = new OrderedNotifier<>();
    private final ChildrenSnapshots children;

    // The executor guards these.
    private final Map<String, Parsed> parsed = new HashMap<>();
    private final Set<Long> warnedOf = new HashSet<>();
    private @Nullable ScheduledFuture<?> timer;
    private boolean current;

    private volatile ServiceSnapshot latest = ServiceSnapshot.NONE;
    private volatile boolean closed;

    private record Parsed(long mzxid, @Nullable ServiceInstance instance) {}

    ServiceView(BatonClient client, String service, String path, ServiceViewOptions options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.service = service;
        this.path = path;
        this.guard = options.newGuard();
        Path snapshotFile = options.snapshotFile();
        this.file = snapshotFile == null ? null : new LastKnownFile(snapshotFile);
        if (file != null) {
            loadFile(); // here, since the caller needs the instances at once
        }
        this.children =
                ChildrenSnapshots.start(client, path, true, snapshot -> serial.execute(() -> onSnapshot(snapshot)));
    }

    /** Returns the instances that are known now. */
    public ServiceSnapshot snapshot() {
        return latest;
    }

    /** Completes when the view has read all instances for the first time. Fails if the client is closed before. */
    @CheckReturnValue
    public CompletableFuture<ServiceSnapshot> ready() {
        CompletableFuture<ServiceSnapshot> ready = new CompletableFuture<>();
        children.ready()
                .whenComplete((read, error) -> serial.execute(() -> {
                    if (error == null) {
                        ready.complete(latest);
                    } else {
                        ready.completeExceptionally(CallbackFuture.unwrapped(error));
                    }
                }));
        return callbacks.result(ready);
    }

    /** Waits for {@link #ready()}. Returns whether the view was ready in time. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(client, this::ready, timeout);
    }

    /** Returns a balancer with {@link OutlierOptions#DEFAULT}, see {@link #loadBalancer(LoadBalancingPolicy, OutlierOptions)}. */
    public LoadBalancer loadBalancer(LoadBalancingPolicy policy) throws InterruptedException {
        return loadBalancer(policy, OutlierOptions.DEFAULT);
    }

    /**
     * Returns a balancer for the instances of this view, which several balancers can share. You close the view. If the
     * view knows no instance yet, the call waits for {@link #ready()}, at most for the timeout of the client.
     */
    public LoadBalancer loadBalancer(LoadBalancingPolicy policy, OutlierOptions outliers) throws InterruptedException {
        return loadBalancer(policy, outliers, instance -> true);
    }

    /**
     * Returns a balancer for some instances of this view, for example those of one version. The fractions of
     * {@link OutlierOptions} refer to these instances.
     *
     * @param filter the balancer calls it for each instance that is up, at each choice; it must be quick
     */
    public LoadBalancer loadBalancer(
            LoadBalancingPolicy policy, OutlierOptions outliers, Predicate<ServiceInstance> filter)
            throws InterruptedException {
        return loadBalancer(policy, outliers, filter, () -> {});
    }

    LoadBalancer loadBalancer(
            LoadBalancingPolicy policy, OutlierOptions outliers, Predicate<ServiceInstance> filter, Runnable onClose)
            throws InterruptedException {
        if (latest.instances().isEmpty()) {
            boolean unused = awaitReady(client.operationTimeout());
        }
        return new LoadBalancer(
                () -> LoadBalancer.filtered(latest.up(), filter),
                policy,
                outliers,
                System::nanoTime,
                this::noInstance,
                onClose);
    }

    /**
     * Calls a listener with the current snapshot first, as soon as there is one, and then after each change.
     *
     * @param listener the view calls it once at a time, on the client's callback thread. The view logs what it throws
     */
    public ListenerRegistration addListener(Consumer<ServiceSnapshot> listener) {
        return callbacks.subscribe(listeners, listener);
    }

    /** Stops following the service. {@link #snapshot()} still returns the last known instances. */
    @Override
    public void close() {
        closed = true;
        children.close();
        serial.execute(() -> RecipeUtils.cancel(timer));
    }

    /** Explains why a load balancer finds no instance. */
    NoInstanceException noInstance() {
        ServiceSnapshot now = latest;
        String reason;
        if (!now.up().isEmpty()) {
            reason = now.up().size() + " instances are UP, but the filter of the load balancer accepts none of them";
        } else if (!now.instances().isEmpty()) {
            reason = now.instances().size() + " instances are registered, but none is UP; look at their health checks";
        } else if (!now.current()) {
            reason = "the view has not read the registry yet; call awaitReady before the first call ("
                    + RecipeUtils.describeState(client) + ")";
        } else {
            reason = "none is registered; start one, or correct the name of the service or the path of the registry";
        }
        return new NoInstanceException(RecipeUtils.context("call", path, client), service, reason);
    }

    private void loadFile() {
        List<byte[]> items = file == null ? null : file.load();
        if (items == null) {
            return;
        }
        List<ServiceInstance> instances = new ArrayList<>();
        for (byte[] item : items) {
            try {
                instances.add(InstanceJson.read(item));
            } catch (IOException e) {
                LOG.warn("the snapshot file has an invalid instance path={}", path, e);
            }
        }
        guard.update(instances, Set.of(), System.nanoTime());
        publish();
    }

    private void onSnapshot(ChildrenSnapshots.Snapshot snapshot) {
        current = snapshot.current();
        Set<String> departed = idsOf(snapshot.departed());
        guard.update(instancesOf(snapshot), departed, System.nanoTime());
        publish();
        LastKnownFile target = file;
        if (target != null && current) {
            target.save(latest.instances().stream().map(InstanceJson::write).toList());
        }
    }

    private Set<String> idsOf(Set<String> names) {
        Set<String> ids = new HashSet<>();
        for (String name : names) {
            Parsed former = parsed.get(name);
            if (former != null && former.instance() != null) {
                ids.add(former.instance().id());
            }
        }
        return ids;
    }

    private List<ServiceInstance> instancesOf(ChildrenSnapshots.Snapshot snapshot) {
        parsed.keySet().retainAll(snapshot.entries().keySet());
        List<ServiceInstance> instances = new ArrayList<>();
        snapshot.entries().values().forEach(entry -> {
            Parsed before = parsed.get(entry.name());
            Parsed now = before != null && before.mzxid() == entry.stat().mzxid() ? before : parse(entry);
            parsed.put(entry.name(), now);
            if (now.instance() != null) {
                instances.add(now.instance());
            }
        });
        return instances;
    }

    private Parsed parse(ChildrenSnapshots.Entry entry) {
        long mzxid = entry.stat().mzxid();
        try {
            return new Parsed(mzxid, InstanceJson.read(entry.data()));
        } catch (IOException e) {
            if (warnedOf.add(mzxid)) {
                LOG.warn(
                        "a znode has no valid instance path={} reason={}",
                        ZnodePath.child(path, entry.name()),
                        String.valueOf(e.getMessage()));
            }
            return new Parsed(mzxid, null);
        }
    }

    private void publish() {
        ServiceSnapshot next = new ServiceSnapshot(guard.all(), guard.suspectIds(), current);
        ServiceSnapshot former = latest;
        latest = next;
        startTimer();
        if (!next.equals(former) && !closed) {
            listeners.publish(next);
            listeners.deliver();
        }
    }

    private void startTimer() {
        RecipeUtils.cancel(timer);
        long nanos = guard.nextExpiryNanos(System.nanoTime());
        timer = nanos < 0 || closed
                ? null
                : RecipeTimer.afterNanos(
                        nanos,
                        () -> serial.execute(() -> {
                            guard.expire(System.nanoTime());
                            publish();
                        }));
    }

    @Override
    public String toString() {
        return "ServiceView[" + path + ", " + latest.instances().size() + " instances"
                + (latest.current() ? "" : ", not current") + "]";
    }
}

package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.LastKnownFile;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A local, continuously updated view of one service's instances. {@link #snapshot()} sends no request. Thread-safe.
 *
 * <ul>
 *   <li><b>If the connection is lost or the session expires</b>, the view keeps the last known instances and marks them
 *       as not current. It re-reads all instances after reconnecting.
 *   <li><b>If many instances vanish at once</b>, the view retains them for a while as suspects; see
 *       {@link ServiceViewOptions}.
 *   <li><b>If the ensemble is unreachable at startup</b>, the view shows the instances from the last-known file, if
 *       there is one. Once connected, it treats those that are no longer registered as having vanished.
 *   <li><b>If the server is read-only</b>, the view shows that server's instances and marks them as not current.
 *   <li><b>If the client lacks permission to read an instance</b>, the view omits it and logs a warning. If it can read
 *       none of them, the view does not become ready or current until it can.
 *   <li><b>If a znode does not contain a valid instance</b>, the view ignores it and logs a warning once.
 * </ul>
 */
public final class ServiceView implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ServiceView.class);

    private final RecipeContext context;
    private final BatonClient client;
    private final String service;
    private final String path;
    private final MassExpiryGuard guard;
    private final @Nullable LastKnownFile file;
    private final EventFutures<ServiceSnapshot> readyFutures = new EventFutures<>(this::observeReady);

    /**
     * The view's state is confined to this worker rather than the event loop, because parsing thousands of instances is
     * slow.
     */
    private final Executor worker;

    private final Listeners<ServiceSnapshot> listeners = new Listeners<>();
    private final ChildrenSnapshots children;

    private final Map<String, Parsed> parsed = new HashMap<>();

    private Timer timer = Timer.NONE;
    private boolean current;

    private volatile ServiceSnapshot latest = ServiceSnapshot.NONE;
    private volatile boolean closed;

    /**
     * A parsed instance znode.
     *
     * @param announcesClose whether the instance's owner signals a deliberate close, which only Baton clients do
     */
    private record Parsed(
            ChildrenSnapshots.Entry entry, @Nullable ServiceInstance instance, boolean announcesClose) {}

    ServiceView(BatonClient client, String service, String path, ServiceViewOptions options) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.worker = context.newWorker();
        this.service = service;
        this.path = path;
        this.guard = options.newGuard();
        Path lastKnownFile = options.lastKnownFile();
        this.file = lastKnownFile == null ? null : new LastKnownFile(lastKnownFile, context.newWorker());
        if (file != null) {
            loadFile(); // load synchronously, because the caller needs the instances immediately
        }
        this.children =
                ChildrenSnapshots.start(client, path, true, snapshot -> worker.execute(() -> onSnapshot(snapshot)));
    }

    /** Returns the currently known instances. */
    public ServiceSnapshot snapshot() {
        return latest;
    }

    /**
     * Returns a future that completes when the view has first read all instances, or fails if the client is closed
     * before then.
     */
    @CheckReturnValue
    public CompletableFuture<ServiceSnapshot> ready() {
        return readyFutures.get();
    }

    private CompletableFuture<ServiceSnapshot> observeReady() {
        // Complete the future on the view's worker, behind the task that processes the snapshot.
        return context.callNow(() -> Futures.composed(
                children.ready(),
                read -> CompletableFuture.supplyAsync(() -> latest, worker)
                        .thenApplyAsync(Function.identity(), context::execute)));
    }

    /** Waits for {@link #ready()} to complete. Returns whether the view was ready before the timeout. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return context.awaitCompletion(this::ready, timeout);
    }

    /**
     * Returns a load balancer with {@link OutlierOptions#DEFAULT}. See {@link #loadBalancer(LoadBalancingPolicy,
     * OutlierOptions)}.
     */
    public LoadBalancer loadBalancer(LoadBalancingPolicy policy) {
        return loadBalancer(policy, OutlierOptions.DEFAULT);
    }

    /**
     * Returns a load balancer over this view's instances. Several balancers can share a view, and you remain
     * responsible for closing it. If the view has no instances yet, the call waits for {@link #ready()}, up to the
     * client's timeout.
     */
    public LoadBalancer loadBalancer(LoadBalancingPolicy policy, OutlierOptions outliers) {
        return loadBalancer(policy, outliers, instance -> true);
    }

    /**
     * Returns a load balancer over the instances that match a filter, for example those of one version. The fractions
     * in {@link OutlierOptions} refer to the matching instances.
     *
     * @param filter called on every choice for each instance that is up, so it must be fast
     */
    public LoadBalancer loadBalancer(
            LoadBalancingPolicy policy, OutlierOptions outliers, Predicate<ServiceInstance> filter) {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(outliers, "outliers");
        Objects.requireNonNull(filter, "filter");
        return loadBalancer(policy, outliers, filter, () -> {});
    }

    LoadBalancer loadBalancer(
            LoadBalancingPolicy policy, OutlierOptions outliers, Predicate<ServiceInstance> filter, Runnable onClose) {
        if (latest.instances().isEmpty()) {
            try {
                boolean unused = awaitReady(client.operationTimeout());
            } catch (InterruptedException e) {
                throw context.interrupted("loadBalancer", path, Applied.NO);
            }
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
     * Adds a listener, which receives the current snapshot as soon as there is one, and then each change.
     *
     * @param listener called serially on the client's callback thread. Exceptions that it throws are logged
     */
    public ListenerRegistration addListener(Consumer<ServiceSnapshot> listener) {
        return listeners.add(context::callback, listener);
    }

    /** Adds a listener that runs on an executor, where it may block for long and acquire locks. It is still called serially. */
    public ListenerRegistration addListener(Consumer<ServiceSnapshot> listener, Executor executor) {
        return listeners.add(context.callbacksOn(executor), listener);
    }

    /** Stops tracking the service. {@link #snapshot()} still returns the last known instances. */
    @Override
    public void close() {
        closed = true;
        listeners.close();
        children.close();
        worker.execute(() -> timer.cancel());
    }

    /** Returns an exception that explains why a load balancer found no instance. */
    NoInstanceException noInstance() {
        ServiceSnapshot now = latest;
        String reason;
        if (!now.up().isEmpty()) {
            reason = now.up().size() + " instances are UP, but the load balancer's filter accepts none of them";
        } else if (!now.instances().isEmpty()) {
            reason = now.instances().size() + " instances are registered, but none is UP; see their health checks";
        } else if (!children.denied().isEmpty()) {
            reason = "the client is not permitted to read " + children.denied().get(0)
                    + "; add credentials or change the ACL";
        } else if (!now.current()) {
            reason = "the view has not read the registry yet; call awaitReady before the first call ("
                    + Failures.describeState(client) + ")";
        } else {
            reason = "none is registered; start one, or check the service name and the registry path";
        }
        return new NoInstanceException(Failures.context("call", path, client), service, reason);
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
                LOG.warn("ignoring an invalid instance in the last-known file path={}", path, e);
            }
        }
        guard.update(instances, Set.of(), System.nanoTime());
        publish();
    }

    private void onSnapshot(ChildrenSnapshots.Snapshot snapshot) {
        current = snapshot.current();
        Set<String> departed = idsThatMayLeave(snapshot.departed());
        guard.update(instancesOf(snapshot), departed, System.nanoTime());
        publish();
        LastKnownFile target = file;
        if (target != null && current) {
            target.save(latest.instances().stream().map(InstanceJson::write).toList());
        }
    }

    /**
     * Returns the ids of the instances whose disappearance does not suggest a registry failure: those that were closed,
     * and all Curator instances. Curator does not signal a deliberate close, so its stopped instances would otherwise
     * stay in use for minutes during a rolling deployment.
     */
    private Set<String> idsThatMayLeave(Set<String> closedNames) {
        Set<String> ids = new HashSet<>();
        parsed.forEach((name, former) -> {
            if (former.instance() != null && (closedNames.contains(name) || !former.announcesClose())) {
                ids.add(former.instance().id());
            }
        });
        return ids;
    }

    private List<ServiceInstance> instancesOf(ChildrenSnapshots.Snapshot snapshot) {
        parsed.keySet().retainAll(snapshot.entries().keySet());
        List<ServiceInstance> instances = new ArrayList<>();
        snapshot.entries().values().forEach(entry -> {
            Parsed before = parsed.get(entry.name());
            Parsed now = before != null && Arrays.equals(before.entry().data(), entry.data()) ? before : parse(entry);
            parsed.put(entry.name(), now);
            if (now.instance() != null) {
                instances.add(now.instance());
            }
        });
        return instances;
    }

    private Parsed parse(ChildrenSnapshots.Entry entry) {
        try {
            return new Parsed(entry, InstanceJson.read(entry.data()), InstanceJson.hasExtensions(entry.data()));
        } catch (IOException e) {
            LOG.warn(
                    "ignoring a znode that contains no valid instance path={} reason={}",
                    ZnodePath.child(path, entry.name()),
                    String.valueOf(e.getMessage()));
            return new Parsed(entry, null, false);
        }
    }

    private void publish() {
        ServiceSnapshot next = new ServiceSnapshot(guard.all(), guard.suspectIds(), current);
        ServiceSnapshot former = latest;
        latest = next;
        startTimer();
        if (!next.equals(former) && !closed) {
            listeners.publish(next);
        }
    }

    private void startTimer() {
        timer.cancel();
        long nanos = guard.nextExpiryNanos(System.nanoTime());
        timer = nanos < 0 || closed
                ? Timer.NONE
                : context.scheduleWhileOpen(
                        Duration.ofNanos(nanos),
                        () -> worker.execute(() -> {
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

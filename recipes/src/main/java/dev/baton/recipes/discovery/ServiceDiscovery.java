package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A registry of services below a path, compatible with Curator's. Thread-safe; needs no {@code close}.
 *
 * <p>A service calls {@link #register} for itself and {@link #loadBalancer} or {@link #view} for each service that it
 * calls. The other methods
 * are for tools, and for services that do not run Baton. Each change ends after the
 * {@linkplain BatonClient#withTimeout timeout of the client}.
 */
public final class ServiceDiscovery {
    private final BatonClient client;

    /** The view of the client for the requests of this object. */
    private final BatonClient library;

    private final Callbacks callbacks;
    private final String base;
    private final UnaryOperator<String> layout;

    private ServiceDiscovery(BatonClient client, String base, UnaryOperator<String> layout) {
        this.client = client;
        this.library = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.base = base;
        this.layout = layout;
    }

    /** Returns the registry below a path. Sends no request. */
    public static ServiceDiscovery on(BatonClient client, String base) {
        return new ServiceDiscovery(client, RecipeUtils.path(base), service -> ZnodePath.child(base, service));
    }

    /**
     * Returns the same registry with the instances at other paths, for Curator's clients with a path constructor.
     * {@link #queryForNames()} still returns the children of the base.
     *
     * @param pathOfInstances returns for the name of a service the path below which its instances are, always the same
     *     one
     */
    public ServiceDiscovery withLayout(UnaryOperator<String> pathOfInstances) {
        return new ServiceDiscovery(client, base, pathOfInstances);
    }

    /** Returns the path of the registry. */
    public String base() {
        return base;
    }

    /**
     * Registers an instance until the result is closed. Returns at once; the client registers the instance in the
     * background.
     */
    public ServiceRegistration register(ServiceInstance instance) {
        if (instance.type() != ServiceType.DYNAMIC && instance.type() != ServiceType.DYNAMIC_SEQUENTIAL) {
            throw new IllegalArgumentException(
                    "an instance of type " + instance.type() + " has no session; use put(), or the type DYNAMIC");
        }
        return new ServiceRegistration(client, path(instance.name(), instance.id()), instance);
    }

    /**
     * Registers an instance whose state follows a health check. It is {@link InstanceState#UP} while the check is good,
     * and otherwise {@link InstanceState#STARTING}. {@link InstanceState#DRAINING} takes precedence over the check.
     * Each good result expires, so an instance whose check hangs gets no calls.
     */
    public ServiceRegistration register(ServiceInstance instance, HealthCheck check) {
        boolean draining = instance.state() == InstanceState.DRAINING;
        ServiceRegistration mine = register(draining ? instance : instance.withState(InstanceState.STARTING));
        mine.follow(new RegistrationHealthMonitor(client, check, mine));
        return mine;
    }

    /** Follows a service, with {@link ServiceViewOptions#DEFAULT}, until the result is closed. */
    @CheckReturnValue
    public ServiceView view(String service) {
        return view(service, ServiceViewOptions.DEFAULT);
    }

    /** Follows a service until the result is closed. */
    @CheckReturnValue
    public ServiceView view(String service, ServiceViewOptions options) {
        return new ServiceView(client, service, path(service), options);
    }

    /**
     * Returns a balancer with {@link LoadBalancingPolicy#roundRobin()}, see
     * {@link #loadBalancer(String, LoadBalancingPolicy)}.
     */
    @CheckReturnValue
    public LoadBalancer loadBalancer(String service) throws InterruptedException {
        return loadBalancer(service, LoadBalancingPolicy.roundRobin());
    }

    /**
     * Returns a balancer that follows a service until it is closed. The call waits until the client has read the
     * instances, at most for the timeout of the client. After that time the balancer has no instance until the client
     * has read them.
     */
    @CheckReturnValue
    public LoadBalancer loadBalancer(String service, LoadBalancingPolicy policy) throws InterruptedException {
        ServiceView view = view(service);
        try {
            return view.loadBalancer(policy, OutlierOptions.DEFAULT, instance -> true, view::close);
        } catch (InterruptedException | RuntimeException e) {
            view.close();
            throw e;
        }
    }

    /**
     * Writes a {@link ServiceType#PERMANENT} or {@link ServiceType#STATIC} instance, which stays until a client removes
     * it. Replaces an instance with the same id.
     */
    public void put(ServiceInstance instance) throws InterruptedException {
        RecipeUtils.await(client, () -> putAsync(instance));
    }

    /** Does the same as {@link #put(ServiceInstance)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> putAsync(ServiceInstance instance) {
        if (instance.type() != ServiceType.PERMANENT && instance.type() != ServiceType.STATIC) {
            throw new IllegalArgumentException(
                    "an instance of type " + instance.type() + " needs a session; use register()");
        }
        byte[] json = InstanceJson.write(instance);
        String path = path(instance.name(), instance.id());
        return callbacks.unwrappedResult(NodeUpdate.runAsync(
                        library,
                        "put",
                        path,
                        snapshot -> json,
                        NodeUpdate.WriteIdentity.REPEATABLE,
                        client.operationTimeout())
                .thenApply(settled -> null));
    }

    /**
     * Removes an instance of any type.
     *
     * @param id the id of the instance; for {@link ServiceType#DYNAMIC_SEQUENTIAL} the name of its znode
     * @return whether there was such an instance
     */
    public boolean remove(String service, String id) throws InterruptedException {
        return RecipeUtils.await(client, () -> removeAsync(service, id));
    }

    /** Does the same as {@link #remove(String, String)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> removeAsync(String service, String id) {
        String path = path(service, id);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        RecipeUtils.retry(
                        client.operationTimeout(),
                        limit -> library.withTimeout(limit).deleteAsync(path))
                .whenComplete((done, error) -> {
                    if (error == null || error instanceof NoNodeException) {
                        result.complete(error == null);
                    } else {
                        result.completeExceptionally(error);
                    }
                });
        return callbacks.result(result);
    }

    /** Reads all instances of a service from a server. This takes two round trips; a {@link ServiceView} needs none. */
    public List<ServiceInstance> queryForInstances(String service) throws InterruptedException {
        return RecipeUtils.await(client, () -> queryForInstancesAsync(service));
    }

    /** Does the same as {@link #queryForInstances} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<List<ServiceInstance>> queryForInstancesAsync(String service) {
        String path = path(service);
        CompletableFuture<List<ServiceInstance>> result = new CompletableFuture<>();
        library.getChildrenAsync(path).whenComplete((children, error) -> {
            if (error == null) {
                read(path, children.names(), result);
            } else if (error instanceof NoNodeException) {
                result.complete(List.of());
            } else {
                result.completeExceptionally(error);
            }
        });
        return callbacks.result(result);
    }

    private void read(String path, List<String> names, CompletableFuture<List<ServiceInstance>> result) {
        List<CompletableFuture<NodeData>> reads = new ArrayList<>(names.size());
        for (String name : names) {
            reads.add(library.getDataAsync(ZnodePath.child(path, name)));
        }
        List<ServiceInstance> instances = new ArrayList<>(names.size());
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (CompletableFuture<NodeData> read : reads) {
            all = all.thenCombine(read.handle((node, error) -> instance(node, error)), (before, found) -> {
                instances.addAll(found);
                return null;
            });
        }
        all.whenComplete((done, error) -> {
            if (error == null) {
                result.complete(instances);
            } else {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
    }

    /** Returns no instance if the znode has vanished since, or has no valid instance. */
    private static List<ServiceInstance> instance(@Nullable NodeData node, @Nullable Throwable error) {
        if (error instanceof NoNodeException) {
            return List.of();
        }
        if (node == null) {
            throw new CompletionException(error);
        }
        byte[] data = node.data();
        try {
            return data == null ? List.of() : List.of(InstanceJson.read(data));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the names of all services that have or had instances, in order. */
    public List<String> queryForNames() throws InterruptedException {
        return RecipeUtils.await(client, this::queryForNamesAsync);
    }

    /** Does the same as {@link #queryForNames} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<List<String>> queryForNamesAsync() {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        library.getChildrenAsync(base).whenComplete((children, error) -> {
            if (error == null) {
                result.complete(children.names().stream().sorted().toList());
            } else if (error instanceof NoNodeException) {
                result.complete(List.of());
            } else {
                result.completeExceptionally(error);
            }
        });
        return callbacks.result(result);
    }

    private String path(String service) {
        return RecipeUtils.path(layout.apply(RecipeUtils.name("service name", service)));
    }

    private String path(String service, String id) {
        return ZnodePath.child(path(service), RecipeUtils.name("instance id", id));
    }

    @Override
    public String toString() {
        return "ServiceDiscovery[" + base + "]";
    }
}

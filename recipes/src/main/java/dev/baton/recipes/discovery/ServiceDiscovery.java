package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * A service registry under a base path, compatible with Curator's service discovery. It is thread-safe and does not
 * need to be closed.
 *
 * <p>A service calls {@link #register} for itself, and {@link #loadBalancer} or {@link #view} for each service that it
 * depends on. The other methods are for tools, and for managing services that do not use Baton. Each change is bounded
 * by the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class ServiceDiscovery {
    private final BatonClient client;

    /** The view of the client through which this object sends its requests. */
    private final BatonClient library;

    private final RecipeContext context;
    private final String base;
    private final UnaryOperator<String> layout;

    private ServiceDiscovery(BatonClient client, String base, UnaryOperator<String> layout) {
        this.client = client;
        this.context = RecipeContext.of(client);
        this.library = context.client();
        this.base = base;
        this.layout = layout;
    }

    /** Returns the registry under a base path. Sends no request. */
    public static ServiceDiscovery on(BatonClient client, String base) {
        return new ServiceDiscovery(
                client, Arguments.path(base), service -> ZnodePath.child(base, ServiceInstance.relativePath(service)));
    }

    /**
     * Returns the same registry with a custom path layout, for use with Curator clients that have a path constructor.
     * {@link #queryForNames()} still returns the children of the base path.
     *
     * @param pathOfInstances maps a service name to the parent path of its instances; must always return the same path
     *     for the same name
     */
    public ServiceDiscovery withLayout(UnaryOperator<String> pathOfInstances) {
        Objects.requireNonNull(pathOfInstances, "pathOfInstances");
        return new ServiceDiscovery(client, base, pathOfInstances);
    }

    /** Returns the path of the registry. */
    public String path() {
        return base;
    }

    /**
     * Registers an instance until the returned registration is closed. Returns immediately and registers the instance
     * in the background.
     */
    public ServiceRegistration register(ServiceInstance instance) {
        if (instance.type() != ServiceType.DYNAMIC && instance.type() != ServiceType.DYNAMIC_SEQUENTIAL) {
            throw new IllegalArgumentException("an instance of type " + instance.type()
                    + " is not tied to a session; use put(), or change the type to DYNAMIC");
        }
        return new ServiceRegistration(client, path(instance.name(), instance.id()), instance);
    }

    /**
     * Registers an instance whose state follows a health check. It is {@link InstanceState#UP} while the check passes,
     * and {@link InstanceState#STARTING} otherwise. {@link InstanceState#DRAINING} takes precedence over the check. A
     * passing result expires, so an instance whose check hangs receives no calls.
     */
    public ServiceRegistration register(ServiceInstance instance, HealthCheck check) {
        Objects.requireNonNull(check, "check");
        boolean draining = instance.state() == InstanceState.DRAINING;
        ServiceRegistration mine = register(draining ? instance : instance.withState(InstanceState.STARTING));
        mine.follow(new RegistrationHealthMonitor(context, check, mine));
        return mine;
    }

    /**
     * Returns a view, with {@link ServiceViewOptions#DEFAULT}, that tracks a service's instances until it is closed.
     */
    @CheckReturnValue
    public ServiceView view(String service) {
        return view(service, ServiceViewOptions.DEFAULT);
    }

    /** Returns a view that tracks a service's instances until it is closed. */
    @CheckReturnValue
    public ServiceView view(String service, ServiceViewOptions options) {
        return new ServiceView(client, service, path(service), options);
    }

    /**
     * Returns a load balancer that uses {@link LoadBalancingPolicy#roundRobin()}. See {@link #loadBalancer(String,
     * LoadBalancingPolicy)}.
     */
    @CheckReturnValue
    public LoadBalancer loadBalancer(String service) {
        return loadBalancer(service, LoadBalancingPolicy.roundRobin());
    }

    /**
     * Returns a load balancer that tracks a service's instances until it is closed. The call waits for the instances to
     * be read, up to the client's timeout. If that expires, the balancer has no instances until the read completes.
     */
    @CheckReturnValue
    public LoadBalancer loadBalancer(String service, LoadBalancingPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        ServiceView view = view(service);
        try {
            return view.loadBalancer(policy, OutlierOptions.DEFAULT, instance -> true, view::close);
        } catch (RuntimeException e) {
            view.close();
            throw e;
        }
    }

    /**
     * Writes a {@link ServiceType#PERMANENT} or {@link ServiceType#STATIC} instance, which stays until a client removes
     * it. Replaces an instance with the same id.
     */
    public void put(ServiceInstance instance) {
        context.awaitWrite("put", base, () -> putAsync(instance));
    }

    /** Asynchronous version of {@link #put(ServiceInstance)}. */
    @CheckReturnValue
    public CompletableFuture<Void> putAsync(ServiceInstance instance) {
        if (instance.type() != ServiceType.PERMANENT && instance.type() != ServiceType.STATIC) {
            throw new IllegalArgumentException(
                    "an instance of type " + instance.type() + " needs a session; use register()");
        }
        byte[] json = InstanceJson.write(instance);
        String path = path(instance.name(), instance.id());
        NodeUpdate.Change replacement = new NodeUpdate.Change() {
            @Override
            public byte[] apply(NodeSnapshot present) {
                return json;
            }

            @Override
            public boolean keepsContainer() {
                return false; // a child znode would prevent the instance from being removed
            }
        };
        return context.call(view -> NodeUpdate.runAsync(view, "put", path, replacement, client.operationTimeout())
                .thenApply(settled -> null));
    }

    /**
     * Removes an instance of any type.
     *
     * @param id the id of the instance; for {@link ServiceType#DYNAMIC_SEQUENTIAL} the name of its znode
     * @return whether there was such an instance
     */
    public boolean remove(String service, String id) {
        return context.awaitWrite("remove", base, () -> removeAsync(service, id));
    }

    /** Asynchronous version of {@link #remove(String, String)}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> removeAsync(String service, String id) {
        String path = path(service, id);
        return context.call(view -> view.deleteAsync(path).handle((done, error) -> {
            if (error != null) {
                Failures.ignoring(NoNodeException.class, error);
            }
            return error == null;
        }));
    }

    /** Reads all instances of a service from a server. This takes one round trip, and another for every 100 instances; a {@link ServiceView} needs none. */
    public List<ServiceInstance> queryForInstances(String service) {
        return context.awaitRead("queryForInstances", base, () -> queryForInstancesAsync(service));
    }

    /** Asynchronous version of {@link #queryForInstances}. */
    @CheckReturnValue
    public CompletableFuture<List<ServiceInstance>> queryForInstancesAsync(String service) {
        String path = path(service);
        return context.call(view -> readInstances(view, path));
    }

    private static CompletableFuture<List<ServiceInstance>> readInstances(BatonClient client, String path) {
        return client.getChildrenAsync(path)
                .thenCompose(children ->
                        Batches.readChildren(client, path, children.names(), (child, node) -> instance(node)))
                .exceptionally(error -> {
                    Failures.ignoring(NoNodeException.class, error);
                    return List.of();
                });
    }

    /** Parses an instance, or returns empty if the znode does not contain a valid one. */
    private static Optional<ServiceInstance> instance(NodeData node) {
        byte[] data = node.data();
        try {
            return data == null ? Optional.empty() : Optional.of(InstanceJson.read(data));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the sorted names of all services that have or once had instances. */
    public List<String> queryForNames() {
        return context.awaitRead("queryForNames", base, this::queryForNamesAsync);
    }

    /** Asynchronous version of {@link #queryForNames}. */
    @CheckReturnValue
    public CompletableFuture<List<String>> queryForNamesAsync() {
        return context.call(() -> readNames());
    }

    private CompletableFuture<List<String>> readNames() {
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
        return result;
    }

    private String path(String service) {
        return Arguments.path(layout.apply(ServiceInstance.checkName(Arguments.notBlank("service name", service))));
    }

    private String path(String service, String id) {
        return ZnodePath.child(path(service), Arguments.segment("instance id", id));
    }

    @Override
    public String toString() {
        return "ServiceDiscovery[" + base + "]";
    }
}

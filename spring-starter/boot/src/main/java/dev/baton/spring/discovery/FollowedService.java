package dev.baton.spring.discovery;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceSnapshot;
import dev.baton.recipes.discovery.ServiceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.cloud.client.ServiceInstance;

/** A watched service, with its instances converted to Spring Cloud's type. Thread-safe. */
final class FollowedService implements AutoCloseable {
    private final ServiceView view;
    private final CompletableFuture<ServiceSnapshot> ready;
    private volatile Converted latest;

    /**
     * The instances converted from one snapshot. They are cached until the snapshot changes, because the load balancer
     * asks on every request.
     */
    private record Converted(ServiceSnapshot snapshot, List<ServiceInstance> instances) {}

    FollowedService(ServiceView view, Runnable onChange) {
        this.view = view;
        this.ready = RecipeContext.awaited(view.ready());
        this.latest = convert(view.snapshot());
        AtomicBoolean hadInstances = new AtomicBoolean(!isUnknown());
        view.addListener(snapshot -> {
            // Do not report a change for a service that had no instances and still has none. Otherwise a listener that
            // looks up many unknown service names would keep triggering itself, as the views for those names are
            // evicted and recreated.
            boolean hasInstances = !snapshot.instances().isEmpty();
            if (hadInstances.getAndSet(hasInstances) || hasInstances) {
                onChange.run();
            }
        });
    }

    /** Returns a future that completes on an internal thread when all instances have been read for the first time. */
    CompletableFuture<ServiceSnapshot> ready() {
        return ready;
    }

    /** Returns whether the view has no instance, not even one that is down. */
    boolean isUnknown() {
        return view.snapshot().instances().isEmpty();
    }

    /** Returns the instances that are currently serving requests. */
    @SuppressWarnings("ReferenceEquality") // comparing by identity can at worst cause an unnecessary conversion
    List<ServiceInstance> instances() {
        Converted known = latest;
        ServiceSnapshot snapshot = view.snapshot();
        if (known.snapshot() != snapshot) {
            known = convert(snapshot);
            latest = known;
        }
        return known.instances();
    }

    private static Converted convert(ServiceSnapshot snapshot) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (dev.baton.recipes.discovery.ServiceInstance instance : snapshot.instances()) {
            Map<String, String> metadata = ZookeeperPayload.metadata(instance.payload());
            if (instance.state() == InstanceState.UP && ZookeeperPayload.isInService(metadata)) {
                instances.add(toSpring(instance, metadata));
            }
        }
        return new Converted(snapshot, List.copyOf(instances));
    }

    private static ServiceInstance toSpring(
            dev.baton.recipes.discovery.ServiceInstance instance, Map<String, String> metadata) {
        // Add the weight only for non-Spring instances. Spring applications have metadata, which already contains their
        // weight if they set one.
        if (metadata.isEmpty()) {
            metadata.put("weight", String.valueOf(instance.weight()));
        }
        if (!instance.zone().isEmpty()) {
            metadata.put("zone", instance.zone());
        }
        return new DiscoveredInstance(instance, metadata);
    }

    @Override
    public void close() {
        view.close();
    }
}

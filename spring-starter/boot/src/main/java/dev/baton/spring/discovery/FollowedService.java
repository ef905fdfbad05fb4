package dev.baton.spring.discovery;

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

    /** Cached until the view has a new snapshot, because the load balancer asks on every request. */
    private record Converted(ServiceSnapshot snapshot, List<ServiceInstance> instances) {}

    FollowedService(ServiceView view, Runnable onChange) {
        this.view = view;
        this.ready = view.ready();
        this.latest = convert(view.snapshot());
        AtomicBoolean hadInstances = new AtomicBoolean(!isUnknown());
        view.addListener(snapshot -> {
            // Finding an unknown name empty is no change. Otherwise a listener that looks up many such names would
            // keep triggering itself, as their views are evicted and created again.
            boolean hasInstances = !snapshot.instances().isEmpty();
            if (hadInstances.getAndSet(hasInstances) || hasInstances) {
                onChange.run();
            }
        });
    }

    /** Completes after the first read of all instances. */
    CompletableFuture<ServiceSnapshot> ready() {
        return ready;
    }

    /** Returns whether the view has no instance, not even one that is down. */
    boolean isUnknown() {
        return view.snapshot().instances().isEmpty();
    }

    /** Returns the instances that serve requests now. */
    @SuppressWarnings("ReferenceEquality") // comparing by identity at worst repeats a conversion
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
        // Spring applications have metadata, which contains their weight if they have set one.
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

package dev.baton.recipes.discovery;

import dev.baton.data.InternalApi;
import java.util.List;

/**
 * An immutable snapshot of a service's instances.
 *
 * @param instances all registered instances and all suspects, sorted by id
 * @param suspectIds the ids of suspects: instances that vanished together with many others, and that the view retains
 *     for a while
 * @param current whether the client has read all instances since the last reconnection, from a server that is not
 *     read-only; otherwise these are the last known instances
 */
public record ServiceSnapshot(List<ServiceInstance> instances, List<String> suspectIds, boolean current) {
    /** The empty snapshot that a view has before its first read. */
    static final ServiceSnapshot NONE = new ServiceSnapshot(List.of(), List.of(), false);

    @InternalApi
    public ServiceSnapshot {
        instances = List.copyOf(instances);
        suspectIds = List.copyOf(suspectIds);
    }

    /** Returns the instances that are {@link InstanceState#UP}. */
    public List<ServiceInstance> up() {
        return instances.stream()
                .filter(instance -> instance.state() == InstanceState.UP)
                .toList();
    }
}

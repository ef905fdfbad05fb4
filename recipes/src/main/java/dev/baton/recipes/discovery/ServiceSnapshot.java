package dev.baton.recipes.discovery;

import dev.baton.client.internal.Arguments;
import java.util.List;
import java.util.Set;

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

    /**
     * Returns the subset of {@link #up()} that one client should use, for a service with so many instances that no
     * client should connect to all of them.
     *
     * <p>The result depends only on the client's name and the instance ids. Across many clients, each instance appears
     * in about the same number of subsets. An instance that leaves is replaced by a single other instance, and one that
     * joins displaces at most one.
     *
     * @param client the name of the client, which should stay the same across restarts
     * @param size the maximum number of instances to return
     */
    public List<ServiceInstance> subset(String client, int size) {
        Arguments.notBlank("client", client);
        List<ServiceInstance> up = up();
        Set<String> closest = RendezvousHash.closest(
                client, up.stream().map(ServiceInstance::id).toList(), Arguments.atLeast("size", size, 1));
        return up.stream().filter(instance -> closest.contains(instance.id())).toList();
    }
}

package dev.baton.spring.discovery;

import dev.baton.data.InternalApi;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.spring.recipes.RecipeSource;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Registers service instances. All methods return immediately, and the work is done in the background. Instances are
 * registered again after a session expires. Thread-safe.
 */
public final class BatonServiceRegistry implements ServiceRegistry<BatonRegistration>, RecipeSource {
    private final ServiceDiscovery discovery;
    private final Map<BatonRegistration, ServiceRegistration> active = new ConcurrentHashMap<>();

    BatonServiceRegistry(ServiceDiscovery discovery) {
        this.discovery = discovery;
    }

    /** Registers an instance, or publishes its current metadata if it is already registered. */
    @Override
    public void register(@Nullable BatonRegistration registration) {
        if (registration != null) {
            active.compute(
                    registration,
                    (key, known) -> known == null ? discovery.register(key.toInstance()) : publish(key, known));
        }
    }

    @Override
    public void deregister(@Nullable BatonRegistration registration) {
        ServiceRegistration last = registration == null ? null : active.remove(registration);
        if (last != null) {
            last.close();
        }
    }

    /**
     * Marks an instance as draining, and deregisters it after the given time.
     *
     * @return a future that completes when the znode is deleted
     */
    CompletableFuture<Void> drainAsync(BatonRegistration registration, Duration time) {
        ServiceRegistration last = active.remove(registration);
        if (last == null) {
            return CompletableFuture.completedFuture(null);
        }
        var unused = last.updateAsync(instance -> registration.withState(instance, InstanceState.DRAINING));
        return last.drainAsync(time);
    }

    /**
     * Sets whether an instance receives requests. The status lasts until the next call, even if the application's
     * readiness changes or the instance is registered again.
     *
     * @param status {@code UP} to receive requests whenever the application is ready, or any other value, such as
     *     {@code OUT_OF_SERVICE}, to receive none
     */
    @Override
    public void setStatus(BatonRegistration registration, String status) {
        registration.setStatus(status);
        active.computeIfPresent(registration, BatonServiceRegistry::publish);
    }

    void setReady(BatonRegistration registration, boolean ready) {
        registration.setReady(ready);
        active.computeIfPresent(registration, (key, known) -> {
            var unused = known.updateAsync(key::withReadiness);
            return known;
        });
    }

    /**
     * Publishes the registration's current state. Runs under the map's lock for that registration, so that an older
     * state cannot overwrite a newer one or a drain.
     */
    private static ServiceRegistration publish(BatonRegistration registration, ServiceRegistration known) {
        var unused = known.updateAsync(instance -> registration.withState(instance, registration.state()));
        return known;
    }

    /**
     * Returns the status that was set, which is {@code UP} by default. Returns {@code STARTING} instead of {@code UP}
     * while the application is not ready, and {@code UNKNOWN} for an unregistered instance.
     */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the signature is dictated by Spring Cloud
    public <T> T getStatus(BatonRegistration registration) {
        return (T) Optional.ofNullable(active.get(registration))
                .map(known -> {
                    // The published state differs from the local one if an operator has disabled the instance in its
                    // znode.
                    InstanceState published = known.instance().state();
                    return published == registration.state() ? registration.status() : published.name();
                })
                .orElse("UNKNOWN");
    }

    @InternalApi
    @Override
    public Stream<?> recipes() {
        return active.values().stream();
    }

    /** Deregisters all instances. */
    @Override
    public void close() {
        active.keySet().forEach(this::deregister);
    }
}

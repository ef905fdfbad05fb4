package dev.baton.spring.discovery;

import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.spring.recipes.RecipeSource;
import java.time.Duration;
import java.util.Locale;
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

    /** Registers an instance that serves requests. */
    @Override
    public void register(@Nullable BatonRegistration registration) {
        if (registration != null) {
            register(registration, InstanceState.UP);
        }
    }

    void register(BatonRegistration registration, InstanceState state) {
        active.computeIfAbsent(registration, added -> discovery.register(added.toInstance(state)));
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
     * Sets whether an instance receives requests.
     *
     * @param status {@code UP}, {@code STARTING}, or any other value to drain the instance
     */
    @Override
    public void setStatus(BatonRegistration registration, String status) {
        InstanceState state = switch (status.toUpperCase(Locale.ROOT)) {
            case "UP" -> InstanceState.UP;
            case "STARTING" -> InstanceState.STARTING;
            default -> InstanceState.DRAINING;
        };
        setState(registration, state);
    }

    void setState(BatonRegistration registration, InstanceState state) {
        ServiceRegistration known = active.get(registration);
        if (known != null) {
            var unused = known.updateAsync(instance -> registration.withState(instance, state));
        }
    }

    /** Returns {@code UP}, {@code STARTING} or {@code DRAINING}, or {@code UNKNOWN} for an unregistered instance. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the signature is dictated by Spring Cloud
    public <T> T getStatus(BatonRegistration registration) {
        return (T) Optional.ofNullable(active.get(registration))
                .map(known -> known.instance().state().name())
                .orElse("UNKNOWN");
    }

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

package dev.baton.spring.discovery;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceViewOptions;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Watches each service that the application has looked up. Only the first lookup of a service waits for a server. While
 * disconnected, the last known instances are returned, and once a lookup has timed out, no other one waits, so that
 * another registry can answer. Thread-safe.
 *
 * <p>Names can come from untrusted input, such as the URL of a gateway request, and each view holds a watch on the
 * server. Views without instances are therefore closed when they are idle or too numerous. The number of other views is
 * bounded by the size of the registry.
 */
final class ServiceViews implements AutoCloseable {
    static final int MAX_UNKNOWN = 100;

    private static final SafeLogger LOG = SafeLogger.of(ServiceViews.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final BatonClient client;
    private final ListenerRegistration states;
    private final ServiceDiscovery discovery;
    private final Duration readTimeout;
    private final @Nullable Path lastKnownDir;
    private final Duration idleTimeout;
    private volatile Runnable listener = () -> {};
    private final Map<String, Entry> followed = new ConcurrentHashMap<>();
    private final AtomicBoolean timerStarted = new AtomicBoolean();
    private final RecipeContext threads = RecipeContext.withoutClient();
    private volatile RecipeContext.Timer eviction = RecipeContext.Timer.NONE;
    private volatile boolean closed;

    /** Whether a lookup has timed out since the client last connected. */
    private final AtomicBoolean timedOut = new AtomicBoolean();

    /**
     * A cached service view, with the usage data that decides whether it can be evicted.
     *
     * @param readers the number of calls waiting for the view, which would get an empty list if it were closed
     * @param askedNanos the time of the last call that found no instance
     */
    private record Entry(FollowedService service, int readers, long askedNanos) {
        boolean isEvictable() {
            return readers == 0 && service.isUnknown();
        }
    }

    ServiceViews(BatonClient client, ServiceDiscovery discovery, Duration readTimeout, @Nullable Path lastKnownDir) {
        this(client, discovery, readTimeout, lastKnownDir, IDLE_TIMEOUT);
    }

    ServiceViews(
            BatonClient client,
            ServiceDiscovery discovery,
            Duration readTimeout,
            @Nullable Path lastKnownDir,
            Duration idleTimeout) {
        this.client = client;
        this.discovery = discovery;
        this.readTimeout = readTimeout;
        this.lastKnownDir = lastKnownDir;
        this.idleTimeout = idleTimeout;
        this.states = client.addConnectionStateListener(change -> {
            if (change.state().isConnected()) {
                timedOut.set(false);
            }
        });
    }

    /** Sets the listener that is called after the result of {@link #instances} has changed for some service. */
    void onChange(Runnable listener) {
        this.listener = listener;
    }

    /** Returns the instances that are currently serving requests. */
    CompletableFuture<List<ServiceInstance>> instances(String service) {
        Entry known = followed.get(service);
        List<ServiceInstance> instances =
                known == null ? List.of() : known.service().instances();
        if (!instances.isEmpty()) {
            return CompletableFuture.completedFuture(instances);
        }
        Entry entry = followed.compute(
                service,
                (name, old) -> old == null
                        ? new Entry(follow(name), 1, System.nanoTime())
                        : new Entry(old.service(), old.readers() + 1, System.nanoTime()));
        if (timerStarted.compareAndSet(false, true)) {
            evictRegularly();
        }
        // Return a copy. If the caller cancelled the whenComplete stage itself, its action would be skipped and the
        // reader count would never be decremented.
        return read(entry.service())
                .whenComplete((result, error) -> {
                    followed.computeIfPresent(
                            service, (name, old) -> new Entry(old.service(), old.readers() - 1, old.askedNanos()));
                    if (known == null) {
                        evict();
                    }
                })
                .copy();
    }

    private CompletableFuture<List<ServiceInstance>> read(FollowedService service) {
        boolean outage = timedOut.get() && !client.state().isConnected();
        if (outage || service.ready().isDone() || !service.instances().isEmpty()) {
            return CompletableFuture.completedFuture(service.instances());
        }
        CompletableFuture<Boolean> over = service.ready().handleAsync((snapshot, error) -> true, threads::runOffLoop);
        RecipeContext.Timer timer = threads.scheduleOffLoop(readTimeout.toNanos(), () -> over.complete(false));
        over.thenRun(timer::cancel);
        return over.thenApply(inTime -> {
            if (!inTime && timedOut.compareAndSet(false, true)) {
                LOG.warn(
                        "a lookup found no instances, because the registry could not be read within baton.discovery.read-timeout root={} state={}",
                        discovery.path(),
                        client.state());
            }
            return service.instances();
        });
    }

    private FollowedService follow(String service) {
        ServiceViewOptions options = ServiceViewOptions.DEFAULT;
        if (lastKnownDir != null) {
            options = options.withLastKnownFile(fileOf(lastKnownDir, service));
        }
        return new FollowedService(discovery.view(service, options), () -> listener.run());
    }

    private static Path fileOf(Path dir, String service) {
        // Encode the name, because slashes in it must not escape the directory.
        return dir.resolve(URLEncoder.encode(service, StandardCharsets.UTF_8) + ".instances");
    }

    private void evictRegularly() {
        if (!closed) {
            eviction = threads.scheduleOffLoop(idleTimeout.toNanos() / 2, () -> {
                evictRegularly();
                evict();
            });
        }
    }

    /**
     * Closes views without instances if they are idle, or if they are the least recently used ones beyond the limit.
     */
    private void evict() {
        long now = System.nanoTime();
        List<Map.Entry<String, Entry>> newestFirst = followed.entrySet().stream()
                .filter(one -> one.getValue().isEvictable())
                .sorted(Comparator.comparingLong(one -> now - one.getValue().askedNanos()))
                .toList();
        for (int i = 0; i < newestFirst.size(); i++) {
            String name = newestFirst.get(i).getKey();
            Entry entry = newestFirst.get(i).getValue();
            // If a call has replaced the entry in the meantime, the conditional removal fails and the view stays open.
            if ((i >= MAX_UNKNOWN || now - entry.askedNanos() >= idleTimeout.toNanos())
                    && followed.remove(name, entry)) {
                entry.service().close();
                deleteSnapshot(name, entry.service());
            }
        }
    }

    private void deleteSnapshot(String name, FollowedService service) {
        Path dir = lastKnownDir;
        // Delete the file of last known instances only if the view has read the registry. Until then, an empty view
        // does not mean that the service is gone.
        if (dir != null && service.ready().isDone()) {
            threads.runOffLoop(() -> {
                try {
                    Files.deleteIfExists(fileOf(dir, name));
                } catch (IOException e) {
                    LOG.warn("cannot delete the last known instances of a service name={}", name, e);
                }
            });
        }
    }

    @Override
    public void close() {
        closed = true;
        states.close();
        eviction.cancel();
        followed.values().forEach(entry -> entry.service().close());
    }
}

package dev.baton.spring.discovery;

import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.AddWatchMode;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.spring.internal.CoalescedTask;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Tracks the names of all services. While the application runs, it publishes a {@link HeartbeatEvent} when a service or
 * an instance changes, so that, for example, Spring Cloud Gateway updates its routes.
 */
final class ServiceCatalog implements SmartLifecycle {
    private static final SafeLogger LOG = SafeLogger.of(ServiceCatalog.class);
    private static final Duration GATHER = Duration.ofMillis(50);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

    private final BatonClient client;
    private final ServiceDiscovery discovery;
    private final ApplicationEventPublisher events;
    private volatile @Nullable CoalescedTask update;
    private @Nullable ListenerRegistration states; // accessed only by start and stop, which never run concurrently
    private long heartbeats; // confined to the update thread
    private volatile long watchedSession;
    private volatile ListenerRegistration registryWatch = () -> {};
    private volatile @Nullable List<String> names;
    private volatile boolean gaveUp;

    ServiceCatalog(BatonClient client, ServiceDiscovery discovery, ApplicationEventPublisher events) {
        this.client = client;
        this.discovery = discovery;
        this.events = events;
    }

    /**
     * Starts tracking the service names. This is deferred until the context starts, because publishing an event earlier
     * could instantiate listener beans on the update thread.
     */
    @Override
    public void start() {
        update = new CoalescedTask("baton-service-names", GATHER, PAUSE, this::update);
        // Update after every reconnection: the watch is lost with its session, and does not report changes made while
        // disconnected.
        states = client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.CONNECTED) {
                requestUpdate();
            }
        });
        if (client.state().isConnected()) {
            requestUpdate();
        }
    }

    /** Reads the names again and publishes a heartbeat, both in the background. */
    void requestUpdate() {
        CoalescedTask running = update;
        if (running != null) {
            var unused = running.request();
        }
    }

    /**
     * Returns the last known names, and asks a server if there are none yet. Spring Cloud's health indicators call this
     * method, so it waits for a connection only briefly, and only once.
     */
    List<String> names() {
        List<String> known = names;
        if (known != null) {
            return known;
        }
        try {
            if (client.state().isConnected() || (!gaveUp && client.awaitConnected(FIRST_WAIT))) {
                return read();
            }
            if (!gaveUp) {
                gaveUp = true;
                LOG.warn("listing no services until the client has connected root={}", discovery.path());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    private void update() {
        // Losing the connection also triggers an update. Skip the read in that case, because it would block until it
        // times out and delay a shutdown.
        if (client.state().isConnected()) {
            watch();
            var unused = read();
        } else if (names == null) {
            return; // skip the heartbeat too: there are no names for its listeners yet
        }
        // Send a new value each time, because listeners such as Spring Cloud Gateway ignore a heartbeat that repeats
        // the previous one. The prefix keeps it apart from the counter of another registry.
        events.publishEvent(new HeartbeatEvent(this, "baton-" + ++heartbeats));
    }

    /** Adds the registry watch, once per session. */
    private void watch() {
        long session = client.sessionId();
        if (session == 0 || session == watchedSession) {
            return;
        }
        try {
            // Watch the whole registry recursively, because services that were never looked up, or not recently, have
            // no watch of their own.
            registryWatch =
                    client.addWatch(discovery.path(), AddWatchMode.PERSISTENT_RECURSIVE, event -> requestUpdate());
            watchedSession = session;
        } catch (RequestInterruptedException e) {
            // An interrupt is not a registry failure. The interrupt flag is still set.
        } catch (BatonException e) {
            LOG.warn("cannot watch the service registry root={} reason={}", discovery.path(), e.getMessage());
        }
    }

    private List<String> read() {
        try {
            List<String> read = discovery.queryForNames();
            names = read;
            return read;
        } catch (RequestInterruptedException e) {
            // An interrupt is not a registry failure. The interrupt flag is still set.
        } catch (BatonException e) {
            LOG.warn("cannot read the service names root={} reason={}", discovery.path(), e.getMessage());
        }
        List<String> known = names;
        return known == null ? List.of() : known;
    }

    @Override
    public void stop() {
        if (states != null) {
            states.close();
            states = null;
        }
        CoalescedTask running = update;
        update = null;
        if (running != null) {
            running.close();
        }
        registryWatch.close(); // the client may outlive the context
        watchedSession = 0;
    }

    @Override
    public boolean isRunning() {
        return update != null;
    }
}

package dev.baton.spring.discovery;

import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.data.AddWatchMode;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.spring.internal.CoalescedTask;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Knows the names of all services. While the application runs, it publishes a {@link HeartbeatEvent} when they change,
 * for example for the routes of Spring Cloud Gateway.
 */
final class ServiceCatalog implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCatalog.class);
    private static final Duration GATHER = Duration.ofMillis(50);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final BatonClient client;
    private final ServiceDiscovery discovery;
    private final ApplicationEventPublisher events;
    private volatile @Nullable CoalescedTask update;
    private @Nullable ListenerRegistration states; // only start and stop use it, which Spring does not call at a time
    private long watchedSession; // only the thread of the updates uses it
    private volatile @Nullable List<String> names;

    ServiceCatalog(BatonClient client, ServiceDiscovery discovery, ApplicationEventPublisher events) {
        this.client = client;
        this.discovery = discovery;
        this.events = events;
    }

    /** Does not run earlier, because the event reaches beans, and another thread must not create them. */
    @Override
    public void start() {
        update = new CoalescedTask("baton-service-names", GATHER, PAUSE, this::update);
        // The watch ends with its session, and reports no event of a disconnection.
        states = client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.CONNECTED) {
                requestUpdate();
            }
        });
        if (client.state().isConnected()) {
            requestUpdate();
        }
    }

    private void requestUpdate() {
        CoalescedTask running = update;
        if (running != null) {
            var unused = running.request();
        }
    }

    /** Returns the last known names. Asks a server if there are none yet. */
    List<String> names() {
        List<String> known = names;
        return known == null ? read() : known;
    }

    private void update() {
        watch();
        List<String> before = names;
        List<String> now = read();
        if (!now.equals(before)) {
            events.publishEvent(new HeartbeatEvent(this, now));
        }
    }

    /** Adds a watch in each new session. */
    private void watch() {
        long session = client.sessionId();
        if (session == 0 || session == watchedSession) {
            return;
        }
        try {
            client.addWatch(discovery.base(), AddWatchMode.PERSISTENT, event -> requestUpdate());
            watchedSession = session;
        } catch (BatonException e) {
            LOG.warn("cannot watch the services root={} reason={}", discovery.base(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> read() {
        try {
            List<String> read = discovery.queryForNames();
            names = read;
            return read;
        } catch (BatonException e) {
            LOG.warn("cannot read the names of the services root={} reason={}", discovery.base(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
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
    }

    @Override
    public boolean isRunning() {
        return update != null;
    }
}

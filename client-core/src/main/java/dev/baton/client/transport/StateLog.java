package dev.baton.client.transport;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.internal.SafeLogger;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Logs connection state changes. A lost session and several seconds without any server are logged as warnings, because
 * operators need to know about them.
 */
final class StateLog {
    static final long WARNING_DELAY_SECONDS = 5;
    static final long WARNING_INTERVAL_SECONDS = 60;

    private static final SafeLogger LOG = SafeLogger.of(SessionDriver.class);

    private final ScheduledExecutorService loop;
    private final Timeline timeline;

    // After construction, the following fields are confined to the event loop.
    private @Nullable ScheduledFuture<?> warnings;
    private long waitedSeconds;

    StateLog(ScheduledExecutorService loop, Timeline timeline) {
        this.loop = loop;
        this.timeline = timeline;
        expectServer();
    }

    /** Logs a state change. Must be called on the event loop. */
    void changed(ConnectionStateChange change) {
        timeline.add(change);
        ConnectionState state = change.state();
        if (state == ConnectionState.LOST) {
            LOG.warn("the session is lost, along with its locks, leaderships and ephemeral znodes: {}", change);
        } else if (state == ConnectionState.AUTH_FAILED) {
            LOG.warn("the server rejected the credentials, so the client will not reconnect: {}", change);
        } else {
            LOG.info("session state: {}", change);
        }
        if (state.isConnected() || state.isFinal()) {
            if (warnings != null) {
                warnings.cancel(false);
                warnings = null;
            }
        } else if (warnings == null) {
            expectServer();
        }
    }

    private void expectServer() {
        waitedSeconds = WARNING_DELAY_SECONDS;
        warnings = loop.scheduleWithFixedDelay(
                this::warn, WARNING_DELAY_SECONDS, WARNING_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void warn() {
        LOG.warn(
                "no server has responded for {} s; requests will wait until they time out. Check the servers and"
                        + " their addresses. If a server has a new address, the JVM keeps using the old one for"
                        + " networkaddress.cache.ttl seconds (30 by default). state={} last event: {}",
                waitedSeconds,
                timeline.lastChange().change().state(),
                timeline.lastEvent());
        waitedSeconds += WARNING_INTERVAL_SECONDS;
    }
}

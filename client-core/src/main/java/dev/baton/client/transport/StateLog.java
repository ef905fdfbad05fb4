package dev.baton.client.transport;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.internal.SafeLogger;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the states of a connection. An operator needs to know when a session is lost, and when no server answers for
 * some seconds. These lines are warnings.
 */
final class StateLog {
    static final long WARNING_DELAY_SECONDS = 5;
    static final long WARNING_INTERVAL_SECONDS = 60;

    private static final Logger LOG = SafeLogger.of(SessionDriver.class);

    private final ScheduledExecutorService loop;
    private final Timeline timeline;

    // Only the event loop uses these, after the constructor.
    private @Nullable ScheduledFuture<?> warnings;
    private long waitedSeconds;

    StateLog(ScheduledExecutorService loop, Timeline timeline) {
        this.loop = loop;
        this.timeline = timeline;
        expectServer();
    }

    /** Logs a change of the state. Only the event loop calls this method. */
    void changed(ConnectionStateChange change) {
        timeline.add(change);
        ConnectionState state = change.state();
        if (state == ConnectionState.LOST) {
            LOG.warn("the session is lost, with its locks, leaderships and ephemeral znodes: {}", change);
        } else if (state == ConnectionState.AUTH_FAILED) {
            LOG.warn("the server refused the credentials, and the client does not connect again: {}", change);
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
                "no server has answered for {} s, and requests wait until their timeout. Check the servers and their"
                        + " addresses. state={} last event: {}",
                waitedSeconds,
                timeline.lastChange().change().state(),
                timeline.lastEvent());
        waitedSeconds += WARNING_INTERVAL_SECONDS;
    }
}

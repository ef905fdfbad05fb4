package dev.baton.simulation.instrument;

import dev.baton.client.session.SessionConfig;
import dev.baton.simulation.client.SimClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs processes with one client each. Only one process runs at a time. Its actions take no virtual time and never
 * wait.
 */
final class SingleThreadedHost implements HostEnvironment {
    private final Runnable afterwards;
    private @Nullable SimClient actor;

    /** @param afterwards called each time a simulated client has run a callback or task */
    SingleThreadedHost(Runnable afterwards) {
        this.afterwards = afterwards;
    }

    /** Runs an action in the context of a client's process. */
    void as(SimClient client, Runnable action) {
        SimClient before = actor;
        actor = client;
        try {
            action.run();
        } finally {
            actor = before;
        }
        if (before == null) {
            afterwards.run();
        }
    }

    private SimClient actor() {
        SimClient now = actor;
        if (now == null) {
            throw new IllegalStateException("a recipe was called outside of a simulated process");
        }
        return now;
    }

    /**
     * Returns the current simulated process. The configuration is ignored, because the process has already started its
     * session with its own settings.
     */
    @Override
    public SimClient connect(SessionConfig config) {
        return actor();
    }

    @Override
    public void after(long nanos, Runnable action) {
        SimClient client = actor();
        client.after(nanos, () -> as(client, action));
    }

    @Override
    public List<Long> callbackDelays(SimClient client) {
        return List.of(0L, 0L, client.timeoutNanos() / 1_000, client.timeoutNanos() / 50);
    }

    @Override
    public void callback(SimClient client, Runnable callback) {
        as(client, callback);
    }

    @Override
    public void onLoop(SimClient client, Runnable callback) {
        as(client, callback);
    }

    @Override
    public void toLoop(SimClient client, Runnable order) {
        order.run();
    }

    @Override
    public void listenerFailed(RuntimeException error) {
        throw error;
    }

    @Override
    public boolean isCallback(SimClient client) {
        return false;
    }

    @Override
    public boolean isEventLoop() {
        return false;
    }
}

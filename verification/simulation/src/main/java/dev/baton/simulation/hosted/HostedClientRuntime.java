package dev.baton.simulation.hosted;

import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.session.SessionConfig;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.instrument.HostEnvironment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the background work of a test's process: the connections, callbacks and timers of its clients. */
final class HostedClientRuntime implements HostEnvironment {
    private static final long HOP_NANOS_MAX = SimContext.MILLI / 10;
    private static final List<Long> LAGS = List.of(0L, HOP_NANOS_MAX, SimContext.MILLI, 5 * SimContext.MILLI);
    private static final Program NONE = new Program() {
        @Override
        public void begin() {
            // There is nothing to start, since the test itself sends all requests.
        }

        @Override
        public void onState(ConnectionStateChange change) {
            // Nothing to do, since the client notifies its own listeners.
        }
    };

    /** Runs the callbacks of one client sequentially, on any idle thread. */
    private final class CallbackQueue {
        final Deque<Runnable> waiting = new ArrayDeque<>();

        @Nullable
        Thread thread;

        void offer(Runnable callback) {
            waiting.add(callback);
            if (thread == null && waiting.size() == 1) {
                scheduler.run(this::work);
            }
        }

        private void work() {
            thread = Thread.currentThread();
            try {
                for (Runnable next = waiting.peek(); next != null; next = waiting.peek()) {
                    next.run();
                    waiting.remove();
                }
            } finally {
                thread = null;
            }
        }
    }

    /**
     * Records when the last action on a client's event loop is scheduled to run, so that no later action overtakes it.
     */
    private static final class Hop {
        long until;
    }

    private final TestHost stage;
    private final CooperativeScheduler scheduler;
    private final SeededRandom random;
    private final Map<SimClient, CallbackQueue> callbackQueues = new HashMap<>();
    private final Map<SimClient, Hop> hops = new HashMap<>();

    HostedClientRuntime(TestHost host, CooperativeScheduler scheduler) {
        this.stage = host;
        this.scheduler = scheduler;
        this.random = host.context().chance("machinery");
    }

    @Override
    public SimClient connect(SessionConfig config) {
        SimClient client = new SimClient(
                stage.context(),
                stage.network(),
                host -> stage.backgroundFaults().reached(stage.hostOf(host.toString())),
                stage.newAddress(),
                self -> config,
                self -> NONE,
                0,
                SimClient.NEVER);
        callbackQueues.put(client, new CallbackQueue());
        hops.put(client, new Hop());
        stage.backgroundFaults().add(client);
        client.start();
        return client;
    }

    @Override
    public Thread newThread(String name, Runnable work) {
        return new CooperativeThread(work, name);
    }

    @Override
    public void after(long nanos, Runnable action) {
        stage.context().events().after(nanos, () -> scheduler.run(action));
    }

    @Override
    public List<Long> callbackDelays(SimClient client) {
        return LAGS;
    }

    @Override
    public void callback(SimClient client, Runnable callback) {
        laneOf(client).offer(callback);
    }

    @Override
    public void onLoop(SimClient client, Runnable callback) {
        callback.run();
    }

    @Override
    public void toLoop(SimClient client, Runnable order) {
        Hop hop = hops.get(client);
        if (hop == null) {
            throw new IllegalStateException("no simulated process owns the client " + client);
        }
        hop.until = Math.max(hop.until, stage.context().now() + random.nanos(HOP_NANOS_MAX));
        stage.context().events().at(hop.until, order);
    }

    /** Ignores the exception, since some tests throw it on purpose. */
    @Override
    public void listenerFailed(RuntimeException error) {
        stage.context().print("test", error);
    }

    @Override
    public boolean isCallback(SimClient client) {
        return CooperativeScheduler.isActing() && Thread.currentThread() == laneOf(client).thread;
    }

    @Override
    public boolean isEventLoop() {
        return !CooperativeScheduler.isActing();
    }

    private CallbackQueue laneOf(SimClient client) {
        CallbackQueue callbacks = callbackQueues.get(client);
        if (callbacks == null) {
            throw new IllegalStateException("no simulated process owns the client " + client);
        }
        return callbacks;
    }
}

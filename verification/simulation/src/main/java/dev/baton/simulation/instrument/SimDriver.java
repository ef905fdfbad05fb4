package dev.baton.simulation.instrument;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.LoopTasks;
import dev.baton.client.internal.SerialWorker;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.Operation;
import dev.baton.client.transport.ApplicationThreads;
import dev.baton.client.transport.CallAdmission;
import dev.baton.client.transport.DriverConfig;
import dev.baton.client.transport.Timeline;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the session driver of a client. It uses the session machine of a simulated process, and a callback thread
 * with a delay that depends on the seed. Its methods are those of {@code client.transport.SessionDriver}.
 */
public final class SimDriver {
    private final SimClient client;
    private final DriverConfig.@Nullable Listener observer;
    private final int incarnation;
    private final SeededRandom random;
    private final long lagNanos;
    private final List<Entry> applicationListeners = new ArrayList<>();
    private final List<Entry> loopListeners = new ArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Timeline timeline = new Timeline();

    /** Always has room, because requests are not counted. */
    private final CallAdmission admission = new CallAdmission();

    private ConnectionStateChange last = new ConnectionStateChange(
            ConnectionState.CONNECTING, ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, "", 0, 0);
    private final LoopTasks tasks = new LoopTasks();
    private long laneFreeAt;

    /** A registered listener for state changes. */
    private static final class Entry {
        final ConnectionStateListener listener;
        boolean closed;

        Entry(ConnectionStateListener listener) {
            this.listener = listener;
        }
    }

    private SimDriver(SimClient client, DriverConfig.@Nullable Listener listener) {
        this.client = client;
        this.observer = listener;
        this.incarnation = client.incarnation();
        this.random = new SeededRandom(SimulatedJdk.random().nextLong());
        this.lagNanos = random.of(SimulatedJdk.host().callbackDelays(client));
        client.attach(this::later, this::told, this::atOnce, change -> atOnce(() -> tell(change, loopListeners)));
    }

    public ApplicationThreads application() {
        return ApplicationThreads.current();
    }

    public static SimDriver start(DriverConfig config) {
        return new SimDriver(SimulatedJdk.host().connect(config.session()), config.listener());
    }

    /** Runs a callback on the simulated callback thread, after all earlier callbacks. */
    private void later(Runnable callback) {
        laneFreeAt = Math.max(laneFreeAt, client.context().now() + random.exponential(lagNanos));
        client.after(
                laneFreeAt - client.context().now(), () -> SimulatedJdk.host().callback(client, callback));
    }

    /** Runs a callback on the event loop. */
    private void atOnce(Runnable callback) {
        SimulatedJdk.as(
                client,
                () -> tasks.run(() -> {
                    try {
                        callback.run();
                    } catch (RuntimeException | Error e) {
                        // LoopTasks would only log the exception, but it must fail the run.
                        client.context().events().after(0, () -> {
                            throw new IllegalStateException("a task failed on the event loop", e);
                        });
                    }
                }));
    }

    public void runCallback(Runnable callback) {
        later(callback);
    }

    public void execute(Runnable task) {
        toLoop(() -> atOnce(task));
    }

    /** Lets the events of this instant go first. */
    public void afterTurn(Runnable task) {
        SimulatedJdk.host().after(0, () -> execute(task));
    }

    public boolean isOnLoop() {
        return tasks.isCurrent();
    }

    /**
     * Same ordering as the real driver: tasks submitted by the loop itself do not queue behind other threads' tasks.
     */
    private void toLoop(Runnable action) {
        if (tasks.isCurrent()) {
            action.run();
        } else {
            SimulatedJdk.host().toLoop(client, action);
        }
    }

    public CompletableFuture<@Nullable Void> eventsDelivered() {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        later(() -> done.complete(null));
        return done;
    }

    /** Does nothing, since a simulated client has no threads. */
    public void awaitThreads(Duration timeout) {
        // There are no threads to wait for.
    }

    private void told(ConnectionStateChange change) {
        last = change;
        tell(change, applicationListeners);
        if (change.state() == ConnectionState.CLOSED) {
            closed.complete(null);
        }
    }

    private static void tell(ConnectionStateChange change, List<Entry> listeners) {
        for (Entry entry : List.copyOf(listeners)) {
            if (!entry.closed) {
                try {
                    entry.listener.onStateChange(change);
                } catch (RuntimeException e) {
                    SimulatedJdk.host().listenerFailed(e);
                }
            }
        }
    }

    public void updateHosts(List<HostPort> hosts) {
        throw new UnsupportedOperationException("the simulation does not support updating the server list");
    }

    public long nowNanos() {
        return client.context().now();
    }

    public void submit(Operation operation) {
        if (observer != null) {
            observer.onEnd(operation.request().op().spec().userName(), operation.clientPath(), 0, null);
        }
        toLoop(() -> client.submit(operation));
    }

    public void renewLease() {
        SimulatedJdk.host().toLoop(client, client::renewLease);
    }

    public CompletableFuture<Void> closeAsync() {
        SimulatedJdk.host().toLoop(client, client::close);
        return closed;
    }

    public void abandon() {
        SimulatedJdk.host().toLoop(client, client::abandon);
    }

    public ListenerRegistration addListener(ConnectionStateListener listener) {
        Entry entry = new Entry(listener);
        later(() -> {
            ConnectionStateChange now = last;
            tell(
                    new ConnectionStateChange(
                            now.state(), now.state(), now.reason(), now.detail(), 0, now.newSessionId()),
                    List.of(entry));
            applicationListeners.add(entry);
        });
        return () -> {
            entry.closed = true;
            applicationListeners.remove(entry);
        };
    }

    /** Uses the callback thread, which only adds a delay. */
    public ListenerRegistration addLoopListener(ConnectionStateListener listener) {
        return addListener(listener);
    }

    public ListenerRegistration addRecipeListener(ConnectionStateListener listener) {
        Entry entry = new Entry(listener);
        loopListeners.add(entry);
        return () -> {
            entry.closed = true;
            loopListeners.remove(entry);
        };
    }

    public boolean isCallbackThread() {
        return SimulatedJdk.host().isCallback(client);
    }

    public boolean isEventLoop() {
        return SimulatedJdk.host().isEventLoop();
    }

    public boolean isCallbackStuck() {
        return false;
    }

    public Executor handOverTo(Executor executor) {
        return new SerialWorker(task -> later(() -> executor.execute(task)));
    }

    /** Returns whether this driver's process is still running. A restarted process gets a new driver. */
    private boolean isAlive() {
        return client.incarnation() == incarnation;
    }

    public ConnectionState state() {
        return isAlive() ? client.state() : ConnectionState.CLOSED;
    }

    public long sessionId() {
        return isAlive() ? client.sessionId() : 0;
    }

    public long timeoutNanos() {
        return isAlive() ? client.timeoutNanos() : 1;
    }

    public long lastZxid() {
        return isAlive() ? client.lastZxid() : 0;
    }

    public CallAdmission admission() {
        return admission;
    }

    public Timeline timeline() {
        return timeline;
    }

    public long leaseExpiryNanos() {
        return isAlive() ? client.safeUntilNanos() : 0;
    }

    /** Returns 0, because a simulated client does not compare its clocks. */
    public long clockGraceNanos() {
        return 0;
    }
}

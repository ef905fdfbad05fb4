package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeInput;
import dev.baton.recipes.internal.statemachine.NodeMachine;
import dev.baton.recipes.internal.statemachine.NodeNotice;
import dev.baton.recipes.internal.statemachine.NodeOutput;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a {@link NodeMachine} for one znode. It sends the commands of the machine as requests. Replies, watch events and
 * session changes become inputs. The driver handles one input at a time, on the thread that delivers it: mostly the event
 * loop.
 */
public final class NodeDriver {
    private static final Logger LOG = SafeLogger.of(NodeDriver.class);
    private static final CreateOptions PERSISTENT =
            CreateOptions.of(CreateMode.PERSISTENT).withParents();

    private final BatonClient client;
    private final String path;
    private final NodeMachine machine;
    private final Consumer<NodeNotice> notices;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final SerialExecutor serial;

    // only tasks of serial use these
    private final List<NodeOutput> outbox = new ArrayList<>(4);
    private @Nullable ListenerRegistration states;
    private @Nullable ListenerRegistration watch;
    private final Map<Integer, ScheduledFuture<?>> pauses = new HashMap<>(4);
    private boolean ended;
    private int writeTicket;
    private long writeSentNanos;
    private long writeTookNanos;

    private volatile @Nullable Throwable refusal;

    private NodeDriver(
            BatonClient client, String path, NodeMachine machine, Consumer<NodeNotice> notices, SerialExecutor serial) {
        this.client = ClientHooks.onEventLoop(client);
        this.serial = serial;
        this.path = path;
        this.machine = machine;
        this.notices = notices;
    }

    /**
     * Starts a state machine.
     *
     * @param notices gets the notices of the machine in order, one at a time; it must not run code of the user
     */
    public static NodeDriver start(BatonClient client, String path, NodeMachine machine, Consumer<NodeNotice> notices) {
        NodeDriver driver = of(client, path, machine, notices);
        driver.start();
        return driver;
    }

    /** Returns a driver that has not started. */
    static NodeDriver of(BatonClient client, String path, NodeMachine machine, Consumer<NodeNotice> notices) {
        return new NodeDriver(client, path, machine, notices, new SerialExecutor());
    }

    /** Returns a driver whose machine can call functions of the user. It runs on a separate thread. */
    static NodeDriver withUserFunctions(
            BatonClient client, String path, NodeMachine machine, Consumer<NodeNotice> notices) {
        return new NodeDriver(client, path, machine, notices, new SerialExecutor(RecipeTimer::background));
    }

    /** Starts the machine. Call it once. */
    void start() {
        serial.execute(this::begin);
    }

    /** Returns a future that completes when the machine has finished. */
    public CompletableFuture<Void> finished() {
        return finished;
    }

    /** Returns the error of the last request that the server refused, or null. */
    public @Nullable Throwable refusal() {
        return refusal;
    }

    /** Gives the state machine an input. */
    public void tell(NodeInput input) {
        serial.execute(() -> step(input));
    }

    private void begin() {
        states = ClientHooks.addListener(client, change -> tell(inputOf(change)));
        ConnectionState state = client.state();
        long session = client.sessionId();
        if (state.isFinal()) {
            step(new NodeInput.ClientClosed());
        } else if (state == ConnectionState.CONNECTED && session != 0) {
            step(new NodeInput.SessionUp(session));
        }
        step(new NodeInput.Start());
    }

    private static NodeInput inputOf(ConnectionStateChange change) {
        return switch (change.current()) {
            case CONNECTED -> new NodeInput.SessionUp(change.newSessionId());
            case CONNECTING, SUSPENDED, READ_ONLY -> new NodeInput.SessionDown();
            case LOST -> new NodeInput.SessionLost(change.oldSessionId());
            case AUTH_FAILED, CLOSED -> new NodeInput.ClientClosed();
        };
    }

    private void step(NodeInput input) {
        if (ended) {
            return;
        }
        try {
            machine.step(input, outbox);
            LOG.trace("node={} {} -> {}", path, input, outbox);
            for (NodeOutput output : outbox) {
                execute(output, path);
            }
        } catch (Throwable e) {
            // User code threw, in the state machine or for a request. No reply to that request will come.
            refusal = e;
            tellRecipe(new NodeNotice.GaveUp(NodeNotice.Quit.REFUSED));
            end();
        } finally {
            outbox.clear(); // always: the driver must not execute a command twice
        }
    }

    /** Reports a notice. An exception of the recipe does not end the machine. */
    private void tellRecipe(NodeNotice notice) {
        try {
            notices.accept(notice);
        } catch (Throwable e) {
            LOG.warn("a recipe threw an exception path={} notice={}", path, notice, e);
        }
    }

    /**
     * Executes a command.
     *
     * @param target the path of the znode that the command is about
     */
    private void execute(NodeOutput output, String target) {
        switch (output.kind()) {
            case WATCH -> watch(((NodeOutput.Watch) output).ticket(), target);
            case READ -> read((NodeOutput.Read) output, target);
            case CREATE -> create((NodeOutput.Create) output, target);
            case WRITE -> write((NodeOutput.Write) output, target);
            case PAUSE -> pause((NodeOutput.Pause) output);
            case NOTIFY -> tellRecipe(((NodeOutput.Notify) output).notice());
            case FINISHED -> end();
        }
    }

    private void end() {
        ended = true;
        close(states);
        close(watch);
        pauses.values().forEach(pause -> pause.cancel(false));
        pauses.clear();
        finished.complete(null);
    }

    private static void close(@Nullable ListenerRegistration registration) {
        if (registration != null) {
            registration.close();
        }
    }

    private void watch(int ticket, String target) {
        client.addWatchAsync(target, AddWatchMode.PERSISTENT, event -> tell(new NodeInput.Changed()))
                .whenComplete((registration, error) -> serial.execute(() -> watched(ticket, registration, error)));
    }

    private void watched(int ticket, @Nullable ListenerRegistration registration, @Nullable Throwable error) {
        if (registration == null) {
            failed(ticket, error);
        } else if (ended) {
            registration.close();
        } else {
            close(watch);
            watch = registration;
            step(new NodeInput.Watching(ticket));
        }
    }

    private void read(NodeOutput.Read command, String target) {
        int ticket = command.ticket();
        (command.form() == NodeOutput.Form.DATA
                        ? NodeWatch.readDataAsync(client, target, command.confirmed())
                        : NodeWatch.readChildrenAsync(client, target, command.confirmed()))
                .whenComplete((snapshot, error) -> answer(ticket, error, () -> new NodeInput.Seen(ticket, snapshot)));
    }

    private void create(NodeOutput.Create command, String target) {
        int ticket = command.ticket();
        sends(ticket);
        client.createAsync(target, command.data(), PERSISTENT)
                .whenComplete((made, error) -> answer(ticket, error, () -> done(ticket, made)));
    }

    private static NodeInput.Done done(int ticket, CreateResult made) {
        return new NodeInput.Done(ticket, NodeSnapshot.of(made.stat()));
    }

    private void write(NodeOutput.Write command, String target) {
        int ticket = command.ticket();
        sends(ticket);
        client.setDataAsync(target, command.data(), command.version())
                .whenComplete((stat, error) ->
                        answer(ticket, error, () -> new NodeInput.Done(ticket, NodeSnapshot.of(stat))));
    }

    private void sends(int ticket) {
        writeTicket = ticket;
        writeSentNanos = System.nanoTime();
    }

    private void pause(NodeOutput.Pause command) {
        long nanos = command.contention()
                ? RecipeTimer.contentionNanos(writeTookNanos)
                : RecipeTimer.pauseNanos(command.attempt());
        int ticket = command.ticket();
        pauses.put(ticket, RecipeTimer.afterNanos(nanos, () -> serial.execute(() -> pauseOver(ticket))));
    }

    private void pauseOver(int ticket) {
        pauses.remove(ticket);
        step(new NodeInput.PauseOver(ticket));
    }

    private interface Success {
        NodeInput input();
    }

    private void answer(int ticket, @Nullable Throwable error, Success success) {
        if (error == null) {
            tell(success.input());
        } else {
            serial.execute(() -> failed(ticket, error));
        }
    }

    private void failed(int ticket, @Nullable Throwable wrapped) {
        if (ticket == writeTicket) {
            writeTookNanos = System.nanoTime() - writeSentNanos;
        }
        Throwable error = wrapped == null
                ? new IllegalStateException("the request has no result")
                : RecipeUtils.unwrapped(wrapped);
        if (RecipeUtils.isFinal(error)) {
            refusal = error;
            step(new NodeInput.ClientClosed());
            return;
        }
        NodeFailure failure = RecipeUtils.failureOf(error);
        if (failure == NodeFailure.REFUSED) {
            refusal = error;
        }
        step(new NodeInput.Failed(ticket, failure));
    }
}

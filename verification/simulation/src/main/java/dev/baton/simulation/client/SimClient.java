package dev.baton.simulation.client;

import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.Watcher;
import dev.baton.client.session.Completion;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.Operation;
import dev.baton.client.session.ScopedWatcher;
import dev.baton.client.session.SessionConfig;
import dev.baton.client.session.SessionInput;
import dev.baton.client.session.SessionMachine;
import dev.baton.client.session.SessionOutbox;
import dev.baton.client.session.SessionOutput;
import dev.baton.client.session.WatchUpdate;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.PausedInput;
import dev.baton.simulation.net.Receiver;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client process, made up of a production session machine, a transport on the simulated network, and a
 * {@link Program} that issues the requests.
 */
public final class SimClient implements Host, Receiver {
    /** Receives each reply before the client acts on it. */
    interface AnswerListener {
        void onAnswer(long zxid);
    }

    /** Runs callbacks: immediately, unless the process has a callback thread. */
    public interface CallbackExecutor {
        /** Queues a callback. Callbacks run in the order in which they are offered. */
        void offer(Runnable callback);
    }

    /** Value of {@code reopenNanos} for a process that opens one session only. */
    public static final long NEVER = Long.MAX_VALUE;

    private final SimContext context;
    private final Network network;
    private final Function<HostPort, Host> servers;
    private final int address;
    private final Function<SimClient, SessionConfig> configs;
    private final Function<SimClient, Program> programs;
    private final long operationNanos;
    private final long reopenNanos;
    private final PausedInput pausedInput;
    private final SessionOutbox out = new SessionOutbox();
    private final WireXids xids;
    private final ArrayDeque<SessionInput> inbox = new ArrayDeque<>();

    /** The operations that the session machine has been given and has not completed yet. */
    private final Set<Operation> incomplete = new HashSet<>();

    private @Nullable SessionMachine machine;
    private @Nullable Program program;
    private @Nullable Connection connection;
    private AnswerListener answers = zxid -> {};
    private CallbackExecutor callbacks = Runnable::run;
    private CallbackExecutor loop = Runnable::run;
    private Consumer<ConnectionStateChange> states = change -> {};
    private Consumer<ConnectionStateChange> loopStates = change -> {};
    private long attempt;
    private boolean greeted;
    private boolean stepping;
    private boolean up;
    private boolean leaving;
    private int outstanding;
    private int incarnation;
    private long deadlineArmed;
    private long answerZxid;
    private long viewSession;
    private long viewZxid;
    private long behindMasterUntilNanos;

    /**
     * Whether this client is closing its session. Replies on a connection that exists only for that purpose are exempt
     * from the watch checks, since such a connection does not restore watches.
     */
    private boolean closing;

    private final Set<Long> closedSessions = new HashSet<>();

    /**
     * @param operationNanos timeout of an operation
     * @param reopenNanos delay between losing a session and opening the next one, or {@link #NEVER}
     */
    public SimClient(
            SimContext context,
            Network network,
            Function<HostPort, Host> servers,
            int address,
            Function<SimClient, SessionConfig> configs,
            Function<SimClient, Program> programs,
            long operationNanos,
            long reopenNanos) {
        this.context = context;
        this.pausedInput = new PausedInput(context);
        this.xids = new WireXids(context.chance("xids " + address).oneIn(2));
        this.network = network;
        this.servers = servers;
        this.address = address;
        this.configs = configs;
        this.programs = programs;
        this.operationNanos = operationNanos;
        this.reopenNanos = reopenNanos;
    }

    /** Returns the address under which a server appears in the connect string. */
    public static HostPort host(long server) {
        return new HostPort("m" + server, 2181);
    }

    /** Returns the id of the server with this address. */
    public static long server(HostPort host) {
        return Long.parseLong(host.host().substring(1));
    }

    @Override
    public int address() {
        return address;
    }

    @Override
    public boolean isUp() {
        return up;
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    /** Returns the current session id, or 0 for none. */
    public long sessionId() {
        return machine == null ? 0 : machine.sessionId();
    }

    public boolean isConnected() {
        return up && machine != null && machine.state() == ConnectionState.CONNECTED;
    }

    public boolean isConnectedTo(Host server) {
        return isConnected() && connection != null && connection.listener() == server;
    }

    /** Returns whether the program waits for a write that it made without a recipe. */
    public boolean awaitsPlainWrite() {
        return incomplete.stream().anyMatch(operation -> {
            Completion completion = operation.completion();
            return operation.request().op().isWrite() && completion != null && !completion.isLibraryRequest();
        });
    }

    /** Returns the time until which the leader cannot have expired the session. */
    public long safeUntilNanos() {
        return machine == null ? 0 : machine.leaseExpiryNanos();
    }

    /** Returns whether the lease may be based on replies from an observer behind an observer master. */
    boolean wasBehindObserverMaster() {
        return context.now() < behindMasterUntilNanos;
    }

    public long timeoutNanos() {
        return running().timeoutNanos();
    }

    /** Returns the connection state as the session machine sees it, or closed if the process is not running. */
    public ConnectionState state() {
        return up && machine != null ? machine.state() : ConnectionState.CLOSED;
    }

    /** Returns the highest zxid that the session has seen. */
    public long lastZxid() {
        return machine == null ? 0 : machine.lastZxid();
    }

    public SimContext context() {
        return context;
    }

    /** Returns whether the program has finished, or there is none. */
    public boolean isSettled() {
        Program now = program;
        return now == null || now.isSettled();
    }

    private SessionMachine running() {
        SessionMachine now = machine;
        if (now == null) {
            throw new IllegalStateException("client " + address + " has never been started");
        }
        return now;
    }

    // ---- process lifecycle ----

    /** Starts the process with a new session and a new program. */
    public void start() {
        if (leaving) {
            return;
        }
        incarnation++;
        up = true;
        // If the process is paused, callbacks of the closed client are still waiting, and must not reach the new one.
        pausedInput.forget();
        incomplete.clear();
        outstanding = 0;
        connection = null;
        machine = new SessionMachine(configs.apply(this));
        deadlineArmed = Long.MAX_VALUE;
        viewSession = 0;
        closing = false;
        inbox.clear();
        answers = zxid -> {};
        attach(Runnable::run, change -> {}, Runnable::run, change -> {});
        Program begun = programs.apply(this);
        program = begun;
        step(new SessionInput.Start());
        begun.begin();
    }

    /** Kills the process. Its session lives on until it expires. */
    public void crash(boolean silently) {
        if (!up) {
            return;
        }
        up = false;
        incarnation++;
        pausedInput.forget();
        machine = null;
        program = null;
        connection = null;
        network.dropAll(this, silently);
    }

    /** Closes the session without opening a new one. */
    public void leave() {
        leaving = true;
        close();
    }

    /** Returns the number of requests without a reply. */
    public int outstanding() {
        return outstanding;
    }

    /** Returns whether the client is connected and has sent a request whose reply has not arrived. */
    public boolean awaitsReply() {
        return isConnected() && running().inFlightCount() > 0;
    }

    /** Closes the session, and opens another one after a while. */
    public void close() {
        if (up) {
            closing = true;
            closedSessions.add(sessionId());
            step(new SessionInput.Close(true));
        }
    }

    /** Like {@link #close}, but leaves the session to expire. */
    public void abandon() {
        if (up) {
            closing = true;
            step(new SessionInput.Close(false));
        }
    }

    /** Returns whether the application has asked to close this session. */
    public boolean hasClosed(long session) {
        return closedSessions.contains(session);
    }

    /** Returns whether the session was closed or the process is not running. */
    public boolean isClosed() {
        return machine == null || machine.state().isFinal();
    }

    /**
     * Returns whether the client is connected and has no outstanding request, so that breaking the connection would
     * leave no outcome unknown.
     */
    public boolean isIdle() {
        return isConnected() && running().inFlightCount() == 0 && !running().hasUnsent();
    }

    /** Breaks the connection. The client notices immediately, the server later. */
    public void disconnect() {
        Connection standing = connection;
        if (up && standing != null) {
            standing.close(this);
            connection = null;
            step(new SessionInput.TransportDown(attempt, "reset"));
        }
    }

    public void pause(long nanos) {
        pausedInput.sleep(nanos);
    }

    public void wake() {
        pausedInput.wake();
    }

    @Override
    public void whenAwake(Runnable action) {
        if (up) {
            pausedInput.whenAwake(action);
        }
    }

    /** Runs an action after a delay, if the process is still alive. */
    public void after(long nanos, Runnable action) {
        int mine = incarnation;
        context.events().after(nanos, () -> {
            if (mine == incarnation) {
                whenAwake(action);
            }
        });
    }

    void listen(AnswerListener listener) {
        answers = listener;
    }

    /**
     * Sets the executor for callbacks and the listener for state changes, for the lifetime of this process.
     *
     * @param newLoop immediately runs the callbacks that belong on the event loop
     * @param loopListener receives state changes on the event loop
     */
    public void attach(
            CallbackExecutor newLane,
            Consumer<ConnectionStateChange> listener,
            CallbackExecutor newLoop,
            Consumer<ConnectionStateChange> loopListener) {
        callbacks = newLane;
        states = listener;
        loop = newLoop;
        loopStates = loopListener;
    }

    // ---- requests ----

    /** Sends a request. Requests are sent in call order. */
    public void submit(OpRequest request, String path, ReplyCallback replyCallback) {
        submit(request, path, null, replyCallback);
    }

    /** Sends a request that sets a watch. */
    public void submit(OpRequest request, String path, @Nullable WatchUpdate watch, ReplyCallback replyCallback) {
        Operation operation =
                Operation.of(request, path, path, context.now() + operationNanos, completion(replyCallback));
        step(new SessionInput.Submit(watch == null ? operation : operation.withWatch(watch)));
    }

    /** Keeps the session lease from running out during the next third of the session timeout. */
    public void renewLease() {
        if (up) {
            step(new SessionInput.RenewLease());
        }
    }

    /** Sends a request whose completion runs on the callback thread. */
    public void submit(Operation operation) {
        step(new SessionInput.Submit(operation));
    }

    private Completion completion(ReplyCallback replyCallback) {
        outstanding++;
        return new Completion() {
            @Override
            public void succeed(@Nullable OpResponse response, long zxid) {
                outstanding--;
                replyCallback.take(response, answerZxid, null);
            }

            @Override
            public void fail(BatonException error) {
                outstanding--;
                replyCallback.take(null, answerZxid, error);
            }
        };
    }

    // ---- steps ----

    private void step(SessionInput input) {
        inbox.add(input);
        if (stepping || !up) {
            return;
        }
        stepping = true;
        try {
            SessionInput next = nextInput();
            while (next != null && up) {
                stepOnce(next);
                next = nextInput();
            }
        } finally {
            stepping = false;
        }
        if (up) {
            armDeadline();
        }
    }

    /**
     * Returns the next input. Requests submitted during one step are batched, as they are by the real driver's queue.
     */
    private @Nullable SessionInput nextInput() {
        SessionInput next = inbox.poll();
        if (!(next instanceof SessionInput.Submit first) || !(inbox.peek() instanceof SessionInput.Submit)) {
            return next;
        }
        List<Operation> together = new ArrayList<>(first.operations());
        while (inbox.peek() instanceof SessionInput.Submit another) {
            together.addAll(another.operations());
            inbox.remove();
        }
        return new SessionInput.Submit(together);
    }

    private void stepOnce(SessionInput input) {
        SessionMachine now = running();
        context.trace(address, input.kind().ordinal());
        if (input instanceof SessionInput.Submit submit) {
            incomplete.addAll(submit.operations());
        }
        long answered = now.answeredCount();
        now.step(input, context.now(), out);
        if (now.answeredCount() - answered > 1) {
            context.reached(CoveragePoint.READS_ANSWERED_TOGETHER);
        }
        if (out.frames().size() > 0) {
            Connection standing = connection;
            if (standing != null) {
                standing.send(this, xids.toServer(out.frames().toByteArray()));
            }
            out.clearFrames();
        }
        List<SessionOutput> outputs = List.copyOf(out.outputs());
        out.clearOutputs();
        for (SessionOutput output : outputs) {
            if (up) {
                execute(output);
            }
        }
        answerZxid = 0;
    }

    private void execute(SessionOutput output) {
        switch (output.kind()) {
            case CONNECT -> dial((SessionOutput.Connect) output);
            case DISCONNECT -> {
                if (((SessionOutput.Disconnect) output).attempt() == attempt) {
                    attempt = 0;
                    Connection standing = connection;
                    connection = null;
                    if (standing != null) {
                        standing.close(this);
                    }
                }
            }
            case COMPLETE -> {
                SessionOutput.Complete complete = (SessionOutput.Complete) output;
                Completion completion = takeCompletion(complete.operation());
                if (completion != null) {
                    laneOf(completion).offer(() -> completion.succeed(complete.response(), complete.zxid()));
                }
            }
            case FAIL -> {
                SessionOutput.Fail fail = (SessionOutput.Fail) output;
                Completion completion = takeCompletion(fail.operation());
                if (completion != null) {
                    laneOf(completion).offer(() -> completion.fail(fail.error()));
                }
            }
            case DELIVER -> {
                SessionOutput.Deliver deliver = (SessionOutput.Deliver) output;
                List<Watcher> onLoop = new ArrayList<>(deliver.watchers());
                List<Watcher> onLane = new ArrayList<>(deliver.watchers());
                onLoop.removeIf(watcher -> !ScopedWatcher.isOnLoop(watcher));
                onLane.removeIf(ScopedWatcher::isOnLoop);
                if (!onLoop.isEmpty()) {
                    loop.offer(() -> onLoop.forEach(watcher -> watcher.onEvent(deliver.event())));
                }
                if (!onLane.isEmpty()) {
                    callbacks.offer(() -> onLane.forEach(watcher -> watcher.onEvent(deliver.event())));
                }
            }
            case STATE_CHANGED -> onState(((SessionOutput.StateChanged) output).change());
            case PROBE, SASL_STEP, TRACE -> {
                // Nothing to do for probes, SASL steps and traces. The simulation has no read-only members and no
                // authentication.
            }
        }
    }

    /** Returns the callback of an operation that has just completed, which must happen only once (rule G2). */
    private @Nullable Completion takeCompletion(Operation operation) {
        Completion completion = operation.completion();
        // The session machine's own requests are not submitted, and have no callback.
        ViolationError.unless(
                incomplete.remove(operation) || completion == null,
                "G2",
                "client %s completed a request twice: %s",
                address,
                operation);
        return completion;
    }

    private CallbackExecutor laneOf(Completion completion) {
        return completion.isOnEventLoop() ? loop : callbacks;
    }

    private void onState(ConnectionStateChange change) {
        if (context.isPrinting()) {
            context.print("c" + address, change);
        }
        switch (change.reason()) {
            case SESSION_OPENED -> context.reached(CoveragePoint.SESSION_OPENED);
            case EXPIRED_LOCALLY -> context.reached(CoveragePoint.SESSION_LOST_LOCALLY);
            case PROTOCOL_VIOLATION -> throw new ViolationError("G2", "client " + address + ": " + change);
            default -> {
                // Other state changes have no coverage point.
            }
        }
        Program now = program;
        if (now != null) {
            now.onState(change);
        }
        Consumer<ConnectionStateChange> loopListener = loopStates;
        loop.offer(() -> loopListener.accept(change));
        Consumer<ConnectionStateChange> listener = states;
        callbacks.offer(() -> listener.accept(change));
        if (change.state() == ConnectionState.CLOSED) {
            program = null;
            if (reopenNanos != NEVER) {
                int mine = incarnation;
                context.events().after(reopenNanos, () -> {
                    if (mine == incarnation && up) {
                        start();
                    }
                });
            }
        }
    }

    private void armDeadline() {
        long at = running().nextDeadlineNanos();
        if (at == Long.MAX_VALUE || at == deadlineArmed) {
            return;
        }
        deadlineArmed = at;
        int mine = incarnation;
        SessionMachine armed = running();
        context.events().at(at, () -> {
            if (mine == incarnation && deadlineArmed == at && machine == armed) {
                whenAwake(() -> {
                    deadlineArmed = Long.MAX_VALUE;
                    step(new SessionInput.Deadline());
                });
            }
        });
    }

    // ---- transport ----

    private void dial(SessionOutput.Connect order) {
        attempt = order.attempt();
        greeted = false;
        connection = null;
        new Race(order).dial(0);
    }

    /** Races the hosts of one attempt, as the client's {@code Dialer} does. */
    private final class Race {
        private static final long STAGGER_NANOS = 75 * SimContext.MILLI;

        private final SessionOutput.Connect order;
        private final SessionMachine asking = running();
        private int started;
        private int failed;
        private boolean won;

        Race(SessionOutput.Connect order) {
            this.order = order;
        }

        private boolean isOver() {
            return won || attempt != order.attempt() || machine != asking;
        }

        void dial(int index) {
            if (isOver() || index < started || index == order.hosts().size()) {
                return;
            }
            HostPort host = order.hosts().get(started++);
            network.dial(
                    SimClient.this,
                    SimClient.this,
                    servers.apply(host),
                    Network.CLIENT_PORT,
                    made -> onOutcome(host, made));
            after(STAGGER_NANOS, () -> dial(index + 1));
        }

        private void onOutcome(HostPort host, @Nullable Connection made) {
            if (isOver()) {
                if (made != null) {
                    made.close(SimClient.this);
                }
            } else if (made != null) {
                won = true;
                connection = made;
                xids.beginConnection();
                step(new SessionInput.TransportUp(attempt, host));
            } else if (++failed == order.hosts().size()) {
                step(new SessionInput.TransportDown(attempt, "no connection"));
            } else {
                dial(started);
            }
        }
    }

    @Override
    public void onClosed(Connection closed) {
        if (closed == connection) {
            connection = null;
            step(new SessionInput.TransportDown(attempt, "closed by the server"));
        }
    }

    @Override
    public void onPacket(Connection from, Object what) {
        if (from.listener().isBehindObserverMaster()) {
            behindMasterUntilNanos = context.now() + timeoutNanos();
        }
        WireReader in = new WireReader((byte[]) what);
        while (in.remaining() > 0 && from == connection) {
            byte[] frame = in.readBytes(in.readInt());
            if (greeted) {
                xids.toClient(frame);
                observe(ReplyHeader.read(new WireReader(frame)));
            }
            greeted = true;
            step(new SessionInput.Frame(attempt, frame, 0, frame.length));
        }
    }

    /** Checks that a session never sees a state older than one that it has already seen, on any server (rule G3). */
    private void observe(ReplyHeader header) {
        long session = sessionId();
        if (session != viewSession) {
            viewSession = session;
            viewZxid = 0;
        }
        if (header.zxid() > 0) {
            ViolationError.unless(
                    header.zxid() >= viewZxid,
                    "G3",
                    "session %x saw zxid %x after it had already seen %x",
                    session,
                    header.zxid(),
                    viewZxid);
            viewZxid = header.zxid();
        }
        answerZxid = header.zxid();
        if (header.xid() >= 0 && header.zxid() > 0 && !closing) {
            answers.onAnswer(header.zxid());
        } else if (header.xid() == ReservedXids.NOTIFICATION) {
            answerZxid = 0;
        }
    }

    @Override
    public Receiver accept(Connection strange) {
        throw new ViolationError("NET", "unexpected incoming connection to a client");
    }

    @Override
    public String toString() {
        return "client " + address
                + (machine == null
                        ? " down"
                        : " " + machine.state() + " session " + Long.toHexString(sessionId()) + " outstanding "
                                + outstanding);
    }
}

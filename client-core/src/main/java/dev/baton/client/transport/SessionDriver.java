package dev.baton.client.transport;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.OverloadedException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.Completion;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.Operation;
import dev.baton.client.session.SessionInput;
import dev.baton.client.session.SessionMachine;
import dev.baton.client.session.SessionOutbox;
import dev.baton.client.session.SessionOutput;
import dev.baton.client.session.SessionTicket;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one {@link SessionMachine} on one event loop. Any thread may call the public methods. Only the event loop calls
 * the others.
 */
public final class SessionDriver {
    private static final Logger LOG = SafeLogger.of(SessionDriver.class);
    private static final long NO_TURN = -1;
    private static final int CALLBACK_ITEMS_MAX = 65_536;

    private final DriverConfig config;
    private final EventLoop loop;
    private final Dialer.Setup dialing;
    private final BlockingTasks helper;
    private final long baseNanos = System.nanoTime();
    private final SessionMachine machine;
    private final SessionOutbox outbox = new SessionOutbox();
    private final Semaphore credit;
    /** For the requests of caches and recipes, which must not wait for the user's callbacks. */
    private final Semaphore libraryCredit;

    private final StateListeners stateListeners = new StateListeners();
    private final StateListeners loopStateListeners = new StateListeners();
    private final SerialCallbackExecutor callbackExecutor;
    private final Queue<Operation> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicBoolean closeRequested = new AtomicBoolean();
    private final AtomicBoolean ticketGiven = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Connection.Owner connectionOwner = new ConnectionOwner();
    private final Runnable drainTask = this::drainSubmitted;

    private final Timeline timeline = new Timeline();
    private final StateLog stateLog;

    private @Nullable Connection connection;
    private @Nullable ScheduledFuture<?> timer;
    private long timerAtNanos = Long.MAX_VALUE;
    private volatile boolean readingPaused;
    private boolean inTurn;
    private long turnNanos = NO_TURN;
    private boolean released;
    private boolean broken;

    private volatile ConnectionState state = ConnectionState.CONNECTING;
    private volatile long sessionId;
    private volatile long timeoutNanos;
    private volatile long lastZxid;
    private volatile long leaseExpiryNanos;
    /** The result of {@link #handOverAsync()}, which returns it once. */
    private volatile @Nullable SessionTicket ticket;

    private SessionDriver(DriverConfig config, @Nullable SessionTicket ticket) {
        this.config = config;
        machine = new SessionMachine(config.session(), ticket);
        timeoutNanos = machine.timeoutNanos();
        leaseExpiryNanos = baseNanos;
        credit = new Semaphore(config.maxInFlight());
        libraryCredit = new Semaphore(config.maxInFlight());
        Executor callbacks = config.callbackExecutor();
        callbackExecutor = new SerialCallbackExecutor(
                callbacks == null ? CallbackThreadPool.shared() : callbacks,
                stateListeners,
                loopStateListeners,
                new CallbackListener());
        loop = SharedEventLoops.acquire();
        stateLog = new StateLog(loop, timeline);
        dialing = new Dialer.Setup(loop, CallbackThreadPool.shared(), config.lookup(), config.tls());
        helper = new BlockingTasks(config, dialing, input -> {
            if (!released) {
                turn(input);
            }
        });
    }

    /** Creates a driver, which begins to connect. */
    public static SessionDriver start(DriverConfig config) {
        return start(config, null);
    }

    /** Creates a driver, which begins to connect, and continues the session of another process if there is a ticket. */
    public static SessionDriver start(DriverConfig config, @Nullable SessionTicket ticket) {
        SessionDriver driver = new SessionDriver(config, ticket);
        if (config.hostSource() == null) {
            driver.loop.execute(() -> driver.turn(new SessionInput.Start()));
        } else {
            driver.helper.findFirstHosts();
        }
        return driver;
    }

    /** Replaces the list of servers. */
    public void updateHosts(List<HostPort> hosts) {
        helper.tell(new SessionInput.Hosts(hosts));
    }

    /** Returns the time on the clock of the state machine, which the deadlines of operations use. */
    public long nowNanos() {
        return System.nanoTime() - baseNanos;
    }

    /** Accepts an operation. It fails at once if too many are in flight or the client is closed. */
    public void submit(Operation operation) {
        if (!takeCredit(operation)) {
            int maxInFlight = config.maxInFlight();
            completion(operation).fail(new OverloadedException(context(operation), maxInFlight));
            return;
        }
        submitted.add(operation);
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(drainTask);
            } catch (RejectedExecutionException e) {
                // first the flag, then the queue: a thread that finds the flag set has already added its operation
                drainScheduled.set(false);
                failSubmitted();
            }
        }
    }

    /** Ends the session. The future completes on the event loop when the client is closed. */
    public CompletableFuture<Void> closeAsync() {
        return end(new SessionInput.Close());
    }

    /**
     * Closes the client without ending the session. The future completes with the session, or with null if there is
     * none.
     */
    public CompletableFuture<@Nullable SessionTicket> handOverAsync() {
        return end(new SessionInput.HandOver())
                .thenApply(done -> ticketGiven.compareAndSet(false, true) ? ticket : null);
    }

    private CompletableFuture<Void> end(SessionInput input) {
        if (closeRequested.compareAndSet(false, true)) {
            try {
                loop.execute(() -> turn(input));
            } catch (RejectedExecutionException e) {
                closed.complete(null);
            }
        }
        return closed;
    }

    /** Adds a listener that receives the current state first and runs on the callback thread. */
    public ListenerRegistration addListener(ConnectionStateListener listener) {
        return stateListeners.add(listener, callbackExecutor::execute);
    }

    /**
     * Adds a listener that receives each further change on the event loop, before the listeners of the application. It
     * must be fast and never block.
     */
    public ListenerRegistration addRecipeListener(ConnectionStateListener listener) {
        return loopStateListeners.add(listener);
    }

    /** Runs a callback on the callback thread, after all callbacks before it. */
    public void runCallback(Runnable callback) {
        callbackExecutor.execute(callback);
    }

    /**
     * Returns a future that completes when the application has received all events and changes of the state that have
     * arrived so far.
     */
    public CompletableFuture<@Nullable Void> eventsDelivered() {
        return callbackExecutor.eventsDelivered();
    }

    /**
     * Runs a task on the event loop, after all tasks before it; not if the loop has ended, as it does after its last
     * client.
     */
    public void runOnEventLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended", e);
        }
    }

    /** Does the same after a time. */
    public void runOnEventLoop(Runnable task, Duration delay) {
        try {
            loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended", e);
        }
    }

    /** Waits until the threads that only this client has used have ended. The future of the end must be complete. */
    public void awaitThreads(Duration timeout) throws InterruptedException {
        if (loop.isShuttingDown() && !loop.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.warn("the event loop of a closed client still runs");
        }
    }

    /** Returns whether this thread runs callbacks of the client, or is its event loop, so that it must not wait. */
    public boolean isCallbackThread() {
        return callbackExecutor.isCurrent() || loop.inEventLoop();
    }

    public ConnectionState state() {
        return state;
    }

    public long sessionId() {
        return sessionId;
    }

    public long timeoutNanos() {
        return timeoutNanos;
    }

    public long lastZxid() {
        return lastZxid;
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Returns the end of the session lease, on the scale of {@link System#nanoTime()}. */
    public long leaseExpiryNanos() {
        return leaseExpiryNanos;
    }

    // ---- on callers' threads ----

    private boolean takeCredit(Operation operation) {
        if (creditOf(operation).tryAcquire()) {
            return true;
        }
        if (!config.awaitCredit() || isCallbackThread() || completion(operation).isOfLibrary()) {
            return false;
        }
        try {
            return credit.tryAcquire(operation.deadlineNanos() - nowNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Semaphore creditOf(Operation operation) {
        return completion(operation).isOfLibrary() ? libraryCredit : credit;
    }

    /** Fails the operations in the queue after the event loop has ended. */
    private void failSubmitted() {
        Operation operation;
        while ((operation = submitted.poll()) != null) {
            creditOf(operation).release();
            completion(operation).fail(new ClientClosedException(context(operation), Applied.NO));
        }
    }

    private ErrorContext context(Operation operation) {
        return new ErrorContext(operation.request().op().spec().userName(), operation.clientPath(), lastZxid);
    }

    private static Completion completion(Operation operation) {
        return Objects.requireNonNull(operation.completion());
    }

    // ---- on the loop ----

    private void drainSubmitted() {
        drainScheduled.set(false);
        List<Operation> operations = new ArrayList<>();
        Operation operation;
        while ((operation = submitted.poll()) != null) {
            operations.add(operation);
        }
        if (!operations.isEmpty()) {
            step(new SessionInput.Submit(operations));
        }
        endTurn();
    }

    private void turn(SessionInput input) {
        step(input);
        endTurn();
    }

    /**
     * Passes an input to the state machine. All inputs of one turn have the time at which the turn began, since reading
     * the clock is not free.
     */
    private void step(SessionInput input) {
        if (turnNanos == NO_TURN) {
            turnNanos = nowNanos();
        }
        try {
            machine.step(input, turnNanos, outbox);
        } catch (Throwable e) {
            stopBroken(input, e);
        }
    }

    /** Stops the client, which cannot continue after an internal error, and fails all its operations. */
    private void stopBroken(@Nullable SessionInput input, Throwable fault) {
        LOG.error("the client stops after an internal error: input={} state={}", input, machine.state(), fault);
        broken = true;
        closeRequested.set(true);
        List<Operation> submittedNow = input instanceof SessionInput.Submit submit ? submit.operations() : List.of();
        machine.abort("stopped by an internal error of the client: " + fault, submittedNow, outbox);
    }

    /** Runs a part that the client can do without: a listener for metrics, or the flight recorder. */
    private static void optional(Runnable part) {
        try {
            part.run();
        } catch (Throwable e) {
            LOG.warn("an optional part of the client failed: {}", e.toString());
        }
    }

    /** Executes the outputs of the last steps. */
    private void endTurn() {
        if (inTurn) {
            return;
        }
        inTurn = true;
        try {
            do {
                sendFrames();
                performOutputs();
            } while (machine.hasUnsent() && pumpAgain());
            balanceReading();
            scheduleTimer();
        } catch (Throwable e) {
            if (!broken) {
                stopBroken(null, e);
                performOutputs();
            }
        } finally {
            inTurn = false;
            turnNanos = NO_TURN;
        }
    }

    private boolean pumpAgain() {
        if (connection == null || !connection.isWritable()) {
            return false;
        }
        step(new SessionInput.Writable(true));
        return !outbox.frames().isEmpty() || !outbox.outputs().isEmpty();
    }

    private void sendFrames() {
        if (!outbox.frames().isEmpty()) {
            if (connection != null) {
                connection.write(outbox);
            } else {
                outbox.clearFrames();
            }
        }
    }

    private void performOutputs() {
        if (outbox.outputs().isEmpty()) {
            publish();
            return;
        }
        PendingCallbacks callbacks = new PendingCallbacks(outbox.outputs().size());
        Throwable fault = null;
        boolean ended = false;
        int failures = 0;
        for (SessionOutput output : outbox.outputs()) {
            if (output instanceof SessionOutput.Complete complete) {
                observe(complete.operation(), null);
                callbacks.add(output, completion(complete.operation()));
            } else if (output instanceof SessionOutput.Fail fail) {
                observe(fail.operation(), fail.error());
                failures += noteFailure(fail.error(), failures) ? 1 : 0;
                callbacks.add(output, completion(fail.operation()));
            } else if (output instanceof SessionOutput.StateChanged changed) {
                stateChanged(changed.change());
                ended |= changed.change().state() == ConnectionState.CLOSED;
                callbacks.add(changed);
            } else if (output instanceof SessionOutput.Deliver deliver) {
                callbacks.add(deliver);
            } else {
                try {
                    actOnConnection(output);
                } catch (Throwable e) {
                    fault = e;
                }
            }
        }
        if (failures > 1) {
            timeline.add("and " + (failures - 1) + " more requests failed at the same moment");
        }
        outbox.clearOutputs();
        publish();
        deliver(callbacks);
        if (ended) {
            release();
        } else if (fault != null && !broken) {
            stopBroken(null, fault);
            performOutputs();
        }
    }

    private void deliver(PendingCallbacks callbacks) {
        // First: a thread that a reply wakes must know the events before it.
        callbackExecutor.announce(callbacks.events());
        // The callbacks of the event loop come first. They pass some calls on to the callback thread, for example
        // changes of the state. These calls then run before the callbacks of the application.
        callbackExecutor.deliverOnEventLoop(callbacks.onEventLoop());
        if (!callbacks.forCallbackThread().isEmpty()) {
            callbackExecutor.offer(callbacks.forCallbackThread());
        }
    }

    private void actOnConnection(SessionOutput output) {
        switch (output.kind()) {
            case CONNECT -> connect((SessionOutput.Connect) output);
            case DISCONNECT -> disconnect();
            case PROBE -> helper.probe(((SessionOutput.Probe) output).host());
            case SASL_STEP -> helper.saslStep((SessionOutput.SaslStep) output);
            case TRACE -> trace((SessionOutput.Trace) output);
            case COMPLETE, FAIL, DELIVER, STATE_CHANGED -> throw new IllegalArgumentException("a callback: " + output);
        }
    }

    private void stateChanged(ConnectionStateChange change) {
        stateLog.changed(change);
        optional(() -> JfrEvents.stateChanged(change));
    }

    private void observe(Operation operation, @Nullable BatonException error) {
        DriverConfig.Listener listener = config.listener();
        if (listener != null) {
            String name = operation.request().op().spec().userName();
            long nanos = turnNanos - operation.submittedNanos();
            optional(() -> listener.onEnd(name, operation.clientPath(), nanos, error));
        }
    }

    /**
     * Adds a failure to the timeline, except refusals by the server. Of several failures at the same time, only the
     * first one gets a line.
     */
    private boolean noteFailure(BatonException error, int before) {
        if (error instanceof ServerErrorException) {
            return false;
        }
        if (before == 0) {
            timeline.add(error.getMessage());
        }
        optional(() -> JfrEvents.operationFailed(error));
        return true;
    }

    private void connect(SessionOutput.Connect connect) {
        timeline.add("attempt " + connect.attempt() + ": connecting to " + connect.hosts());
        Connection next = new Connection(connect.attempt(), config.session().maxFrameBytes(), dialing, connectionOwner);
        connection = next;
        next.open(connect.hosts());
        helper.refreshHosts();
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void trace(SessionOutput.Trace trace) {
        timeline.add(trace.text());
        if (trace.warning()) {
            LOG.warn(trace.text());
        } else {
            LOG.debug(trace.text());
        }
    }

    private void publish() {
        sessionId = machine.sessionId();
        timeoutNanos = machine.timeoutNanos();
        lastZxid = machine.lastZxid();
        leaseExpiryNanos = baseNanos + machine.leaseExpiryNanos();
        ticket = machine.handedOver();
        state = machine.state();
    }

    /**
     * Stops reading while callbacks are too slow, so that results do not fill the memory. Replies to pings are read in
     * any case, so that the session lives.
     */
    private void balanceReading() {
        readingPaused = callbackExecutor.size() > CALLBACK_ITEMS_MAX;
        if (connection != null) {
            connection.setReading(!readingPaused || machine.isPingOutstanding());
        }
    }

    private void scheduleTimer() {
        long due = machine.nextDeadlineNanos();
        if (released || due >= timerAtNanos || due == Long.MAX_VALUE) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerAtNanos = due;
        timer = loop.schedule(this::timerFired, Math.max(0, due - nowNanos()), TimeUnit.NANOSECONDS);
    }

    private void timerFired() {
        timer = null;
        timerAtNanos = Long.MAX_VALUE;
        turn(new SessionInput.Deadline());
    }

    private void release() {
        if (!released) {
            released = true;
            if (timer != null) {
                timer.cancel(false);
            }
            SharedEventLoops.release(loop);
            closed.complete(null);
        }
    }

    private final class ConnectionOwner implements Connection.Owner {
        @Override
        public void input(SessionInput input) {
            step(input);
        }

        @Override
        public void turnEnded() {
            endTurn();
        }

        @Override
        public int callsDue() {
            return machine.inFlightCount();
        }

        @Override
        public long callsAnswered() {
            return machine.answeredCount();
        }

        @Override
        public void readingPaused() {
            // Threads that submit operations need not wake the event loop: it reads the queue after the pause.
            drainScheduled.set(true);
        }

        @Override
        public void readingResumed() {
            drainSubmitted();
        }
    }

    /** Receives the progress of the callbacks. */
    private final class CallbackListener implements SerialCallbackExecutor.Listener {
        @Override
        public void completing(Operation operation) {
            creditOf(operation).release();
        }

        @Override
        public void drained(int itemsLeft) {
            if (readingPaused && itemsLeft < CALLBACK_ITEMS_MAX / 2) {
                runOnEventLoop(SessionDriver.this::endTurn);
            }
        }
    }
}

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
import dev.baton.client.internal.LoopTasks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.SerialWorker;
import dev.baton.client.session.Completion;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.Operation;
import dev.baton.client.session.SessionInput;
import dev.baton.client.session.SessionMachine;
import dev.baton.client.session.SessionOutbox;
import dev.baton.client.session.SessionOutput;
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

/**
 * Runs one {@link SessionMachine} on one event loop. The public methods may be called from any thread; the state
 * machine itself is only touched on the loop. A <em>turn</em> passes one or more inputs to it and then carries out its
 * outputs.
 */
public final class SessionDriver {
    private static final SafeLogger LOG = SafeLogger.of(SessionDriver.class);
    private static final long NO_TURN = -1;
    private static final long CLOCK_GRACE_NANOS_MAX = 500_000_000;

    /**
     * The maximum number of submitted tasks to run before the event loop serves its sockets again, so that a flood of
     * calls cannot delay pings.
     */
    private static final int TASKS_PER_TURN_MAX = 256;

    /** The number of waiting callbacks at which persistent watches drop events. */
    private static final int CALLBACK_ITEMS_CONGESTED = 65_536;

    /** The number of waiting callbacks at which the client stops reading. */
    private static final int CALLBACK_ITEMS_MAX = 1 << 20;

    private final DriverConfig config;
    private final ApplicationThreads application = ApplicationThreads.current();
    private final EventLoop loop;
    private final Dialer.Setup dialing;
    private final BlockingTasks blockingTasks;
    private final long baseNanos = System.nanoTime();
    private final WallClock wallClock = new WallClock(System::currentTimeMillis, System::nanoTime);
    private final SessionMachine machine;
    private final SessionOutbox outbox = new SessionOutbox();
    private final Semaphore permits;
    /** Limits caches and recipes separately, so that slow user callbacks cannot starve them. */
    private final CallAdmission admission = new CallAdmission();

    private final StateListeners stateListeners = new StateListeners();
    private final StateListeners loopStateListeners = new StateListeners();
    private final SerialCallbackExecutor callbackExecutor;

    /**
     * Operations and tasks submitted by other threads. They share one queue, so that the requests of a recipe call are
     * sent before any request that the same thread makes afterwards.
     */
    private final Queue<Object> submitted = new ConcurrentLinkedQueue<>();

    private final LoopTasks tasks = new LoopTasks();

    /** Runs tasks that are submitted after the event loop has shut down, which happens when its last client closes. */
    private final Executor afterLoop = new SerialWorker(application.workers());

    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicBoolean closeRequested = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Connection.Owner connectionOwner = new ConnectionOwner();
    private final Runnable drainTask = this::drainSubmitted;

    private final Timeline timeline = new Timeline();
    private final StateLog stateLog;

    private @Nullable Connection connection;
    private @Nullable ScheduledFuture<?> timer;
    private long timerAtNanos = Long.MAX_VALUE;
    private volatile boolean readingPaused;

    /** The operations waiting to be passed to the state machine in the next event loop turn. */
    private List<Operation> outgoing = new ArrayList<>();

    private boolean draining;
    private boolean inTurn;
    private long turnNanos = NO_TURN;
    private boolean released;
    private boolean broken;

    private volatile ConnectionState state = ConnectionState.CONNECTING;
    private volatile long sessionId;
    private volatile long timeoutNanos;
    private volatile long lastZxid;

    /** What the wall clock has gained, as far as the state machine has been told. Only the event loop writes it. */
    private volatile long gainedNanos;

    /** Includes {@link #gainedNanos}, so that a reader needs no second field that matches it. */
    private volatile long leaseExpiryNanos;

    private SessionDriver(DriverConfig config) {
        this.config = config;
        machine = new SessionMachine(config.session());
        timeoutNanos = machine.timeoutNanos();
        leaseExpiryNanos = baseNanos;
        permits = new Semaphore(config.maxInFlight());
        callbackExecutor = new SerialCallbackExecutor(
                application.workers(), stateListeners, loopStateListeners, tasks, new CallbackListener());
        loop = SharedEventLoops.acquire(application);
        stateLog = new StateLog(loop, timeline);
        dialing = new Dialer.Setup(loop, application.workers(), config.lookup(), new AddressOrder(), config.tls());
        blockingTasks = new BlockingTasks(config, dialing, input -> {
            if (!released) {
                turn(input);
            }
        });
    }

    /** Creates a driver and starts connecting. */
    public static SessionDriver start(DriverConfig config) {
        SessionDriver driver = new SessionDriver(config);
        if (config.hostSource() == null) {
            driver.loop.execute(() -> driver.turn(new SessionInput.Start()));
        } else {
            driver.blockingTasks.findFirstHosts(driver.closeRequested::get);
        }
        return driver;
    }

    /** Replaces the list of servers. */
    public void updateHosts(List<HostPort> hosts) {
        blockingTasks.tell(new SessionInput.Hosts(hosts));
    }

    /** Returns the current time on the state machine's clock, which operation deadlines use. */
    public long nowNanos() {
        return System.nanoTime() - baseNanos;
    }

    /**
     * Submits an operation. It fails if the client is closed, or if it is the application's and too many of those are
     * in flight (see {@code awaitCredit}).
     */
    public void submit(Operation operation) {
        if (completion(operation).isLibraryRequest()) {
            admission.requestStarted();
        } else if (!acquirePermit(operation)) {
            completion(operation).fail(new OverloadedException(context(operation), config.maxInFlight()));
            return;
        }
        if (!tasks.isCurrent()) {
            submitted.add(operation);
            scheduleDrain();
            return;
        }
        // The caller is one of this client's event loop tasks. Bypass the submission queue, so that this request is
        // sent ahead of the requests that other threads submitted after that task.
        outgoing.add(operation);
        if (!draining) {
            scheduleDrain();
        }
    }

    private void scheduleDrain() {
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(drainTask);
            } catch (RejectedExecutionException e) {
                afterLoop.execute(this::drainWithoutLoop);
            }
        }
    }

    /** Keeps the session lease from running out during the next third of the session timeout. */
    public void renewLease() {
        blockingTasks.tell(new SessionInput.RenewLease());
    }

    /** Closes the session, unless it is abandoned. The future completes on the event loop once the client is closed. */
    public CompletableFuture<Void> closeAsync() {
        return close(/* endsSession= */ true);
    }

    /** Starts to close the client without telling the server, so that the session remains until it expires. */
    public void abandon() {
        var unused = close(/* endsSession= */ false);
    }

    private CompletableFuture<Void> close(boolean endsSession) {
        if (closeRequested.compareAndSet(false, true)) {
            try {
                loop.execute(() -> {
                    // Pass on earlier submissions first, so that they are sent ahead of the close request.
                    drainSubmitted();
                    turn(new SessionInput.Close(endsSession));
                });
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

    /** Adds a listener like {@link #addRecipeListener}, which receives the current state first. */
    public ListenerRegistration addLoopListener(ConnectionStateListener listener) {
        return loopStateListeners.add(listener, this::execute);
    }

    /**
     * Adds a listener that is notified of future changes on the event loop, before the application's listeners. It must
     * be fast and must never block.
     */
    public ListenerRegistration addRecipeListener(ConnectionStateListener listener) {
        return loopStateListeners.add(listener);
    }

    /** Runs a callback on the callback thread, after all earlier callbacks. */
    public void runCallback(Runnable callback) {
        callbackExecutor.execute(callback);
    }

    /** See {@link SerialCallbackExecutor#handOverTo}. */
    public Executor handOverTo(Executor executor) {
        return callbackExecutor.handOverTo(executor);
    }

    /**
     * Runs a task on the event loop, after all tasks and operations that the calling thread has submitted before. Tasks
     * also run after the client is closed, so that every call on a recipe gets an answer.
     */
    public void execute(Runnable task) {
        if (tasks.isCurrent()) {
            tasks.run(task);
        } else {
            submitted.add(task);
            scheduleDrain();
        }
    }

    /** Like {@link #execute} for a caller on the loop, but the task also follows the rest of this turn's inputs. */
    public void afterTurn(Runnable task) {
        submitted.add(task);
        if (!draining) {
            scheduleDrain();
        }
    }

    /** Returns whether the caller is a task of {@link #execute}, or a callback that this client runs on its event loop. */
    public boolean isOnLoop() {
        return tasks.isCurrent();
    }

    /**
     * Waits for the event loop to terminate if this client was its last user. Call it only after the client has closed.
     */
    public void awaitThreads(Duration timeout) throws InterruptedException {
        if (loop.isShuttingDown() && !loop.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.warn("the event loop of a closed client is still running");
        }
    }

    public boolean isCallbackThread() {
        return callbackExecutor.isCurrent();
    }

    /** Returns whether the caller is the event loop, even if it is serving another client. */
    public boolean isEventLoop() {
        return loop.inEventLoop() || tasks.isCurrent();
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

    /** Returns the threads of the application that created the client. */
    public ApplicationThreads application() {
        return application;
    }

    public CallAdmission admission() {
        return admission;
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Returns the {@link System#nanoTime()} at which the session lease expires. A sleep moves it back. */
    public long leaseExpiryNanos() {
        long expiry = leaseExpiryNanos; // read first, so that it includes no gain that the next line misses
        return expiry - readWallClock().gainedNanos();
    }

    /** Returns how much longer to wait for the renewal that follows a jump of the wall clock, or 0. */
    public long clockGraceNanos() {
        WallClock.Reading reading = readWallClock();
        long end = reading.atNanos() + Math.min(timeoutNanos / 12, CLOCK_GRACE_NANOS_MAX);
        return SessionMachine.isClockJump(reading.stepNanos(), timeoutNanos) ? Math.max(0, end - System.nanoTime()) : 0;
    }

    private WallClock.Reading readWallClock() {
        WallClock.Reading reading = wallClock.read();
        if (reading.gainedNanos() > gainedNanos && !closeRequested.get()) {
            scheduleDrain(); // wake the event loop, which then renews the lease
        }
        return reading;
    }

    // ---- on callers' threads ----

    private boolean acquirePermit(Operation operation) {
        if (permits.tryAcquire()) {
            return true;
        }
        // Permits are released on the callback thread and the event loop, so neither may wait for one.
        if (!config.awaitCredit() || isCallbackThread() || isEventLoop()) {
            return false;
        }
        try {
            return permits.tryAcquire(operation.deadlineNanos() - nowNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void releasePermit(Operation operation) {
        if (!completion(operation).isLibraryRequest()) {
            permits.release();
        } else if (admission.requestEnded()) {
            scheduleDrain();
        }
    }

    /** Runs the tasks and fails the operations that were submitted after the event loop shut down. */
    private void drainWithoutLoop() {
        // A loop that is shutting down rejects new tasks while it still runs its last ones, so wait until it has
        // terminated.
        loop.terminationFuture().awaitUninterruptibly();
        for (Operation operation : takeSubmitted()) {
            releasePermit(operation);
            tasks.run(() -> completion(operation).fail(new ClientClosedException(context(operation), Applied.NO)));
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
        List<Operation> operations = takeSubmitted();
        if (!operations.isEmpty()) {
            step(new SessionInput.Submit(operations));
        } else if (wallClock.read().gainedNanos() > gainedNanos) {
            step(new SessionInput.Deadline());
        }
        endTurn();
    }

    /**
     * Runs the submitted tasks, and returns both the submitted operations and those that the tasks issued, in order.
     */
    private List<Operation> takeSubmitted() {
        // Clear the flag before polling, so that a concurrent submission either is seen below or schedules a new drain.
        drainScheduled.set(false);
        draining = true;
        int ran = 0;
        Object next;
        while (ran < TASKS_PER_TURN_MAX && (next = nextSubmitted()) != null) {
            if (next instanceof Operation operation) {
                outgoing.add(operation);
            } else {
                tasks.run((Runnable) next);
                ran++;
            }
        }
        draining = false;
        if (ran == TASKS_PER_TURN_MAX) {
            scheduleDrain();
        }
        List<Operation> operations = outgoing;
        outgoing = new ArrayList<>();
        return operations;
    }

    private @Nullable Object nextSubmitted() {
        Runnable admitted = admission.poll();
        return admitted != null ? admitted : submitted.poll();
    }

    private void turn(SessionInput input) {
        step(input);
        endTurn();
    }

    /**
     * Passes an input to the state machine. All inputs of one event loop turn get the same timestamp, which saves
     * reading the clock for each one.
     */
    private void step(SessionInput input) {
        if (turnNanos == NO_TURN) {
            turnNanos = nowNanos();
            long gained = wallClock.read().gainedNanos();
            long gain = gained - gainedNanos;
            if (gain > 0) {
                gainedNanos = gained;
                step(new SessionInput.ClockGained(gain));
            }
        }
        try {
            machine.step(input, turnNanos, outbox);
        } catch (Throwable e) {
            stopAfterInternalError(input, e);
        }
    }

    /** Stops the client, which cannot continue after an internal error, and fails all its operations. */
    private void stopAfterInternalError(@Nullable SessionInput input, Throwable fault) {
        LOG.error("stopping the client after an internal error: input={} state={}", input, machine.state(), fault);
        broken = true;
        closeRequested.set(true);
        List<Operation> submittedNow = input instanceof SessionInput.Submit submit ? submit.operations() : List.of();
        machine.abort(fault, submittedNow, outbox);
    }

    /** Runs nonessential code, such as a metrics listener or the flight recorder, and logs any failure. */
    private static void runQuietly(Runnable part) {
        try {
            part.run();
        } catch (Throwable e) {
            LOG.warn("cannot record a JFR event or notify a request listener: {}", e.toString());
        }
    }

    /** Carries out the outputs that the state machine has produced in this event loop turn. */
    private void endTurn() {
        // Carrying out an output can re-enter this method, for example when a write changes the channel's writability.
        if (inTurn) {
            return;
        }
        inTurn = true;
        try {
            // The state machine encodes a limited number of bytes at a time, so keep going while the socket accepts
            // more.
            do {
                sendFrames();
                performOutputs();
            } while (machine.hasUnsent() && pumpAgain());
            applyBackpressure();
            scheduleTimer();
        } catch (Throwable e) {
            if (!broken) {
                stopAfterInternalError(null, e);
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
                notifyRequestListener(complete.operation(), null);
                callbacks.add(output, completion(complete.operation()));
            } else if (output instanceof SessionOutput.Fail fail) {
                notifyRequestListener(fail.operation(), fail.error());
                failures += noteFailure(fail.error(), failures) ? 1 : 0;
                callbacks.add(output, completion(fail.operation()));
            } else if (output instanceof SessionOutput.StateChanged changed) {
                stateChanged(changed.change());
                ended |= changed.change().state() == ConnectionState.CLOSED;
                callbacks.add(changed);
            } else if (output instanceof SessionOutput.Deliver deliver) {
                callbacks.add(deliver, callbackExecutor.size() >= CALLBACK_ITEMS_CONGESTED);
            } else {
                try {
                    actOnConnection(output);
                } catch (Throwable e) {
                    // Defer handling the error, so that the remaining results are still delivered before the client
                    // stops.
                    fault = e;
                }
            }
        }
        if (failures > 1) {
            timeline.add("and " + (failures - 1) + " more requests failed at the same time");
        }
        outbox.clearOutputs();
        // Publish before delivering, so that a callback never reads a state older than the result it is handling.
        publish();
        deliver(callbacks);
        if (ended) {
            release();
        } else if (fault != null && !broken) {
            stopAfterInternalError(null, fault);
            performOutputs();
        }
    }

    private void deliver(PendingCallbacks callbacks) {
        // Run the event loop's callbacks first. They may queue work for the callback thread, such as a recipe's
        // reaction to a state change, and that work must run before the application's own callbacks.
        callbackExecutor.deliverOnEventLoop(callbacks.onEventLoop());
        if (!callbacks.forCallbackThread().isEmpty()) {
            callbackExecutor.offer(callbacks.forCallbackThread());
        }
    }

    private void actOnConnection(SessionOutput output) {
        switch (output.kind()) {
            case CONNECT -> connect((SessionOutput.Connect) output);
            case DISCONNECT -> disconnect();
            case PROBE -> blockingTasks.probe(((SessionOutput.Probe) output).host());
            case SASL_STEP -> blockingTasks.saslStep((SessionOutput.SaslStep) output);
            case TRACE -> trace((SessionOutput.Trace) output);
            case COMPLETE, FAIL, DELIVER, STATE_CHANGED -> throw new IllegalArgumentException("a callback: " + output);
        }
    }

    private void stateChanged(ConnectionStateChange change) {
        stateLog.changed(change);
        runQuietly(() -> JfrEvents.stateChanged(change));
    }

    private void notifyRequestListener(Operation operation, @Nullable BatonException error) {
        DriverConfig.Listener listener = config.listener();
        if (listener != null) {
            String name = operation.request().op().spec().userName();
            long nanos = turnNanos - operation.submittedNanos();
            runQuietly(() -> listener.onEnd(name, operation.clientPath(), nanos, error));
        }
    }

    /**
     * Adds a failure to the diagnostics timeline. Of several simultaneous failures, only the first gets its own entry.
     *
     * @return false if the failure was skipped because it is an ordinary error reply from the server
     */
    private boolean noteFailure(BatonException error, int before) {
        if (error instanceof ServerErrorException) {
            return false;
        }
        if (before == 0) {
            timeline.add(error.getMessage());
        }
        runQuietly(() -> JfrEvents.operationFailed(error));
        return true;
    }

    private void connect(SessionOutput.Connect connect) {
        timeline.add("attempt " + connect.attempt() + ": connecting to " + connect.hosts());
        Connection next = new Connection(connect.attempt(), config.session().maxFrameBytes(), dialing, connectionOwner);
        connection = next;
        next.open(connect.hosts(), connect.tlsPatienceNanos());
        blockingTasks.refreshHosts();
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
        leaseExpiryNanos = baseNanos + machine.leaseExpiryNanos() + gainedNanos;
        state = machine.state();
    }

    /**
     * Stops reading if callbacks that cannot be dropped, such as a recipe's listeners, would otherwise fill the heap.
     * This is a last resort, because it suspends locks. Reading continues while a ping is outstanding, which keeps the
     * session alive.
     */
    private void applyBackpressure() {
        readingPaused = callbackExecutor.size() > CALLBACK_ITEMS_MAX;
        if (connection != null) {
            connection.setReading(!readingPaused || machine.isPingOutstanding());
        }
    }

    private void scheduleTimer() {
        long due = machine.nextDeadlineNanos();
        // Do not reschedule a timer that fires before the new deadline. Most deadlines only move later, and firing
        // early is harmless.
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
    }

    /** Releases in-flight permits and resumes reading as callbacks complete. */
    private final class CallbackListener implements SerialCallbackExecutor.Listener {
        @Override
        public void completing(Operation operation) {
            releasePermit(operation);
        }

        @Override
        public void drained(int itemsLeft) {
            if (readingPaused && itemsLeft < CALLBACK_ITEMS_MAX / 2) {
                scheduleDrain(); // wake the event loop, which then resumes reading
            }
        }
    }
}

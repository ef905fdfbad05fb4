package dev.baton.server.driver;

import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.monitoring.Trends;
import dev.baton.server.statemachine.ClientChannel;
import dev.baton.server.statemachine.ClientClose;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerOutbox;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the turns of a {@link Server} on an event loop and executes their outputs. All methods must be called on that
 * thread.
 *
 * <p>A turn begins with the first event after the previous turn. The driver then reads the clock and schedules the end
 * of the turn as an event loop task. The event loop delivers the requests from all readable sockets before it runs that
 * task, so one turn processes all of them.
 *
 * <p>At the end of a turn, the driver handles any expired deadline and does a slice of background work. It then submits
 * all storage operations together and flushes each channel once.
 *
 * <p>An exception from the server indicates a bug. The driver then stops and publishes nothing more.
 */
public final class ServerDriver {
    private static final Logger LOG = LoggerFactory.getLogger(ServerDriver.class);

    /**
     * The number of events after which the driver publishes the server's outputs even if more events are waiting, to
     * keep the disk busy.
     */
    private static final int TURN_EVENTS_MAX = 512;

    /** Snapshotting pauses while more than this many bytes are waiting to be written. */
    private static final long SNAPSHOT_BYTES_PENDING_MAX = 16L << 20;

    private static final long SNAPSHOT_RETRY_NANOS = 2_000_000L;

    /** A deadline that is this late shows that the event loop was paused. */
    private static final long PAUSE_NANOS = 200_000_000L;

    private static final long READ_NANOS = 20_000_000L;

    private static final long NOT_ARMED = Long.MAX_VALUE;

    private final ScheduledExecutorService executor;
    private final Server server;
    private final Storage storage;
    private final StorageCompletions completions;
    private final LongSupplier snapshotBytesPending;
    private final Consumer<Halt> onHalt;
    private final ServerClock clock;
    private final ServerOutbox out;
    private final List<ServerEvents> listeners = new ArrayList<>(List.of(new ServerLog()));
    private final StorageStallDetector stalls;
    private final SyncWait syncWait = new SyncWait();
    private final Runnable endTurn = this::endTurn;
    private final Runnable backgroundTurn = this::backgroundTurn;
    private @Nullable PeerConnections peers;
    private Consumer<EnsembleConfigChange> onEnsembleChange = change -> {};
    private boolean turnOpen;
    private boolean publishing;
    private boolean stopped;
    private int turnEvents;
    private long turnNanos;
    private long armedNanos = NOT_ARMED;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable ScheduledFuture<?> sampleTimer;
    private boolean backgroundArmed;

    /** When to handle a deadline that has passed during a pause, or {@link #NOT_ARMED}. */
    private long postponedNanos = NOT_ARMED;

    /**
     * @param executor the event loop, which runs its tasks in order on one thread
     * @param completions the storage listener
     * @param snapshotBytesPending returns how many snapshot bytes are waiting to be written
     * @param onHalt called once, with the reason, when the state machine halts
     */
    public ServerDriver(
            ScheduledExecutorService executor,
            Server server,
            Storage storage,
            StorageCompletions completions,
            LongSupplier snapshotBytesPending,
            Consumer<Halt> onHalt) {
        this(executor, server, storage, completions, snapshotBytesPending, onHalt, ServerClock.SYSTEM);
    }

    /**
     * Creates a driver for a simulation.
     *
     * @param clock the clock of {@code executor}
     */
    public ServerDriver(
            ScheduledExecutorService executor,
            Server server,
            Storage storage,
            StorageCompletions completions,
            LongSupplier snapshotBytesPending,
            Consumer<Halt> onHalt,
            ServerClock clock) {
        this.executor = executor;
        this.server = server;
        this.storage = storage;
        this.completions = completions;
        this.snapshotBytesPending = snapshotBytesPending;
        this.onHalt = onHalt;
        this.clock = clock;
        this.out = server.out();
        this.stalls = new StorageStallDetector(
                this::scheduleStallCheck,
                completions::persistedToken,
                millis -> report(events -> events.storageStalled(millis)));
    }

    private void scheduleStallCheck(Runnable check) {
        Runnable task = () -> {
            check.run();
            if (stalls.isStalled()) {
                input(Server::diskSlow);
            }
        };
        executor.schedule(task, StorageStallDetector.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Sets the connections to the other members. Call this before {@link #start()}. */
    public void attach(PeerConnections others) {
        peers = others;
    }

    /**
     * Adds a listener for the events of this server. Call this before {@link #start()}. The server log is always a
     * listener.
     */
    public void listen(ServerEvents listener) {
        listeners.add(listener);
    }

    /** Sets a listener for the member lists that this server learns of. Call this before {@link #start()}. */
    public void onEnsembleChange(Consumer<EnsembleConfigChange> listener) {
        onEnsembleChange = listener;
    }

    /** Enables the audit log. Call this before {@link #start()}. */
    public void audit(AuditLog log) {
        out.audit();
        listen(log);
    }

    /**
     * Passes an event to all listeners. Components outside the state machine report their events here, on the event
     * loop.
     */
    public void report(Consumer<ServerEvents> event) {
        listeners.forEach(event);
    }

    /** Starts receiving storage completions and tracking the state machine's deadlines. */
    public void start() {
        completions.attach(this);
        openTurn();
    }

    /**
     * Takes a sample for the {@link Trends} at the end of each interval, until the driver stops.
     *
     * @param sampler calls {@link Server#sample}
     */
    public void sampleRegularly(Consumer<Server> sampler) {
        Runnable sample = () -> {
            input(sampler);
            sampleRegularly(sampler);
        };
        if (!stopped) {
            sampleTimer = executor.schedule(
                    sample, Trends.millisUntilSample(clock.currentTimeMillis()), TimeUnit.MILLISECONDS);
        }
    }

    /** Stops accepting events and publishing outputs. The storage still executes the operations already submitted. */
    public void stop() {
        stopped = true;
        if (sampleTimer != null) {
            sampleTimer.cancel(false);
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Returns the tree for a final snapshot after {@link #stop}, or null if it may have uncommitted changes. */
    public @Nullable DataTree committedTree() {
        return server.committedTree();
    }

    /** Delivers an event to the server by calling one of its methods. Begins a turn unless one is already open. */
    public void input(Consumer<? super Server> event) {
        if (stopped) {
            return;
        }
        if (publishing) {
            // Defer the event until the outputs are published. Publishing can itself cause events, for example when a
            // socket becomes writable again.
            executor.execute(() -> input(event));
            return;
        }
        try {
            if (!turnOpen) {
                openTurn();
            }
            event.accept(server);
            if (++turnEvents >= TURN_EVENTS_MAX || out.haltReason() != null) {
                turnEvents = 0;
                publish();
            }
        } catch (RuntimeException | Error e) {
            die(e);
        }
    }

    /**
     * Begins a turn of the event loop without delivering an event, so that the server picks up new storage completions.
     */
    void wake() {
        input(unused -> {});
    }

    /** Returns whether an fsync is likely to complete so soon that the event loop should not sleep. */
    public boolean expectsSync(long nowNanos) {
        return syncWait.endsSoon(nowNanos);
    }

    /** Returns the current time of the monotonic clock. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** Returns the view for operators. It includes the effects of the last event. */
    public ServerView view() {
        return server.view();
    }

    private void openTurn() {
        turnOpen = true;
        turnEvents = 0;
        turnNanos = clock.nanoTime();
        postponeDeadlineIfPaused(turnNanos);
        server.beginTurn(turnNanos, clock.currentTimeMillis());
        takeCompletions();
        executor.execute(endTurn);
    }

    private void takeCompletions() {
        syncWait.persisted(completions.passTo(server), turnNanos);
    }

    private void endTurn() {
        turnOpen = false;
        if (stopped) {
            return;
        }
        try {
            finishTurn();
        } catch (RuntimeException | Error e) {
            die(e);
        }
    }

    /**
     * Terminates the server after an internal error or after it has run out of memory. The in-memory state may be
     * corrupt, but the data on disk is correct.
     */
    private void die(Throwable cause) {
        LOG.error("server stops reason=defect", cause);
        stop();
        onHalt.accept(new Halt("defect: " + cause, cause));
    }

    private void finishTurn() {
        takeCompletions();
        handleDeadline();
        boolean diskAccepts = snapshotBytesPending.getAsLong() <= SNAPSHOT_BYTES_PENDING_MAX;
        boolean more = !backgroundArmed && server.backgroundSlice(diskAccepts);
        publish();
        if (stopped) {
            return;
        }
        armTimer();
        if (more) {
            // Schedule the next slice of background work with a timer. A task that kept requeuing itself would delay
            // socket I/O.
            backgroundArmed = true;
            executor.schedule(backgroundTurn, diskAccepts ? 1 : SNAPSHOT_RETRY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void handleDeadline() {
        if (deadlineNanos() - turnNanos <= 0) {
            postponedNanos = NOT_ARMED;
            server.deadline();
        }
    }

    private long deadlineNanos() {
        return postponedNanos == NOT_ARMED ? server.nextDeadlineNanos() : postponedNanos;
    }

    /**
     * Lets the event loop read its sockets after a pause, before the server judges who has been silent. A deadline is
     * postponed only once, so an overloaded server still handles it.
     */
    private void postponeDeadlineIfPaused(long nowNanos) {
        if (armedNanos != NOT_ARMED && postponedNanos == NOT_ARMED && nowNanos - armedNanos > PAUSE_NANOS) {
            postponedNanos = nowNanos + READ_NANOS;
        }
    }

    private void backgroundTurn() {
        backgroundArmed = false;
        wake();
    }

    /**
     * Reschedules the timer only if the deadline has moved earlier. Most deadlines move later, in which case the driver
     * simply checks again when the timer fires.
     */
    private void armTimer() {
        long deadline = deadlineNanos();
        if (deadline == Long.MAX_VALUE || armedNanos != NOT_ARMED && armedNanos - deadline <= 0) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        armedNanos = deadline;
        timer = executor.schedule(this::timerFired, Math.max(1, deadline - clock.nanoTime()), TimeUnit.NANOSECONDS);
    }

    private void timerFired() {
        postponeDeadlineIfPaused(clock.nanoTime());
        armedNanos = NOT_ARMED;
        timer = null;
        wake();
    }

    private void publish() {
        if (out.isEmpty()) {
            return;
        }
        publishing = true;
        if (!out.storageOps().isEmpty()) {
            storage.submitAll(out.storageOps());
            stalls.submitted(out.storageOps());
            syncWait.submitted(out.storageOps(), turnNanos);
        }
        publishPeers();
        publishChannels();
        out.events().forEach(this::report);
        String haltReason = out.haltReason();
        out.clear();
        publishing = false;
        if (haltReason != null) {
            stop();
            LOG.error("server stops reason={}", haltReason);
            onHalt.accept(new Halt(haltReason, null));
        }
    }

    /**
     * Sends the commands for other members right after the storage operations are submitted, so that this member's disk
     * works in parallel with theirs.
     */
    private void publishPeers() {
        PeerConnections others = peers;
        if (others != null) {
            for (EnsembleConfigChange change : out.ensembleChanges()) {
                onEnsembleChange.accept(change);
                others.configure(change);
            }
            for (PeerCommand command : out.peerCommands()) {
                others.execute(command);
            }
            others.flush();
        }
    }

    /** Reports that the storage has verified a snapshot from another member. */
    void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        if (peers != null && !stopped) {
            peers.snapshotReceived(receiver, ok);
        }
    }

    private void publishChannels() {
        for (ClientChannel channel : out.dirtyChannels()) {
            ((LoopClientChannel) channel).flush();
        }
        for (ClientChannel channel : out.pauses()) {
            ((LoopClientChannel) channel).pause();
        }
        for (ClientChannel channel : out.resumes()) {
            ((LoopClientChannel) channel).resume();
        }
        for (ClientClose close : out.closes()) {
            ((LoopClientChannel) close.channel()).end(close.afterFlush(), close.reason());
        }
    }
}

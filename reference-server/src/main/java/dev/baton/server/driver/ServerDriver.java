package dev.baton.server.driver;

import dev.baton.server.statemachine.ClientChannel;
import dev.baton.server.statemachine.ClientClose;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerEvents;
import dev.baton.server.statemachine.ServerOutbox;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.Trends;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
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
 * Runs the turns of a {@link Server} on an event loop, and carries out their work. All methods belong to that thread.
 *
 * <p>The first event after a turn begins the next turn. The driver then reads the clock and queues the end of the turn
 * as a task of the event loop. The event loop first passes on the requests of all readable sockets, so one turn
 * processes all of them.
 *
 * <p>At its end, a turn handles a deadline that has passed and does a slice of background work. Then it submits all
 * operations to the storage together and flushes each channel once.
 *
 * <p>An exception of the server is a defect. The driver then stops, and publishes nothing more.
 */
public final class ServerDriver {
    private static final Logger LOG = LoggerFactory.getLogger(ServerDriver.class);

    /**
     * Number of events after which a turn publishes its outputs, even if more events wait. So the disk has work
     * meanwhile.
     */
    private static final int TURN_EVENTS_MAX = 512;

    /** The snapshot pauses while more than this number of bytes waits for the disk. */
    private static final long SNAPSHOT_BYTES_PENDING_MAX = 16L << 20;

    private static final long SNAPSHOT_RETRY_NANOS = 2_000_000L;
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
    private boolean turnOpen;
    private boolean publishing;
    private boolean stopped;
    private int turnEvents;
    private long turnNanos;
    private long armedNanos = NOT_ARMED;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable ScheduledFuture<?> sampleTimer;
    private boolean backgroundArmed;

    /**
     * @param executor runs its tasks on one thread, in order
     * @param completions listener of the storage
     * @param snapshotBytesPending returns how many bytes of snapshots wait for the disk
     * @param onHalt receives the reason, once, when the state machine ends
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
                check -> executor.schedule(check, StorageStallDetector.PATIENCE_MILLIS, TimeUnit.MILLISECONDS),
                completions::persistedToken,
                millis -> report(events -> events.storageStalled(millis)));
    }

    /** Sets the connections to the other members. The caller does this before {@link #start()}. */
    public void attach(PeerConnections others) {
        peers = others;
    }

    /**
     * Adds a listener for the events of this server. The caller does this before {@link #start()}. The log of the server
     * is always a listener.
     */
    public void listen(ServerEvents listener) {
        listeners.add(listener);
    }

    /** Writes an audit log from now on. The caller does this before {@link #start()}. */
    public void audit(AuditLog log) {
        out.audit();
        listen(log);
    }

    /**
     * Passes an event to all listeners. Parts of the server that are no state machines report their events here, on the
     * event loop.
     */
    public void report(Consumer<ServerEvents> event) {
        listeners.forEach(event);
    }

    /** Begins to receive completions and to observe the deadlines of the state machine. */
    public void start() {
        completions.attach(this);
        openTurn();
    }

    /**
     * Takes a sample for the {@link Trends} at the end of each interval, until the driver stops.
     *
     * @param syncMicros returns the argument of {@link Server#sample}
     */
    public void sampleRegularly(LongSupplier syncMicros) {
        Runnable sample = () -> {
            input(machine -> machine.sample(syncMicros.getAsLong()));
            sampleRegularly(syncMicros);
        };
        if (!stopped) {
            sampleTimer = executor.schedule(
                    sample, Trends.millisUntilSample(clock.currentTimeMillis()), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Accepts no further event and publishes no further output. The storage still executes the operations that it has
     * received.
     */
    public void stop() {
        stopped = true;
        if (sampleTimer != null) {
            sampleTimer.cancel(false);
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Passes an event to the server, as a call of one of its methods. Begins a turn unless one is open. */
    public void input(Consumer<? super Server> event) {
        if (stopped) {
            return;
        }
        if (publishing) {
            // A socket can report that it is writable again while the driver still publishes the outputs.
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

    /** Begins a turn without an event. */
    void wake() {
        input(unused -> {});
    }

    /** Returns whether the disk will probably report a write in a moment, so that the event loop should not sleep. */
    public boolean expectsSync(long nowNanos) {
        return syncWait.endsSoon(nowNanos);
    }

    /** Returns the time of the monotonic clock. */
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
     * Ends the server after a defect or a lack of memory. The state in memory may be wrong, but the data on disk are
     * correct.
     */
    private void die(Throwable cause) {
        LOG.error("server stops reason=defect", cause);
        stop();
        onHalt.accept(new Halt("defect: " + cause, cause));
    }

    private void finishTurn() {
        takeCompletions();
        if (server.nextDeadlineNanos() - turnNanos <= 0) {
            server.deadline();
        }
        boolean diskAccepts = snapshotBytesPending.getAsLong() <= SNAPSHOT_BYTES_PENDING_MAX;
        boolean more = !backgroundArmed && server.backgroundSlice(diskAccepts);
        publish();
        if (stopped) {
            return;
        }
        armTimer();
        if (more) {
            // A task that queues itself again would delay the sockets, so a timer begins the next slice.
            backgroundArmed = true;
            executor.schedule(backgroundTurn, diskAccepts ? 1 : SNAPSHOT_RETRY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void backgroundTurn() {
        backgroundArmed = false;
        wake();
    }

    /**
     * Sets the timer only if the deadline is earlier than before. Most deadlines become later, and then the driver
     * checks again when the timer fires.
     */
    private void armTimer() {
        long deadline = server.nextDeadlineNanos();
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
     * Sends the commands for other members after the storage has received its operations. So this member's disk and the
     * disks of the others work at the same time.
     */
    private void publishPeers() {
        PeerConnections others = peers;
        if (others != null) {
            for (EnsembleConfigChange change : out.ensembleChanges()) {
                others.configure(change);
            }
            for (PeerCommand command : out.peerCommands()) {
                others.execute(command);
            }
            others.flush();
        }
    }

    /** Reports that the storage has checked a snapshot of another member. */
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

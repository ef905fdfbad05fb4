package dev.baton.simulation.process;

import dev.baton.server.driver.Halt;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.file.NewHistory;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.ClientClose;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.StorageChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.disk.SimFiles;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.PausedInput;
import dev.baton.simulation.net.Receiver;
import dev.baton.simulation.socket.SimEventLoop;
import dev.baton.simulation.socket.SimSockets;
import dev.baton.simulation.socket.SocketOwner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member: its machine, with a disk and a clock, and its process, which is the production server on simulated
 * sockets. This class starts and kills the process, and checks what it does.
 */
public final class SimServer implements SocketOwner {
    /** The last role that the member has reported. */
    private record Role(PeerState role, ZabPhase phase) {}

    private static final Role NO_ROLE = new Role(PeerState.LOOKING, ZabPhase.ELECTION);
    private static final Role ALONE = new Role(PeerState.LEADING, ZabPhase.BROADCAST);
    private static final long BACKGROUND_NANOS = SimContext.MILLI;

    private final SimCluster cluster;
    private final SimContext context;
    private final ConfigFile configFile;
    private final int number;
    private final SimFiles disk;
    private final StorageChecker stored;
    private final FileStorageOptions storageOptions;
    private final ProcessClock clock;
    private final PausedInput pausedInput;
    private final ServerEvents events = new Events();

    /** The clients that have connected, by address. */
    private final Map<Integer, Host> clients = new TreeMap<>();

    /** The history hashes of the snapshots that other members have announced, by zxid. */
    private final Map<Long, Long> announced = new TreeMap<>();

    private @Nullable ServerProcess process;
    private @Nullable ZabConfig ensemble;
    private Role role = NO_ROLE;
    private @Nullable ViolationError violation;
    private int incarnation;
    private boolean up;
    private boolean comingUp;
    private boolean publishing;

    /**
     * Whether this member was an established leader at any point in the current turn of its event loop. It may have
     * stepped down since.
     */
    private boolean ledInTurn;

    private boolean sendsSlowly;
    private long timerArmed;
    private long shownZxid;
    private ServerMode mode = ServerMode.NOT_SERVING;
    private int actionsUntilCrash = -1;
    private ServerEvents listener = new ServerEvents() {};
    private Runnable afterHalt = () -> {};
    private Consumer<StorageOp.SetEpochs> epochs = ordered -> {};
    private @Nullable String halted;
    private boolean damagesTree;
    private boolean damagesSnapshots;
    private boolean divergenceExpected;
    private @Nullable String expectedError;
    private boolean largeDiffsAllowed;

    /** @param diskLatencyMaxNanos longest latency of a healthy disk */
    public SimServer(SimCluster cluster, ServerConfig config, int number, long diskLatencyMaxNanos) {
        this.cluster = cluster;
        this.context = cluster.context();
        this.configFile = new ConfigFile(config);
        this.number = number;
        disk = new SimFiles(context, number, diskLatencyMaxNanos);
        stored = new StorageChecker(number, () -> SimStorage.ensembleOn(disk));
        storageOptions = SimStorage.options(context.chance("storage " + number));
        clock = new ProcessClock(context);
        pausedInput = new PausedInput(context);
    }

    // ---- state ----

    @Override
    public int address() {
        return number;
    }

    @Override
    public boolean isUp() {
        return up;
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    public SimFiles disk() {
        return disk;
    }

    /** Returns what the member has submitted to its storage, and what is durable. */
    public StorageChecker stored() {
        return stored;
    }

    FileStorageOptions storageOptions() {
        return storageOptions;
    }

    /** Returns whether the running process has a snapshot in progress. */
    public boolean hasOpenSnapshot() {
        return running().storage.hasOpenSnapshot();
    }

    /** Returns the history of the ensemble. */
    public HistoryChecker historyChecker() {
        return cluster.historyChecker();
    }

    /** Returns the view of the state machine. The process must be running. */
    public ServerView view() {
        return running().driver.view();
    }

    public EnsembleStats stats() {
        return view().ensemble();
    }

    /** Returns whether the member accepts writes from clients. */
    public boolean isServing() {
        return up && role.phase() == ZabPhase.BROADCAST && modeServes(mode);
    }

    private static boolean modeServes(ServerMode mode) {
        return mode != ServerMode.NOT_SERVING && mode != ServerMode.READ_ONLY;
    }

    public boolean isReadOnly() {
        return up && mode == ServerMode.READ_ONLY;
    }

    public boolean isLeader() {
        return up && role.role() == PeerState.LEADING && role.phase() == ZabPhase.BROADCAST && isServing();
    }

    /** Returns whether the member was elected as leader, but no quorum has followed it yet. */
    public boolean isPretender() {
        return up && role.role() == PeerState.LEADING && role.phase() != ZabPhase.BROADCAST;
    }

    /** Returns whether the member is sending or receiving the history of a new leader. */
    public boolean isSynchronizing() {
        return up && role.phase() == ZabPhase.SYNCHRONIZATION;
    }

    /** Returns whether the running process gives only the guarantees of Apache ZooKeeper. */
    public boolean emulatesApache() {
        return ensemble != null && ensemble.leaderPolicy() == ApacheLeaderPolicy.INSTANCE;
    }

    @Override
    public boolean isBehindObserverMaster() {
        return role.role() == PeerState.OBSERVING && ensemble != null && ensemble.observerMasterPort() != 0;
    }

    /** Returns the reason for the member's most recent halt, or null if it never halted. */
    public @Nullable String halted() {
        return halted;
    }

    private ServerProcess running() {
        ServerProcess now = process;
        if (now == null) {
            throw new IllegalStateException("member " + number + " has never been started");
        }
        return now;
    }

    // ---- start, crash and pause ----

    /**
     * Writes the configuration file for the next start. Null deletes the file and takes the member out of service, so
     * that nothing restarts it.
     */
    public void configure(@Nullable ServerConfig config) {
        configFile.write(config);
    }

    /** Returns whether the member is in service, meaning that it has a configuration file and may be started. */
    public boolean isInService() {
        return configFile.exists();
    }

    /** Returns the member list in the configuration file, or null if there is none. */
    public @Nullable EnsembleConfig listInFile() {
        ServerConfig config = configFile.read();
        ZabConfig zab = config == null ? null : config.ensemble();
        return zab == null ? null : zab.ensembleConfig();
    }

    /** Starts or restarts the process. Does nothing if there is no configuration file. */
    public void start() {
        ServerConfig config = configFile.read();
        if (config == null) {
            return;
        }
        up = true;
        comingUp = true;
        publishing = false;
        timerArmed = SimEventLoop.NEVER;
        shownZxid = -1;
        ensemble = config.ensemble();
        role = config.ensemble() == null ? ALONE : NO_ROLE;
        mode = ServerMode.NOT_SERVING;
        announced.clear();
        ServerProcess started = new ServerProcess(
                this, config, clock, cluster.network(), context.chance("sockets " + number + " " + incarnation));
        process = started;
        cluster.historyChecker().onRecovered(number, stored);
        handle(started::start);
    }

    /** Kills the process. Its peers see their connections close. */
    public void crash() {
        die(false);
    }

    /** Cuts the machine's power. Its peers are not notified. */
    public void losePower() {
        die(true);
    }

    private void die(boolean silently) {
        if (!up) {
            return;
        }
        if (comingUp) {
            context.reached(CoveragePoint.FAULT_CRASH_WHILE_COMING_UP);
        }
        up = false;
        incarnation++;
        actionsUntilCrash = -1;
        epochs = ordered -> {};
        pausedInput.forget();
        running().storage.crash(silently);
        running().loop.end();
        cluster.network().dropAll(this, silently);
        cluster.historyChecker().onCrash(number);
        context.print("m" + number, "ends");
    }

    /**
     * Returns whether this member uses the same log directory as the other, and so could run on a copy of the other's
     * disk.
     */
    public boolean canUseDiskOf(SimServer other) {
        return storageOptions.logDir().equals(other.storageOptions.logDir());
    }

    /** Replaces the disk of a stopped process. */
    public void replaceDisk(DiskCopy content) {
        disk.replace(content.files());
        stored.onReplaced(content);
    }

    /** Makes the next start load a tree with one wrong znode, as if its snapshot had been silently corrupted. */
    public void damageTreeAtNextStart() {
        damagesTree = true;
    }

    /** Damages each snapshot that this member installs until its next start, as a sender with faulty memory does. */
    public void damageSnapshots() {
        damagesSnapshots = true;
    }

    /** Lets this member report errors that begin with the given text. */
    public void expectError(String start) {
        expectedError = start;
    }

    /** Sets whether some member has a damaged tree. Only then may digests differ. */
    public void expectDivergence(boolean expected) {
        divergenceExpected = expected;
    }

    /**
     * Lets this member send a DIFF of any size, as a leader does while the members' digests disagree. For scripted
     * tests only.
     */
    public void allowLargeDiffs() {
        largeDiffsAllowed = true;
    }

    boolean largeDiffsAllowed() {
        return largeDiffsAllowed;
    }

    void onRecovered(DataTree tree) {
        damagesSnapshots = false;
        if (damagesTree) {
            damagesTree = false;
            damage(tree);
        }
    }

    void onRebuilt(DataTree tree) {
        if (damagesSnapshots) {
            damage(tree);
        }
    }

    private static void damage(DataTree tree) {
        // No client uses this znode, so the damage changes nothing but the digest.
        tree.apply(
                new TxnHeader(0, 0, tree.lastZxid(), 0, TxnType.SET_DATA),
                new SetDataTxn("/zookeeper", new byte[] {1}, 1),
                TreeListener.NONE);
    }

    /**
     * Returns what this member would recover from a disk with these files.
     *
     * @throws StorageException if it would refuse to start
     */
    public RecoveredState recoverFrom(Map<Path, byte[]> files) {
        SimFiles copy = new SimFiles(context, 0, 0);
        copy.replace(files);
        return running().storage.recoverCopy(copy);
    }

    /**
     * Returns the flow-control limits that the running process applies to learners. It must be a member of an ensemble.
     */
    ZabConfig.WindowLimits window() {
        return Objects.requireNonNull(ensemble).window();
    }

    /** Checks what would happen if this member lost its separate log directory now. */
    public void checkLossOfLogDir() {
        running().storage.checkLossOfLogDir();
    }

    /** Reads an earlier state from this member's files, as the restore tool does. */
    public DataTree storedTreeAt(long zxid) throws IOException {
        return running().storage.treeAt(zxid);
    }

    /** Returns the files that the restore tool writes for this member. */
    public Map<Path, byte[]> restoredFiles(DataTree tree, long epoch, long ensembleId) throws IOException {
        return running().storage.restoredFiles(tree, new NewHistory(epoch, ensembleId));
    }

    /** Returns the lowest epoch that the restore tool can choose after the given zxid, ignoring the wall clock. */
    public static long epochAfterRestore(long lastZxid) {
        return NewHistory.lowestEpochAfter(lastZxid);
    }

    SimContext context() {
        return context;
    }

    /** Makes the running process purge its files with the minimum retention that an operator can configure. */
    public void purge() {
        running().storage.purge();
    }

    /** Pauses the process while the simulation continues. */
    public void pause(long nanos) {
        pausedInput.sleep(nanos);
    }

    /** Resumes a paused process early. */
    public void wake() {
        pausedInput.wake();
    }

    /**
     * Kills the process after this many further outputs, such as messages and disk writes, possibly in the middle of an
     * event loop turn.
     */
    public void crashAfter(int actions) {
        actionsUntilCrash = actions;
    }

    /**
     * Sets a listener that is called whenever the state machine asks the storage to persist its epochs. A crash removes
     * the listener.
     */
    public void onEpochs(Consumer<StorageOp.SetEpochs> listener) {
        epochs = listener;
    }

    /** Sets a listener for the events that the member reports to operators. */
    public void listen(ServerEvents next) {
        listener = next;
    }

    /** Sets the action that runs after the member has halted. */
    public void onHalt(Runnable action) {
        afterHalt = action;
    }

    /** Sets the speed of the monotonic clock relative to virtual time, where 1000 is normal speed. */
    public void runClockAt(int perThousand) {
        clock.runAt(perThousand);
    }

    public void jumpWallClock(long millis) {
        clock.jumpWall(millis);
    }

    @Override
    public void whenAwake(Runnable action) {
        if (up) {
            pausedInput.whenAwake(action);
        }
    }

    /** Runs an action a little later, if the process is still alive. */
    void later(Runnable action) {
        int mine = incarnation;
        context.events().after(BACKGROUND_NANOS, () -> {
            if (mine == incarnation) {
                whenAwake(() -> handle(action));
            }
        });
    }

    // ---- events ----

    /** Passes an input to the state machine. */
    public void step(Consumer<Server> input) {
        handle(() -> running().driver.input(input));
    }

    @Override
    public void handle(Runnable event) {
        if (!up) {
            return;
        }
        ServerProcess now = running();
        event.run();
        now.loop.runTasks();
        if (violation != null) {
            throw violation;
        }
        if (up) {
            now.machine.verify();
            recordCommits(leads());
            cluster.historyChecker().checkLists(number, stored);
            check();
            armTimer(now.loop.nextDeadlineNanos());
        }
    }

    private void armTimer(long at) {
        if (at != SimEventLoop.NEVER && at != timerArmed) {
            timerArmed = at;
            wakeAt(at);
        }
    }

    private void wakeAt(long at) {
        int mine = incarnation;
        context.events().at(clock.worldTimeOf(at), () -> {
            if (mine != incarnation || timerArmed != at) {
                return;
            }
            if (clock.nanoTime() < at) {
                // The process clock was slowed down after the timer was set, so the timer is not due yet.
                wakeAt(at);
                return;
            }
            whenAwake(() -> {
                timerArmed = SimEventLoop.NEVER;
                context.trace(number, -1);
                handle(() -> {});
            });
        });
    }

    /** Called when the state machine halts. */
    void onHalt(Halt halt) {
        if (halt.cause() != null) {
            onInternalError(halt.cause());
        } else if (up) {
            halted = halt.reason();
            context.reached(CoveragePoint.MEMBER_HALTED);
            crash();
            afterHalt.run();
        }
    }

    /** Receives an exception that no part of the server expected. */
    void onInternalError(Throwable cause) {
        if (violation == null) {
            violation = cause instanceof ViolationError known
                    ? known
                    : new ViolationError("HALT", "member " + number + ": " + cause);
            if (violation != cause) {
                violation.initCause(cause);
            }
        }
    }

    // ---- outputs, in the order in which the driver publishes them ----

    /** Handles the events that the server has reported in this turn of its event loop, before any output is sent. */
    private void beforeOutput() {
        if (publishing || !up) {
            return;
        }
        publishing = true;
        ledInTurn = leads();
        ServerProcess now = running();
        now.machine.out().events().forEach(event -> event.accept(events));
        now.machine.out().events().forEach(event -> event.accept(listener));
        for (ClientClose close : now.machine.out().closes()) {
            onClose(close.reason());
            Host client = clients.get(SimSockets.hostOf(close.channel().peer()));
            if (client != null) {
                cluster.clientClosed(client, close.reason());
            }
        }
    }

    /**
     * Records and checks new commits before any message or reply goes out. Their entries must be on the disks of a
     * quorum.
     */
    void beforeMessages() {
        beforeOutput();
        if (up) {
            recordCommits(ledInTurn);
        }
    }

    private void recordCommits(boolean leads) {
        EnsembleStats stats = stats();
        mode = stats.mode();
        cluster.historyChecker().onCommitted(number, leads, stats.committedZxid(), stored);
    }

    /** Stores a changed member list in the configuration file. */
    void store(EnsembleConfigChange change) {
        if (up) {
            cluster.historyChecker().onLists(number, change);
            configFile.store(change, number);
        }
    }

    /** Called after the server has sent its commands for other members, once per turn of its event loop. */
    void afterMessages() {
        publishing = false;
    }

    /** Returns whether the process survives its next output. */
    boolean survivesOutput() {
        if (actionsUntilCrash == 0 && up) {
            context.reached(CoveragePoint.FAULT_CRASH_AT_STEP);
            crash();
        } else if (actionsUntilCrash > 0) {
            actionsUntilCrash--;
        }
        return up;
    }

    @Override
    public boolean onSend(int port, int byteCount) {
        context.trace(number, byteCount);
        return port == Network.CLIENT_PORT ? survivesOutput() : up;
    }

    void sendSlowly(boolean slowly) {
        sendsSlowly = slowly;
    }

    @Override
    public long transmissionNanos() {
        return sendsSlowly ? cluster.network().calmDelayMax() * 20 : 0;
    }

    /**
     * Tells another member's checker which history the next snapshot represents, since that cannot be derived from the
     * snapshot's bytes.
     */
    void announceSnapshot(long peer, long zxid) {
        // A hostile learner can claim an id that no member has.
        if (cluster.hostAt((int) peer) instanceof SimServer receiver) {
            receiver.announced.put(zxid, stored.ordered().chainAt(zxid));
        }
    }

    /** Records and checks a storage operation. Returns whether the process survives long enough to submit it. */
    boolean beforeStorage(StorageOp op) {
        beforeOutput();
        if (!survivesOutput()) {
            return false;
        }
        print(op);
        if (op.kind() == StorageOp.Kind.APPEND) {
            long zxidBefore = stored.ordered().lastZxid();
            long chainBefore = stored.ordered().lastChain();
            StorageOp.Append append = (StorageOp.Append) op;
            cluster.historyChecker().onOrdered(new LogEntry(append.zxid(), append.entry()), zxidBefore, chainBefore);
        } else if (op.kind() == StorageOp.Kind.TRUNCATE) {
            if (!cluster.historyChecker()
                    .isDecided(stored.ordered().lastZxid(), stored.ordered().lastChain())) {
                context.reached(CoveragePoint.UNDECIDED_TAIL_CUT);
            }
        } else if (op.kind() == StorageOp.Kind.SET_EPOCHS) {
            epochs.accept((StorageOp.SetEpochs) op);
        }
        long zxid = op instanceof StorageOp.InstallSnapshot install ? install.zxid() : -1;
        stored.onSubmitted(op, announced.getOrDefault(zxid, ChainedLog.UNKNOWN));
        return up;
    }

    // ---- coverage and checks ----

    void reached(CoveragePoint what) {
        context.reached(what);
    }

    void print(Object what) {
        if (context.isPrinting()) {
            context.print("m" + number, what);
        }
    }

    /** Counts and checks the events of the server. */
    private final class Events implements ServerEvents {
        @Override
        public void roleChanged(PeerState next, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
            print("role " + next + " " + phase + " leader=" + leader + " epoch=" + epoch + " " + reason);
            checkReason(reason, leader);
            onRole(new Role(next, phase), epoch, reason);
        }

        @Override
        public void sessionUpgraded(long sessionId, int timeoutMillis) {
            context.reached(CoveragePoint.SESSION_UPGRADED);
        }

        @Override
        public void sessionEnded(long sessionId, boolean expired, int ephemeralCount, long zxid, String client) {
            print("session 0x" + Long.toHexString(sessionId) + " ended expired=" + expired);
            if (ephemeralCount > 0) {
                context.reached(CoveragePoint.EPHEMERAL_REMOVED);
            }
        }

        @Override
        public void leaderMoveEnded(long to, @Nullable String problem) {
            print("leader moved to=" + to + " problem=" + problem);
            context.reached(problem == null ? CoveragePoint.LEADER_MOVED : CoveragePoint.LEADER_NOT_MOVED);
        }

        @Override
        public void digestMismatch(long zxid, long expected, long actual) {
            ViolationError.unless(
                    cluster.hasHostileMember() || divergenceExpected,
                    "I8",
                    "member %s detected a digest mismatch at zxid %x",
                    number,
                    zxid);
        }

        @Override
        public void requestFailed(long sessionId, RuntimeException cause) {
            throw new ViolationError(
                    "ERROR", "member " + number + " failed a request with an internal error: " + cause);
        }

        @Override
        public void ensembleProblem(Severity severity, String text) {
            print(text);
            ViolationError.unless(
                    severity != Severity.ERROR
                            || cluster.hasHostileMember()
                            || cluster.mayHaveForked()
                            || expectedError != null && text.startsWith(expectedError)
                            || divergenceExpected && text.startsWith("the data of member"),
                    "ERROR",
                    "member %s reports: %s",
                    number,
                    text);
        }
    }

    /** Checks that this member does not accuse another of a protocol violation, unless the run has a hostile member. */
    void checkReason(TransitionReason reason, long peer) {
        ViolationError.unless(
                reason != TransitionReason.PROTOCOL_VIOLATION || cluster.hasHostileMember(),
                "ERROR",
                "member %s accused member %s of a protocol violation",
                number,
                peer);
    }

    private void onRole(Role next, long epoch, TransitionReason reason) {
        boolean served = role.phase() == ZabPhase.BROADCAST;
        if (served && role.role() == PeerState.LEADING) {
            context.reached(
                    reason == TransitionReason.EPOCH_EXHAUSTED
                            ? CoveragePoint.EPOCH_EXHAUSTED
                            : CoveragePoint.LEADER_STEPPED_DOWN);
        } else if (served) {
            context.reached(CoveragePoint.FOLLOWER_GAVE_UP);
        }
        if (reason == TransitionReason.DATA_COPIED) {
            context.reached(CoveragePoint.SAFETY_COPY_INSTALLED);
        }
        role = next;
        ledInTurn |= leads();
        if (next.phase() == ZabPhase.BROADCAST) {
            comingUp = false;
            if (next.role() == PeerState.LEADING) {
                cluster.historyChecker().onEstablished(number, epoch, stored);
            } else if (next.role() == PeerState.OBSERVING) {
                context.reached(CoveragePoint.OBSERVER_SERVED);
            }
        }
    }

    private void onClose(CloseReason reason) {
        switch (reason) {
            case SESSION_MOVED -> context.reached(CoveragePoint.SESSION_MOVED);
            case SESSION_EXPIRED -> context.reached(CoveragePoint.SESSION_EXPIRED);
            case SESSION_CLOSED -> context.reached(CoveragePoint.SESSION_CLOSED);
            case RESUME_REFUSED -> context.reached(CoveragePoint.RESUME_REFUSED);
            case ZXID_AHEAD -> context.reached(CoveragePoint.ZXID_AHEAD);
            case WRITE_SKIPPED, PROTOCOL_VIOLATION, TOO_MANY_WATCHES, TOO_MANY_SESSIONS, UNIMPLEMENTED, AUTH_FAILED ->
                ViolationError.unless(
                        cluster.hasHostileMember(),
                        "G2",
                        "member %s unexpectedly closed a client connection: %s",
                        number,
                        reason);
            default -> {
                // Any other reason for closing a client connection can occur in a correct run.
            }
        }
    }

    private boolean leads() {
        return role.role() == PeerState.LEADING && role.phase() == ZabPhase.BROADCAST;
    }

    private void check() {
        if (!isServing() || divergenceExpected) {
            shownZxid = -1;
            return;
        }
        ZxidDigest shown = view().digest();
        if (shown.zxid() != shownZxid) {
            shownZxid = shown.zxid();
            cluster.historyChecker().onServing(number, shown);
        }
    }

    // ---- the network ----

    @Override
    public Receiver accept(Connection connection) {
        if (connection.port() == Network.CLIENT_PORT) {
            clients.put(connection.dialer().address(), connection.dialer());
        }
        return running().sockets.accept(connection);
    }

    @Override
    public @Nullable Host hostAt(int address) {
        return cluster.hostAt(address);
    }

    boolean hasHostilePeer() {
        return cluster.hasHostileMember();
    }

    /** Returns whether the member accepts connections from peers that are not in its member list. */
    boolean admitsUnlisted() {
        return cluster.admitsUnlisted();
    }

    @Override
    public String toString() {
        return "member " + number + (up ? " " + stats() + " " + view().digest() : " down");
    }
}

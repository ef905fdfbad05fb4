package dev.baton.server.net.peer;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.driver.PeerConnections;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.FrameBuffer.SharedArray;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ProofWorkers;
import dev.baton.server.net.RefusalLogLimiter;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.statemachine.PeerListener;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.election.Notification;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a member with the other members through its two ports, and holds the state that they share. The thread that
 * starts the server calls {@link #bind}. All other methods are confined to the event loop.
 *
 * <p>Blocking work runs on on-demand threads, one for each name lookup and each log read for a learner, so a slow
 * operation for one member does not delay the others.
 */
public final class PeerNetwork implements PeerConnections {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);
    private static final long IDLE_SECONDS_MAX = 10;

    /**
     * The executors and the resolver for work that can block the event loop. The simulator replaces them.
     *
     * @param workers runs name lookups and log reads for learners, each on its own thread. The number of threads is
     *     bounded, because there is at most one lookup per name and one read per learner
     * @param configThread writes the configuration files, in order
     * @param resolver looks up host names
     */
    public record Blocking(ExecutorService workers, ExecutorService configThread, NameLookup.Resolver resolver) {
        static Blocking threads(ServerEventLoop eventLoop, NameLookup.Resolver resolver) {
            return new Blocking(
                    PeerNetwork.threads(
                            0, Integer.MAX_VALUE, new SynchronousQueue<>(), eventLoop.workerThreads("baton-peer-io")),
                    PeerNetwork.threads(1, 1, new LinkedBlockingQueue<>(), eventLoop.workerThreads("baton-config")),
                    resolver);
        }
    }

    final ServerEventLoop eventLoop;
    final SharedArray sharedArray = new SharedArray();
    final AnonymousConnections anonymous = new AnonymousConnections(this);
    final @Nullable PeerTls tls;

    /**
     * The executor for authenticating to other members. It is separate from {@link #loginChecks}, so that incoming
     * logins are still checked if Kerberos hangs.
     */
    final ProofWorkers logins;

    /** Checks the logins of other members. */
    final ProofWorkers loginChecks;

    private final ExecutorService workers;
    private final ExecutorService configThread;
    private final NameLookup names;
    private final Consumer<Consumer<PeerListener>> stateMachine;
    private final Consumer<EnsembleConfigChange> configWriter;
    private final ElectionPort election;
    private final QuorumPort quorum;
    private final RefusalLogLimiter refusalLog = new RefusalLogLimiter();
    private final RefusalLogLimiter unlistedLog = new RefusalLogLimiter();
    private final Map<PeerRefusalReason, Long> refusalCounts = new ConcurrentHashMap<>();

    /** The settings at startup, with the members from this server's configuration file. */
    private final PeerSettings startSettings;

    private PeerSettings settings;
    private boolean closed;

    /** Whether membership is static: each member uses the addresses in its own file, not an agreed configuration. */
    private boolean staticMembership;

    /**
     * @param storage provides the log for learners, and stores received snapshots
     * @param snapshotBytesPending returns how many bytes of a received snapshot are waiting to be written
     * @param stateMachine receives the events on the event loop: {@code ServerDriver.input}, which calls the
     *     {@code Server}
     * @param configWriter receives new configurations, on a separate thread
     */
    public PeerNetwork(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Storage storage,
            LongSupplier snapshotBytesPending,
            Consumer<Consumer<PeerListener>> stateMachine,
            Consumer<EnsembleConfigChange> configWriter) {
        this(
                eventLoop,
                settings,
                storage,
                snapshotBytesPending,
                stateMachine,
                configWriter,
                Blocking.threads(eventLoop, InetAddress::getByName));
    }

    /** Creates a network with custom executors for blocking work. */
    public PeerNetwork(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Storage storage,
            LongSupplier snapshotBytesPending,
            Consumer<Consumer<PeerListener>> stateMachine,
            Consumer<EnsembleConfigChange> configWriter,
            Blocking blocking) {
        this.eventLoop = eventLoop;
        this.startSettings = settings;
        this.settings = settings;
        this.stateMachine = stateMachine;
        this.configWriter = configWriter;
        workers = blocking.workers();
        configThread = blocking.configThread();
        names = new NameLookup(eventLoop, workers, blocking.resolver());
        PeerSecurity.Tls tlsSettings = settings.security().tls();
        tls = tlsSettings == null ? null : new PeerTls(this, tlsSettings, settings.handshakeMillis());
        logins = new ProofWorkers(eventLoop.workerThreads("baton-peer-login"));
        loginChecks = new ProofWorkers(eventLoop.workerThreads("baton-peer-auth"));
        election = new ElectionPort(this);
        quorum = new QuorumPort(this, storage, snapshotBytesPending, workers);
    }

    /** Returns a thread pool whose threads exit when idle. */
    private static ThreadPoolExecutor threads(
            int min, int max, BlockingQueue<Runnable> queue, ThreadFactory threadFactory) {
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(min, max, IDLE_SECONDS_MAX, TimeUnit.SECONDS, queue, threadFactory);
        threads.allowCoreThreadTimeOut(true);
        threads.setRejectedExecutionHandler((work, executor) -> {
            // This member has shut down, so nobody is waiting for the result.
        });
        return threads;
    }

    /**
     * Binds both ports, or neither of them. One endpoint of each port is enough, because a network can be down.
     *
     * @return a future that completes when both ports are listening, or fails with an {@link java.io.IOException} if
     *     the member cannot bind one of them
     */
    @CheckReturnValue
    public CompletableFuture<Void> bind(List<Endpoint> forElections, List<Endpoint> forLearners) {
        return CompletableFuture.allOf(election.sockets.bind(forElections), quorum.sockets.bind(forLearners))
                .exceptionallyCompose(
                        cause -> CompletableFuture.allOf(election.sockets.unbind(), quorum.sockets.unbind())
                                .thenCompose(done -> CompletableFuture.failedFuture(cause)));
    }

    /**
     * Starts connecting to the other members and accepting their connections. The state machine gets no events before
     * this call; otherwise it could report its member list before the network is ready to receive it.
     */
    public void start() {
        accept();
        election.start();
    }

    /** Starts accepting connections from other members. */
    void accept() {
        election.sockets.accept();
        quorum.sockets.accept();
    }

    @Override
    public void execute(PeerCommand command) {
        switch (command.kind()) {
            case SEND -> {
                PeerCommand.Send send = (PeerCommand.Send) command;
                if (send.message() instanceof PeerMessage.Election vote) {
                    election.send(send.peer(), vote.notification());
                } else {
                    quorum.execute(command);
                }
            }
            case CONNECT -> quorum.connect(command.peer(), ((PeerCommand.Connect) command).port());
            case DISCONNECT -> {
                quorum.disconnect(command.peer());
                if (((PeerCommand.Disconnect) command).reason() == TransitionReason.LEADER_SILENT) {
                    election.tryOtherNetworks(command.peer());
                }
            }
            case PAUSE_READING, STREAM_LOG, SNAPSHOT_BEGIN, SNAPSHOT_BYTES, SNAPSHOT_END -> quorum.execute(command);
        }
    }

    @Override
    public void configure(EnsembleConfigChange change) {
        staticMembership = change.byFiles();
        // If the two configurations have different addresses for a member, the active one wins.
        EnsembleConfig pending = change.pending();
        SortedMap<Long, EnsembleMember> proposed = pending == null ? new TreeMap<>() : pending.members();
        SortedMap<Long, EnsembleMember> both = new TreeMap<>(proposed);
        both.putAll(change.active().members());
        if (staticMembership) {
            // With static membership, the addresses in this server's file take precedence. Members that the file lacks
            // are added, because they can vote while the members' files differ.
            settings = startSettings
                    .withFurtherMembers(both)
                    .withVotersOf(change.active().members())
                    .withVotersOf(proposed);
            election.addMembers();
            return;
        }
        PeerSettings before = settings;
        settings = startSettings.withMembers(both);
        election.configure(before, proposed);
        configThread.execute(() -> configWriter.accept(change));
    }

    /** Moves this member to other addresses. Existing connections stay until one side closes them. */
    public void move(List<Endpoint> forElections, List<Endpoint> forLearners) {
        election.sockets.listenAt(forElections);
        quorum.sockets.listenAt(forLearners);
    }

    /**
     * Listens for observers at these addresses from now on. If an address is in use, this member logs a warning and
     * retries, while observers use other members.
     */
    public void listenForObservers(List<Endpoint> where) {
        quorum.observerSockets.accept();
        quorum.observerSockets.listenAt(where);
    }

    /** Returns the host name resolver. */
    public NameLookup names() {
        return names;
    }

    @Override
    public void flush() {
        quorum.flush();
    }

    @Override
    public void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        quorum.snapshotReceived(receiver, ok);
    }

    /** Returns how many connections have been closed for this reason since startup. Any thread may call this. */
    public long refusedCount(PeerRefusalReason reason) {
        return refusalCounts.getOrDefault(reason, 0L);
    }

    /** Closes both ports and all connections, without notifying the state machine. */
    public void close() {
        closed = true;
        election.close();
        quorum.close();
        if (tls != null) {
            tls.close();
        }
        logins.close();
        loginChecks.close();
        workers.shutdown();
        configThread.shutdown();
    }

    // Support for the ports and their connections

    boolean isClosed() {
        return closed;
    }

    /** Returns the settings with the current members. */
    PeerSettings settings() {
        return settings;
    }

    /** Passes an event to the state machine, which may issue commands before this method returns. */
    void report(Consumer<PeerListener> event) {
        if (!closed) {
            stateMachine.accept(event);
        }
    }

    /** Passes a received vote to the quorum port, since it may carry a different address for a listed member. */
    void heard(long peer, Notification vote) {
        if (staticMembership && startSettings.isPeer(peer)) {
            quorum.hear(peer, vote.config());
        }
    }

    /** Returns the member list in which a peer has last advertised its own address, or an empty string. */
    String advertisedList(long peer) {
        return election.advertisedList(peer);
    }

    /** Returns the remote address of the election connection to a member, or null if there is none. */
    @Nullable
    InetAddress connectedAddress(long peer) {
        return election.connectedAddress(peer);
    }

    /**
     * Counts a connection that this member has refused, and logs it.
     *
     * @param who the peer's server ID, or its address
     */
    void refused(PeerRefusalReason reason, Object who, String detail) {
        long total = refusalCounts.merge(reason, 1L, Long::sum);
        if (refusalLog.tryPass(reason, who, System.nanoTime())) {
            LOG.warn("member connection closed reason={} peer={} detail={} total={}", reason, who, detail, total);
        }
    }

    /** Logs a learner that is not in the member list, because it receives all data and the ensemble's status omits it. */
    void admittedUnlisted(long learner, SocketChannel channel) {
        if (unlistedLog.tryPass(PeerRefusalReason.UNLISTED, channel.remoteAddress(), System.nanoTime())) {
            LOG.warn("unlisted member joins and receives all data member={} peer={}", learner, channel.remoteAddress());
        }
    }

    /** Returns the current time of the event loop's clock, which is virtual in a simulation. */
    long nanoTime() {
        return eventLoop.nanoTime();
    }

    /** Runs a task on the event loop after a delay. */
    Future<?> schedule(long millis, Runnable task) {
        return eventLoop.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
    }
}

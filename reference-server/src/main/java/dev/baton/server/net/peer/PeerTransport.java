package dev.baton.server.net.peer;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.driver.PeerConnections;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.statemachine.PeerListener;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a member with the other members through its two ports. The thread that starts the server calls
 * {@link #bind}. All other methods belong to the event loop.
 *
 * <p>Blocking work has separate threads, which exist only while there is work. Each lookup of a name and each read of
 * the log for a learner has one. So a slow operation for one member delays no other member.
 */
public final class PeerTransport implements PeerConnections {
    private static final long IDLE_SECONDS_MAX = 10;

    /**
     * The executors and the resolver for work that can block the event loop. The simulator replaces them.
     *
     * @param workers looks up names and reads the log for learners, each on a separate thread. Each name has at most one
     *     lookup at a time, and each learner one read. This bounds the threads
     * @param configThread writes the configurations in their order
     * @param resolver looks up host names
     */
    public record Blocking(ExecutorService workers, ExecutorService configThread, NameLookup.Resolver resolver) {
        private static Blocking threads(ServerEventLoop eventLoop) {
            return new Blocking(
                    PeerTransport.threads(
                            0, Integer.MAX_VALUE, new SynchronousQueue<>(), eventLoop.workerThreads("baton-peer-io")),
                    PeerTransport.threads(1, 1, new LinkedBlockingQueue<>(), eventLoop.workerThreads("baton-config")),
                    InetAddress::getByName);
        }
    }

    private final ExecutorService workers;
    private final ExecutorService configThread;
    private final NameLookup names;
    private final PeerRefusalCounter refusals = new PeerRefusalCounter();
    private final ToldAddresses addresses = new ToldAddresses();
    private final PeerSettings settings;
    private final @Nullable PeerTls tls;
    private final PeerSasl sasl;
    private final Consumer<EnsembleConfigChange> configWriter;
    private final ElectionConnectionManager election;
    private final QuorumConnectionManager quorum;

    /** Whether the members use the addresses in their own files instead of an agreed configuration. */
    private boolean listsAreFiles;

    /**
     * @param storage source of the log for learners, and target of received snapshots
     * @param intakeBytesPending returns how many bytes of a received snapshot wait for the disk
     * @param node receives the events, on the event loop
     * @param configWriter receives new configurations, on a separate thread
     */
    public PeerTransport(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Storage storage,
            LongSupplier intakeBytesPending,
            Consumer<Consumer<PeerListener>> node,
            Consumer<EnsembleConfigChange> configWriter) {
        this(eventLoop, settings, storage, intakeBytesPending, node, configWriter, Blocking.threads(eventLoop));
    }

    /** Creates the transport with other executors for blocking work. */
    public PeerTransport(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Storage storage,
            LongSupplier intakeBytesPending,
            Consumer<Consumer<PeerListener>> node,
            Consumer<EnsembleConfigChange> configWriter,
            Blocking blocking) {
        this.settings = settings;
        this.configWriter = configWriter;
        workers = blocking.workers();
        configThread = blocking.configThread();
        names = new NameLookup(eventLoop, workers, blocking.resolver());
        PeerSecurity.Tls tlsSettings = settings.security().tls();
        tls = tlsSettings == null ? null : new PeerTls(eventLoop, tlsSettings, settings.handshakeMillis(), refusals);
        sasl = new PeerSasl(eventLoop, settings.security().sasl());
        Dialer dialer = new Dialer(eventLoop, names, tls);
        election = new ElectionConnectionManager(eventLoop, settings, dialer, tls, sasl, refusals, this::heard, node);
        quorum = new QuorumConnectionManager(
                eventLoop,
                settings,
                dialer,
                tls,
                sasl,
                refusals,
                addresses,
                storage,
                intakeBytesPending,
                workers,
                node);
    }

    /** Returns threads that end when they have no work for some time. */
    private static ThreadPoolExecutor threads(
            int min, int max, BlockingQueue<Runnable> queue, ThreadFactory threadFactory) {
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(min, max, IDLE_SECONDS_MAX, TimeUnit.SECONDS, queue, threadFactory);
        threads.allowCoreThreadTimeOut(true);
        threads.setRejectedExecutionHandler((work, executor) -> {
            // This member has ended, so no caller waits for the result.
        });
        return threads;
    }

    /**
     * Binds both ports, or neither of them.
     *
     * @return completes when both ports listen; fails with an {@link java.io.IOException} if the member cannot bind one
     *     of them
     */
    @CheckReturnValue
    public CompletableFuture<Void> bind(Endpoint forElections, Endpoint forLearners) {
        return CompletableFuture.allOf(election.bind(forElections), quorum.bind(forLearners))
                .exceptionallyCompose(cause -> CompletableFuture.allOf(election.unbind(), quorum.unbind())
                        .thenCompose(done -> CompletableFuture.failedFuture(cause)));
    }

    /**
     * Begins to connect to the other members, and to accept their connections. The state machine receives no event
     * before. Otherwise it could take its first step before this transport can receive the list of members from it.
     */
    public void start() {
        accept();
        election.start();
    }

    /** Begins to accept connections of other members. */
    void accept() {
        election.accept();
        quorum.accept();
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
            case CONNECT -> quorum.connect(command.peer());
            case DISCONNECT -> quorum.disconnect(command.peer());
            case STREAM_LOG, SNAPSHOT_BEGIN, SNAPSHOT_BYTES, SNAPSHOT_END -> quorum.execute(command);
        }
    }

    @Override
    public void configure(EnsembleConfigChange change) {
        listsAreFiles = change.byFiles();
        // If the two configurations have different addresses for a member, the active one counts.
        SortedMap<Long, PeerSettings.Address> both = PeerSettings.addresses(change.pending());
        both.putAll(PeerSettings.addresses(change.active()));
        if (listsAreFiles) {
            // The own file has the addresses of its members. While the files differ, further members can vote too.
            PeerSettings known = settings.withFurtherMembers(both);
            election.addMembers(known);
            quorum.configure(known);
            return;
        }
        PeerSettings next = settings.withMembers(both);
        election.configure(next, PeerSettings.addresses(change.pending()));
        quorum.configure(next);
        configThread.execute(() -> configWriter.accept(change));
    }

    private void heard(long peer, Notification vote) {
        if (listsAreFiles) {
            addresses.hear(peer, vote.config(), settings);
        }
    }

    /** Moves this member to other addresses. Existing connections stay until one side closes them. */
    public void move(Endpoint forElections, Endpoint forLearners) {
        election.move(forElections, names);
        quorum.move(forLearners, names);
    }

    /** Returns the lookup of host names. */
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

    /** Returns how many connections ended for this reason since the start. */
    public long refusedCount(PeerRefusalReason reason) {
        return refusals.count(reason);
    }

    /** Returns the address for votes with the actual port, also if the configured port is 0. */
    public InetSocketAddress electionAddress() {
        return election.address();
    }

    /** Returns the address for learners with the actual port, also if the configured port is 0. */
    public InetSocketAddress quorumAddress() {
        return quorum.address();
    }

    /** Closes both ports and all connections. The state machine receives no events for that. */
    public void close() {
        election.close();
        quorum.close();
        if (tls != null) {
            tls.close();
        }
        sasl.close();
        workers.shutdown();
        configThread.shutdown();
    }
}

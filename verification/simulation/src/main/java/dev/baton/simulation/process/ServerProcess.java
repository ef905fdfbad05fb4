package dev.baton.simulation.process;

import dev.baton.server.admin.AnswerMemory;
import dev.baton.server.admin.FourLetterWords;
import dev.baton.server.driver.ServerClock;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.driver.StorageCompletions;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.client.ClientLimits;
import dev.baton.server.net.client.ClientSecurity;
import dev.baton.server.net.peer.PeerNetwork;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.peer.PeerSettings;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.socket.SimEventLoop;
import dev.baton.simulation.socket.SimSockets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One incarnation of the production server, on simulated sockets and a simulated disk. */
final class ServerProcess {
    private static final int FRAME_BYTES_MAX = 0xFFFFF;

    /** The maximum packet size, which is just enough for the largest transaction that a leader may propose. */
    private static final int PACKET_BYTES_MAX = 2 * FRAME_BYTES_MAX + 64;

    private static final int HANDSHAKE_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 5_000;
    private static final int SNAPSHOT_SLICE_ONE_IN = 30;
    private static final ClientLimits LIMITS = new ClientLimits(
            FRAME_BYTES_MAX,
            0,
            0,
            HANDSHAKE_MILLIS,
            -1,
            ServerLimits.DEFAULTS.memory().max(Share.LARGE_REQUESTS));

    private final SimServer server;
    final SimEventLoop loop;
    final SimSockets sockets;
    final SimStorage storage;
    final Server machine;
    final ServerDriver driver;
    private final ClientAcceptor clients;

    /** The connections to the other members, or null for a standalone server. */
    private final @Nullable PeerNetwork peers;

    private final int observerMasterPort;

    ServerProcess(SimServer server, ServerConfig config, ServerClock clock, Network network, SeededRandom random) {
        this.server = server;
        loop = new SimEventLoop(clock::nanoTime, server::onInternalError);
        sockets = new SimSockets(server, network, loop, random);
        ServerEventLoop eventLoop = sockets.eventLoop(server::onInternalError);
        StorageCompletions completions = new StorageCompletions(loop, server::onInternalError);
        storage = new SimStorage(server, completions, clock::nanoTime, new SeededRandom(random.nextLong()));
        machine = new Server(config, storage.recover());
        // Stalls snapshot writes at random, so that a snapshot has to preserve the old state of znodes that change
        // meanwhile.
        LongSupplier snapshotBytes = () -> random.oneIn(SNAPSHOT_SLICE_ONE_IN) ? 0 : Long.MAX_VALUE;
        driver = new ServerDriver(loop, machine, storage, completions, snapshotBytes, server::onHalt, clock);
        clients = new ClientAcceptor(
                eventLoop, driver, LIMITS, new NoWords(new AnswerMemory()), new ClientSecurity(null, null, Map.of()));
        ZabConfig ensemble = config.ensemble();
        peers = ensemble == null ? null : peers(server, eventLoop, ensemble);
        observerMasterPort = ensemble == null ? 0 : ensemble.observerMasterPort();
        driver.attach(new CheckedPeers(server, peers));
    }

    /** Simulated clients send no four-letter words. */
    private record NoWords(AnswerMemory answerMemory) implements FourLetterWords {
        @Override
        public @Nullable CompletableFuture<String> answer(int firstBytes) {
            return null;
        }
    }

    private PeerNetwork peers(SimServer server, ServerEventLoop eventLoop, ZabConfig config) {
        BlockingWorker worker = new BlockingWorker(server);
        return new PeerNetwork(
                eventLoop,
                settings(config, server.admitsUnlisted()),
                storage,
                () -> 0,
                driver::input,
                change -> {},
                new PeerNetwork.Blocking(worker, worker, SimSockets::resolve));
    }

    private static PeerSettings settings(ZabConfig config, boolean unlistedAllowed) {
        long syncMillis =
                config.timing().tickNanos() / SimContext.MILLI * config.timing().initLimitTicks();
        return new PeerSettings(
                config.self(),
                config.ensembleConfig().members(),
                CONNECT_MILLIS,
                (int) syncMillis,
                HANDSHAKE_MILLIS,
                (int) (config.timing().tickNanos() / SimContext.MILLI / 2),
                PACKET_BYTES_MAX,
                unlistedAllowed,
                false,
                PeerSecurity.NONE);
    }

    /** Binds the ports and starts the server. The process can die before this completes. */
    void start() {
        CompletableFuture<Void> ports = peers == null
                ? CompletableFuture.completedFuture(null)
                : peers.bind(
                        List.of(new Endpoint("", Network.ELECTION_PORT)),
                        List.of(new Endpoint("", Network.QUORUM_PORT)));
        ports.thenRun(() -> {
                    driver.start();
                    driver.sampleRegularly(
                            machine -> machine.sample(SideMessage.Sample.NONE, SideMessage.Resources.UNKNOWN));
                    if (peers != null) {
                        peers.start();
                        if (observerMasterPort != 0) {
                            peers.listenForObservers(List.of(new Endpoint("", observerMasterPort)));
                        }
                    }
                })
                .thenCompose(done -> clients.bind(new Endpoint("", Network.CLIENT_PORT)))
                .exceptionally(cause -> {
                    server.onInternalError(cause);
                    return null;
                });
    }
}

package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.awaitility.Awaitility.await;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.internal.FaultHooks;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** A peer network with its own event loop, which records the events that the network reports. */
final class TestPeer implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    final ServerEventLoop eventLoop = ServerEventLoop.create(cause -> {}, FaultHooks.NONE);
    final FakeStorage storage = new FakeStorage();
    final List<PeerEvent> told = new CopyOnWriteArrayList<>();
    final PeerNetwork network;

    TestPeer(PeerSettings settings) throws IOException {
        this(settings, InetAddress::getByName);
    }

    TestPeer(PeerSettings settings, NameLookup.Resolver resolver) throws IOException {
        PeerNetwork.Blocking blocking = PeerNetwork.Blocking.threads(eventLoop, resolver);
        network = new PeerNetwork(
                eventLoop, settings, storage, () -> 0, call -> told.add(event(call)), change -> {}, blocking);
        storage.onReceived(
                (receiver, ok) -> eventLoop.executor().execute(() -> network.snapshotReceived(receiver, ok)));
        EnsembleMember own = settings.members().get(settings.self());
        network.bind(
                        OptionMapper.electionEndpoints(ServerOptions.DEFAULT, own),
                        OptionMapper.quorumEndpoints(ServerOptions.DEFAULT, own))
                .join();
    }

    /** Makes the peer accept connections without opening any itself. */
    TestPeer accepting() {
        run(network::accept);
        return this;
    }

    TestPeer started() {
        run(network::start);
        return this;
    }

    void order(PeerCommand... commands) {
        run(() -> {
            for (PeerCommand command : commands) {
                network.execute(command);
            }
            network.flush();
        });
    }

    void send(long peer, PeerMessage message) {
        order(new PeerCommand.Send(peer, message));
    }

    void run(Runnable work) {
        try {
            eventLoop.executor().submit(work).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until the event loop's timers have advanced by this time. */
    void passMillis(int millis) {
        try {
            eventLoop
                    .executor()
                    .schedule(() -> {}, millis + 1L, TimeUnit.MILLISECONDS)
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    void awaitTold(PeerEvent input) {
        await("told " + input + ", but " + told).atMost(LIMIT).until(() -> told.contains(input));
    }

    void awaitTold(Predicate<List<PeerEvent>> condition) {
        await().atMost(LIMIT).until(() -> condition.test(told));
    }

    void awaitRefused(PeerRefusalReason reason) {
        await(reason.name()).atMost(LIMIT).until(() -> network.refusedCount(reason) > 0);
    }

    @Override
    public void close() {
        run(network::close);
        eventLoop.close();
    }

    /** Creates settings that allow only the listed members, without encryption or authentication. */
    static PeerSettings settings(
            long self,
            SortedMap<Long, EnsembleMember> members,
            int connectMillis,
            int leaderConnectMillis,
            int handshakeMillis,
            int packetBytesMax) {
        return new PeerSettings(
                self,
                members,
                connectMillis,
                leaderConnectMillis,
                handshakeMillis,
                connectMillis,
                packetBytesMax,
                false,
                false,
                PeerSecurity.NONE);
    }
}

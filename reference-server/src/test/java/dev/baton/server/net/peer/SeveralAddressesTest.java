package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.net.Endpoint;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerFeatures;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.wire.StreamPacket;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Checks a leader, member 3, with two addresses. For the learner, member 1, each of them is a {@link Network}. */
class SeveralAddressesTest extends PeerSuite {
    private static final int REPLY_MILLIS = 200;
    private static final int STREAM_PACKET_BYTES = 28;
    private static final PeerMessage.LearnerInfo RESUMABLE = new PeerMessage.LearnerInfo(
            false, 0, 1, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, PeerFeatures.RESUMABLE);

    /** A network route to the leader. Its connections can silently drop all further data, including the close. */
    private final class Network {
        final ServerSocket entrance = kept(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        final List<Socket> working = new CopyOnWriteArrayList<>();
        final List<Socket> all = new CopyOnWriteArrayList<>();

        Network(int target) throws IOException {
            kept(() -> {
                for (Socket socket : all) {
                    socket.close();
                }
            });
            start(() -> {
                while (true) {
                    Socket in = entrance.accept();
                    Socket out = new Socket(HOST, target);
                    all.addAll(List.of(in, out));
                    working.addAll(List.of(in, out));
                    start(() -> copy(in, out));
                    start(() -> copy(out, in));
                }
            });
        }

        private void copy(Socket from, Socket to) throws IOException {
            byte[] bytes = new byte[7_001];
            try {
                for (int count = 0;
                        count >= 0 && working.contains(from);
                        count = from.getInputStream().read(bytes)) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            } finally {
                // A member that closes with unread bytes resets the connection, which the other end must see too.
                if (working.contains(from)) {
                    to.close();
                }
            }
        }

        void fail() {
            working.clear();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // The test has closed the socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private TestPeer start(long self, Address... ofLeader) throws IOException {
        SortedMap<Long, EnsembleMember> list = new TreeMap<>(members);
        if (ofLeader.length > 0) {
            list.put(3L, new EnsembleMember(3, List.of(ofLeader), true, "", EnsembleMember.NO_PORT));
        }
        return kept(new TestPeer(new PeerSettings(
                        self,
                        list,
                        5_000,
                        60_000,
                        HANDSHAKE_MILLIS,
                        REPLY_MILLIS,
                        PACKET_BYTES_MAX,
                        false,
                        false,
                        true,
                        PeerSecurity.NONE)))
                .accepting();
    }

    private Address addressOfLeader() {
        return members.get(3L).addresses().get(0);
    }

    private Address freeAddress(String host) {
        return new Address(
                host,
                kept(PortReservation.open()).port(),
                kept(PortReservation.open()).port());
    }

    private static void join(TestPeer learner, TestPeer leader) {
        learner.order(new PeerCommand.Connect(3));
        learner.awaitTold(up(3, PeerConnectionType.QUORUM));
        learner.send(3, RESUMABLE);
        leader.awaitTold(event(listener -> listener.received(1, RESUMABLE)));
        leader.send(1, new PeerMessage.Ping(0));
        learner.awaitTold(event(listener -> listener.received(3, new PeerMessage.Ping(0))));
        learner.send(3, new PeerMessage.Ack(0));
        leader.awaitTold(event(listener -> listener.received(1, new PeerMessage.Ack(0))));
        leader.told.clear();
        learner.told.clear();
    }

    @Test
    void eachMessageArrivesOnceAndInOrderWhileNetworksFail() throws IOException {
        TestPeer leader = start(3);
        Network one = new Network(addressOfLeader().quorumPort());
        Network other = new Network(addressOfLeader().quorumPort());
        TestPeer learner = start(
                1,
                new Address(HOST, one.entrance.getLocalPort(), 1),
                new Address(HOST, other.entrance.getLocalPort(), 2));
        join(learner, leader);

        List<PeerEvent> proposals = new ArrayList<>();
        List<PeerEvent> acks = new ArrayList<>();
        for (long zxid = 1; zxid <= 300; zxid++) {
            PeerMessage proposal = new PeerMessage.Proposal(new LogEntry(zxid, new byte[100_000]));
            PeerMessage ack = new PeerMessage.Ack(zxid);
            proposals.add(event(listener -> listener.received(3, proposal)));
            acks.add(event(listener -> listener.received(1, ack)));
            leader.send(1, proposal);
            learner.send(3, ack);
            if (zxid % 100 == 20) {
                one.fail();
                other.fail();
            } else if (zxid % 100 == 0) {
                learner.awaitTold(told -> told.size() >= proposals.size());
                leader.awaitTold(told -> told.contains(acks.get(acks.size() - 1)));
            }
        }
        assertThat(learner.told.equals(proposals)).isTrue();
        assertThat(leader.told.stream().filter(told -> !told.is("congested"))).isEqualTo(acks);
        assertThat(List.of(one.all, other.all)).allMatch(sockets -> sockets.size() >= 4);
        await("the end of the congestion")
                .atMost(LIMIT)
                .until(() -> leader.told.stream()
                        .filter(told -> told.is("congested"))
                        .reduce((earlier, later) -> later)
                        .map(last -> last.detail().equals(false))
                        .orElse(true));

        leader.run(leader.network::close);
        learner.awaitTold(down(3, PeerConnectionType.QUORUM));
    }

    @Test
    void anotherStreamEndsNoConnectionAndCannotContinue() throws IOException {
        TestPeer leader = start(3);
        Socket learner = call(addressOfLeader().quorumPort());
        learner.getOutputStream().write(packet(RESUMABLE));
        long id = StreamPacket.read(new WireReader(learner.getInputStream().readNBytes(STREAM_PACKET_BYTES)))
                .streamId();
        // The leader refuses to resume the stream until the learner has accepted the stream offer. Before that, the
        // leader cannot know where in the learner's bytes the frames begin.
        assertRefused(new StreamPacket(id, 1));
        learner.getOutputStream().write(bytesOf(new StreamPacket(id, 1)));
        assertRefused(new StreamPacket(id + 1, 1));
        assertRefused(new StreamPacket(id, 2));
        assertThat(leader.network.refusedCount(PeerRefusalReason.UNKNOWN_STREAM))
                .isEqualTo(3);
        assertThat(leader.told).doesNotContain(down(1, PeerConnectionType.QUORUM));

        learner.getOutputStream().write(packet(new PeerMessage.Ack(1)));
        leader.awaitRefused(PeerRefusalReason.BAD_PACKET);
        leader.awaitTold(down(1, PeerConnectionType.QUORUM));
    }

    private void assertRefused(StreamPacket first) throws IOException {
        Socket socket = call(addressOfLeader().quorumPort());
        socket.getOutputStream().write(bytesOf(first));
        assertEnds(socket);
    }

    private static byte[] bytesOf(StreamPacket packet) {
        WireWriter out = new WireWriter();
        packet.writeTo(out);
        return out.toByteArray();
    }

    @Test
    void aLearnerWithoutTheFeatureReceivesOnlyPackets() throws IOException {
        TestPeer leader = start(3);
        Socket learner = call(addressOfLeader().quorumPort());
        learner.getOutputStream().write(packet(learner(1)));
        leader.awaitTold(up(1, PeerConnectionType.QUORUM));
        leader.passMillis(REPLY_MILLIS);
        leader.send(1, new PeerMessage.Ping(7));
        byte[] ping = packet(new PeerMessage.Ping(7));
        assertThat(learner.getInputStream().readNBytes(ping.length)).isEqualTo(ping);
    }

    /** No machine has the first address, and packets to it get no answer. */
    @Test
    void oneAddressIsEnoughToStartAndToConnect() throws IOException {
        Address[] addresses = {new Address("0100::1", 2888, 3888), addressOfLeader()};
        TestPeer leader = start(3, addresses);
        join(start(1, addresses), leader);
    }

    /** An Apache ZooKeeper leader opens its port late. The learner must retry before it times out. */
    @Test
    void aSilentAddressDoesNotHideThatAnotherOneRefuses() throws IOException {
        ServerSocket full = kept(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        // The operating system does not answer connection attempts while the socket's backlog is full.
        assertThatIOException().isThrownBy(() -> {
            while (true) {
                kept(new Socket()).connect(full.getLocalSocketAddress(), REPLY_MILLIS);
            }
        });
        TestPeer learner = start(1, new Address(HOST, full.getLocalPort(), 1), addressOfLeader());
        learner.order(new PeerCommand.Connect(3));
        learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(learner.told)
                .contains(event(listener -> listener.unreachable(3, PeerConnectionType.QUORUM, "connection refused")));
    }

    @Test
    void listensAtAnAddressAsSoonAsItIsFree() throws IOException {
        Address late = freeAddress(HOST);
        ServerSocket occupant = played(late.quorumPort());
        TestPeer leader = start(3, late, addressOfLeader());
        occupant.close();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> call(late.quorumPort()).isConnected());

        Address next = freeAddress(HOST);
        leader.run(() -> leader.network.move(
                List.of(new Endpoint(HOST, late.electionPort())),
                List.of(new Endpoint(HOST, late.quorumPort()), new Endpoint(HOST, next.quorumPort()))));
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> call(next.quorumPort()).isConnected());
        call(late.quorumPort()).getOutputStream().write(packet(learner(1)));
        leader.awaitTold(up(1, PeerConnectionType.QUORUM));
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> played(addressOfLeader().electionPort()).isBound());
    }
}

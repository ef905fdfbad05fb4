package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.wire.ElectionCodec;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Base class for tests that connect members 1 to 3 over real sockets. */
@Timeout(120)
abstract class PeerSuite {
    static final Duration LIMIT = Duration.ofSeconds(30);
    static final int HANDSHAKE_MILLIS = 60_000;
    static final int PACKET_BYTES_MAX = 1 << 20;
    static final String HOST = "127.0.0.1";

    final List<AutoCloseable> open = new ArrayList<>();
    final SortedMap<Long, EnsembleMember> members = new TreeMap<>();

    @BeforeEach
    void reservePorts() {
        for (long sid = 1; sid <= 3; sid++) {
            PortReservation quorum = kept(PortReservation.open());
            PortReservation election = kept(PortReservation.open());
            members.put(sid, EnsembleMember.of(sid, HOST, quorum.port(), election.port()));
        }
    }

    @AfterEach
    void closeAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    <T extends AutoCloseable> T kept(T resource) {
        open.add(resource);
        return resource;
    }

    TestPeer member(long self) throws IOException {
        return member(self, HANDSHAKE_MILLIS);
    }

    TestPeer member(long self, int handshakeMillis) throws IOException {
        PeerSettings settings = TestPeer.settings(self, members, 5_000, 5_000, handshakeMillis, PACKET_BYTES_MAX);
        return kept(new TestPeer(settings)).accepting();
    }

    TestPeer member(long self, PeerSecurity security) throws IOException {
        return kept(new TestPeer(new PeerSettings(
                self, members, 5_000, 5_000, HANDSHAKE_MILLIS, 5_000, PACKET_BYTES_MAX, false, false, security)));
    }

    Socket call(int port) throws IOException {
        Socket socket = kept(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    Socket callElection(long sid) throws IOException {
        return call(members.get(sid).electionPort());
    }

    ServerSocket played(int port) throws IOException {
        ServerSocket socket = kept(new ServerSocket());
        socket.setReuseAddress(true);
        socket.bind(new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    static void assertEnds(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    byte[] hello(long sid) {
        return hello(sid, members.get(sid).electionPort());
    }

    static byte[] hello(long sid, int port) {
        String address = HOST + ":" + port;
        WireWriter out = new WireWriter();
        out.writeLong(-65536);
        out.writeLong(sid);
        out.writeString(address);
        return out.toByteArray();
    }

    static PeerMessage.Election vote(long leader) {
        return vote(leader, 1);
    }

    static PeerMessage.Election vote(long leader, long round) {
        return new PeerMessage.Election(
                new Notification(PeerState.LOOKING, new Vote(leader, 5, round, 0), "version=0"));
    }

    /**
     * Waits until two members have each other's vote. As in an election, each resends its vote, because one can be lost
     * when the member with the higher id replaces the first connection.
     */
    static void exchangeVotes(TestPeer one, TestPeer three) {
        one.awaitTold(up(3, PeerConnectionType.ELECTION));
        three.awaitTold(up(1, PeerConnectionType.ELECTION));
        await("the votes").atMost(LIMIT).until(() -> {
            one.send(3, vote(1));
            three.send(1, vote(3));
            return one.told.contains(event(listener -> listener.received(3, vote(3))))
                    && three.told.contains(event(listener -> listener.received(1, vote(1))));
        });
    }

    static byte[] frame(PeerMessage.Election vote) {
        WireWriter out = new WireWriter();
        ElectionCodec.encode(vote.notification(), out);
        return out.toByteArray();
    }

    static byte[] packet(PeerMessage message) {
        WireWriter out = new WireWriter();
        QuorumCodec.encode(message, out);
        return out.toByteArray();
    }

    static PeerMessage.LearnerInfo learner(long sid) {
        return new PeerMessage.LearnerInfo(
                false, 0, sid, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, PeerVersion.APACHE);
    }

    static PeerEvent up(long peer, PeerConnectionType connectionType) {
        return event(listener -> listener.peerUp(peer, connectionType));
    }

    static PeerEvent down(long peer, PeerConnectionType connectionType) {
        return event(listener -> listener.peerDown(peer, connectionType));
    }
}

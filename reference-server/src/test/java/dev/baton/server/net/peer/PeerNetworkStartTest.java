package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a member handles no connection of another member before its state machine has started. */
@Timeout(60)
class PeerNetworkStartTest {
    private static final int HANDSHAKE_MILLIS = 100;

    private final PortReservation quorum = PortReservation.open();
    private final PortReservation election = PortReservation.open();
    private final PortReservation other = PortReservation.open();

    @AfterEach
    void releasePorts() {
        quorum.close();
        election.close();
        other.close();
    }

    @Test
    void aLearnerWaitsForTheStart() throws IOException {
        try (TestPeer one = peer(60_000);
                Socket learner = new Socket(InetAddress.getLoopbackAddress(), quorum.port())) {
            learner.getOutputStream().write(learnerInfo());
            assertStaysOpen(learner);
            assertThat(one.told).isEmpty();

            one.started();

            one.awaitTold(event(listener -> listener.peerUp(2, PeerConnectionType.QUORUM)));
        }
    }

    @Test
    void theHandshakeTimeoutBeginsAfterTheStart() throws IOException {
        try (TestPeer one = peer(HANDSHAKE_MILLIS);
                Socket silentVoter = new Socket(InetAddress.getLoopbackAddress(), election.port())) {
            assertStaysOpen(silentVoter);

            one.started();

            one.awaitRefused(PeerRefusalReason.HANDSHAKE_TIMEOUT);
        }
    }

    private TestPeer peer(int handshakeMillis) throws IOException {
        SortedMap<Long, EnsembleMember> members = new TreeMap<>();
        members.put(1L, EnsembleMember.of(1L, "127.0.0.1", quorum.port(), election.port()));
        members.put(2L, EnsembleMember.of(2L, "127.0.0.1", other.port(), other.port()));
        return new TestPeer(TestPeer.settings(1, members, 5_000, 5_000, handshakeMillis, 1 << 20));
    }

    private static void assertStaysOpen(Socket socket) throws IOException {
        socket.setSoTimeout(3 * HANDSHAKE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
    }

    private static byte[] learnerInfo() {
        WireWriter out = new WireWriter();
        QuorumCodec.encode(
                new PeerMessage.LearnerInfo(
                        false, 0, 2, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, PeerVersion.APACHE),
                out);
        return out.toByteArray();
    }
}

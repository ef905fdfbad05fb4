package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import dev.baton.server.net.Endpoint;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks a leader, member 3, with two addresses. The learner is member 1. */
class SeveralAddressesTest extends PeerSuite {
    private static final int REPLY_MILLIS = 200;

    private TestPeer start(long self, Address... ofLeader) throws IOException {
        SortedMap<Long, EnsembleMember> list = new TreeMap<>(members);
        if (ofLeader.length > 0) {
            list.put(3L, new EnsembleMember(3, List.of(ofLeader), true, ClientAddress.NONE, ClientAddress.NONE));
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
        learner.order(new PeerCommand.Connect(3, 0));
        learner.awaitTold(up(3, PeerConnectionType.QUORUM));
        learner.send(3, learner(1));
        leader.awaitTold(event(listener -> listener.received(1, learner(1))));
        leader.send(1, new PeerMessage.Ping(0));
        learner.awaitTold(event(listener -> listener.received(3, new PeerMessage.Ping(0))));
        learner.send(3, new PeerMessage.Ack(0));
        leader.awaitTold(event(listener -> listener.received(1, new PeerMessage.Ack(0))));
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
        learner.order(new PeerCommand.Connect(3, 0));
        learner.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(learner.told)
                .filteredOn(event -> event.is("unreachable"))
                .isNotEmpty()
                .doesNotContain(event(listener -> listener.unreachable(3, PeerConnectionType.QUORUM, "no answer")));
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

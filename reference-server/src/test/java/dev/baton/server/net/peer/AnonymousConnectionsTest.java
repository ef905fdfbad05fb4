package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.CapturedLog;
import dev.baton.server.PortReservation;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.Strangers;
import dev.baton.server.net.tls.ClientHellos;
import dev.baton.server.net.tls.TlsRecords;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a stranger's unfinished handshakes neither keep members out nor evict them. */
@ResourceLock("log of refused members")
class AnonymousConnectionsTest extends PeerSuite {
    private static final int LIMIT_OF_PORT = 64;

    /** Enough connections to replace all others, if the oldest one were always evicted. */
    private static final int FLOOD = 2 * LIMIT_OF_PORT;

    private static final IntFunction<String> ONE_HOST = i -> "127.0.0.9";
    private static final IntFunction<String> MANY_HOSTS = i -> "127.0.1." + (i + 1);
    private static final IntFunction<String> HOST_OF_MEMBERS = i -> HOST;
    private static final byte[] NOTHING = {};
    private static final byte[] ONE_BYTE = {TlsRecords.HANDSHAKE};

    /** Opens connections that send some bytes and then nothing, and waits until the member has accepted all of them. */
    private void flood(TestPeer member, int port, IntFunction<String> hosts, byte[] bytes) throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            kept(Strangers.connect(hosts.apply(i), port)).getOutputStream().write(bytes);
        }
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> member.network.refusedCount(PeerRefusalReason.TOO_MANY) >= FLOOD - LIMIT_OF_PORT);
    }

    private int quorumPort(long member) {
        return members.get(member).quorumPort();
    }

    private static void connect(TestPeer learner, long leader, int port) {
        learner.order(new PeerCommand.Connect(leader, port));
        learner.awaitTold(up(leader, PeerConnectionType.QUORUM));
    }

    private static void assertJoins(TestPeer one, TestPeer three) {
        one.send(3, learner(1));
        three.awaitTold(event(listener -> listener.received(1, learner(1))));
    }

    @Test
    void aLearnerJoinsAtTheLimitAndTheLogNamesTheStranger() throws IOException {
        try (CapturedLog log = CapturedLog.of(PeerNetwork.class)) {
            TestPeer three = member(3);
            flood(three, quorumPort(3), ONE_HOST, NOTHING);

            call(quorumPort(3)).getOutputStream().write(packet(learner(1)));

            three.awaitTold(up(1, PeerConnectionType.QUORUM));
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("reason=TOO_MANY"))
                    .singleElement()
                    .asString()
                    .contains("peer=/127.0.0.9:");
        }
    }

    @Test
    void aVoterConnectsAtTheLimit() throws IOException {
        TestPeer one = member(1);
        flood(one, members.get(1L).electionPort(), ONE_HOST, NOTHING);

        callElection(1).getOutputStream().write(hello(3));

        one.awaitTold(up(3, PeerConnectionType.ELECTION));
    }

    @Test
    void anObserverConnectsAtTheLimit() throws IOException {
        members.put(1L, members.get(1L).asObserver());
        member(3);
        TestPeer follower = member(2);
        int port = kept(PortReservation.open()).port();
        follower.run(() -> follower.network.listenForObservers(List.of(new Endpoint(HOST, port))));
        connect(follower, 3, 0);
        flood(follower, port, ONE_HOST, NOTHING);

        call(port)
                .getOutputStream()
                .write(packet(new PeerMessage.LearnerInfo(true, 0, 1, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, 0)));

        follower.awaitTold(up(1, PeerConnectionType.QUORUM));
    }

    @Test
    void aMemberIsNeverEvicted() throws IOException {
        TestPeer three = member(3);
        TestPeer one = member(1);
        connect(one, 3, 0);
        assertJoins(one, three);

        flood(three, quorumPort(3), HOST_OF_MEMBERS, NOTHING);

        PeerMessage ack = new PeerMessage.Ack(7);
        one.send(3, ack);
        three.awaitTold(event(listener -> listener.received(1, ack)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowLearnerOutlastsConnectionsFromOtherHosts(boolean manyHosts) throws IOException {
        TestPeer three = member(3).started();
        TestPeer one = member(1).started();
        exchangeVotes(one, three);
        connect(one, 3, 0);

        flood(three, quorumPort(3), manyHosts ? MANY_HOSTS : ONE_HOST, NOTHING);

        assertJoins(one, three);
    }

    /** If each newcomer evicted the oldest connection, no member of a slow crowd would join. */
    @Test
    void theFirstOfASlowCrowdJoins() throws IOException {
        TestPeer three = member(3);
        Socket first = call(quorumPort(3));

        flood(three, quorumPort(3), HOST_OF_MEMBERS, NOTHING);

        first.getOutputStream().write(packet(learner(1)));
        three.awaitTold(up(1, PeerConnectionType.QUORUM));
    }

    @Test
    void aMemberBehindNatIsKnownByItsSourceAddress() throws IOException {
        String gateway = "127.0.0.8";
        TestPeer three = member(3);
        kept(Strangers.connect(gateway, quorumPort(3))).getOutputStream().write(packet(learner(1)));
        three.awaitTold(up(1, PeerConnectionType.QUORUM));
        // This dials the member's listed address.
        played(members.get(1L).electionPort());
        three.started().awaitTold(up(1, PeerConnectionType.ELECTION));
        Socket slow = kept(Strangers.connect(gateway, quorumPort(3)));

        flood(three, quorumPort(3), MANY_HOSTS, NOTHING);

        slow.getOutputStream().write(packet(learner(2)));
        three.awaitTold(up(2, PeerConnectionType.QUORUM));
    }

    /** Behind NAT or a proxy, a stranger has the same address as the members. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHandshakeThatHasAdvancedOutlastsIdleOnesFromTheSameHost(boolean tls) throws IOException {
        PeerSecurity security =
                tls ? SecureConnectionsTest.withTls("member.pem") : new PeerSecurity(null, SecureConnectionsTest.LOGIN);
        TestPeer three = member(3, security).accepting();
        TestPeer one = member(1, security);
        connect(one, 3, 0);

        flood(three, quorumPort(3), HOST_OF_MEMBERS, ONE_BYTE);

        assertJoins(one, three);
    }

    @Test
    void completeClientHellosKeepNoMemberOut() throws IOException {
        PeerSecurity security = SecureConnectionsTest.withTls("member.pem");
        TestPeer three = member(3, security).accepting();
        TestPeer one = member(1, security);
        flood(three, quorumPort(3), ONE_HOST, ClientHellos.complete());

        connect(one, 3, 0);

        assertJoins(one, three);
    }
}

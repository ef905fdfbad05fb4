package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the connections for elections between members 1 to 3. For some members, the test writes and reads the bytes itself. */
@Order(2) // This class is slow, so it starts early.
class ElectionConnectionsTest extends PeerSuite {

    @Test
    void membersFindEachOtherAndVotesCross() throws IOException {
        exchangeVotes(member(1).started(), member(3).started());
    }

    @Test
    void aMemberThatComesBackIsFoundAgain() throws IOException {
        TestPeer one = member(1).started();
        TestPeer three = new TestPeer(TestPeer.settings(3, members, 5_000, 5_000, HANDSHAKE_MILLIS, PACKET_BYTES_MAX));
        three.started();
        one.awaitTold(up(3, PeerConnectionType.ELECTION));

        three.close();
        one.awaitTold(down(3, PeerConnectionType.ELECTION));
        one.told.clear();
        member(3).started();

        one.awaitTold(up(3, PeerConnectionType.ELECTION));
    }

    @Test
    void theSmallerNumberSaysHelloAndHangsUp() throws IOException {
        ServerSocket two = played(members.get(2L).electionPort());
        member(1).started();

        try (Socket called = two.accept()) {
            called.setSoTimeout((int) LIMIT.toMillis());
            assertThat(called.getInputStream().readAllBytes()).isEqualTo(hello(1));
        }
    }

    @Test
    @Tag("extended")
    void aMemberThatIsNeverCalledBackNamesItsOwnPort() throws IOException {
        played(members.get(2L).electionPort());
        String own = members.get(1L).addresses().get(0).electionText();

        member(1)
                .started()
                .awaitTold(event(listener ->
                        listener.unreachable(2, PeerConnectionType.ELECTION, "it does not connect back to " + own)));
    }

    /**
     * If the other members do not list a member, they close each of its connections right away. The unlisted member
     * must back off, although each attempt connects.
     */
    @Test
    void aMemberThatOthersDoNotListCallsThemLessAndLessOften() throws IOException {
        SortedMap<Long, EnsembleMember> without3 = new TreeMap<>(members);
        without3.remove(3L);
        PeerSettings settings = TestPeer.settings(1, without3, 5_000, 5_000, HANDSHAKE_MILLIS, PACKET_BYTES_MAX);
        TestPeer one = kept(new TestPeer(settings)).started();
        long begin = System.nanoTime();
        member(3).started();
        await().atMost(LIMIT).until(() -> one.network.refusedCount(PeerRefusalReason.UNLISTED) >= 6);
        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .as("the first five delays together")
                .isGreaterThanOrEqualTo(Duration.ofMillis(50 + 100 + 200 + 400 + 800));
    }

    /** The peer is probably replacing the connection, and another request would make it replace the next one too. */
    @Test
    void aMemberPausesBeforeItAsksAgainIfANewConnectionIsClosed() throws IOException {
        ServerSocket three = played(members.get(3L).electionPort());
        member(1);
        long begin = System.nanoTime();
        try (Socket connection = callElection(1)) {
            connection.getOutputStream().write(hello(3));
            connection.getOutputStream().write(frame(vote(3)));
        }
        three.accept().close();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(50));
    }

    @Test
    void theLargerNumberCallsBackWhoCalledIt() throws IOException {
        ServerSocket one = played(members.get(1L).electionPort());
        TestPeer two = member(2);
        Socket caller = callElection(2);
        caller.getOutputStream().write(hello(1));
        assertEnds(caller);

        try (Socket called = one.accept()) {
            called.setSoTimeout((int) LIMIT.toMillis());
            assertThat(called.getInputStream().readNBytes(hello(2).length)).isEqualTo(hello(2));
            two.awaitTold(up(1, PeerConnectionType.ELECTION));
            called.getOutputStream().write(frame(vote(1)));
            two.awaitTold(event(listener -> listener.received(1, vote(1))));
            two.send(1, vote(2));
            assertThat(called.getInputStream().readNBytes(frame(vote(2)).length))
                    .isEqualTo(frame(vote(2)));
        }
        two.awaitTold(down(1, PeerConnectionType.ELECTION));
    }

    /**
     * If a peer announces an address other than its listed one, the member dials both until the peer announces the
     * listed one again.
     */
    @Test
    void whoSaysThatItIsElsewhereIsCalledThereToo() throws IOException {
        PeerSettings settings = new PeerSettings(
                2, members, 5_000, 5_000, HANDSHAKE_MILLIS, 5_000, PACKET_BYTES_MAX, true, false, PeerSecurity.NONE);
        kept(new TestPeer(settings)).accepting();
        ServerSocket listed = played(members.get(1L).electionPort());
        PortReservation reserved = kept(PortReservation.open());
        ServerSocket elsewhere = played(reserved.port());

        sayHello(2, hello(1, reserved.port()));
        elsewhere.accept().close();
        listed.accept().close();
        kept(elsewhere.accept());

        sayHello(2, hello(1));
        for (int call = 0; call < 4; call++) {
            listed.accept().close();
        }
    }

    /** An invalid port in a hello message must be ignored, or anyone who can connect could crash the member. */
    @Test
    void anImpossiblePortInAHelloIsIgnored() throws IOException {
        PeerSettings settings = new PeerSettings(
                2, members, 5_000, 5_000, HANDSHAKE_MILLIS, 5_000, PACKET_BYTES_MAX, true, false, PeerSecurity.NONE);
        kept(new TestPeer(settings)).accepting();
        ServerSocket listed = played(members.get(1L).electionPort());
        sayHello(2, hello(1, 99_999));
        for (int call = 0; call < 3; call++) {
            listed.accept().close();
        }
    }

    private void sayHello(long to, byte[] hello) throws IOException {
        Socket caller = callElection(to);
        caller.getOutputStream().write(hello);
        assertEnds(caller);
    }

    @Test
    void theBytesOfACapturedElectionAreUnderstood() throws IOException {
        TestPeer one = member(1);
        Socket two = callElection(1);
        HexFormat hex = HexFormat.of();
        byte[] hello = hex.parseHex("ffffffffffff000000000000000000020000000f3132372e302e302e313a3236313032");
        byte[] old = hex.parseHex("00000028" + "00000002" + "0000000000000002" + "0000000100000003" + "0000000000000004"
                + "0000000000000001" + "00000001");
        for (byte b : hello) {
            two.getOutputStream().write(b);
            two.getOutputStream().flush();
        }
        two.getOutputStream().write(old);

        one.awaitTold(up(2, PeerConnectionType.ELECTION));
        one.awaitTold(event(listener -> listener.received(
                2,
                new PeerMessage.Election(
                        new Notification(PeerState.LEADING, new Vote(2, 0x100000003L, 4, 1), 0, "")))));
    }

    @Test
    void aSecondConnectionTakesThePlaceOfTheFirst() throws IOException {
        TestPeer one = member(1);
        Socket first = callElection(1);
        first.getOutputStream().write(hello(3));
        one.awaitTold(up(3, PeerConnectionType.ELECTION));
        Socket second = callElection(1);
        second.getOutputStream().write(hello(3));

        assertEnds(first);
        one.awaitTold(told -> told.equals(List.of(
                up(3, PeerConnectionType.ELECTION),
                down(3, PeerConnectionType.ELECTION),
                up(3, PeerConnectionType.ELECTION))));
        second.getOutputStream().write(frame(vote(3)));
        one.awaitTold(event(listener -> listener.received(3, vote(3))));
    }

    /** A proxy can deliver the close of the old connection after the new one has opened. */
    @Test
    void aMemberThatReplacesItsConnectionIsNoSecondServer() throws IOException {
        TestPeer one = member(1);
        replaceConnections(one, true);
        one.passMillis(2 * ElectionPort.REPLACED_MILLIS);
        assertThat(one.told).noneMatch(event -> event.is("duplicated"));
    }

    @Test
    void twoServersWithTheSameNumberAreReported() throws IOException {
        TestPeer one = member(1);
        replaceConnections(one, false);
        one.awaitTold(told -> told.stream().anyMatch(event -> event.is("duplicated")));
    }

    /**
     * A slow member opens a connection for each request that has piled up, and is late to close the old ones. That must
     * not be mistaken for two servers with the same ID.
     */
    @Test
    void connectionsThatThisMemberHasAskedForAreNoSecondServer() throws IOException {
        played(members.get(3L).electionPort());
        TestPeer one = member(1).started();
        replaceConnections(one, false);
        one.passMillis(2 * ElectionPort.REPLACED_MILLIS);
        assertThat(one.told).noneMatch(event -> event.is("duplicated"));
    }

    @Test
    void requestsOfAMemberThatHasNotYetUsedItsConnectionAreNoSecondServer() throws IOException {
        TestPeer two = member(2);
        requestConnections(two, false);
        two.passMillis(ElectionPort.REPLACED_MILLIS);
        assertThat(two.told).noneMatch(event -> event.is("duplicated"));
    }

    @Test
    void requestsOfAMemberThatVotesOnItsConnectionAreReported() throws IOException {
        TestPeer two = member(2);
        requestConnections(two, true);
        two.awaitTold(told -> told.stream().anyMatch(event -> event.is("duplicated")));
    }

    /** Acting as member 1, requests four connections in a row and closes none of them. */
    private void requestConnections(TestPeer two, boolean votes) throws IOException {
        ServerSocket one = played(members.get(1L).electionPort());
        for (int count = 1; count <= 4; count++) {
            sayHello(2, hello(1));
            Socket called = kept(one.accept());
            int ups = count;
            two.awaitTold(told -> Collections.frequency(told, up(1, PeerConnectionType.ELECTION)) == ups);
            if (votes) {
                PeerMessage.Election vote = vote(1, count);
                called.getOutputStream().write(frame(vote));
                two.awaitTold(event(listener -> listener.received(1, vote)));
            }
            two.passMillis(ElectionPort.SETTLED_MILLIS);
        }
    }

    /** Acting as member 3, opens four connections in a row. */
    private void replaceConnections(TestPeer one, boolean closesOld) throws IOException {
        Socket old = null;
        for (int count = 1; count <= 4; count++) {
            Socket next = callElection(1);
            next.getOutputStream().write(hello(3));
            int ups = count;
            one.awaitTold(told -> Collections.frequency(told, up(3, PeerConnectionType.ELECTION)) == ups);
            if (old != null && closesOld) {
                old.close();
            }
            old = next;
            one.passMillis(ElectionPort.SETTLED_MILLIS);
        }
    }

    /**
     * Unanswered votes from an earlier election must not count against the connection, since the peer had no reason to
     * reply to the last of them.
     */
    @Test
    void aConnectionWithoutRepliesToVotesEndsInTheNextElection() throws IOException {
        int replyMillis = 100;
        PeerSettings settings = new PeerSettings(
                1,
                members,
                5_000,
                5_000,
                HANDSHAKE_MILLIS,
                replyMillis,
                PACKET_BYTES_MAX,
                true,
                true,
                PeerSecurity.NONE);
        TestPeer one = kept(new TestPeer(settings)).accepting();
        Socket three = callElection(1);
        three.getOutputStream().write(hello(3));
        three.getOutputStream().write(frame(vote(3)));
        one.awaitTold(event(listener -> listener.received(3, vote(3))));
        for (int round = 1; round <= 2; round++) {
            for (int count = 0; count < 3; count++) {
                one.send(3, vote(1, round));
            }
            one.passMillis(replyMillis);
        }
        int sent = 6 * frame(vote(1)).length;
        assertThat(three.getInputStream().readNBytes(sent)).hasSize(sent);

        one.send(3, vote(1, 2));
        assertEnds(three);
        one.awaitTold(down(3, PeerConnectionType.ELECTION));
    }

    @Test
    void aFrameThatIsNoNotificationIsSkipped() throws IOException {
        TestPeer one = member(1);
        Socket three = callElection(1);
        three.getOutputStream().write(hello(3));
        three.getOutputStream().write(new byte[] {0, 0, 0, 3, 1, 2, 3});
        three.getOutputStream().write(frame(vote(3)));

        one.awaitTold(event(listener -> listener.received(3, vote(3))));
    }

    /** A server with the wrong myid file is called by the rightful owner of its ID, and by itself. */
    @Test
    void aCallerWithTheMembersOwnIdIsReportedAsADuplicate() throws IOException {
        TestPeer one = member(1);
        Socket caller = callElection(1);
        String address = caller.getLocalSocketAddress().toString();
        caller.getOutputStream().write(hello(1));
        assertEnds(caller);

        one.awaitTold(event(listener -> listener.duplicated(1, address.substring(address.indexOf('/')))));
        assertThat(one.network.refusedCount(PeerRefusalReason.UNLISTED)).isZero();
    }

    @Test
    void strangersAndGarbageAreTurnedAway() throws IOException {
        TestPeer one = member(1);
        WireWriter stranger = new WireWriter();
        stranger.writeLong(-65536);
        stranger.writeLong(9);
        stranger.writeString("h:1");
        Socket nine = callElection(1);
        nine.getOutputStream().write(stranger.toByteArray());
        assertEnds(nine);
        assertThat(one.network.refusedCount(PeerRefusalReason.UNLISTED)).isEqualTo(1);

        Socket http = callElection(1);
        http.getOutputStream().write("\u00ffET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        assertEnds(http);
        assertThat(one.network.refusedCount(PeerRefusalReason.BAD_HELLO)).isEqualTo(1);

        Socket long3 = callElection(1);
        long3.getOutputStream().write(hello(3));
        long3.getOutputStream().write(new byte[] {0x7f, 0, 0, 0});
        assertEnds(long3);
        assertThat(one.network.refusedCount(PeerRefusalReason.BAD_PACKET)).isEqualTo(1);
    }

    @Test
    void whoSaysNothingIsLetGo() throws IOException {
        TestPeer one = member(1, 200);
        assertEnds(callElection(1));
        assertEnds(call(members.get(1L).quorumPort()));
        assertThat(one.network.refusedCount(PeerRefusalReason.HANDSHAKE_TIMEOUT))
                .isEqualTo(2);
    }
}

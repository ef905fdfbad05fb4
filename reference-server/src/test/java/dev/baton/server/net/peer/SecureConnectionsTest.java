package dev.baton.server.net.peer;

import static dev.baton.server.net.peer.PeerEvent.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.CapturedLog;
import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.sasl.PasswordLogin;
import dev.baton.server.net.sasl.TestUsers;
import dev.baton.server.net.tls.StoreFile;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsSettings;
import dev.baton.server.net.tls.TlsSettings.Revocation;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks TLS and SASL on the connections between members 1 to 3. */
@ResourceLock("log of refused members")
@Order(2) // This class is slow, so it starts early.
class SecureConnectionsTest extends PeerSuite {
    private static final Path FILES = Path.of("src/test/resources/tls");
    static final PeerSecurity.Sasl LOGIN = sasl("secret", true);

    private static PeerSecurity.Sasl sasl(String password, boolean required) {
        return new PeerSecurity.Sasl(
                PasswordLogin.of("member", password), TestUsers.ofMembers(Map.of("member", password)), required);
    }

    private static TlsMaterial material(String key, String trusted, Revocation revocation) {
        return new TlsMaterial(
                new TlsSettings(
                        new StoreFile(FILES.resolve(key), "PEM", "", null, null),
                        new StoreFile(FILES.resolve(trusted), "PEM", "", null, null),
                        TlsSettings.ClientAuth.NEED,
                        List.of("TLSv1.3", "TLSv1.2"),
                        List.of(),
                        revocation),
                null);
    }

    private static PeerSecurity.Tls tls(String key, boolean connects, boolean admitsPlain, boolean checksHost) {
        TlsMaterial material = material(key, "trusted.pem", Revocation.UNCHECKED);
        return new PeerSecurity.Tls(
                material, material, connects, admitsPlain, checksHost, checksHost, false, HANDSHAKE_MILLIS);
    }

    static PeerSecurity withTls(String key) {
        return new PeerSecurity(tls(key, true, false, true), null);
    }

    /** Sends votes and packets between members 1 and 3, in both directions. */
    private void assertConnected(TestPeer one, TestPeer three) {
        exchangeVotes(one, three);

        one.order(new PeerCommand.Connect(3, 0));
        one.awaitTold(up(3, PeerConnectionType.QUORUM));
        one.send(3, learner(1));
        three.awaitTold(event(listener -> listener.received(1, learner(1))));
        PeerMessage proposal = new PeerMessage.Proposal(new LogEntry(8, new byte[300_000]));
        three.send(1, proposal);
        one.awaitTold(event(listener -> listener.received(3, proposal)));
    }

    @Test
    void membersUseTlsAndSasl() throws IOException {
        PeerSecurity both = new PeerSecurity(tls("member.pem", true, false, true), LOGIN);
        assertConnected(member(1, both).started(), member(3, both).started());
    }

    /**
     * Member 2 follows member 3. Member 1 is an observer, which connects without TLS, then without SASL, and then with
     * both.
     */
    @Test
    void thePortForObserversNeedsTlsAndSaslToo() throws IOException {
        EnsembleMember own = members.get(1L);
        members.put(1L, own.asObserver());
        PeerSecurity both = new PeerSecurity(tls("member.pem", true, false, true), LOGIN);
        member(3, both).accepting();
        TestPeer follower = member(2, both).accepting();
        int port = kept(PortReservation.open()).port();
        follower.run(() -> follower.network.listenForObservers(List.of(new Endpoint(own.host(), port))));
        follower.order(new PeerCommand.Connect(3, 0));
        follower.awaitTold(up(3, PeerConnectionType.QUORUM));
        PeerMessage info = new PeerMessage.LearnerInfo(true, 0, 1, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, 0);
        for (PeerSecurity security : List.of(new PeerSecurity(null, LOGIN), withTls("member.pem"), both)) {
            try (TestPeer observer = new TestPeer(new PeerSettings(
                    1, members, 5_000, 5_000, HANDSHAKE_MILLIS, 5_000, PACKET_BYTES_MAX, false, false, security))) {
                observer.order(new PeerCommand.Connect(2, port));
                observer.awaitTold(told -> !told.isEmpty());
                observer.send(2, info);
                if (security == both) {
                    follower.awaitTold(event(listener -> listener.received(1, info)));
                } else {
                    observer.awaitTold(told -> told.stream().anyMatch(input -> input.is("peerDown")));
                    assertThat(follower.told).doesNotContain(up(1, PeerConnectionType.QUORUM));
                }
            }
        }
        assertThat(follower.network.refusedCount(PeerRefusalReason.LOGIN_FAILED))
                .isEqualTo(1);
    }

    @Test
    void membersUseSaslAlone() throws IOException {
        PeerSecurity login = new PeerSecurity(null, LOGIN);
        assertConnected(member(1, login).started(), member(3, login).started());
    }

    /** During a migration to TLS, members at any two adjacent steps must be able to work together. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void neighboringStepsOfTheChangeToTlsWorkTogether(int step) throws IOException {
        List<PeerSecurity> steps = List.of(
                PeerSecurity.NONE,
                new PeerSecurity(tls("member.pem", false, true, true), null),
                new PeerSecurity(tls("member.pem", true, true, true), null),
                new PeerSecurity(tls("member.pem", true, false, true), null));
        assertConnected(
                member(1, steps.get(step)).started(),
                member(3, steps.get(step + 1)).started());
    }

    /**
     * During a migration to SASL, members at any two adjacent steps must be able to work together. SASL is first
     * enabled, then used by each member, and finally required.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void neighboringStepsOfTheChangeToSaslWorkTogether(int step) throws IOException {
        List<PeerSecurity> steps = List.of(
                PeerSecurity.NONE,
                new PeerSecurity(
                        null, new PeerSecurity.Sasl(null, TestUsers.ofMembers(Map.of("member", "secret")), false)),
                new PeerSecurity(null, sasl("secret", false)),
                new PeerSecurity(null, LOGIN));
        assertConnected(
                member(1, steps.get(step)).started(),
                member(3, steps.get(step + 1)).started());
    }

    private static void assertNoConnection(TestPeer member) {
        assertThat(member.told).noneMatch(input -> input.is("peerUp"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aStrangerIsRefusedAndNamedOnce(long stranger) throws IOException {
        try (CapturedLog log = CapturedLog.of(PeerNetwork.class)) {
            TestPeer member = member(4 - stranger, withTls("member.pem")).started();
            TestPeer other = member(stranger, withTls("stranger.pem")).started();
            await().atMost(LIMIT).until(() -> member.network.refusedCount(PeerRefusalReason.TLS_HANDSHAKE) >= 3);
            other.awaitTold(told -> told.stream()
                    .anyMatch(input -> input.is("unreachable")
                            && input.arguments().get(2).toString().startsWith("TLS: ")));
            assertNoConnection(member);
            // Tests without TLS log other reasons at the same time.
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("reason=TLS_HANDSHAKE"))
                    .hasSizeBetween(1, 2)
                    .allMatch(line -> line.contains("peer=/127.0.0.1:"));
        }
    }

    @Test
    void aLearnerReportsThatTheLeaderRejectsItsCertificate() throws IOException {
        member(3, withTls("member.pem")).accepting();
        TestPeer learner = member(1, withTls("stranger.pem"));

        learner.order(new PeerCommand.Connect(3, 0));

        learner.awaitTold(told -> told.stream()
                .anyMatch(input -> input.is("unreachable")
                        && input.arguments().get(2).toString().contains("TLS")));
    }

    private static PeerSecurity withRevocationList(String key) {
        TlsMaterial material = material(key, "authority.pem", Revocation.LISTS);
        return new PeerSecurity(
                new PeerSecurity.Tls(material, material, true, false, true, true, false, HANDSHAKE_MILLIS), null);
    }

    @Test
    void aRevokedCertificateIsRefused() throws IOException {
        TestPeer one = member(1, withRevocationList("issued.pem")).started();
        member(3, withRevocationList("revoked.pem")).started();
        one.awaitRefused(PeerRefusalReason.TLS_HANDSHAKE);
        assertNoConnection(one);
    }

    @Test
    void membersCheckRevocationLists() throws IOException {
        PeerSecurity issued = withRevocationList("issued.pem");
        assertConnected(member(1, issued).started(), member(3, issued).started());
    }

    @Test
    void aCertificateForAnotherHostIsRefused() throws IOException {
        TestPeer one = member(1, withTls("member.pem")).started();
        member(3, new PeerSecurity(tls("other.pem", true, false, false), null)).started();
        one.awaitRefused(PeerRefusalReason.WRONG_CERTIFICATE);
        one.awaitTold(told -> told.stream()
                .anyMatch(input -> input.is("unreachable")
                        && input.arguments().get(2).toString().contains("127.0.0.1")));
        assertNoConnection(one);
    }

    /**
     * The leader, member 3, does not list member 1. Both certificates under test are trusted, but only one is the
     * shared certificate that names the leader's host.
     */
    @ParameterizedTest
    @ValueSource(strings = {"member.pem", "other.pem"})
    void withASharedCertificateAnUnlistedMemberNeedsThatCertificate(String key) throws IOException {
        SortedMap<Long, EnsembleMember> listed = new TreeMap<>(members.tailMap(2L));
        TlsMaterial material = material("member.pem", "trusted.pem", Revocation.UNCHECKED);
        PeerSecurity shared = new PeerSecurity(
                new PeerSecurity.Tls(material, material, true, false, true, true, true, HANDSHAKE_MILLIS), null);
        TestPeer leader = kept(new TestPeer(new PeerSettings(
                        3, listed, 5_000, 5_000, HANDSHAKE_MILLIS, 5_000, PACKET_BYTES_MAX, true, false, shared)))
                .accepting();
        TestPeer stranger = member(1, withTls(key));

        stranger.order(new PeerCommand.Connect(3, 0));
        stranger.awaitTold(up(3, PeerConnectionType.QUORUM));
        stranger.send(3, learner(1));

        if (key.equals("member.pem")) {
            leader.awaitTold(event(listener -> listener.received(1, learner(1))));
        } else {
            leader.awaitRefused(PeerRefusalReason.WRONG_CERTIFICATE);
            assertThat(leader.told).isEmpty();
        }
    }

    @Test
    void anUnlistedMemberThatJoinsIsLogged() throws IOException {
        SortedMap<Long, EnsembleMember> listed = new TreeMap<>(members.tailMap(2L));
        TestPeer leader = kept(new TestPeer(new PeerSettings(
                        3,
                        listed,
                        5_000,
                        5_000,
                        HANDSHAKE_MILLIS,
                        5_000,
                        PACKET_BYTES_MAX,
                        true,
                        false,
                        PeerSecurity.NONE)))
                .accepting();
        TestPeer stranger = member(1, PeerSecurity.NONE);
        try (CapturedLog log = CapturedLog.of(PeerNetwork.class)) {
            stranger.order(new PeerCommand.Connect(3, 0));
            stranger.awaitTold(up(3, PeerConnectionType.QUORUM));
            stranger.send(3, learner(77));
            leader.awaitTold(up(77, PeerConnectionType.QUORUM));

            assertThat(log.messages())
                    .anyMatch(line -> line.startsWith("unlisted member joins") && line.contains("member=77"));
        }
    }

    @Test
    void connectionsWithoutTlsAreRefused() throws IOException {
        TestPeer one = member(1, withTls("member.pem")).accepting();
        Socket three = callElection(1);
        three.getOutputStream().write(hello(3));
        assertEnds(three);
        Socket learner = call(members.get(1L).quorumPort());
        learner.getOutputStream().write(packet(learner(3)));
        assertEnds(learner);
        assertThat(one.network.refusedCount(PeerRefusalReason.NOT_TLS)).isEqualTo(2);
        assertThat(one.told).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aWrongPasswordIsRefused(long stranger) throws IOException {
        TestPeer member = member(4 - stranger, new PeerSecurity(null, LOGIN)).started();
        TestPeer other =
                member(stranger, new PeerSecurity(null, sasl("guessed", true))).started();
        member.awaitRefused(PeerRefusalReason.LOGIN_FAILED);
        other.awaitTold(told -> told.contains(
                event(listener -> listener.unreachable(4 - stranger, PeerConnectionType.ELECTION, "login refused"))));
        assertNoConnection(member);
        assertNoConnection(other);
    }

    @ParameterizedTest
    @CsvSource({
        "zkquorum/127.0.0.1@EXAMPLE.COM, zkquorum/127.0.0.1@EXAMPLE.COM, ''",
        "zkquorum/stranger@EXAMPLE.COM, zkquorum/127.0.0.1@EXAMPLE.COM, is not for the host of a member",
        "learner@EXAMPLE.COM, learner@EXAMPLE.COM, ''",
        "alice@EXAMPLE.COM, learner@EXAMPLE.COM, 'has no host, and is not the principal of this member'",
        "alice@EXAMPLE.COM, , ''"
    })
    void aPrincipalBelongsToAMember(String principal, String own, String objection) {
        PeerSettings settings = TestPeer.settings(1, members, 5_000, 5_000, HANDSHAKE_MILLIS, PACKET_BYTES_MAX);
        assertThat(PeerLoginCheck.objectionTo(principal, own, settings))
                .isEqualTo(objection.isEmpty() ? "" : "principal " + principal + " " + objection);
    }

    /** A login can take arbitrarily long with Kerberos. Meanwhile the peer may open the connection itself. */
    @Test
    void aMemberEndsItsLoginWhenThePeerHasConnected() throws IOException {
        ServerSocket three = played(members.get(3L).electionPort());
        TestPeer one = member(1, new PeerSecurity(null, sasl("secret", false))).started();
        Socket login = kept(three.accept());
        callElection(1).getOutputStream().write(hello(3));
        one.awaitTold(up(3, PeerConnectionType.ELECTION));
        login.setSoTimeout((int) LIMIT.toMillis());
        awaitEnd(login);
    }

    /** Waits until the member closes a connection, or resets it because of unread bytes. */
    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    /** Each case sends these bytes in place of a login, after the hello message or as the first packet. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000002800000000",
                "5f2435013501edcc" + "00000000" + "7fffffff",
                "5f2435013501edcc" + "00000009" + "00000000",
                "5f2435013501edcc" + "00000000" + "00000003" + "010203" + "5f2435013501edcc" + "00000001" + "00000000"
            })
    void otherBytesAreNoLogin(String hex) throws IOException {
        TestPeer one = member(1, new PeerSecurity(null, LOGIN)).accepting();
        Socket three = callElection(1);
        three.getOutputStream().write(hello(3));
        three.getOutputStream().write(HexFormat.of().parseHex(hex));
        awaitEnd(three);
        Socket learner = call(members.get(1L).quorumPort());
        learner.getOutputStream().write(HexFormat.of().parseHex(hex));
        learner.getOutputStream().write(packet(learner(3)));
        awaitEnd(learner);
        assertThat(one.told).isEmpty();
    }

    @Test
    void garbageInsideOfTlsRecordsIsRefused() throws IOException {
        TestPeer one = member(1, withTls("member.pem")).accepting();
        Socket three = callElection(1);
        three.getOutputStream().write(new byte[] {22, 3, 1, 0, 5});
        three.getOutputStream().write("hello".getBytes(StandardCharsets.US_ASCII));
        awaitEnd(three);
        one.awaitRefused(PeerRefusalReason.TLS_HANDSHAKE);
    }
}

package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.LoadBalancer;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.config.Settings;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Operates an ensemble through the admin port of a single member, which is all that the default settings offer. */
class AnyMemberTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String SUPER = " --auth digest:super:secret";

    @TempDir
    private Path dir;

    private final Map<Integer, BatonServer> servers = new TreeMap<>();
    private final List<EnsembleMember> members = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private String connect = "";
    private String admin = "";
    private String groups = "";

    private record Result(int code, String output) {}

    /** The network location from which the operator runs commands. */
    enum Place {
        /** On a member's machine, from which all client ports and one admin port are reachable. */
        MEMBER,
        /**
         * Behind a port forward to one member's client and admin ports. The member list does not reveal the other
         * client ports.
         */
        PORT_FORWARD,
        /** Behind a load balancer, which sends each connection to a different member. */
        LOAD_BALANCER
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        resources.add(resource);
        return resource;
    }

    private int freePort() {
        return keep(PortReservation.open()).port();
    }

    private void start(Place place, String settings) throws IOException {
        members.clear();
        for (int id = 1; id <= 3; id++) {
            EnsembleMember member = EnsembleMember.of(id, "127.0.0.1", freePort(), freePort());
            // Leave the client port out of the entry when simulating a port forward. A server listens on the port in
            // its entry, so a listed port would always be reachable.
            members.add(place == Place.PORT_FORWARD ? member : member.withClientAddress("127.0.0.1", freePort()));
        }
        EnsembleConfig config =
                EnsembleConfig.parse(groups + EnsembleConfig.of(members).text());
        for (int id = 1; id <= 3; id++) {
            servers.put(id, startServer(id, config, settings));
        }
        BatonServer follower = servers.get(awaitFollower());
        boolean balanced = place == Place.LOAD_BALANCER;
        connect = "127.0.0.1:" + (balanced ? balance(BatonServer::clientPort) : follower.clientPort());
        admin = "http://127.0.0.1:" + (balanced ? balance(BatonServer::adminPort) : follower.adminPort());
    }

    private BatonServer startServer(int id, EnsembleConfig config, String settings) throws IOException {
        Path file = Files.writeString(
                Files.createTempFile(dir, "zoo", ".cfg"),
                "dataDir=" + Files.createTempDirectory(dir, "data") + "\nclientPort=0\nadmin.serverPort=0\n"
                        + "admin.serverAddress=127.0.0.1\nadmin.rateLimiterIntervalInMS=0\n"
                        + "forceSync=no\npreAllocSize=64\ninitLimit=30\nsyncLimit=30\nmaxSessionTimeout=120000\n"
                        + "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=\n"
                        + settings);
        return keep(BatonServer.start(
                ConfigLoader.load(file, new Properties(), true).options().withEnsembleConfig(config, id)));
    }

    private EnsembleMember newMember(int id, int clientPort) {
        return EnsembleMember.of(id, "127.0.0.1", freePort(), freePort()).withClientAddress("127.0.0.1", clientPort);
    }

    private String srvr(int id) throws IOException {
        return FourLetterWord.ask(
                new ServerAddress("127.0.0.1", servers.get(id).clientPort()), "srvr", null, (int) LIMIT.toMillis());
    }

    /** Waits until all members serve, and returns a follower. */
    private int awaitFollower() throws IOException {
        for (int id : servers.keySet()) {
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).until(() -> srvr(id).contains("Mode: "));
        }
        return srvr(1).contains("Mode: follower") ? 1 : 2;
    }

    /** Starts a proxy that sends each connection to the next member. Returns its port. */
    private int balance(ToIntFunction<BatonServer> portOf) throws IOException {
        return keep(new LoadBalancer(
                        servers.values().stream().map(portOf::applyAsInt).toList()))
                .port();
    }

    private Result run(String line) {
        StringWriter out = new StringWriter();
        Settings settings =
                new Settings(Map.of("BATON_CONNECT", connect, "BATON_ADMIN", admin, "BATON_TIMEOUT", "60"), dir);
        PrintWriter writer = new PrintWriter(out, true);
        return new Result(BatonMain.run(settings, writer, writer, line.split(" ")), out.toString());
    }

    private String run(int exitCode, String line) {
        Result result = run(line);
        assertThat(result.code()).as("%s: %s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }

    /** Opens a session on a member, and returns its ID. */
    private String session(int id) throws InterruptedException {
        BatonClient client = keep(BatonClient.connect(
                ClientOptions.of(servers.get(id).connectString()).withSessionTimeout(LIMIT)));
        assertThat(client.awaitConnected(LIMIT)).isTrue();
        return "0x" + Long.toHexString(client.sessionId());
    }

    /** Moves the leadership. On a busy machine the leader may give up, because the follower is too slow. */
    private void move(String arguments) {
        await().atMost(LIMIT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            awaitFollower();
            assertThat(run(0, "leader move" + arguments)).contains(" is now the leader.");
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void theCommandsCoverAllMembersWithoutCredentials(Place place) throws IOException, InterruptedException {
        start(place, "");
        String[] sessions = {session(1), session(2), session(3)};

        assertThat(run(0, "sessions")).contains(sessions);
        assertThat(run(0, "metrics znode_count"))
                .containsPattern("(?s)znode_count +1 .*znode_count +2 .*znode_count +3 ");
        String status = run("status").output();
        assertThat(status).doesNotContain("UNREACHABLE", "NO MEMBER").containsOnlyOnce(" leader ");
        assertThat(status.lines().filter(line -> line.contains("GiB") && line.contains("baton ")))
                .hasSize(3);
        assertThat(run("doctor").output())
                .contains("All members have the same member list.")
                .doesNotContain("myid")
                // A session cannot move between members that are reached only through a relay.
                .doesNotContainPattern("SKIPPED +(?!sessionSecret)\\w");

        assertThat(run(0, "kick " + sessions[0])).contains("Expired 1 of 1");
        run("kick --yes 127.0.0.1");
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(run(0, "sessions")).doesNotContain(sessions));

        int follower = awaitFollower();
        move(" " + follower);
        assertThat(srvr(follower)).contains("Mode: leader");
        awaitFollower();

        assertThat(run(ExitCode.FAILED, "member add --wait server.4=zk4.invalid:2888:3888;2181"))
                .contains("is fixed by its configuration files", "reconfigEnabled=true")
                .doesNotContain("RECONFIG_DISABLED", "Helm", "Waiting");
    }

    @Test
    void aFollowerForwardsWhatOnlyTheLeaderCanDo() throws IOException, InterruptedException {
        start(Place.MEMBER, "");
        int follower = awaitFollower();
        String session = session(3);

        assertThat(post(follower, "expire_session?id=" + session)).contains("200 OK", "\"expired\" : true");
        assertThat(post(follower, "move_leader?to=9")).contains("503 ", "Member 9 is not a voter");
        assertThat(post(follower, "stat_reset?member=9")).contains("400 ", "no member 9");
        assertThat(post(follower, "snapshot?member=3", "Authorization: ip -")).contains("400 ", "cannot be relayed");
        assertThat(run(0, "leader move --if-leader")).contains("Nothing to do");
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(
                        () -> assertThat(post(awaitFollower(), "move_leader")).contains("200 OK"));
        awaitFollower();
        assertThat(run(0, "backup save " + dir.resolve("backup.zip"))).contains("backup.zip");

        // The backup must fall back to the server on this machine, however the first one fails. 127.0.0.2 refuses
        // connections on Linux and is silent on macOS, and a multicast address is unreachable for TCP.
        int here = awaitFollower();
        admin = "http://{host}:" + servers.get(here).adminPort();
        for (String host : List.of("127.0.0.2", "224.0.0.1")) {
            connect = host + ":1,localhost:" + servers.get(here).clientPort();
            assertThat(run(0, "backup save " + dir.resolve(host + ".zip"))).contains("on this machine", host + ".zip");
        }
    }

    @Test
    void anonymousOperatorsGetNowhereFromAnotherMachineOrWithAProtectedRoot() throws IOException, InterruptedException {
        start(Place.MEMBER, "");
        int follower = awaitFollower();
        String session = session(3);
        List<String> commands = List.of("move_leader", "expire_session?id=" + session, "shed?percentage=9&member=3");
        String remote = "X-Forwarded-For: 10.1.2.3";
        for (String command : commands) {
            assertThat(post(follower, command, remote))
                    .contains("401 ", "From another machine", "\"error_code\" : \"unauthorized\"");
            assertThat(post(follower, command, remote, "Authorization: digest made:up"))
                    .contains("403 ");
        }
        assertThat(send("GET", follower, "connections?member=3", remote)).contains("401 ");
        assertThat(run("doctor").output())
                .containsPattern("WARN +root ACL +Any client can change the ACL of")
                .containsPattern("WARN +sessionSecret +No member has one");

        // This runs on the follower, which has therefore applied the change.
        run(0, "setAcl / world:anyone:cdrw");
        assertThat(run("doctor").output()).containsPattern("OK +root ACL");
        for (String command : commands) {
            assertThat(post(follower, command)).contains("401 ");
        }
        assertThat(run(ExitCode.NO_RIGHT, "leader move")).contains("BATON_AUTH");
        run(ExitCode.NO_RIGHT, "kick " + session);
        assertThat(run(0, "kick " + session + SUPER)).contains("Expired 1 of 1");
    }

    @Test
    @Tag("extended")
    void aMemberThatIsDownIsNamedAndLocalSessionsAreClosedToo() throws IOException, InterruptedException {
        start(Place.MEMBER, "localSessionsEnabled=true\n");
        int follower = awaitFollower();
        String local = session(follower);
        assertThat(run(0, "kick " + local)).contains("Expired 1 of 1");

        int other = srvr(3).contains("Mode: follower") ? 3 : 3 - follower;
        servers.get(other).close();
        String remaining = session(follower);
        String missing = "Incomplete: the sessions of member " + other + " at ";
        assertThat(run(ExitCode.VOTER_MISSING, "sessions")).contains(remaining, missing);
        assertThat(run(ExitCode.VOTER_MISSING, "kick --dry-run 127.0.0.1")).contains(remaining, missing);
        assertThat(run(ExitCode.VOTER_MISSING, "metrics uptime")).contains("the metrics of member " + other + " at ");
    }

    private String post(int id, String command, String... headers) throws IOException {
        return send("POST", id, command, headers);
    }

    private String send(String method, int id, String command, String... headers) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), servers.get(id).adminPort())) {
            StringBuilder request =
                    new StringBuilder(method + " /commands/" + command + " HTTP/1.1\r\nHost: localhost\r\n");
            for (String header : headers) {
                request.append(header).append("\r\n");
            }
            socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Tag("extended")
    void twoLeadersShowWithAndWithoutAnAdminPort() throws IOException {
        start(Place.MEMBER, "");
        String others = allServers();
        start(Place.MEMBER, "");
        connect = allServers() + "," + others;

        assertFault(ExitCode.FAILED, "each lead a separate ensemble");
    }

    @Test
    @Tag("extended")
    void aMissingMemberAndALostQuorumShowWithAndWithoutAnAdminPort() throws IOException {
        start(Place.MEMBER, "");
        connect = allServers();
        admin = "http://127.0.0.1:" + servers.get(1).adminPort();

        servers.get(2).close();
        assertFault(ExitCode.VOTER_MISSING, "UNREACHABLE", "Member 2 is missing");
        servers.get(3).close();
        assertFault(ExitCode.FAILED, "UNREACHABLE", "NO QUORUM", "No quorum");
    }

    /** The member that the others reject has no leader, but its view must not pass for that of the ensemble. */
    @Test
    @Tag("extended")
    void aMemberWithAnUntrustedCertificateIsMissingBecauseOfTls() throws IOException {
        String files = "../../reference-server/src/test/resources/tls/";
        String tls = "sslQuorum=true\nssl.quorum.trustStore.location=" + files + "%s.pem\nssl.quorum.keyStore.location="
                + files + "%s.pem\n";
        start(Place.MEMBER, tls.formatted("trusted", "member"));
        servers.get(1).close();
        servers.put(1, startServer(1, EnsembleConfig.of(members), tls.formatted("stranger", "stranger")));
        connect = allServers();
        admin = "http://127.0.0.1:" + servers.get(1).adminPort();

        assertFault(ExitCode.VOTER_MISSING, "Member 1 is missing", "cannot reach member 2: TLS: ");
    }

    /** Otherwise a rolling restart would run {@code ssh 0.0.0.0}, and restart the member on the operator's machine. */
    @Test
    @Tag("extended")
    void membersThatListThemselvesWithAWildcardAreShownByName() throws IOException {
        for (int id = 1; id <= 3; id++) {
            members.add(EnsembleMember.of(id, "127.0.0.1", freePort(), freePort()));
        }
        for (int id = 1; id <= 3; id++) {
            String own = EnsembleConfig.of(members).text().replace(id + "=127.0.0.1", id + "=0.0.0.0");
            servers.put(id, startServer(id, EnsembleConfig.parse(own), ""));
        }
        BatonServer follower = servers.get(awaitFollower());
        connect = follower.connectString();
        admin = "http://127.0.0.1:" + follower.adminPort();

        assertThat(run(0, "restart --rolling --dry-run --exec {member}@{host}"))
                .contains("1@127.0.0.1", "2@127.0.0.1", "3@127.0.0.1");
    }

    @Test
    @Tag("extended")
    void aLoadBalancerIsNeitherASecondLeaderNorARemovedMember() throws IOException {
        start(Place.LOAD_BALANCER, "");

        assertThat(run(0, "status --output ndjson --admin http://127.0.0.1:1").lines())
                .hasSize(3);
    }

    @Test
    @Tag("extended")
    void membersWithTwoAddressesAreNotTwoEnsembles() throws IOException {
        start(Place.MEMBER, "");
        List<String> tunnels = new ArrayList<>();
        for (BatonServer server : servers.values()) {
            tunnels.add("127.0.0.1:" + balance(any -> server.clientPort()));
        }
        connect = String.join(",", tunnels);

        assertThat(run(0, "restart --rolling --dry-run --exec {member}").lines())
                .containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    @Tag("extended")
    void aMemberOnTheWrongPortOfASharedMachineIsOutOfReach() throws IOException {
        start(Place.MEMBER, "");
        connect = servers.get(1).connectString() + "," + servers.get(2).connectString() + ",127.0.0.1:1";

        assertThat(run(ExitCode.VOTER_MISSING, "status")).containsOnlyOnce("OUT OF REACH");
    }

    private String allServers() {
        return servers.values().stream().map(BatonServer::connectString).collect(Collectors.joining(","));
    }

    /** Checks that the status shows a fault, and that a rolling restart is refused. */
    private void assertFault(int exitCode, String... texts) {
        for (String url : List.of(admin, "http://127.0.0.1:1")) {
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(run(exitCode, "status --admin " + url)).contains(texts));
            assertThat(run(ExitCode.FAILED, "restart --rolling --exec false --admin " + url))
                    .contains("Refused: ");
            assertThat(run(ExitCode.FAILED, "restart --rolling --dry-run --exec false --admin " + url))
                    .contains("Refused: ");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "PORT_FORWARD"})
    @Tag("extended")
    void statusCountsTheConnectionsOfClientsOnly(Place place) throws IOException, InterruptedException {
        start(place, "");
        for (int id : servers.keySet()) {
            session(id);
        }

        // A server may not have noticed yet that the command has closed its own session.
        await().atMost(Duration.ofSeconds(20))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(run(0, "status --output ndjson").lines())
                        .hasSize(3)
                        .allMatch(line -> line.matches(".*\"connections\": ?1,.*")));
    }

    /** Without a login, the member list comes from the admin port. */
    @Test
    @Tag("extended")
    void weightsCountEvenIfNoSessionMayReadTheConfiguration() throws IOException {
        groups = "group.1=1:2:3\nweight.1=3\n";
        start(Place.MEMBER, "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");

        assertThat(run("status").output()).contains("tolerates no failure");
    }

    @Test
    @Tag("extended")
    void statusReportsUnauthenticatedClientsButNotItsOwnProbes() throws IOException {
        start(Place.MEMBER, "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
        run("doctor");
        run("status");
        assertThat(run("status").output()).contains("Healthy");

        run("ls / --timeout 2");

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(run("status").output())
                        .contains("have not authenticated", "enforce.auth.schemes")
                        .doesNotContain("Healthy"));
    }

    /** While a static ensemble grows, the new servers list five voters, but the leader still counts three. */
    @Test
    @Tag("extended")
    void theVotersOfTheLeaderCountOnAServerThatListsMore() throws IOException {
        start(Place.MEMBER, "");
        members.addAll(List.of(newMember(4, freePort()), newMember(5, freePort())));
        for (int id : List.of(4, 5)) {
            servers.put(id, startServer(id, EnsembleConfig.of(members), ""));
        }
        awaitFollower();
        connect = servers.get(5).connectString();
        admin = "http://127.0.0.1:" + servers.get(5).adminPort();

        assertThat(run(0, "status")).contains("Healthy: tolerates one failure").doesNotContain("SEPARATE");
    }

    @Test
    @Tag("extended")
    void doctorApprovesACommonSessionSecretButNotAnOutage() throws IOException {
        start(Place.MEMBER, "sessionSecret=0123456789abcdef\n");
        assertThat(run(0, "doctor")).containsPattern("OK +sessionSecret");

        connect = "127.0.0.1:1";
        assertThat(run(ExitCode.NOT_CONNECTED, "doctor"))
                .containsPattern("ERROR +health +Clients on this machine cannot connect");
    }

    @Test
    @Tag("extended")
    void doctorFindsAServerWithTheIdOfAnother() throws IOException {
        start(Place.MEMBER, "");
        int original = awaitFollower();
        int replaced = srvr(3).contains("Mode: follower") ? 3 : 3 - original;
        servers.get(replaced).close();
        int port = members.get(replaced - 1).clientPort();
        members.set(original - 1, newMember(original, port));
        members.set(replaced - 1, newMember(replaced, freePort()));
        BatonServer twin = startServer(original, EnsembleConfig.of(members), "");
        admin += ",http://127.0.0.1:" + twin.adminPort();

        assertThat(run(ExitCode.FAILED, "doctor")).contains("Server ID " + original + " is used by ");
    }
}

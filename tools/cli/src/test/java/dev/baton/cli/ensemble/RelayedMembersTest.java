package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.config.Settings;
import dev.baton.cli.net.AdminClient;
import dev.baton.server.health.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an ensemble in which this machine can reach the client ports of members 1 and 2, but not that of member 3. */
class RelayedMembersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<Member> LIST = Member.ofConfig("server.1=h1:1:2;3\nserver.2=h2:1:2;3\nserver.3=h3:1:2;3");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatOnlyTheGatewayReachesIsServing(boolean brief) throws IOException, InterruptedException {
        Health health = healthIfMember3Says("Mode: follower", brief);

        assertThat(health.sentence())
                .isEqualTo(
                        "Member 3 is serving, but is unreachable from this machine. The ensemble tolerates one failure.");
        assertThat(health.verdict().level()).isEqualTo(Verdict.Level.WARNING);
        assertThat(health.exitCode()).isEqualTo(ExitCode.VOTER_MISSING);
    }

    @Test
    void aRelayedAnswerAloneDoesNotMakeAMemberAvailable() throws IOException, InterruptedException {
        assertThat(healthIfMember3Says("This ZooKeeper instance is not currently serving requests", false)
                        .sentence())
                .isEqualTo("Member 3 is missing. The ensemble tolerates no further failure.");
    }

    private static Health healthIfMember3Says(String srvr, boolean brief) throws IOException, InterruptedException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/commands/", exchange -> {
            byte[] json = ("{\"srvr\":\"" + srvr + "\"}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, json.length);
            exchange.getResponseBody().write(json);
            exchange.close();
        });
        http.start();
        try (BatonCommand baton = new BatonCommand(new Settings(Map.of(), Path.of("/nonexistent")))) {
            AdminClient admin = new AdminClient(
                    "http://127.0.0.1:" + http.getAddress().getPort(), null, null, (int) LIMIT.toMillis());
            List<MemberState> found = List.of(
                    new MemberState(addressOf(0), LIST.get(0), Map.of("Mode", "leader"), null, Map.of(), admin),
                    new MemberState(addressOf(1), LIST.get(1), Map.of("Mode", "follower"), null, Map.of(), admin),
                    new MemberState(addressOf(2), LIST.get(2), Map.of(), "timed out", Map.of(), null));
            RelayedMembers.Gateway gateway =
                    new RelayedMembers.Gateway(admin, 1, true, Map.of("baton_member_reachable{member=\"3\"}", 1.0));
            List<MemberState> states = new RelayedMembers(LIST, new ServerQueries(baton, LIMIT), host -> host)
                    .complete(found, gateway, 3, brief, true, LIMIT);
            return Health.of(new EnsembleState(LIST, states));
        } finally {
            http.stop(0);
        }
    }

    private static ServerAddress addressOf(int index) {
        return Objects.requireNonNull(LIST.get(index).client());
    }
}

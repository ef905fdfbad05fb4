package dev.baton.cli.doctor;

import static dev.baton.cli.ensemble.MemberStates.NOT_SERVING;
import static dev.baton.cli.ensemble.MemberStates.answering;
import static dev.baton.cli.ensemble.MemberStates.withAdmin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EnsembleCheckTest {
    @Test
    void aMemberThatStopsDuringTheCheckKeepsTheOtherFindings() {
        MemberState state =
                withAdmin(answering(new ServerAddress("127.0.0.1", 2181), null, "Mode: leader"), "http://127.0.0.1:1");

        assertThat(new EnsembleCheck(new EnsembleState(List.of(), List.of(state))).findings())
                .extracting(Finding::level, Finding::check)
                .containsExactly(
                        tuple(Finding.Level.SKIPPED, "health"),
                        tuple(Finding.Level.OK, "member 127.0.0.1:2181"),
                        tuple(Finding.Level.SKIPPED, "versions"),
                        tuple(Finding.Level.SKIPPED, "admin HTTP"));
    }

    @Test
    void differentListsInAMixedEnsembleAreAnUnsupportedChange() throws IOException {
        HttpServer admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        admin.createContext("/", exchange -> {
            // Each member's admin URL begins with the only voter in its list.
            char voter = exchange.getRequestURI().getPath().charAt(1);
            byte[] body = ("{\"current_config\": {\"" + voter + "\": {}}}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        admin.start();
        try {
            MemberState baton = running("3.9.5-baton-0.1.0", admin, 1);

            assertThat(membersFinding(baton, running("3.9.5-abc", admin, 2))).contains("not supported");
            assertThat(membersFinding(baton, running("3.9.5-baton-0.1.0", admin, 2)))
                    .contains("lists differ")
                    .doesNotContain("not supported");
        } finally {
            admin.stop(0);
        }
    }

    private static MemberState running(String version, HttpServer admin, int id) {
        return withAdmin(
                answering(new ServerAddress("zk" + id, 2181), null, "Mode: follower", "Zookeeper version: " + version),
                "http://127.0.0.1:" + admin.getAddress().getPort() + "/" + id);
    }

    private static String membersFinding(MemberState... members) {
        return new EnsembleCheck(new EnsembleState(List.of(), List.of(members)))
                .findings().stream()
                        .filter(finding -> finding.check().equals("members"))
                        .map(Finding::detail)
                        .collect(Collectors.joining());
    }

    @Test
    void aServerOutsideTheListIsNoMember() {
        Member member = Member.parse("server.1=zk1:2888:3888;2181");
        MemberState first = serving("zk1", member);
        MemberState removed = serving("zk2", null);

        assertThat(new EnsembleCheck(new EnsembleState(List.of(member), List.of(first, removed))).findings())
                .contains(Finding.warn(
                        "server zk2:2181",
                        "is running, but is not a member of the ensemble. Stop it, or add it with 'baton member add'."
                                + " If you are adding it to the server.N entries, finish the rolling restart."));

        // Member 2 has no matching server, so the unidentified server could be that member and must not be reported.
        Member other = Member.parse("server.2=10.0.0.2:2888:3888");
        assertThat(new EnsembleCheck(new EnsembleState(List.of(member, other), List.of(first, removed))).findings())
                .contains(Finding.ok("member zk2:2181", "is serving as follower"));
    }

    @Test
    void aMemberThatDoesNotServeIsExplained() {
        assertThat(findingOf("Mode: read-only"))
                .isEqualTo(Finding.error("member zk1:2181", "serves only reads: it has no leader."));
        assertThat(findingOf(NOT_SERVING, "Catching up: with member 3").level()).isEqualTo(Finding.Level.WARN);
        assertThat(findingOf(NOT_SERVING, "Conditions: disk-slow").detail())
                .contains("disk is slow")
                .doesNotContain("\n");
    }

    private static Finding findingOf(String... lines) {
        MemberState state = answering(new ServerAddress("zk1", 2181), null, lines);
        return new EnsembleCheck(new EnsembleState(List.of(), List.of(state)))
                .findings().stream()
                        .filter(finding -> finding.check().equals("member zk1:2181"))
                        .findFirst()
                        .orElseThrow();
    }

    private static MemberState serving(String host, @Nullable Member member) {
        return answering(new ServerAddress(host, 2181), member, "Mode: follower");
    }
}

package dev.baton.cli.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.config.Settings;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.main.BatonMain;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.BatonServer;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands that do not restart the member. The runbook's tests restart real ones. */
class RestartCommandTest {
    @TempDir
    Path dir;

    private final StringWriter err = new StringWriter();

    private int restart(boolean adminAnswers, String command) {
        ServerOptions options = ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(0)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.HOST, "127.0.0.1")
                .with(AdminOptions.PORT, 0);
        try (BatonServer server = BatonServer.start(options)) {
            Settings settings = new Settings(
                    Map.of(
                            "BATON_CONNECT",
                            server.connectString(),
                            "BATON_ADMIN",
                            "http://127.0.0.1:" + (adminAnswers ? server.adminPort() : 1)),
                    Path.of("/nonexistent"));
            return restart(settings, "2", command);
        }
    }

    private int restart(Settings settings, String waitSeconds, String command) {
        return BatonMain.run(
                settings,
                new PrintWriter(new StringWriter()),
                new PrintWriter(err, true),
                "restart",
                "--rolling",
                "--wait",
                waitSeconds,
                "--exec",
                command);
    }

    @Test
    void aCommandWithoutEffectIsAnError() {
        assertThat(restart(true, "true")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains(
                        "Waiting for the restart of 127.0.0.1:", " has not restarted after 2 s. The remaining members");
    }

    @Test
    void withoutAdminHttpTheOperatorMustCheckTheRestart() {
        assertThat(restart(false, "true")).isEqualTo(ExitCode.OK);
        assertThat(err.toString()).contains("it is not known whether it has restarted");
    }

    @Test
    void aCommandThatHangsIsAnError() {
        assertThat(restart(true, "exec sleep 60")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("The command for 127.0.0.1:", " has not ended after 2 s. The remaining");
    }

    /** A member with a slow disk needs many seconds until it follows the new leader. */
    @Test
    void theFormerLeaderRestartsAfterTheOthersAreInSyncAgain() throws IOException, InterruptedException {
        Path events = dir.resolve("events");
        EnsembleConfig members = EnsembleConfig.of(List.of(memberConfig(1), memberConfig(2)));
        AtomicReference<BatonServer> follower = new AtomicReference<>(start(members, 1));
        AtomicInteger probesWithoutFollower = new AtomicInteger();
        HttpServer admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        answer(admin, "configuration", "{\"client_port\":" + members.member(2).clientPort() + "}", () -> {
            if (follower.get() == null && probesWithoutFollower.incrementAndGet() == 2) {
                Files.writeString(events, "1 is back\n", StandardOpenOption.APPEND);
                follower.set(start(members, 1));
            }
        });
        answer(admin, "monitor", "{\"znode_count\":5}", () -> {});
        answer(
                admin,
                "move_leader",
                "{\"leader\":1}",
                () -> follower.getAndSet(null).close());
        admin.start();
        try (BatonServer leader = start(members, 2)) {
            awaitSession(follower.get());
            awaitSession(leader);
            String url = "http://127.0.0.1:" + admin.getAddress().getPort();
            Settings settings = new Settings(
                    Map.of("BATON_CONNECT", leader.connectString(), "BATON_ADMIN", url), Path.of("/nonexistent"));
            assertThat(restart(settings, "60", "echo {member} restarts >>" + events))
                    .isEqualTo(ExitCode.OK);
            assertThat(events).hasContent("1 restarts\n1 is back\n2 restarts");
        } finally {
            admin.stop(0);
            follower.get().close();
        }
    }

    @Test
    void aRemovedServerThatStillRunsIsNoMember() {
        Member member = Member.parse("server.1=zk1:2888:3888;2181");
        MemberState first = serving("zk1", member);
        MemberState removed = serving("zk2", null);

        assertThat(RestartCommand.membersOf(new EnsembleState(List.of(member), List.of(first, removed))))
                .containsExactly(first);
    }

    private static MemberState serving(String host, @Nullable Member member) {
        return new MemberState(new ServerAddress(host, 2181), member, Map.of("Mode", "follower"), null, Map.of(), null);
    }

    private static EnsembleMember memberConfig(int id) throws IOException {
        try (ServerSocket quorum = new ServerSocket(0);
                ServerSocket election = new ServerSocket(0);
                ServerSocket client = new ServerSocket(0)) {
            return EnsembleMember.of(id, "127.0.0.1", quorum.getLocalPort(), election.getLocalPort())
                    .withClientAddress("127.0.0.1", client.getLocalPort());
        }
    }

    private BatonServer start(EnsembleConfig members, int id) {
        return BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(dir.resolve(Integer.toString(id)))
                .withEnsembleConfig(members, id)
                .withClientAddressOf(members.member(id)));
    }

    private static void awaitSession(BatonServer server) throws InterruptedException {
        try (BatonClient client = BatonClient.connect(ClientOptions.of(server.connectString()))) {
            client.sync("/");
        }
    }

    private interface Effect {
        void happen() throws IOException;
    }

    private static void answer(HttpServer admin, String command, String json, Effect effect) {
        admin.createContext("/commands/" + command, exchange -> {
            effect.happen();
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }
}

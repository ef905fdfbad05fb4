package dev.baton.cli.member;

import static dev.baton.cli.ensemble.MemberStates.answering;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.ExitCode;
import dev.baton.cli.LoadBalancer;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.config.Settings;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.main.BatonMain;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands that do not restart the member. The runbook's tests restart real ones. */
class RestartCommandTest {
    private static final ServerOptions REQUIRING_DIGEST =
            ServerOptions.DEFAULT.with("enforce.auth.enabled", "true").with("enforce.auth.schemes", "digest");

    @TempDir
    Path dir;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<PortReservation> ports = new ArrayList<>();
    private final Map<Integer, BatonServer> running = new TreeMap<>();

    @AfterEach
    void stop() {
        running.values().forEach(BatonServer::close);
        ports.forEach(PortReservation::close);
    }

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
            // Allow a generous timeout in the case without the admin HTTP API, where the command is expected to
            // succeed.
            return restart(settings, adminAnswers ? "2" : "120", command);
        }
    }

    private int restart(Settings settings, String waitSeconds, String command, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "restart",
                "--rolling",
                // On a busy machine, the first session of a new JVM can take longer than the default timeout.
                "--timeout",
                "120",
                "--wait",
                waitSeconds,
                "--exec",
                command));
        words.addAll(List.of(options));
        return BatonMain.run(
                settings, new PrintWriter(out, true), new PrintWriter(err, true), words.toArray(String[]::new));
    }

    @Test
    void aCommandWithoutEffectIsAnError() {
        assertThat(restart(true, "true")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("Waiting for 127.0.0.1:", " to restart after 2 s.", "The remaining members");
    }

    @Test
    @Tag("extended")
    void aSlowAdminHttpIsNotMistakenForAMissingOne() throws IOException {
        HttpServer admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (BatonServer server =
                BatonServer.start(ServerOptions.DEFAULT.withDataDir(dir).withClientPort(0))) {
            int port = ServerAddress.parse(server.connectString()).get(0).port();
            answer(admin, "configuration", "{\"server_id\":2,\"client_port\":" + port + "}", () -> {});
            long start = System.nanoTime();
            admin.createContext("/commands/monitor", exchange -> {
                long uptime = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                byte[] body = ("{\"uptime\":" + uptime + "}").getBytes(StandardCharsets.UTF_8);
                CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS))
                        .join();
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
            admin.start();
            String url = "http://127.0.0.1:" + admin.getAddress().getPort();
            Settings settings = new Settings(
                    Map.of("BATON_CONNECT", server.connectString(), "BATON_ADMIN", url), Path.of("/nonexistent"));

            assertThat(restart(settings, "2", "true")).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains(" to restart after 2 s.");
        } finally {
            admin.stop(0);
        }
    }

    @Test
    void withoutAdminHttpTheOperatorMustCheckTheRestart() {
        assertThat(restart(false, "true")).as("%s", err).isEqualTo(ExitCode.OK);
        assertThat(err.toString()).contains("Cannot verify that it restarted");
    }

    @Test
    @Tag("extended")
    void aCommandThatHangsIsAnError() throws IOException {
        Path pid = dir.resolve("pid");
        assertThat(restart(true, "sleep 60 & echo $! >" + pid + "; wait")).isEqualTo(ExitCode.FAILED);
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .flatMap(program -> program.info().command()))
                .as("the program that the command has started")
                .isEmpty();
        assertThat(err.toString()).contains("The command for 127.0.0.1:", " did not finish within 2 s. The remaining");
    }

    /** A member with a slow disk can take many seconds to follow the new leader. */
    @Test
    void theFormerLeaderRestartsAfterTheOthersAreInSyncAgain() throws IOException, InterruptedException {
        Path events = dir.resolve("events");
        EnsembleConfig members = EnsembleConfig.of(List.of(memberConfig(1), memberConfig(2)));
        AtomicReference<BatonServer> follower = new AtomicReference<>(start(members, 1));
        AtomicInteger probesWithoutFollower = new AtomicInteger();
        HttpServer admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        answer(
                admin,
                "configuration",
                "{\"server_id\":2,\"client_port\":" + members.member(2).clientPort() + "}",
                () -> {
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

    /** Follows the runbook from five members to three. The test restarts a member when the command asks for it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void aRestartThatRemovesMembersFinishes(boolean adminAnswers) throws Exception {
        int adminPort = reservePort();
        IntFunction<ServerOptions> base = id -> ServerOptions.DEFAULT
                .with(AdminOptions.ENABLED, adminAnswers)
                .with(AdminOptions.HOST, "127.0.0.1")
                .with(AdminOptions.PORT, id == 1 ? adminPort : 0);
        List<EnsembleMember> five =
                IntStream.rangeClosed(1, 5).mapToObj(this::memberConfig).toList();
        Map<Integer, BatonServer> servers = new TreeMap<>();
        try {
            for (int id = 1; id <= 5; id++) {
                servers.put(id, start(base.apply(id), EnsembleConfig.of(five), id));
            }
            for (BatonServer server : servers.values()) {
                awaitSession(server);
            }
            Settings settings = new Settings(
                    Map.of(
                            "BATON_CONNECT",
                            servers.get(1).connectString(),
                            "BATON_ADMIN",
                            "http://127.0.0.1:" + adminPort),
                    Path.of("/nonexistent"));
            List<Integer> restarted = new ArrayList<>();
            int exit = restartOnRequest(settings, "60", id -> {
                servers.get(id).close();
                servers.put(id, start(base.apply(id), EnsembleConfig.of(id <= 3 ? five.subList(0, 3) : five), id));
                restarted.add(id);
            });

            assertThat(exit).as("%s", err).isEqualTo(ExitCode.OK);
            assertThat(restarted).contains(1, 2, 3);
            String advice = "you can stop them: " + servers.get(4).connectString() + ", "
                    + servers.get(5).connectString();
            if (adminAnswers) {
                assertThat(out.toString()).as("%s", err).contains(advice);
            } else {
                // Without a handover, the election decides whether a member that stays becomes the leader.
                assertThat(out + "" + err).containsAnyOf(advice, "Run 'baton leader move ");
            }
        } finally {
            servers.values().forEach(BatonServer::close);
        }
    }

    /** Runs the command, and restarts each member in this process when the command asks for it. */
    private int restartOnRequest(Settings settings, String waitSeconds, IntConsumer restarter, String... options) {
        String command = "cd " + dir + "; touch ask{member}; while [ -e ask{member} ]; do sleep 0.1; done";
        CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(
                () -> restart(settings, waitSeconds, command, options), task -> new Thread(task).start());
        await().atMost(Duration.ofMinutes(3)).pollInSameThread().until(() -> {
            for (int id = 1; id <= 5; id++) {
                if (Files.exists(dir.resolve("ask" + id))) {
                    restarter.accept(id);
                    Files.delete(dir.resolve("ask" + id));
                }
            }
            return exit.isDone();
        });
        return exit.join();
    }

    /** The members still replicate, and the admin port still answers. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("extended")
    void aMistakeOnTheClientPortStopsTheRestartAndAnotherRestartRepairsIt(int addresses) throws Exception {
        List<EnsembleMember> three =
                IntStream.rangeClosed(1, 3).mapToObj(this::memberConfig).toList();
        int adminPort = reservePort();
        Map<Integer, BatonServer> servers = new TreeMap<>();
        List<Integer> restarted = new ArrayList<>();
        AtomicReference<String> clientHost = new AtomicReference<>("127.0.0.1");
        IntConsumer starter = id -> {
            if (servers.containsKey(id)) {
                servers.get(id).close();
                restarted.add(id);
            }
            List<EnsembleMember> list = three.stream()
                    .map(member -> EnsembleMember.of(
                            member.serverId(), member.host(), member.quorumPort(), member.electionPort()))
                    .toList();
            servers.put(
                    id,
                    BatonServer.start(ServerOptions.DEFAULT
                            .with(AdminOptions.ENABLED, true)
                            .with(AdminOptions.HOST, "127.0.0.1")
                            .with(AdminOptions.PORT, id == 1 ? adminPort : 0)
                            .withDataDir(dir.resolve(Integer.toString(id)))
                            .withEnsembleConfig(EnsembleConfig.of(list), id)
                            .withClientAddressOf(three.get(id - 1)
                                    .withClientAddress(
                                            clientHost.get(), three.get(id - 1).clientPort()))));
        };
        try {
            IntStream.rangeClosed(1, 3).forEach(starter);
            for (BatonServer server : servers.values()) {
                awaitSession(server);
            }
            String connect = servers.values().stream()
                    .skip(3 - addresses)
                    .map(BatonServer::connectString)
                    .collect(Collectors.joining(","));
            Settings settings = new Settings(
                    Map.of("BATON_CONNECT", connect, "BATON_ADMIN", "http://127.0.0.1:" + adminPort),
                    Path.of("/nonexistent"));

            clientHost.set("127.0.0.2");
            assertThat(restartOnRequest(settings, "15", starter)).as("%s", err).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains(" to accept a client (");
            assertThat(restartOnRequest(settings, "15", starter)).as("%s", err).isEqualTo(ExitCode.FAILED);
            assertThat(restarted).containsOnly(restarted.get(0));

            clientHost.set("127.0.0.1");
            assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.OK);
            assertThat(restarted).hasSize(5);
            assertThat(err.toString()).doesNotContain("Not checked");
        } finally {
            servers.values().forEach(BatonServer::close);
        }
    }

    /**
     * Starts three members, and returns what restarts one of them with the options of that moment.
     *
     * @param host the host in the member list
     * @param clientHost the only address at which the members accept clients
     */
    private IntConsumer startThree(int adminPort, String host, String clientHost, Supplier<ServerOptions> options)
            throws InterruptedException {
        List<Integer> clientPorts = List.of(reservePort(), reservePort(), reservePort());
        EnsembleConfig three = EnsembleConfig.of(IntStream.rangeClosed(1, 3)
                .mapToObj(id -> EnsembleMember.of(id, host, reservePort(), reservePort()))
                .map(member -> host.equals(clientHost)
                        ? member.withClientAddress(host, clientPorts.get((int) member.serverId() - 1))
                        : member)
                .toList());
        IntConsumer starter = id -> {
            if (running.containsKey(id)) {
                running.get(id).close();
            }
            ServerOptions base = options.get()
                    .with(AdminOptions.ENABLED, true)
                    .with(AdminOptions.HOST, "127.0.0.1")
                    .with(AdminOptions.PORT, id == 1 ? adminPort : 0);
            running.put(
                    id,
                    BatonServer.start(base.withDataDir(dir.resolve(Integer.toString(id)))
                            .withEnsembleConfig(three, id)
                            .withClientAddressOf(
                                    three.member(id).withClientAddress(clientHost, clientPorts.get(id - 1)))));
        };
        IntStream.rangeClosed(1, 3).forEach(starter);
        for (BatonServer server : running.values()) {
            awaitSession(server);
        }
        return starter;
    }

    private static Settings settings(String connect, int adminPort) {
        return new Settings(
                Map.of("BATON_CONNECT", connect, "BATON_ADMIN", "http://127.0.0.1:" + adminPort),
                Path.of("/nonexistent"));
    }

    @Test
    @Tag("extended")
    void aMemberThatBeginsToRefuseReadsStopsTheRestartUnlessThatIsIntended() throws Exception {
        int adminPort = reservePort();
        AtomicReference<ServerOptions> options = new AtomicReference<>(ServerOptions.DEFAULT);
        List<Integer> restarted = new ArrayList<>();
        IntConsumer starter =
                startThree(adminPort, "127.0.0.1", "127.0.0.1", options::get).andThen(restarted::add);
        Settings settings = settings(running.get(1).connectString(), adminPort);
        options.set(REQUIRING_DIGEST);

        assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("requires authentication", "add --allow-refused-reads");
        assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.FAILED);
        assertThat(restarted).hasSize(2).containsOnly(restarted.get(0));

        assertThat(restartOnRequest(settings, "60", starter, "--allow-refused-reads"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);

        // From now on, this command has never been able to read.
        err.getBuffer().setLength(0);
        assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.OK);
        assertThat(err.toString()).contains("Not checked: whether member 1 ", "This command's read is refused");

        err.getBuffer().setLength(0);
        assertThat(restartOnRequest(settings, "60", starter, "--auth", "digest:operator:secret"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);
        assertThat(err.toString()).doesNotContain("Not checked");
    }

    @Test
    @Tag("extended")
    void aRefusalStopsTheRestartBehindATunnelToo() throws Exception {
        int adminPort = reservePort();
        AtomicReference<ServerOptions> options = new AtomicReference<>(ServerOptions.DEFAULT);
        IntConsumer starter = startThree(adminPort, "127.0.0.2", "127.0.0.1", options::get);
        try (LoadBalancer tunnel = new LoadBalancer(List.of(running.get(1).clientPort()))) {
            Settings settings = settings("127.0.0.1:" + tunnel.port(), adminPort);
            assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.OK);
            assertThat(err.toString()).contains("cannot reach it directly");

            options.set(REQUIRING_DIGEST);

            assertThat(restartOnRequest(settings, "60", starter)).as("%s", err).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains(":" + tunnel.port() + " refuses this command's read");
        }
    }

    @Test
    @Tag("extended")
    void anIntendedRefusalFinishesWithoutAnAdminPort() throws Exception {
        AtomicReference<ServerOptions> options = new AtomicReference<>(ServerOptions.DEFAULT);
        IntConsumer starter = startThree(reservePort(), "127.0.0.1", "127.0.0.1", options::get);
        options.set(REQUIRING_DIGEST);

        int exit =
                restartOnRequest(settings(running.get(1).connectString(), 1), "20", starter, "--allow-refused-reads");

        assertThat(exit).as("%s", err).isEqualTo(ExitCode.OK);
    }

    /** The members listen at one address only, as with {@code clientPortAddress}. */
    @Test
    @Tag("extended")
    void anAddressThatHasNeverAnsweredIsNotAwaited() throws Exception {
        int adminPort = reservePort();
        IntConsumer starter = startThree(adminPort, "127.0.0.2", "127.0.0.2", () -> ServerOptions.DEFAULT);
        String silent = "localhost:" + running.get(1).clientPort();

        assertThat(restartOnRequest(settings(silent, adminPort), "20", starter))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);

        assertThat(err.toString())
                .contains(silent + " does not respond, so this command checks member 1 at 127.0.0.2:")
                .doesNotContain("Not checked");
    }

    /** Any program can listen on the admin port of a server that does not use it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "$(true)|false",
                "`true`|false",
                "a&true|false",
                "-Ffile|false",
                "zk_1.baton-headless.invalid|true",
                "[fe80::1%1]|true"
            })
    void onlyAHostNameOrAnAddressReachesTheShell(String host, boolean isValid) throws IOException {
        HttpServer admin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String summary = """
                {"server_id": 1, "time_millis": 0, "leader": 1, "client_port": 1, "secure_client_port": -1, "file_config": "",
                 "srvr": "Zookeeper version: 3.9.5-baton-0.1.0\\nZxid: 0x100000001\\nMode: leader\\n",
                 "config": "server.1=HOST:2888:3888", "members": [], "spare_voters": 0,
                 "findings": [{"level": "good", "sentence": "Healthy", "detail": ""}]}
                """;
        answer(admin, "member_summary", summary.replace("HOST", host), () -> {});
        admin.start();
        try {
            Settings settings = settings("127.0.0.1:1", admin.getAddress().getPort());

            int exit = restart(settings, "2", "ssh {host}", "--dry-run");

            assertThat(exit).as("%s", err).isEqualTo(isValid ? ExitCode.OK : ExitCode.FAILED);
            assertThat(out.toString().startsWith("ssh ")).isEqualTo(isValid);
            assertThat(err.toString().contains("is not a host name")).isEqualTo(!isValid);
        } finally {
            admin.stop(0);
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

    @Test
    void aMemberThatIsUnknownOrCutOffPreventsARestart() {
        List<Member> list = Member.ofConfig("server.1=zk1:2888:3888\nserver.2=zk2:2888:3888");
        MemberState first = serving("zk1", list.get(0));
        MemberState cutOff =
                answering(new ServerAddress("zk2", 2181), list.get(1), "Mode: leader", "Conditions: no-contact");

        assertThat(RestartCommand.obstacleOf(new EnsembleState(list, List.of(first)), false))
                .contains("[2] is unknown");
        assertThat(RestartCommand.obstacleOf(new EnsembleState(list, List.of(first, cutOff)), false))
                .contains("lost contact");
        assertThat(RestartCommand.obstacleOf(new EnsembleState(List.of(), List.of(serving("zk1", null))), false))
                .contains("list could not be read");
    }

    @ParameterizedTest
    @CsvSource({
        "certificate-rejected, TLS files",
        "certificate-expired, expired certificate",
        "data-differs, spread the wrong data",
        "link-failing, fail to elect a leader"
    })
    void aConditionThatARestartWouldMakeWorsePreventsIt(String condition, String reason) {
        assertThat(obstacleWith(condition, false)).contains(reason);
        assertThat(obstacleWith(condition, true) == null).isEqualTo(condition.startsWith("certificate-"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"znode-memory-at-limit", "sessions-at-limit", "connections-at-limit", "disk-low", "disk-slow"})
    void aRestartThatMayBeTheRemedyIsAllowed(String condition) {
        assertThat(obstacleWith(condition, false)).isNull();
    }

    private static @Nullable String obstacleWith(String condition, boolean allowsBadCertificates) {
        MemberState server =
                answering(new ServerAddress("zk1", 2181), null, "Mode: standalone", "Conditions: " + condition);
        return RestartCommand.obstacleOf(new EnsembleState(List.of(), List.of(server)), allowsBadCertificates);
    }

    private static MemberState serving(String host, @Nullable Member member) {
        return answering(new ServerAddress(host, 2181), member, "Mode: follower");
    }

    private EnsembleMember memberConfig(int id) {
        return EnsembleMember.of(id, "127.0.0.1", reservePort(), reservePort())
                .withClientAddress("127.0.0.1", reservePort());
    }

    private int reservePort() {
        PortReservation reservation = PortReservation.open();
        ports.add(reservation);
        return reservation.port();
    }

    private BatonServer start(EnsembleConfig members, int id) {
        return start(ServerOptions.DEFAULT, members, id);
    }

    private BatonServer start(ServerOptions base, EnsembleConfig members, int id) {
        return BatonServer.start(base.withDataDir(dir.resolve(Integer.toString(id)))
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

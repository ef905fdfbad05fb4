package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.data.CreateMode;
import dev.baton.integration.harness.Terminal;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays recorded operator sessions. Every build runs one mixed ensemble; {@code -Dbaton.full=true} adds an all-Baton
 * and an all-Apache one.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class TerminalSessionsIT {
    @TempDir
    private Path home;

    static Stream<List<Part>> ensembles() {
        Stream<List<Part>> mixed = Stream.of(List.of(APACHE, BATON, BATON));
        return Boolean.getBoolean("baton.full")
                ? Stream.concat(mixed, Stream.of(List.of(APACHE, APACHE, APACHE), List.of(BATON, BATON, BATON)))
                : mixed;
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void anOperatorAtWork(List<Part> parts) throws IOException, InterruptedException {
        List<String> admins = new ArrayList<>();
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(parts, settings -> {
                    int port = Ports.free();
                    admins.add("http://127.0.0.1:" + port);
                    return settings.withConfig("reconfigEnabled", "true")
                            .withConfig("readonlymode.enabled", "true")
                            .withConfig("admin.enableServer", "true")
                            .withConfig("admin.serverAddress", "127.0.0.1")
                            .withConfig("admin.serverPort", Integer.toString(port));
                })
                .start()) {
            Map<String, String> settings = Map.of(
                    "CONNECT", ensemble.member(3).connectString(),
                    "ADMIN", String.join(",", admins),
                    "TIMEOUT", "20");
            Terminal terminal = new Terminal(settings);
            status(terminal, parts);
            znodes(terminal);
            locks(terminal, ensemble);
            queues(terminal, ensemble);
            jobs(terminal, ensemble);
            console(new Terminal(settings), ensemble);
            sessions(terminal, ensemble, parts);
            unsafeSteps(terminal, ensemble);
            backupFollows(terminal, new Terminal(settings), ensemble, () -> replaceUnderLoad(terminal, ensemble));
            theLeaderHangs(terminal, ensemble);
            aMemberIsDown(terminal, ensemble);
            if (parts.get(2) == BATON) {
                theLastMemberStillReads(terminal, ensemble);
            }
        }
    }

    private static void status(Terminal terminal, List<Part> parts) {
        String output = terminal.run("status");
        assertThat(terminal.exitCode()).as(output).isZero();
        List<String> lines = output.lines().toList();
        assertThat(lines.get(0)).startsWith("MEMBER  ROLE").endsWith("VERSION");
        for (int id = 1; id <= parts.size(); id++) {
            assertThat(lines.get(id))
                    .startsWith(id + " ")
                    .contains(" ok ")
                    .contains(parts.get(id - 1) == APACHE ? "zookeeper 3." : "baton 0.1");
        }
        assertThat(output).contains("leader").contains("tolerates one failure");
    }

    private static void znodes(Terminal terminal) {
        terminal.replay("""
                $ baton create /shop open
                Created /shop
                $ baton create /shop/orders
                Created /shop/orders
                $ baton get /shop
                open
                $ baton get /shop --output ndjson
                {"data":"open"}
                $ baton ls /shop
                [orders]
                $ baton get /missing
                Node does not exist: /missing
                = 4
                $ baton set -v 5 /shop closed
                version No is not valid : /shop
                = 6
                $ baton delete /shop
                Node not empty: /shop
                = 1
                $ baton deleteall --dry-run /shop
                Would delete 2 znodes.
                $ baton deleteall /shop
                $ baton get /shop
                Node does not exist: /shop
                = 4
                $ baton create /secret x world:anyone:c
                Created /secret
                $ baton get /secret
                Insufficient permission : /secret
                = 5
                $ baton delete /secret
                """);
        assertThat(terminal.run("config", "-s")).containsPattern("version=\\w+\ncZxid = ");
        terminal.replay("""
                $ baton create /tree
                Created /tree
                $ baton create /tree/a x world:anyone:c
                Created /tree/a
                $ baton create /tree/b
                Created /tree/b
                $ baton create /tree/b/c
                Created /tree/b/c
                $ baton ls -R /tree
                /tree
                /tree/a
                /tree/b
                /tree/b/c
                Insufficient permission : /tree/a
                = 5
                $ baton setquota -N 3 /tree
                /tree already has 4 znodes, more than the hard limit. The server will reject writes that add more.
                $ baton delquota /tree
                $ baton delete /tree/b/c 7
                version No is not valid : /tree/b/c
                = 6
                $ baton delete /tree/b/c 0
                $ baton ls /tree/b watch
                []
                $ baton delete /tree/a
                $ baton deleteall /tree
                $ baton reconfig -remove 9
                Insufficient permission : /zookeeper/config
                = 5
                $ baton locks /tree
                LOCK HOST PROCESS THREAD HELD FOR QUEUED SINCE WAITERS SESSION
                No locks found: /tree does not exist.
                """);
    }

    private static void queues(Terminal terminal, EnsembleUnderTest ensemble) throws InterruptedException {
        try (BatonClient client = BatonClient.connect(ensemble.connectString());
                WorkQueue<String> queue = WorkQueue.on(
                        client, "/queues/mails", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1))) {
            queue.put("poison");
            queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException("no address"));
            assertThat(terminal.run("queues")).containsPattern("/queues/mails +0 +0 +0 +- +1");
            assertThat(terminal.run("queues", "--dead", "/queues/mails")).contains("poison", "no address");
            assertThat(terminal.run("queues", "--requeue", "--yes", "/queues/mails"))
                    .contains("Requeued 1");
            assertThat(queue.size()).isEqualTo(1);
        }
    }

    private static void locks(Terminal terminal, EnsembleUnderTest ensemble) throws InterruptedException {
        try (BatonClient client = BatonClient.connect(ensemble.connectString())) {
            LockHandle lock = Mutex.on(client, "/locks/stock").acquire(Duration.ofSeconds(20));
            String held = terminal.run("locks", "/locks");
            assertThat(held)
                    .contains(
                            "LOCK",
                            "/locks/stock",
                            Long.toString(ProcessHandle.current().pid()));
            assertThat(terminal.exitCode()).isZero();
            assertThat(terminal.run("locks", "--release", "--dry-run", "/locks"))
                    .contains("Would forcibly release 1 locks");
            assertThat(lock.isHeld()).isTrue();
            assertThat(terminal.run("locks", "--release", "/locks")).contains("add --yes");
            assertThat(terminal.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(terminal.run("locks", "--release", "--yes", "/locks")).contains("Released 1 locks");
            lock.lost().orTimeout(20, TimeUnit.SECONDS).join();
        }
        assertThat(terminal.run("lock", "/locks/stock", "--", "sh", "-c", "test $BATON_FENCING_TOKEN -gt 0 && exit 7"))
                .isEmpty();
        assertThat(terminal.exitCode()).isEqualTo(7);
        try (BatonClient kazoo = BatonClient.connect(ensemble.connectString())) {
            kazoo.create(
                    "/python/4f2a__lock__",
                    null,
                    CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents());
            assertThat(terminal.run("lock", "/python", "--", "true")).contains("layout of kazoo");
            assertThat(terminal.run("lock", "--layout", "kazoo", "--wait", "1s", "/python", "--", "true"))
                    .contains("Another client holds the lock");
            kazoo.delete("/python", DeleteOptions.DEFAULT.withChildren());
        }
    }

    private static void jobs(Terminal terminal, EnsembleUnderTest ensemble) {
        try (BatonClient client = BatonClient.connect(ensemble.connectString())) {
            CompletableFuture<Boolean> ran = new CompletableFuture<>();
            ScheduledJob job = DistributedScheduler.on(client, "/jobs", "pod-7")
                    .schedule("report", Duration.ofDays(10_000), run -> ran.complete(true));
            job.pause();
            assertThat(terminal.run("jobs", "resume", "/jobs/report")).contains("Resumed");
            assertThat(terminal.run("jobs", "pause", "/jobs/report")).contains("Paused");
            assertThat(terminal.run("jobs", "run", "/jobs/report")).contains("Requested");
            ran.orTimeout(60, TimeUnit.SECONDS).join();
            assertThat(terminal.run("jobs")).contains("/jobs/report");
            job.closeAsync().join();
        }
    }

    /** The console shows all members and their locks, whichever kind of server leads. */
    private static void console(Terminal terminal, EnsembleUnderTest ensemble)
            throws IOException, InterruptedException {
        int port = Ports.free();
        Thread console = new Thread(() -> terminal.run("console", "--port", Integer.toString(port)));
        console.start();
        try (BatonClient client = BatonClient.connect(ensemble.connectString());
                LockHandle lock = Mutex.on(client, "/locks/console").acquire(Duration.ofSeconds(20))) {
            await("the console")
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> page(port, "").contains("<title>Baton</title>"));
            assertThat(page(port, "commands/members")).contains("\"id\" : 1", "\"id\" : 2", "\"id\" : 3");
            assertThat(page(port, "commands/znode?path=/locks")).contains("\"name\" : \"console\"");
            assertThat(page(port, "commands/locks"))
                    .contains("/locks/console", "0x" + Long.toHexString(lock.fencingToken()));
        } finally {
            console.interrupt();
            console.join();
        }
    }

    /** Returns the console's response, even if it is an error. */
    private static String page(int port, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/" + path))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void sessions(Terminal terminal, EnsembleUnderTest ensemble, List<Part> parts)
            throws InterruptedException {
        try (BatonClient client = BatonClient.connect(ensemble.connectString())) {
            assertThat(client.awaitConnected(Duration.ofSeconds(20))).isTrue();
            String id = "0x" + Long.toHexString(client.sessionId());
            assertThat(terminal.run("sessions")).contains(id);
            assertThat(terminal.run("sessions", "--by", "host")).contains("HOST", "127.0.0.1");
            if (parts.get(parts.size() - 1) == BATON) {
                assertThat(terminal.run("kick", id)).contains("Expired 1 of 1 sessions.");
                await("the session to end")
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> !terminal.run("sessions").contains(id));
            }
        }
    }

    private static void unsafeSteps(Terminal terminal, EnsembleUnderTest ensemble) {
        assertThat(terminal.run("member", "remove", "1")).contains("Refused: no spare member would be left");
        assertThat(terminal.run("member", "remove", "8")).contains("Refused: the ensemble has no member 8");
        assertThat(terminal.run("member", "add", ensemble.joining(2))).contains("already has a member 2");
        assertThat(terminal.run("member", "add", "server.4=127.0.0.1:1:2;1")).contains("is not serving");
        assertThat(terminal.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.run("member", "add", "--wait", ensemble.joining(2))).startsWith("Refused: ");
    }

    /**
     * The backup observer needs no entry in the member list, whichever server product leads, and keeps following after
     * the list has changed.
     */
    private void backupFollows(Terminal terminal, Terminal other, EnsembleUnderTest ensemble, Runnable changeOfMembers)
            throws IOException, InterruptedException {
        Path backups = Files.createDirectories(home.resolve("backups"));
        String output;
        try (BackupFollower follower = new BackupFollower(ensemble, other, home.resolve("observer"), backups)) {
            terminal.run("create", "/followed", "1");
            follower.awaitValue("/followed", "1");
            changeOfMembers.run();
            terminal.run("set", "/followed", "2");
            follower.awaitValue("/followed", "2");
            await("two backups")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> files(backups).size() == 2);
            output = follower.stop();
        }
        assertThat(output).contains("Following the ensemble.").doesNotContain("Backup failed");
        assertThat(terminal.run("backup", "verify", files(backups).get(1).toString()))
                .startsWith("The backup is valid: ");
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    private static void replaceUnderLoad(Terminal terminal, EnsembleUnderTest ensemble) {
        terminal.run("create", Ledger.BASE);
        try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
            ledger.awaitProgress(100);
            String line = ensemble.joining(ensemble.join(BATON));
            String output = terminal.run(
                    "member",
                    "replace",
                    "1",
                    line,
                    "--connect",
                    ensemble.member(3).connectString(),
                    "--auth",
                    "digest:" + ServerSettings.SUPER);
            assertThat(terminal.exitCode()).as(output).isZero();
            assertThat(output).contains("4 ").contains("Stop member 1 now.").doesNotContainPattern("(?m)^1 ");
            ensemble.kill(1);
            ledger.awaitProgress(100);
            ledger.stop();
            EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
        }
    }

    /**
     * The followers take a few seconds to notice that the leader hangs. Until then they appear to work, but no write
     * succeeds.
     */
    private static void theLeaderHangs(Terminal terminal, EnsembleUnderTest ensemble) {
        int leader = ensemble.leader().orElseThrow();
        ensemble.freeze(leader);
        String output = terminal.run("status", "--timeout", "1", "--connect", ensemble.connectString());
        assertThat(output)
                .containsPattern(ensemble.member(leader).connectString() + " +UNREACHABLE")
                .doesNotContain("Healthy");
        if (terminal.exitCode() == ExitCode.VOTER_MISSING) {
            // On a slow machine, another member may have become the leader by now.
            assertThat(output).contains(" is missing. The ensemble tolerates no further failure.", " leader ");
        } else {
            assertThat(output).containsAnyOf("Clients cannot write, or their writes are very slow.", "No quorum");
        }
        ensemble.thaw(leader);
        ensemble.awaitServing();
    }

    private static void aMemberIsDown(Terminal terminal, EnsembleUnderTest ensemble) {
        ensemble.kill(2);
        // If this member led, the others elect another leader first.
        await("the state without member 2").atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            String output = terminal.run(
                    "status", "--timeout", "5", "--connect", ensemble.member(3).connectString());
            assertThat(terminal.exitCode()).as(output).isEqualTo(ExitCode.VOTER_MISSING);
            assertThat(output)
                    .containsPattern("(?m)^2 .*UNREACHABLE")
                    .contains("Member 2 is missing. The ensemble tolerates no further failure.");
        });
    }

    private static void theLastMemberStillReads(Terminal terminal, EnsembleUnderTest ensemble) {
        ensemble.kill(4);
        await("reads without a quorum")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(terminal.run("get", "/followed", "--allow-stale", "--timeout", "5"))
                        .isEqualTo("2\n"));
    }
}

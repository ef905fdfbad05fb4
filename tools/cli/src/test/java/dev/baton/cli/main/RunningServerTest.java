package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.Transaction;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.data.Stat;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.backup.Backup;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands for subtrees, locks and files against one server. */
class RunningServerTest {
    private static final String ERASE = "\r\033[K";
    private static final List<Acl> ADMIN_ONLY = List.of(
            new Acl(Perms.ALL, new AclId("digest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=")),
            new Acl(Perms.READ, new AclId("digest", "with,comma:hash")),
            new Acl(Perms.READ, AclId.ANYONE));

    @TempDir
    static Path dir;

    private static BatonServer server;
    private static BatonClient client;

    private final List<PortReservation> reservations = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Terminal terminal = Terminal.NONE;

    @BeforeAll
    static void start() throws IOException {
        server = BatonServer.start(optionsOf("data", "clientPort=0"));
        client = BatonClient.connect("127.0.0.1:" + server.clientPort());
    }

    private static ServerOptions optionsOf(String name, String lines) throws IOException {
        Path file = Files.writeString(
                dir.resolve(name + ".cfg"),
                "dataDir=" + dir.resolve(name) + "\nadmin.enableServer=false\nextendedTypesEnabled=true\nforceSync=no\n"
                        + "preAllocSize=64\nDigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=\n"
                        + lines);
        return ConfigLoader.load(file, new Properties(), true).options();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void releasePorts() {
        reservations.forEach(PortReservation::close);
    }

    /** Runs a command line in which DIR is a placeholder for the test directory, and returns its standard output. */
    private String run(int exitCode, String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        Settings settings = new Settings(Map.of("BATON_CONNECT", "127.0.0.1:" + server.clientPort()), dir, terminal);
        String[] words = Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", dir.toString()))
                .toArray(String[]::new);
        int code = BatonMain.run(settings, new PrintWriter(out, true), new PrintWriter(err, true), words);
        assertThat(code).as("%s: %s%s", line, out, err).isEqualTo(exitCode);
        return out.toString();
    }

    @Test
    void aLastArgumentIsAVersionOrAWatchAsInOldScripts() {
        run(0, "create /legacy old");
        run(0, "set /legacy new 0");
        assertThat(run(0, "set -s /legacy -5 -1")).contains("dataVersion = 2");
        run(ExitCode.VERSION, "set /legacy stale 0");
        run(ExitCode.USAGE, "set /legacy two words");
        assertThat(run(0, "get -s /legacy watch")).startsWith("-5");
        run(0, "set /legacy -s 7");
        assertThat(run(0, "get /legacy 1").strip()).isEqualTo("7");
        run(0, "setAcl /legacy world:anyone:cdrwa 0");
        run(ExitCode.USAGE, "delete /legacy /other");
        run(0, "delete /legacy -1");
    }

    @Test
    void queuesShowsQueuesAndManagesDeadLetters() throws InterruptedException {
        var options = WorkQueueOptions.DEFAULT.withMaxAttempts(1).withClaimPath("/locks-of-mails");
        try (WorkQueue<String> queue = WorkQueue.on(client.namespace("/mailer"), "/mails", DataCodec.utf8(), options)) {
            List<String> ids = queue.putAll(List.of("one", "two", "held"));
            queue.put("later", Duration.ofHours(1));
            queue.take(Duration.ofSeconds(60))
                    .fail(new IllegalStateException(
                            "wrapper ".repeat(100), new IllegalStateException("detail ".repeat(20) + "first\nline")));
            queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException());
            assertThat(queue.take(Duration.ofSeconds(60)).value()).isEqualTo("held");

            assertThat(run(0, "queues /mailer").lines().skip(1))
                    .singleElement()
                    .asString()
                    .matches("/mailer/mails +2 +1 +1 +\\d+ (s|min) +2 +[01] +- +no *");
            assertThat(run(0, "queues --dead /mailer/mails")).contains(ids.get(0), "one", "first line");
            run(ExitCode.USAGE, "queues --purge /mailer/mails");
            run(ExitCode.NO_ZNODE, "queues --purge --yes /mailer");
            assertThat(run(0, "queues --requeue --yes --id " + ids.get(1) + " /mailer/mails"))
                    .contains("Requeued 1");
            String letter = client.getChildren("/mailer/mails-dead").names().get(0);
            client.setData("/mailer/mails-dead/" + letter, new byte[] {1});
            run(ExitCode.FAILED, "queues --requeue --yes /mailer/mails");
            assertThat(err.toString()).contains("kept 1", "later release");
            assertThat(run(0, "queues --purge --yes /mailer/mails")).contains("Deleted 1");
            assertThat(queue.poll().orElseThrow().value()).isEqualTo("two");

            for (String hidden : List.of("/mailer/mails-dead", "/mailer/mails-state", "/mailer")) {
                client.setAcl(hidden, List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
                assertThat(run(ExitCode.NO_RIGHT, "queues /mailer")).isEmpty();
                assertThat(err.toString()).contains("Insufficient permission : " + hidden);
                client.setAcl(hidden, Acl.OPEN);
            }
        }
    }

    @Test
    void queuesSeesAQueueThroughAnOutage() throws InterruptedException {
        Duration hour = Duration.ofHours(1);
        var options = WorkQueueOptions.DEFAULT.withBackoff(hour, hour);
        try (WorkQueue<String> queue = WorkQueue.on(client, "/post", DataCodec.utf8(), options)) {
            for (String key : List.of("customer-4", "customer-42")) {
                queue.relay(List.of(new WorkQueue.Relayed<>("letter", "", key)));
                queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException("closed for " + key));
            }

            assertThat(run(0, "queues --retrying /post"))
                    .contains("customer-4 ", "closed for customer-42", "1 more at the same place")
                    .containsOnlyOnce("RunningServerTest.queuesSeesAQueueThroughAnOutage(");
            assertThat(run(0, "queues --retrying /post --key customer-4 -o ndjson"))
                    .hasLineCount(1)
                    .contains("\"nextAttempt\":\"", "\"stackTrace\":\"", "\"instance\":\"");
            run(ExitCode.NO_ZNODE, "queues --pause /pots");
            run(ExitCode.USAGE, "queues --pause /post --key customer-4");
            assertThat(run(0, "queues --pause /post")).contains("now paused");
            assertThat(run(0, "queues /post -o ndjson")).contains("\"paused\":true", "\"failingSince\":\"");
            assertThat(run(0, "queues --retry-now /post")).contains("2 items");
            assertThat(err.toString()).contains("--resume");
            assertThat(queue.poll()).isEmpty();

            run(0, "queues --resume /post");
            assertThat(queue.take(Duration.ofSeconds(60)).attempt()).isEqualTo(2);
        }
    }

    @Test
    void queuesRequeuesAndPurgesOnlyWhatItsFiltersSelect() throws InterruptedException {
        var options = WorkQueueOptions.DEFAULT.withMaxAttempts(1);
        try (WorkQueue<String> queue = WorkQueue.on(client, "/sorted", DataCodec.utf8(), options)) {
            for (String key : List.of("c-4", "c-42", "c-43", "d-1")) {
                queue.relay(List.of(new WorkQueue.Relayed<>("letter", "", key)));
                queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException(key.endsWith("3") ? "bug" : "down"));
            }
            run(ExitCode.USAGE, "queues --purge --yes /sorted --error=");

            assertThat(run(0, "queues --purge --yes /sorted --key c-4")).contains("Deleted 1");
            assertThat(run(0, "queues --requeue --yes /sorted --key-prefix c- --error down"))
                    .contains("Requeued 1");

            assertThat(queue.poll().orElseThrow().key()).contains("c-42");
            assertThat(run(0, "queues --dead /sorted")).contains("c-43", "d-1", "RunningServerTest.java:");
        }
    }

    private static void addDeadLetter(String path) throws InterruptedException {
        try (WorkQueue<String> queue =
                WorkQueue.on(client, path, DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1))) {
            queue.put("poison");
            queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException());
        }
    }

    @Test
    void queuesFindsAQueueBelowAnother() throws InterruptedException {
        addDeadLetter("/nested/orders");
        addDeadLetter("/nested/orders/eu");

        for (String root : List.of("/nested", "/nested/orders")) {
            assertThat(run(0, "queues " + root).lines().skip(1).map(line -> line.split(" ", 2)[0]))
                    .containsExactly("/nested/orders", "/nested/orders/eu");
        }
    }

    @Test
    void queuesFindsAQueueOfWhichOnlyDeadLettersAreLeft() throws InterruptedException {
        addDeadLetter("/left/orders");
        for (String child : client.getChildren("/left/orders-state").names()) {
            client.delete("/left/orders-state/" + child);
        }

        assertThat(run(0, "queues /left")).contains("/left/orders");
        assertThat(run(0, "queues --dead /left/orders")).contains("poison");
    }

    @Test
    void queuesCountsDeadLettersThatShareAnId() throws InterruptedException {
        addDeadLetter("/recreated");
        client.delete("/recreated"); // resets the sequence counter, so the next dead letter gets the same ID
        addDeadLetter("/recreated");

        assertThat(run(0, "queues --purge --yes /recreated")).contains("Deleted 2");
    }

    @Test
    void queuesIgnoresOtherZnodesAmongTheDeadLetters() throws InterruptedException {
        addDeadLetter("/littered");
        create("/littered-dead/note~1~1", "");

        assertThat(run(0, "queues --purge --yes /littered")).contains("Deleted 1");
        assertThat(run(0, "queues /littered")).containsPattern("/littered +0 +0 +0 +- +0");
    }

    @Test
    void queuesNamesADamagedQueueAndListsTheOthers() {
        CreateOptions withParents = CreateOptions.DEFAULT.withParents();
        for (String queue : List.of("good", "garbled", ".")) {
            client.create("/damaged/" + queue + "-state/waiters", null, withParents);
        }
        client.setData("/damaged/garbled-state", "\n/".getBytes(StandardCharsets.UTF_8));

        assertThat(run(ExitCode.FAILED, "queues /damaged")).contains("/damaged/good");
        assertThat(err.toString()).contains("queue /damaged/garbled.", "queue /damaged/..");
    }

    @Test
    void queuesNamesAProtectedDeadLetterAndListsTheOthers() throws InterruptedException {
        addDeadLetter("/guarded");
        String secret = "/guarded-dead/queue-0000000007~1~1";
        client.create(secret, null, CreateOptions.DEFAULT.withAcl(List.of(new Acl(Perms.ADMIN, AclId.ANYONE))));

        assertThat(run(ExitCode.NO_RIGHT, "queues --dead /guarded")).contains("poison");
        assertThat(err.toString()).contains("Insufficient permission", secret);
        run(ExitCode.NO_RIGHT, "queues --purge --yes /guarded");
        assertThat(client.getChildren("/guarded-dead").names()).hasSize(2);
    }

    @Test
    void queuesIgnoresOtherZnodesAmongTheNotesOfParkedItems() throws InterruptedException {
        addDeadLetter("/noted");
        String incarnation = Long.toString(client.exists("/noted").orElseThrow().czxid(), Character.MAX_RADIX);
        create("/noted-state/0/.~" + incarnation + "~" + Long.toString(Long.MAX_VALUE, Character.MAX_RADIX), "");

        assertThat(run(0, "queues --dead /noted")).contains("poison");
    }

    @Test
    @Timeout(60)
    void locksListsAParticipantWhoseSequenceNumberOverflows() {
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        client.create("/overflow/good/lock-0000000001", null, ephemeral);
        client.create("/overflow/good/lock-9999999999", null, ephemeral);
        client.create("/overflow/odd/lock-9999999999", null, ephemeral);

        assertThat(run(0, "locks /overflow -o ndjson"))
                .contains("/overflow/good/lock-0000000001", "/overflow/odd/lock-9999999999")
                .doesNotContain("/overflow/good/lock-9999999999");
    }

    @Test
    void queuesRequeuesEverythingAfterAnOutageHasFilledTheQueue() throws InterruptedException {
        var options =
                WorkQueueOptions.DEFAULT.withMaxAttempts(1).withMaxItems(1).withMaxDeadLetters(1);
        try (WorkQueue<String> queue = WorkQueue.on(client, "/outage", DataCodec.utf8(), options)) {
            for (String value : List.of("one", "two")) {
                queue.put(value);
                queue.take(Duration.ofSeconds(60)).fail(new IllegalStateException());
            }
            assertThat(run(0, "queues --dead /outage")).contains("one", "two");

            assertThat(run(0, "queues --requeue --yes /outage")).contains("Requeued 2");

            assertThat(List.of(queue.poll(), queue.poll()))
                    .extracting(item -> item.orElseThrow().value())
                    .containsExactlyInAnyOrder("one", "two");
        }
    }

    private static void create(String path, String data) throws InterruptedException {
        client.create(path, data.getBytes(StandardCharsets.UTF_8));
    }

    private static void createChildren(String parent, int count) throws InterruptedException {
        Transaction all = client.transaction().create(parent, null);
        for (int i = 0; i < count; i++) {
            all = all.create(parent + "/n" + i, new byte[10]);
        }
        all.commit();
    }

    private static String now() {
        return "0x" + Long.toHexString(client.lastZxid());
    }

    @Test
    void aFailedJobShowsItsErrorAndItsRetryIsCancelled() {
        Duration hour = Duration.ofHours(1);
        JobSpec spec = JobSpec.ofFixedDelay("export", Duration.ofDays(2))
                .withMaxAttempts(2)
                .withBackoff(hour, hour);
        try (ScheduledJob job = DistributedScheduler.on(client, "/failing", "pod-7")
                .schedule(spec, run -> {
                    throw new IllegalStateException("no paper");
                })) {
            job.runNow();
            await().until(() -> job.status().nextAttempt().isPresent());

            assertThat(run(0, "jobs /failing")).contains("2d after each run", "retrying", "FAILED", "no paper");
            assertThat(run(0, "jobs cancel " + job.path())).contains("Cancelled");
            assertThat(run(0, "jobs cancel " + job.path())).contains("no run left");
            assertThat(run(0, "jobs /failing")).contains("idle");
        }
    }

    @Test
    void jobsAreListedTriggeredPausedAndResumed() {
        ScheduledJob job = DistributedScheduler.on(client, "/scopes/shop/jobs", "pod-7")
                .schedule("report", Duration.ofDays(10_000), run -> {});
        job.closeAsync().join();
        job.pause();
        String path = job.path();

        assertThat(run(0, "jobs resume " + path)).contains("Resumed " + path);
        assertThat(run(0, "jobs")).contains(path, "idle");
        assertThat(run(0, "jobs pause " + path)).contains("Paused " + path);
        assertThat(run(0, "jobs run " + path)).contains("Requested a run");
        assertThat(run(0, "jobs run " + path)).contains("already waiting");
        assertThat(run(0, "jobs /scopes")).contains("paused,requested");

        run(ExitCode.NO_ZNODE, "jobs run /scopes/shop/jobs/typo");
        assertThat(err.toString()).contains("no job has been scheduled at this path");
        client.setAcl(path + "/state", List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
        assertThat(run(ExitCode.NO_RIGHT, "jobs")).isEmpty();
        assertThat(err.toString()).contains("Insufficient permission", path);
        client.setAcl(path + "/state", Acl.OPEN);
    }

    @Test
    void aJobsHistoryShowsItsPausesAndWhereItFailed() {
        String state = """
                {"cursor":1,"history":[
                  {"started":3000,"outcome":"FAILED","instance":"pod-7","message":"no paper",
                   "stackTrace":"no paper\\u001b[K\\n  at com.example.Post.send(Post.java:21)"},
                  {"started":1000,"outcome":"DONE"}],
                 "pauseHistory":[{"time":4000,"paused":false},{"time":2000,"paused":true}]}""";
        client.create(
                "/history/post/state", state.getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withParents());

        assertThat(run(0, "jobs /history/post"))
                .containsSubsequence("EVENT", "RESUMED", "FAILED", "PAUSED", "DONE", "failed on pod-7")
                .contains("\n    at com.example.Post.send(Post.java:21)")
                .doesNotContain("\033");
        assertThat(run(0, "jobs /history/post --output json"))
                .containsSubsequence("\"history\"", "RESUMED", "FAILED", "Post.java:21", "PAUSED", "DONE")
                .endsWith("]\n");
        assertThat(run(0, "jobs /history")).doesNotContain("Post.java");
    }

    @Test
    void settingsArePublishedListedAndRolledBack() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/settings/shop");
        Files.writeString(dir.resolve("shop.yaml"), "shop:\n  tax: 1.10\n  cities: [Köln, Bonn]\n  note:\n");
        Files.writeString(dir.resolve("shop.properties"), "shop.name=Grüße\n");

        assertThat(
                        run(
                                0,
                                "settings publish /settings/shop shop.url=a=b --file DIR/shop.yaml --reason first --author ann --no-wait"))
                .isEqualTo("Published version 1 of /settings/shop.\n");
        Map<String, String> first = Map.of(
                "shop.tax",
                "1.10",
                "shop.cities[0]",
                "Köln",
                "shop.cities[1]",
                "Bonn",
                "shop.note",
                "",
                "shop.url",
                "a=b");
        assertThat(store.current().values()).isEqualTo(first);

        assertThat(run(0, "settings publish /settings/shop shop.tax=7 --remove shop.url --reason second"))
                .isEqualTo(
                        "Published version 2 of /settings/shop. No instance is running, or none watches this path.\n");
        assertThat(store.current().values()).containsEntry("shop.tax", "7").hasSize(4);
        run(0, "settings publish /settings/shop --file DIR/shop.properties --replace --reason third --no-wait");
        assertThat(store.current().values()).isEqualTo(Map.of("shop.name", "Grüße"));

        assertThat(run(0, "settings rollback /settings/shop 1 -o ndjson"))
                .isEqualTo("{\"accepted\":0,\"instances\":0,\"version\":4}\n");
        assertThat(store.current().values()).isEqualTo(first);
        assertThat(run(0, "settings list /settings/shop"))
                .containsPattern("1 .* ann +first\n")
                .containsPattern("4 +active .* Roll back to version 1\n");
        assertThat(run(0, "settings list /settings/shop --last 1")).hasLineCount(2);
        assertThat(run(0, "settings show /settings/shop 3")).containsPattern("shop.name +Grüße");
    }

    /** Starts an instance that refuses a version unless its value is a number. */
    private static ConfigSubscriber instance(ConfigStore store, String id) throws InterruptedException {
        ConfigSubscriber instance =
                store.subscribe(id, version -> version.values().values().forEach(Integer::parseInt));
        assertThat(instance.awaitJoined(Duration.ofSeconds(60))).isTrue();
        return instance;
    }

    @Test
    void settingsThatAnInstanceRefusesAreTakenBack() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/refused");
        try (ConfigSubscriber instance = instance(store, "one")) {
            run(ExitCode.FAILED, "settings publish /refused a=first --reason test");
            assertThat(store.current().values()).isEmpty();
            assertThat(run(0, "settings publish /refused a=1 --reason test")).contains("Accepted by 1 of 1 instance.");

            for (String command : List.of("publish /refused a=x b=2 --reason test", "rollback /refused 1")) {
                run(ExitCode.FAILED, "settings " + command);
                assertThat(err.toString())
                        .contains("refused by 1 of 1 instances. one: ", "For input string", "Restored version");
                assertThat(store.current().values()).isEqualTo(Map.of("a", "1"));
            }
            assertThat(run(0, "settings list /refused")).contains("Restore version 3. Version 4 was refused by");

            run(0, "settings publish /refused a=y --reason test --no-wait");
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> run(0, "settings list /refused -o ndjson").contains("\"refusals\":\"1 of 1"));
            assertThat(run(0, "settings list /refused")).containsPattern("8 +active, refused");
            run(0, "settings show /refused");
            assertThat(err.toString()).contains("Version 8 is refused by 1 of 1 instances. one: ");
            assertThat(instance.applied().values()).isEqualTo(Map.of("a", "1"));

            run(ExitCode.FAILED, "settings publish /refused b=3 --reason test");
            assertThat(err.toString()).contains("Restored version 8 as version 10.", "That version is refused too");
        }
    }

    @Test
    void settingsAreNotRestoredOverALaterVersion() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/overtaken");
        store.publish(ConfigUpdate.of(Map.of("a", "1"), "ann", "test"));
        try (ConfigSubscriber instance = store.subscribe("one", version -> {
            if (version.number() == 2) {
                store.publish(ConfigUpdate.of(Map.of("a", "3"), "bob", "test"));
                throw new IllegalStateException("too late");
            }
        })) {
            assertThat(instance.awaitJoined(Duration.ofSeconds(60))).isTrue();

            run(0, "settings publish /overtaken a=2 --reason test");

            assertThat(err.toString()).contains("Another version became active");
            assertThat(store.current().number()).isEqualTo(3);
        }
    }

    @Test
    void aSilentInstanceDoesNotRefuseSettings() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/silent");
        create("/silent", "");
        create("/silent/acks", "");
        create("/silent/acks/frozen", "{\"number\":0,\"applied\":true}");

        assertThat(run(0, "settings publish /silent a=1 --reason test --timeout 1s"))
                .contains("Accepted by 0 of 1 instance; no answer from the rest yet.");
        assertThat(store.current().number()).isEqualTo(1);
    }

    @Test
    void settingsRejectWhatWouldLoseValues() throws Exception {
        create("/plain", "");
        create("/plain/url", "jdbc:mysql://db");
        Files.writeString(
                dir.resolve("two.yaml"), "a: 1\n---\nspring.config.activate.on-cloud-platform: kubernetes\na: 2\n");
        Files.writeString(dir.resolve("alias.yaml"), "a: &x 1\nb: *x\n");

        run(ExitCode.FAILED, "settings publish /plain a=1 --reason test");
        run(ExitCode.USAGE, "settings publish /unpublished --replace --reason test");
        run(ExitCode.USAGE, "settings publish /unpublished --file DIR/two.yaml --reason test");
        run(ExitCode.USAGE, "settings publish /unpublished --file DIR/alias.yaml --reason test");
        run(ExitCode.NO_ZNODE, "settings list /unpublished");
        run(ExitCode.NO_ZNODE, "settings show /unpublished");
        run(ExitCode.FAILED, "settings rollback /unpublished 1");
        assertThat(client.getChildren("/plain").names()).containsExactly("url");
    }

    @Test
    void settingsDoNotTakeOverPlainZnodesWithTheNamesOfAStore() throws Exception {
        create("/producer", "");
        create("/producer/acks", "all");
        create("/clients", "");
        create("/clients/versions", "");
        create("/clients/versions/api", "2");

        run(ExitCode.FAILED, "settings publish /producer a=1 --reason test");
        run(ExitCode.FAILED, "settings publish /clients a=1 --reason test");
    }

    @Test
    void settingsAreNotPublishedBelowADocument() throws Exception {
        create("/shop.yaml", "a: 0");

        run(ExitCode.FAILED, "settings publish /shop.yaml a=1 --reason test");
    }

    private Map<String, String> published(String path) {
        return ConfigStore.on(client, path).current().values();
    }

    private void runSuggestedCommands() {
        err.toString()
                .lines()
                .filter(line -> line.startsWith("  baton "))
                .forEach(line -> run(0, line.substring("  baton ".length())));
    }

    @Test
    void settingsSuggestCommandsThatPublishEveryProfile() throws Exception {
        Files.writeString(dir.resolve("profiles.yml"), """
                ---
                # empty
                ---
                url: common
                ---
                spring.config.activate.on-profile: [prod, default]
                hosts: [a, b]
                pool-size: 1
                ---
                spring:
                  profiles: prod | stage, test
                hosts: [c]
                ---
                spring.config.activate.onProfile: unused
                ---
                poolSize: 2
                ---
                """);

        run(ExitCode.USAGE, "settings publish /profiles/shop --file DIR/profiles.yml --reason test --no-wait");
        assertThat(err.toString())
                .contains("import=baton:\n", "baton.config.root=/profiles\n", "baton.config.name=shop");
        runSuggestedCommands();

        assertThat(client.getChildren("/profiles").names())
                .containsExactlyInAnyOrder("shop", "shop,prod", "shop,default", "shop,stage", "shop,test");
        assertThat(published("/profiles/shop")).isEqualTo(Map.of("url", "common", "poolSize", "2"));
        assertThat(published("/profiles/shop,default")).isEqualTo(Map.of("hosts[0]", "a", "hosts[1]", "b"));
        assertThat(published("/profiles/shop,prod")).isEqualTo(Map.of("hosts[0]", "c"));
        run(ExitCode.USAGE, "settings publish /profiles/shop a=1 --file DIR/profiles.yml --profile typo --reason test");
        run(ExitCode.USAGE, "settings publish /profiles/shop a=1 --profile prod --reason test");
    }

    @Test
    void settingsSplitAPropertiesFileAsSpringBootDoes() throws Exception {
        Files.writeString(
                dir.resolve("split.properties"),
                "a=1\r\n#---\r\nspring.config.activate.on-profile=prod\na=2\n# title\n#---\nb=3\n!---\nc=4\n");

        run(ExitCode.USAGE, "settings publish /split,prod --file DIR/split.properties --reason test --no-wait");
        runSuggestedCommands();

        assertThat(published("/split")).isEqualTo(Map.of("a", "1", "c", "4"));
        assertThat(published("/split,prod")).isEqualTo(Map.of("a", "2", "b", "3"));
    }

    @Test
    void suggestedCommandsKeepTheArgumentsExceptForCredentials() throws Exception {
        Files.writeString(dir.resolve("prod.yml"), "spring.profiles: prod\na: 1\n");

        run(
                ExitCode.USAGE,
                "settings publish /shop b=$2 --file DIR/prod.yml --replace --reason it's --connect zk:1 --auth digest:ann:secret");

        assertThat(err.toString())
                .contains(
                        "baton --connect zk:1 settings publish /shop,prod ",
                        " 'b=$2' --replace --reason 'it'\\''s'\n",
                        "BATON_AUTH")
                .doesNotContain("secret", "--no-profile");
    }

    @Test
    void settingsSuggestADocumentForAProfileExpression() throws Exception {
        Files.writeString(dir.resolve("not.yml"), "a: 1\n---\nspring.config.activate.on-profile: '!prod'\na: 2\n");

        run(ExitCode.USAGE, "settings publish /not --file DIR/not.yml --no-profile --reason test");

        assertThat(err.toString()).contains("'!prod'", "baton create -p -- /not.yml", "import=baton:/not.yml");
    }

    @Test
    void settingsRefuseAFileThatDoesNotMeanWhatItShows() throws Exception {
        String[][] files = {
            {"yaml", "shop:\n\u00a0\u00a0tax: 19\n", "no-break space in line 2"},
            {"yaml", "cities:\n  - Bonn\n   \u00a0- Ulm\n", "no-break space in line 3"},
            {"yaml", "note: |\n  text\nshop:\n  tax:\u202f19\n", "no-break space in line 4"},
            {"yaml", "shop:\n  - gr\u00f6\u00dfe:\u00a019\n", "no-break space in line 2"},
            {"yaml", "shop:\n  tax\ufe0f: 19\n", "shop.tax<U+FE0F>"},
            {"yaml", "shop:\n  ta\u200bx: 19\n", "shop.ta<U+200B>x"},
            {"yaml", "shop:\n  tax\u00a0: 19\n", "shop.tax<U+00A0>"},
            {"yaml", "shop:\n\u3000tax: 19\n", "<U+3000>tax"},
            {"yaml", "shop:\n  tax: 19\n  tax: 7\n", "shop.tax more than once"},
            {"yaml", "shop:\n  tax: 19\nshop:\n  name: x\n", "shop more than once"},
            {"yaml", "shop:\n  tax: 19\nshop.tax: 7\n", "shop.tax more than once"},
            {"yaml", "shop:\n\tpassword: secret\n", "line 2"},
            {"properties", "shop.tax\u00a0=19\n", "shop.tax<U+00A0>"},
            {"properties", "shop.tax=19\nshop.tax: 7\n", "shop.tax more than once"},
            {"properties", "# nothing\n", "no values"},
            {"properties", "dir=C:\\users\n", "backslash"}
        };
        for (String[] file : files) {
            Path written = Files.writeString(dir.resolve("flawed." + file[0]), file[1]);
            run(2, "settings publish /settings/flawed --reason r --file DIR/flawed." + file[0]);
            assertThat(err.toString())
                    .contains(written.toString(), file[2])
                    .doesNotContain("secret")
                    .hasLineCount(1);
        }
        assertThat(client.exists("/settings/flawed")).isEmpty();
    }

    @Test
    void settingsAcceptUnusualCharactersWhereTheyAreMeant() throws Exception {
        String persian = "\u0645\u06cc\u200c\u0634\u0648\u062f";
        Files.writeString(
                dir.resolve("MEANT.YAML"),
                "price: 5\u00a0EUR\nnote: |\n  a\n\n  \u00a0- b\nwords:\n  " + persian + ": x\n  '[St\u00a0Ives]': y\n"
                        + "list:\n  - name: a\n  - name: b\ntax: 7\n---\ntax: 19\n");

        run(0, "settings publish /settings/meant --reason r --no-wait --file DIR/MEANT.YAML");

        assertThat(ConfigStore.on(client, "/settings/meant").current().values())
                .containsEntry("price", "5\u00a0EUR")
                .containsEntry("note", "a\n\n\u00a0- b\n")
                .containsEntry("tax", "19")
                .containsKeys("words." + persian, "words[St\u00a0Ives]", "list[1].name");
    }

    @Test
    void settingsReadNumbersAsSpringDoes() throws Exception {
        Files.writeString(
                dir.resolve("numbers.yaml"),
                "a: 10_000\nb: 0755\nc: '0755'\nd: 1_000.5\ne: 089\nf: 123456789012345678901234\ng: -0x1F\nh: 0\ni: 1.2.3\n");

        run(0, "settings publish /numbers --file DIR/numbers.yaml --reason test --no-wait");

        assertThat(new TreeMap<>(ConfigStore.on(client, "/numbers").current().values()).values())
                .containsExactly(
                        "10000", "493", "0755", "1000.5", "089", "123456789012345678901234", "-31", "0", "1.2.3");
    }

    @Test
    void settingsReplaceAListAsAWhole() throws Exception {
        Files.writeString(dir.resolve("admins.yaml"), "admins: [ann]\npages[500]: b\n");
        run(0, "settings publish /lists admins[0]=ann admins[1]=bob hosts[0]=a pages[404]=a --reason test --no-wait");

        run(0, "settings publish /lists --file DIR/admins.yaml --reason test --no-wait");

        assertThat(ConfigStore.on(client, "/lists").current().values())
                .containsOnlyKeys("admins[0]", "hosts[0]", "pages[404]", "pages[500]");
    }

    @Test
    void dataThatBeginsWithAnAtSignIsNotAFileName(@TempDir Path files) throws IOException, InterruptedException {
        Path file = Files.writeString(files.resolve("private"), "content");
        create("/at-sign", "");
        for (String data : List.of("@" + file, "@@twice")) {
            run(0, "set /at-sign " + data);
            assertThat(client.getData("/at-sign").data()).asString().isEqualTo(data);
        }
    }

    @Test
    void setAcceptsBase64WithLineBreaks() throws InterruptedException {
        create("/wrapped", "");
        run(0, "set -b /wrapped aGVs\r\nbG8=\n");
        assertThat(client.getData("/wrapped").data()).asString().isEqualTo("hello");
        run(2, "set -b /wrapped aGV*sbG8=");
    }

    @Test
    void findAndDuWorkOnASubtree() throws InterruptedException {
        create("/f", "");
        create("/f/a", "db1");
        create("/f/a/job-1", "a longer text");
        create("/f/a-b", "x");
        client.create("/f/job.2", null, CreateOptions.of(CreateMode.EPHEMERAL));
        assertThat(run(0, "find /f")).isEqualTo("/f\n/f/a\n/f/a/job-1\n/f/a-b\n/f/job.2\n");
        assertThat(run(0, "find /f --name job.?")).isEqualTo("/f/job.2\n");
        assertThat(run(0, "find /f --name job* --depth 1")).isEqualTo("/f/job.2\n");
        assertThat(run(0, "find /f --data b[0-9]")).isEqualTo("/f/a\n");
        assertThat(run(0, "find /f --larger 3")).isEqualTo("/f/a/job-1\n");
        assertThat(run(0, "find /f --older 1h")).isEmpty();
        assertThat(run(0, "find /f --ephemeral -o ndjson"))
                .startsWith("{\"path\":\"/f/job.2\",\"stat\":{")
                .hasLineCount(1);
        assertThat(run(0, "du /f").replaceAll(" +", " "))
                .isEqualTo("BYTES ZNODES EPHEMERALS PATH\n17 5 1 /f\n16 2 0 /f/a\n1 1 0 /f/a-b\n0 1 1 /f/job.2\n");
        run(ExitCode.NO_ZNODE, "du /none");
        client.setAcl("/f/a", List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
        assertThat(run(ExitCode.NO_RIGHT, "find /f")).isEqualTo("/f\n/f/a-b\n/f/job.2\n");
        assertThat(err.toString()).contains("Insufficient permission : /f/a");
        assertThat(run(ExitCode.NO_RIGHT, "export /f")).doesNotContain("complete");
    }

    @Test
    void anImportRestoresDataAndRights() throws InterruptedException, IOException {
        byte[] binary = {0, -1, -61, '\n'};
        create("/e", "gr\u00fcn\n");
        client.create("/e/binary", binary, CreateOptions.DEFAULT.withAcl(ADMIN_ONLY));
        create("/e/empty", "");
        client.create("/e/session", null, CreateOptions.of(CreateMode.EPHEMERAL));
        createChildren("/e/many", 600);
        run(ExitCode.NO_RIGHT, "export /e");
        assertThat(err.toString()).contains("hides the hashes in the ACL of /e/binary");
        assertThat(run(0, "export /e --no-acl")).doesNotContain("acl");
        String auth = " --auth digest:super:secret";
        String export = run(0, "export /e" + auth);
        assertThat(err.toString()).contains("Exported 604 znodes, and skipped 1 ephemeral");
        Files.writeString(dir.resolve("e"), export);

        assertThat(run(0, "import DIR/e /new/e --dry-run")).contains("Would create 604 znodes");
        assertThat(client.exists("/new")).isEmpty();
        assertThat(run(0, "import DIR/e /new/e -o ndjson")).isEqualTo("{\"change\":0,\"create\":604,\"keep\":0}\n");
        assertThat(client.getData("/new/e/binary").data()).isEqualTo(binary);
        assertThat(client.getData("/new/e/empty").data()).isEmpty();
        assertThat(client.getData("/new/e/many").data()).isNull();
        // Ignore the sequence counters in the comparison, since an import can leave them higher than in the export.
        String counter = ",\"sequence\":\\d+";
        assertThat(run(0, "export /new/e" + auth).replace("\"/new/e", "\"/e").replaceAll(counter, ""))
                .isEqualTo(export.replaceAll(counter, ""));
        assertThat(run(0, "getAcl /new/e/binary" + auth)).isEqualTo(run(0, "getAcl /e/binary" + auth));

        client.delete("/new/e/empty");
        client.setData("/new/e/many/n99", null);
        run(ExitCode.FAILED, "import DIR/e /new/e" + auth);
        assertThat(err.toString()).contains("Refused: /new/e/many/n99 already exists with different data");
        assertThat(client.exists("/new/e/empty")).isEmpty();
        assertThat(run(0, "import DIR/e /new/e --existing keep" + auth))
                .contains("Created 1 znodes, changed 0 and kept 603");
        assertThat(run(0, "import DIR/e /new/e --existing overwrite" + auth)).contains("Created 0 znodes, changed 1 ");
        assertThat(client.getData("/new/e/many/n99").data()).hasSize(10);

        Files.writeString(dir.resolve("e"), export.substring(0, export.indexOf("{\"complete")));
        run(ExitCode.FAILED, "import DIR/e /cut");
        assertThat(err.toString()).contains("Line 605", "truncated");
        assertThat(client.exists("/cut")).isEmpty();
    }

    /** Windows PowerShell decodes redirected output with the console's code page, and saves it as UTF-16. */
    @Test
    void anExportThatPowerShellHasGarbledIsRefused() throws IOException {
        for (String text : List.of("Rene", "Ren\u00e9")) {
            client.create("/garbled", text.getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withOverwrite());
            byte[] export = run(0, "export /garbled").getBytes(StandardCharsets.UTF_8);
            Files.writeString(
                    dir.resolve("ps"), new String(export, Charset.forName("IBM437")), StandardCharsets.UTF_16);

            boolean isAscii = text.equals("Rene");
            run(isAscii ? 0 : ExitCode.FAILED, "import DIR/ps /imported" + isAscii);
            assertThat(client.exists("/imported" + isAscii).isPresent()).isEqualTo(isAscii);
        }
        assertThat(err.toString()).contains(dir.resolve("ps").toString(), "OutputEncoding");
    }

    @Test
    void anExportFromTheFilesKeepsTheKinds() throws InterruptedException, IOException {
        client.create("/k", null, CreateOptions.of(CreateMode.CONTAINER));
        client.create(
                "/k/t",
                null,
                CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL).withTtl(Duration.ofDays(1)));
        String export = run(0, "at " + now() + " export /k --from DIR/data -o ndjson");
        assertThat(export).contains("\"container\":true", "\"ttlMillis\":86400000");
        Files.writeString(dir.resolve("k"), export);
        run(0, "import DIR/k /l");
        client.sync("/");
        assertThat(run(0, "at " + now() + " export /l --from DIR/data -o ndjson"))
                .isEqualTo(export.replace("\"/k", "\"/l"));
    }

    @Test
    void longWorkRedrawsItsProgressOnlyOnATerminal() throws InterruptedException {
        for (int columns : List.of(0, 80)) {
            terminal = stream -> stream == Terminal.Stream.ERROR ? columns : 0;
            createChildren("/p", 300);
            String before = now();
            Map<String, String> steps = new LinkedHashMap<>();
            steps.put("deleteall /p", "Listing /p,Deleting /p");
            steps.put("undo /p --yes --from DIR/data --at " + before, "Reading the log,Loading,Writing");
            steps.put("backup save --data-dir DIR/data DIR/b.zip", "Saving");
            steps.put("backup verify DIR/b.zip", "Unpacking,Reading the log,Loading");
            steps.put("restore DIR/b.zip --to DIR/restored" + columns, "Unpacking,Loading,Writing");
            steps.forEach((line, names) -> {
                assertThat(run(0, line)).doesNotContain("\r");
                assertThat(err.toString())
                        .as(line)
                        .matches(
                                columns == 0
                                        ? "(.*: \\d+ (%|s elapsed).*\\R)*" // only on a busy machine
                                        : "(?s).*" + (names + ",").replace(",", ": \\d+ %.*") + Pattern.quote(ERASE));
            });
            assertThat(client.countDescendants("/p")).isEqualTo(300);
            run(0, "deleteall /p");
        }
    }

    private void operatorAnswers(String answer) {
        terminal = new Terminal() {
            @Override
            public int columns(Stream stream) {
                return 0;
            }

            @Override
            public boolean isInteractive() {
                return true;
            }

            @Override
            public String readLine() {
                return answer;
            }
        };
    }

    @ParameterizedTest
    @CsvSource({
        "/ask1, deleteall /ask1, Delete 102 znodes at and below /ask1?",
        "/ask2, setAcl -R /ask2 world:anyone:cdrw, Replace the ACLs of 102 znodes at and below /ask2?",
        "/ask3, import --existing overwrite DIR/ask.ndjson, Overwrite 102 existing znodes?"
    })
    void aLargeChangeNeedsConfirmationOnATerminal(String root, String line, String question)
            throws IOException, InterruptedException {
        createChildren(root, 101);
        Files.writeString(dir.resolve("ask.ndjson"), run(0, "export " + root));
        run(0, "setAcl -R " + root + " world:anyone:cdrwa,ip:127.0.0.1:r");
        String before = run(0, "export " + root);

        operatorAnswers("");
        run(ExitCode.FAILED, line);
        assertThat(err.toString()).startsWith(question + " [y/N] ").contains("Nothing was changed.");
        assertThat(run(0, "export " + root)).isEqualTo(before);

        operatorAnswers("y");
        run(0, line);
        client.sync("/");
        assertThat(client.exists(root).map(Stat::aversion)).isNotEqualTo(Optional.of(1));
    }

    @Test
    void deleteallDoesNotAskAboutFewZnodesOrWithYes() throws InterruptedException {
        createChildren("/few", 99);
        createChildren("/many", 100);
        operatorAnswers("no");

        run(ExitCode.FAILED, "deleteall /many");
        run(0, "deleteall /few");
        run(0, "deleteall --yes /many");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aRelativeTimeIsResolvedAndShown() throws InterruptedException {
        create("/recent", "1");
        assertThat(run(0, "log show /recent --from DIR/data --since 1h")).contains("/recent");
        assertThat(err.toString()).startsWith("Interpreting '1h' as 20");
    }

    @Test
    void aDryRunOfUndoSummarizesEachSubtree() throws InterruptedException {
        create("/u", "");
        create("/u/leaf", "1");
        createChildren("/u/old", 30);
        String line = "undo /u --dry-run --from DIR/data --at " + now();
        run(0, "deleteall /u/old");
        client.setData("/u/leaf", null);
        createChildren("/u/new", 2);
        String text = run(0, line).replaceAll(" +", " ");
        assertThat(text)
                .startsWith("SUBTREE CREATE CHANGE DELETE\n/u 0 1 0\n/u/new 0 0 3\n/u/old 31 0 0\n\n")
                .contains("15 more changes");
        assertThat(text.lines())
                .filteredOn(row -> row.matches("(created|changed|deleted) .*"))
                .hasSize(20);
        assertThat(run(0, line + " -o ndjson")).hasLineCount(35);
    }

    private void awaitNote(String text) {
        await().atMost(Duration.ofSeconds(30)).until(() -> err.toString().contains(text));
    }

    @Test
    void theLockCommandNamesTheHolderWhileItWaits() throws InterruptedException {
        CompletableFuture<String> waiting;
        try (LockHandle held = Mutex.on(client, "/lock").acquire(Duration.ofSeconds(30))) {
            waiting =
                    CompletableFuture.supplyAsync(() -> run(0, "lock /lock -- true"), task -> new Thread(task).start());
            awaitNote("Waiting for /lock: held by process "
                    + ProcessHandle.current().pid() + " on ");
            assertThat(held.isHeld()).isTrue();
        }
        assertThat(waiting.join()).isEmpty();
        assertThat(err.toString()).hasLineCount(1).contains("session 0x" + Long.toHexString(client.sessionId()));
    }

    @Test
    @Tag("extended")
    void aNewMemberCanStartAfterTheCommandThatAddsIt() throws IOException, InterruptedException {
        int[] ports = new int[6];
        for (int i = 0; i < ports.length; i++) {
            reservations.add(PortReservation.open());
            ports[i] = reservations.get(i).port();
        }
        String first = "server.1=127.0.0.1:%d:%d;%d".formatted(ports[0], ports[1], ports[2]);
        String second = "server.2=127.0.0.1:%d:%d;%d".formatted(ports[3], ports[4], ports[5]);
        String options =
                " --auth digest:super:secret --timeout 60 --admin http://127.0.0.1:1 --connect 127.0.0.1:" + ports[2];
        try (BatonServer one = member(1, first)) {
            assertThat(one.clientPort()).isEqualTo(ports[2]);
            CompletableFuture<String> adding;
            // The new member's port accepts connections but never responds.
            try (ServerSocket silent = new ServerSocket(ports[5])) {
                assertThat(silent.isBound()).isTrue();
                adding = CompletableFuture.supplyAsync(
                        () -> run(0, "member add --wait " + second + options), task -> new Thread(task).start());
                awaitNote("Waiting for the new member to join, for up to 60 s");
            }
            try (BatonServer two = member(2, first + "\n" + second)) {
                assertThat(adding.join()).containsPattern("(?m)^2 .* voter .*:" + two.clientPort());
            }
        }
    }

    private static BatonServer member(int id, String entries) throws IOException {
        Files.writeString(Files.createDirectory(dir.resolve("m" + id)).resolve("myid"), Integer.toString(id));
        return BatonServer.start(optionsOf("m" + id, "reconfigEnabled=true\nstandaloneEnabled=false\n" + entries));
    }

    @Test
    void theDoctorFindsADamagedLogAsTheServerDoes() throws IOException, InterruptedException {
        ServerOptions options = optionsOf("damaged", "clientPort=0");
        try (BatonServer other = BatonServer.start(options);
                BatonClient writer = BatonClient.connect("127.0.0.1:" + other.clientPort())) {
            for (int i = 0; i < 5; i++) {
                writer.create("/znode" + i, new byte[1000]);
            }
            assertThat(run(0, "doctor DIR/damaged.cfg")).containsPattern("OK +data +\\d+ znodes at 0x6");
        }
        Path log = dir.resolve("damaged/version-2/log.1");
        byte[] bytes = Files.readAllBytes(log);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("/znode1")] ^= 1;
        Files.write(log, bytes);
        String findings = run(ExitCode.FAILED, "doctor DIR/damaged.cfg");
        assertThat(log).hasBinaryContent(bytes);
        assertThatThrownBy(() -> BatonServer.start(options).close())
                .satisfies(refusal -> assertThat(findings).contains("is damaged at byte", refusal.getMessage()));
        run(0, "doctor DIR/damaged.cfg --no-data");
    }

    private static void protect(String path) {
        client.setAcl(path, ADMIN_ONLY.subList(0, 1), BatonClient.ANY_VERSION);
    }

    @Test
    void anUnreadableJobDoesNotHideTheOthers() throws InterruptedException {
        try (ScheduledJob job = DistributedScheduler.on(client, "/teams/jobs", "one")
                .schedule("ours", Duration.ofHours(1), run -> {})) {
            job.pause();
            client.create("/teams/jobs/broken/state", null, CreateOptions.DEFAULT.withParents());
            client.create("/teams/partitions/0/state", null, CreateOptions.DEFAULT.withParents());
            assertThat(run(ExitCode.FAILED, "jobs /teams")).contains("/teams/jobs/ours");
            assertThat(err.toString()).contains("/teams/jobs/broken").doesNotContain("partitions");
            client.create("/teams/jobs/foreign", null, CreateOptions.DEFAULT.withParents());
            protect("/teams/jobs/foreign");
            assertThat(run(ExitCode.NO_RIGHT, "jobs /teams")).contains("/teams/jobs/ours");
            assertThat(err.toString()).contains("/teams/jobs/foreign");
        }
    }

    @Test
    void anUnreadableLockDoesNotHideTheOthers() throws InterruptedException {
        client.create("/team-locks/foreign", null, CreateOptions.DEFAULT.withParents());
        protect("/team-locks/foreign");
        try (LockHandle unused = Mutex.on(client, "/team-locks/ours").acquire(Duration.ofSeconds(60))) {
            assertThat(run(ExitCode.NO_RIGHT, "locks /team-locks")).contains("/team-locks/ours");
            assertThat(err.toString()).contains("/team-locks/foreign");
        }
    }

    @Test
    void anUnreadableVersionDoesNotHideTheOthers() {
        run(0, "settings publish /team-settings a=1 --reason first --no-wait");
        run(0, "settings publish /team-settings a=2 --reason second --no-wait");
        client.setData("/team-settings/versions/0000000001", new byte[] {'{'});
        assertThat(run(ExitCode.FAILED, "settings list /team-settings")).contains("second");
        protect("/team-settings/versions/0000000001");
        assertThat(run(ExitCode.NO_RIGHT, "settings list /team-settings")).contains("second");
        assertThat(err.toString()).contains("version 1");
    }

    @Test
    void backupsArePrivateAndAnUnreadableOneIsReported(@TempDir Path backups) throws IOException {
        client.create("/backed-up", null);
        Files.writeString(backups.resolve("truncated.zip"), "PK");
        Files.writeString(backups.resolve("named.zip.tmp"), "left over");
        run(0, "backup save --data-dir DIR/data " + backups);
        run(0, "backup save --data-dir DIR/data " + backups.resolve("named.zip"));
        assertThat(Backup.list(backups))
                .map(backup -> PosixFilePermissions.toString(Files.getPosixFilePermissions(backup.file())))
                .containsExactly("rw-------", "rw-------");
        assertThat(run(ExitCode.FAILED, "backup list " + backups)).contains("named.zip");
        assertThat(err.toString()).contains("Cannot read truncated.zip");
    }

    @Test
    void noCommandPretendsToBeReadOnly() {
        run(ExitCode.USAGE, "create /unchanged --read-only");
        run(ExitCode.USAGE, "console --read-only");
        assertThat(client.exists("/unchanged")).isEmpty();
    }
}

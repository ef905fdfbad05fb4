package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.harness.RoundTrips;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command waits for each of many znodes, jobs, queues, locks or dead letters in turn. */
@Timeout(120)
@Tag("extended")
class RoundTripsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** More than fit into one window, both of the command line and of the recipes. */
    private static final List<String> NAMES =
            IntStream.range(100, 310).mapToObj(i -> "n" + i).toList();

    @TempDir
    Path dir;

    private EmbeddedBaton server;
    private BatonClient client;
    private RoundTrips trips;

    @BeforeEach
    void start() {
        server = EmbeddedBaton.start();
        client = BatonClient.connect(server.connectString());
        trips = new RoundTrips(server.connectString());
    }

    @AfterEach
    void stop() {
        trips.close();
        client.close();
        server.close();
    }

    @Test
    void lsListsSiblingsBeforeTheirChildren() {
        createTree();
        List<String> expected = new ArrayList<>(List.of("/tree"));
        NAMES.forEach(name -> expected.add("/tree/" + name));
        NAMES.forEach(name -> expected.addAll(List.of("/tree/" + name + "/a", "/tree/" + name + "/a/b")));

        assertThat(run("ls -R /tree").lines()).containsExactlyElementsOf(expected);
    }

    @Test
    void lsNamesWhatItCannotList() {
        create("/tree/closed/hidden");
        create("/tree/open/shown");
        allowOnly(Perms.ADMIN, "/tree/closed");

        assertThat(run("ls -R /tree", ExitCode.NO_RIGHT).lines())
                .containsExactly(
                        "/tree",
                        "/tree/closed",
                        "/tree/open",
                        "/tree/open/shown",
                        "Insufficient permission : /tree/closed");
        assertThat(run("ls -R /tree/closed", ExitCode.NO_RIGHT).lines())
                .containsExactly("Insufficient permission : /tree/closed");
        assertThat(run("ls -R /typo", ExitCode.NO_ZNODE).lines()).containsExactly("Node does not exist: /typo");
    }

    @Test
    void findVisitsEachSubtreeBeforeTheNext() {
        createTree();
        List<String> expected = new ArrayList<>(List.of("/tree"));
        NAMES.forEach(name -> List.of("", "/a", "/a/b").forEach(rest -> expected.add("/tree/" + name + rest)));

        assertThat(run("find /tree").lines()).containsExactlyElementsOf(expected);
    }

    @Test
    void setAclChangesATree() {
        createTree();

        run("setAcl -R --yes /tree world:anyone:r");

        assertThat(NAMES)
                .allSatisfy(name ->
                        assertThat(permissionsOf("/tree/" + name + "/a/b")).isEqualTo(Perms.READ));
        assertThat(permissionsOf("/tree")).isEqualTo(Perms.READ);
    }

    /** Otherwise the new ACL could keep the operator from running the command again. */
    @Test
    void setAclKeepsTheAncestorsOfAZnodeThatItCannotChange() {
        create("/tree/a/b");
        allowOnly(Perms.READ, "/tree/a/b");

        run("setAcl -R --yes /tree world:anyone:r", ExitCode.NO_RIGHT);

        assertThat(List.of("/tree", "/tree/a")).map(this::permissionsOf).containsOnly(Perms.ALL);
    }

    @Test
    void listsJobs() {
        DistributedScheduler scheduler = DistributedScheduler.on(client, "/jobs", "one");
        NAMES.forEach(name -> scheduler.schedule(name, Duration.ofDays(1), job -> {}));
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> JobInspector.on(client).jobs("/jobs").size() == NAMES.size());

        assertThat(run("jobs")).containsSubsequence(NAMES);
    }

    @Test
    void listsQueuesWithAndWithoutConsumers() throws InterruptedException {
        for (String name : NAMES) {
            WorkQueue<String> queue = WorkQueue.on(client, "/queues/" + name, DataCodec.utf8());
            queue.put("item");
            if (name.endsWith("0")) {
                queue.take(PATIENCE).fail(new IllegalStateException("down"));
            }
        }

        assertThat(run("queues")).containsSubsequence(NAMES).doesNotContain("-claims", "-state");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--purge", "--requeue", "--requeue --error down"})
    void changesDeadLetters(String action) throws InterruptedException {
        // The last ones stay in the queue for lack of room.
        WorkQueue<String> queue = WorkQueue.on(
                client,
                "/mails",
                DataCodec.utf8(),
                WorkQueueOptions.DEFAULT.withMaxAttempts(1).withMaxDeadLetters(150));
        queue.putAll(NAMES);
        for (int i = 0; i < NAMES.size(); i++) {
            queue.take(PATIENCE).fail(new IllegalStateException("down"));
        }

        assertThat(run("queues /mails --yes " + action)).contains(NAMES.size() + " dead letters");

        assertThat(queue.deadLetters()).isEmpty();
        List<String> items = client.getChildren("/mails").names().stream()
                .sorted()
                .map(id -> client.getData("/mails/" + id).text().replaceAll("(?s).*(n\\d{3}).*", "$1"))
                .toList();
        List<String> requeued = new ArrayList<>(NAMES.subList(150, NAMES.size()));
        requeued.addAll(NAMES.subList(0, 150));
        assertThat(items).isEqualTo(action.equals("--purge") ? List.of() : requeued);
    }

    @Test
    void listsAndReleasesLocks() throws InterruptedException {
        acquireLocks();

        assertThat(run("locks")).containsSubsequence(NAMES);
        assertThat(run("locks --release --yes")).contains("Released " + NAMES.size());
        assertThat(LockInspector.on(client, "/locks").locks()).isEmpty();
    }

    @Test
    void listsTheLocksBesideAnUnreadableOne() throws InterruptedException {
        acquireLocks();
        create("/locks/closed");
        allowOnly(Perms.ADMIN, "/locks/closed");

        assertThat(run("locks", ExitCode.NO_RIGHT))
                .containsSubsequence(NAMES)
                .contains("Insufficient permission : /locks/closed");
    }

    private void acquireLocks() throws InterruptedException {
        for (String name : NAMES) {
            assertThat(Mutex.on(client, "/locks/" + name).tryAcquire(PATIENCE)).isPresent();
        }
    }

    private void createTree() {
        NAMES.forEach(name -> create("/tree/" + name + "/a/b"));
    }

    private void create(String path) {
        client.create(path, new byte[0], CreateOptions.DEFAULT.withPersistentParents());
    }

    private void allowOnly(int permissions, String path) {
        client.setAcl(path, List.of(new Acl(permissions, new AclId("world", "anyone"))), BatonClient.ANY_VERSION);
    }

    private int permissionsOf(String path) {
        return client.getAcl(path).acl().getFirst().perms();
    }

    private String run(String command) {
        return run(command, ExitCode.OK);
    }

    /** Runs a command, checks its round trips, and returns what it has printed, apart from its progress. */
    private String run(String command, int exitCode) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        Settings settings = new Settings(Map.of("BATON_CONNECT", trips.connectString()), dir, Terminal.NONE);
        int count = trips.of(() -> assertThat(BatonMain.run(settings, out, out, command.split(" ")))
                .as("%s", text)
                .isEqualTo(exitCode));
        assertThat(count).as("round trips of %s", command).isBetween(1, NAMES.size() / 2);
        return text.toString().replaceAll("(?m)^.* elapsed\\R", "");
    }
}

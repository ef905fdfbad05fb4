package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.Transaction;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.History;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.tree.SequenceCounter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the recovery tools as an operator does in an emergency, and checks that applications can work afterwards. */
class RecoveryToolsTest {
    private static final CreateOptions SEQUENTIAL = CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL);
    private static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final String WITH_HTTP = "admin.enableServer=true\nadmin.serverPort=0\n";

    @TempDir
    Path dir;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Deque<Runnable> cleanup = new ArrayDeque<>();
    private BatonServer server;
    private BatonClient client;

    @BeforeEach
    void startServer() throws IOException, InterruptedException {
        start("data", "");
        client.sync("/");
    }

    @AfterEach
    void stopAll() {
        cleanup.forEach(Runnable::run);
    }

    /** Starts a server, which the commands and {@link #client} use from now on. */
    private void start(String dataDir, String settings) throws IOException {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve(dataDir) + "\nclientPort=0\nadmin.enableServer=false\nforceSync=no\n"
                        + "preAllocSize=64\n" + settings.replace("DIR", dir.toString()));
        server = BatonServer.start(
                ConfigLoader.load(file, new Properties(), true).options());
        client = BatonClient.connect(server.connectString());
        cleanup.push(server::close);
        cleanup.push(client::close);
    }

    @Test
    @Tag("extended")
    void aHeapThatIsTooSmallForTheZnodesNamesTheRemedy() throws IOException, InterruptedException {
        for (int i = 0; i < 60; i++) {
            client.create("/" + i, new byte[1_000_000]);
        }
        run(0, "backup save --data-dir DIR/data DIR/backup.zip");
        // The names exhaust the heap of the client's event loop, which must fail the waiting command.
        for (int batch = 0; batch < 100; batch++) {
            Transaction creates = client.transaction();
            for (int i = 0; i < 4_000; i++) {
                creates = creates.create("/0/" + batch + "-" + i, null);
            }
            creates.commit();
        }
        String list = "ls /0 --connect " + server.connectString();
        for (String line : List.of("restore backup.zip --to restored", "backup verify backup.zip", list)) {
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            List<String> command = new ArrayList<>(
                    List.of(java, "-Xmx24m", "-cp", System.getProperty("java.class.path"), BatonMain.class.getName()));
            command.addAll(List.of(line.split(" ")));
            Process process = new ProcessBuilder(command)
                    .directory(dir.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(output).as(line).contains("BATON_JAVA_OPTS").doesNotContain("\tat ");
            assertThat(process.waitFor()).isEqualTo(ExitCode.FAILED);
        }
    }

    /** Runs a command line in which DIR is a placeholder for the test directory, and returns its standard output. */
    private String run(int exitCode, String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        Settings settings = new Settings(Map.of("BATON_CONNECT", server.connectString()), dir, Terminal.NONE);
        String[] words = Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", dir.toString()))
                .toArray(String[]::new);
        int code = BatonMain.run(settings, new PrintWriter(out, true), new PrintWriter(err, true), words);
        assertThat(code).as("%s: %s%s", line, out, err).isEqualTo(exitCode);
        return out.toString();
    }

    private HttpResponse<byte[]> post(String command, byte[] body) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + server.adminPort() + "/commands/" + command);
        HttpResponse<byte[]> answer = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(
                        HttpRequest.newBuilder(uri)
                                .header("Authorization", "digest operator:any")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofByteArray());
        assertThat(answer.statusCode()).as(command).isEqualTo(200);
        return answer;
    }

    private String now() {
        return "0x" + Long.toHexString(server.lastZxid());
    }

    private long nextToken() throws InterruptedException {
        return client.exists(client.create("/token-", null, SEQUENTIAL).path())
                .orElseThrow()
                .czxid();
    }

    /** Creates a queue to which items 0 to 6 were added, and that still contains items 2 to 4. */
    private void createQueue(String path, CreateMode mode) throws InterruptedException {
        client.create(path, null, CreateOptions.of(mode));
        for (int i = 0; i < 7; i++) {
            client.create(path + "/job-", null, SEQUENTIAL);
        }
        for (int done : List.of(0, 1, 5, 6)) {
            client.delete(path + "/job-000000000" + done);
        }
    }

    private String nextJob(String queue) throws InterruptedException {
        return client.create(queue + "/job-", null, SEQUENTIAL).path().substring(queue.length() + 1);
    }

    private void createChildren(String parent, int count) throws InterruptedException {
        Transaction all = client.transaction().create(parent, null);
        for (int i = 0; i < count; i++) {
            all = all.create(parent + "/n" + i, null);
        }
        all.commit();
    }

    // ---- restore and init ----

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noSessionSurvivesARestore(boolean overHttp) throws IOException, InterruptedException {
        start("old", WITH_HTTP);
        client.create("/locks", null);
        client.create("/locks/held", null, EPHEMERAL);
        if (overHttp) {
            byte[] snapshot = post("snapshot", new byte[0]).body();
            start("restored", WITH_HTTP);
            client.close();
            post("restore", snapshot);
            server.kill();
        } else {
            run(0, "restore DIR/old --to DIR/restored");
        }
        start("restored", "");

        assertThat(client.getChildren("/locks").names()).isEmpty();
        assertThat(server.sessionCount()).isEqualTo(1);
    }

    @Test
    void tokensGrowWhenANewServerRestoresASnapshotOverHttp() throws IOException, InterruptedException {
        run(0, "restore DIR/data --to DIR/old");
        start("old", WITH_HTTP);
        client.create("/saved", null);
        byte[] snapshot = post("snapshot", new byte[0]).body();
        long issuedAfterSnapshot = nextToken();
        start("new", WITH_HTTP);
        BatonClient connectedBefore = client;

        post("restore", snapshot);

        connectedBefore.close();
        client = BatonClient.connect(server.connectString());
        cleanup.push(client::close);
        assertThat(nextToken()).isGreaterThan(issuedAfterSnapshot);
        assertThat(client.exists("/saved")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"init", "restore DIR/data"})
    void tokensBeginAboveAGivenOne(String command) throws IOException, InterruptedException {
        long token = 0x7000_0000_0000_0005L;
        run(0, command + " --above-token " + token + " --to DIR/new");
        start("new", "");

        assertThat(nextToken()).isGreaterThan(token);

        run(ExitCode.USAGE, command + " --above-token " + Long.MAX_VALUE + " --to DIR/other");
        run(ExitCode.USAGE, command + " --above-token -1 --to DIR/other");
        assertThat(dir.resolve("other")).doesNotExist();
    }

    @Test
    void aRestoreWarnsAboutTheOldLog() {
        assertThat(run(0, "restore DIR/data --to DIR/restored")).contains("dataLogDir");
    }

    // ---- undo and import ----

    @ParameterizedTest
    @ValueSource(strings = {"PERSISTENT", "CONTAINER"})
    void aQueueAcceptsItemsAfterAnUndo(CreateMode mode) throws InterruptedException {
        createQueue("/jobs", mode);
        String moment = now();
        run(0, "deleteall /jobs");

        run(0, "undo /jobs --yes --from DIR/data --at " + moment);

        assertThat(client.getChildren("/jobs").names())
                .containsExactlyInAnyOrder("job-0000000002", "job-0000000003", "job-0000000004");
        assertThat(nextJob("/jobs")).isGreaterThan("job-0000000006");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/jobs", "/jobs/job-0000000004"})
    void anUndoAdvancesAParentThatAProducerHasRecreated(String path) throws InterruptedException {
        createQueue("/jobs", CreateMode.PERSISTENT);
        String moment = now();
        run(0, "deleteall /jobs");
        client.create("/jobs", null);

        run(0, "undo " + path + " --yes --from DIR/data --at " + moment);

        assertThat(nextJob("/jobs")).isGreaterThan("job-0000000006");
    }

    @Test
    void anIdGeneratorDoesNotRepeatItsNumbersAfterAnUndo() throws InterruptedException {
        client.create("/ids", null);
        String issued = nextJob("/ids");
        client.delete("/ids/" + issued);
        String moment = now();
        client.delete("/ids");

        run(0, "undo /ids --yes --from DIR/data --at " + moment);

        assertThat(nextJob("/ids")).isGreaterThan(issued);
    }

    @ParameterizedTest
    @ValueSource(strings = {"export /jobs", "at NOW export /jobs --from DIR/data -o ndjson"})
    void aQueueAcceptsItemsAfterAnImport(String export) throws InterruptedException, IOException {
        createQueue("/jobs", CreateMode.PERSISTENT);
        Files.writeString(dir.resolve("jobs"), run(0, export.replace("NOW", now())));

        run(0, "import DIR/jobs /copy");

        assertThat(client.getChildren("/copy").names()).hasSize(3);
        assertThat(nextJob("/copy")).isGreaterThan("job-0000000006");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "47ee8a3e1/export.ndjson",
                "47ee8a3e1/at-export.ndjson",
                "897a96352/export.ndjson",
                "897a96352/at-export.ndjson"
            })
    void anExportOfAReleasedBuildIsImportedAndWrittenAsBefore(String name) throws InterruptedException, IOException {
        start("secured", "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        Files.copy(RELEASED.resolve(name), dir.resolve("export"));
        String latest = Files.readString(
                RELEASED.resolve("897a96352").resolve(Path.of(name).getFileName()));

        run(0, "import DIR/export --auth digest:super:secret");

        assertThat(client.getData("/log").text()).isEqualTo("gr\u00fcn\n");
        assertThat(client.getData("/log/binary").data()).containsExactly(0, -1, -61, '\r', '\n');
        assertThat(SequenceCounter.of(client.exists("/log").orElseThrow())).isGreaterThanOrEqualTo(5);
        // Only this command shows containers and TTLs. An import may leave a counter higher than it was.
        String written = run(0, "at " + now() + " export /log --from DIR/secured -o ndjson");
        assertThat(written.replaceFirst("\"sequence\":\\d+", "\"sequence\":5")).isEqualToNormalizingNewlines(latest);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'path':'/new','format':2}\n{'complete':true}",
                "{'format':2}\nsomething else",
                "{'path':'/new'}\n{'complete':true,'format':2}"
            })
    void anExportInANewerFormatIsRefused(String export) throws InterruptedException, IOException {
        Path file = Files.writeString(dir.resolve("export"), export.replace('\'', '"'));

        run(ExitCode.FAILED, "import DIR/export");

        assertThat(err.toString()).contains(file + " has format 2", "up to 1", "version of Baton that wrote it");
        assertThat(client.exists("/new")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "true"})
    void anExportWithAnInvalidFormatIsReportedAsInvalid(String format) throws IOException {
        Files.writeString(dir.resolve("export"), "{\"complete\":true,\"format\":" + format + "}");

        run(ExitCode.FAILED, "import DIR/export");

        assertThat(err.toString()).contains("Line 1 of the export is invalid", "format");
    }

    /** Saves a backup, and then changes the format number in its manifest. */
    private Path saveBackupWithFormat(String format) throws IOException {
        Path backup = Files.createDirectory(dir.resolve("backups")).resolve("other.zip");
        run(0, "backup save --data-dir DIR/data DIR/backups/other.zip");
        try (FileSystem zip = FileSystems.newFileSystem(backup)) {
            Path manifest = zip.getPath("manifest");
            Files.writeString(
                    manifest,
                    "format=" + format + "\n" + Files.readString(manifest).replace("format=1\n", ""));
        }
        return backup;
    }

    @Test
    void aBackupInANewerFormatIsRefused() throws IOException {
        Path backup = saveBackupWithFormat("2");

        for (String command : List.of(
                "backup verify FILE",
                "backup list DIR/backups",
                "restore FILE --to DIR/restored",
                "at " + now() + " ls / --from FILE",
                "log show --from FILE",
                "undo /app --yes --from FILE --at " + now())) {
            run(ExitCode.FAILED, command.replace("FILE", "DIR/backups/other.zip"));
            assertThat(err.toString())
                    .as(command)
                    .contains(backup + " has format 2", "up to 1", "version of Baton that wrote it");
        }
        assertThat(dir.resolve("restored")).doesNotExist();
    }

    @Test
    void aNewerBackupIsRefusedForItsFormatWhateverElseItContains() throws IOException {
        Path backup = dir.resolve("newer.zip");
        try (FileSystem zip = FileSystems.newFileSystem(backup, Map.of("create", "true"))) {
            Files.writeString(Files.createDirectory(zip.getPath("version-3")).resolve("pages"), "new");
            Files.writeString(zip.getPath("manifest"), "format=2\n");
        }

        run(ExitCode.FAILED, "backup verify DIR/newer.zip");

        assertThat(err.toString()).contains(backup + " has format 2");
    }

    @Test
    void backupsContinueBesideANewerOneAndNeverDeleteIt() throws IOException {
        Path newer = saveBackupWithFormat("2");

        run(0, "backup save --data-dir DIR/data --keep 1 DIR/backups");

        assertThat(newer).exists();
        assertThat(err.toString()).contains(newer + " has format 2");
        assertThat(Backup.list(dir.resolve("backups"))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "x"})
    void aBackupWithAnInvalidFormatIsReportedAsInvalid(String format) throws IOException {
        Path backup = saveBackupWithFormat(format);

        run(ExitCode.FAILED, "backup verify DIR/backups/other.zip");

        assertThat(err.toString()).contains("Cannot parse the manifest of " + backup);
    }

    @Test
    void aBackupWithAForeignFileIsRefused() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(saveBackupWithFormat("1"))) {
            Files.writeString(Files.createDirectory(zip.getPath("other")).resolve("file"), "foreign");
        }

        run(ExitCode.FAILED, "backup verify DIR/backups/other.zip");

        assertThat(err.toString()).contains("not part of a backup: other/file");
    }

    @Test
    void changingAQuotaKeepsTheLimitsOfALaterVersion() throws InterruptedException {
        String limits = "/zookeeper/quota/app/zookeeper_limits";
        client.create("/app", null);
        run(0, "setquota -n 5 /app");
        client.setData(limits, (client.getData(limits).text() + ";watchLimit=7").getBytes(StandardCharsets.UTF_8));

        run(0, "setquota -N 9 /app");
        run(0, "delquota -n /app");

        assertThat(client.getData(limits).text())
                .isEqualTo("count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=9;watchLimit=7");
    }

    @Test
    void anImportWithoutCountersTakesThemFromTheNames() throws InterruptedException, IOException {
        Files.writeString(dir.resolve("jobs"), """
                {"path":"/jobs"}
                {"path":"/jobs/job-0900000000"}
                {"path":"/jobs/time-1798300800"}
                {"complete":true}
                """);
        long before = server.lastZxid();

        run(0, "import DIR/jobs");

        assertThat(nextJob("/jobs")).isBetween("job-0900000001", "job-0900000009");
        assertThat(server.lastZxid() - before).as("transactions").isLessThan(10);
    }

    @Test
    void aCounterThatCannotBeAdvancedFailsTheCommandAfterTheDataIsBack() throws InterruptedException {
        createQueue("/jobs", CreateMode.PERSISTENT);
        String moment = now();
        List<Acl> noDeletes = List.of(new Acl(Perms.ALL & ~Perms.DELETE, AclId.ANYONE));
        client.setAcl("/jobs", noDeletes);
        String protectedMoment = now();
        client.setAcl("/jobs", Acl.OPEN);
        run(0, "deleteall /jobs");

        run(ExitCode.FAILED, "undo /jobs --yes --from DIR/data --at " + protectedMoment);

        assertThat(err.toString()).contains("sequence counter of /jobs");
        assertThat(client.getChildren("/jobs").names()).hasSize(3);
        run(0, "undo /jobs --yes --from DIR/data --at " + moment);
        assertThat(nextJob("/jobs")).isGreaterThan("job-0000000006");
    }

    @Test
    void withoutTheAdminPermissionACounterAdvancesStepByStep() throws InterruptedException, IOException {
        Files.writeString(dir.resolve("jobs"), """
                {"path":"/jobs","acl":["world:anyone:cdrw"],"sequence":300}
                {"complete":true}
                """);
        run(ExitCode.FAILED, "import DIR/jobs --max-sequence-steps 100");
        assertThat(err.toString()).contains("sequence counter of /jobs", "--max-sequence-steps");

        run(0, "import DIR/jobs");

        assertThat(nextJob("/jobs")).isEqualTo("job-0000000300");
    }

    @Test
    void anItemIsRestoredWithoutJammingItsQueue() throws InterruptedException {
        createQueue("/jobs", CreateMode.PERSISTENT);
        String moment = now();
        client.delete("/jobs", DeleteOptions.DEFAULT.withChildren());

        run(0, "undo /jobs --no-children --yes --from DIR/data --at " + moment);
        run(0, "undo /jobs/job-0000000004 --no-children --yes --from DIR/data --at " + moment);

        assertThat(client.getChildren("/jobs").names()).containsExactly("job-0000000004");
        assertThat(nextJob("/jobs")).isGreaterThan("job-0000000004");
    }

    @Test
    void anUndoSaysWhatItCannotRestore() throws InterruptedException {
        createChildren("/app", 1);
        client.create("/app/leader", null, EPHEMERAL);
        String options = " --yes --from DIR/data --at " + now();
        run(0, "deleteall /app");

        run(ExitCode.NO_ZNODE, "undo /mistyped" + options);
        run(ExitCode.NO_ZNODE, "undo /app/n0" + options);
        assertThat(err.toString()).contains("Undo /app instead");
        run(0, "undo /app" + options);
        assertThat(err.toString()).contains("1 znodes differ but are left unchanged", "/app/leader");
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo /app --yes --from DIR/data --at MOMENT", "import DIR/export"})
    void aRunningProducerCannotTakeTheNameOfARestoredItem(String command) throws InterruptedException, IOException {
        Transaction all = client.transaction().create("/app", null).create("/app/jobs", null);
        for (int i = 0; i < 600; i++) {
            all = all.create("/app/jobs/job-", null, SEQUENTIAL);
        }
        all.commit();
        String moment = now();
        Files.writeString(dir.resolve("export"), run(0, "export /app"));
        run(0, "deleteall /app");

        run(0, command.replace("MOMENT", moment));

        long created = client.exists("/app/jobs").orElseThrow().czxid();
        try (History history = History.open(dir.resolve("data"), null)) {
            assertThat(SequenceCounter.of(history.at(created).find("/app/jobs").stat()))
                    .as("the counter when the queue first became visible")
                    .isGreaterThanOrEqualTo(600);
        }
        assertThat(client.countDescendants("/app/jobs")).isEqualTo(600);
    }

    @Test
    void aQueueWithoutGapsNeedsNoDeletePermission() throws InterruptedException, IOException {
        Files.writeString(dir.resolve("jobs"), """
                {"path":"/jobs","acl":["world:anyone:cr"],"sequence":2}
                {"path":"/jobs/job-0000000000"}
                {"path":"/jobs/job-0000000001"}
                {"complete":true}
                """);

        run(0, "import DIR/jobs");

        assertThat(nextJob("/jobs")).isEqualTo("job-0000000002");
    }

    @Test
    void anUndoThatExceedsAQuotaNamesTheRemedyAndItsRisk() throws InterruptedException, IOException {
        start("limited", "enforceQuota=true");
        createChildren("/app", 2);
        String undo = "undo /app --yes --from DIR/limited --at " + now();
        client.delete("/app/n0");
        client.create("/app/new", null);
        run(0, "setquota -N 3 /app");

        run(ExitCode.FAILED, undo);

        assertThat(err.toString()).contains("baton setquota", "also reverts");
        run(0, "setquota -N 4 /app");
        run(0, undo);
    }

    @Test
    void anAclThatLetsNobodyCreateChildrenNeedsTheSuperUser() throws InterruptedException, IOException {
        start("secured", "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        createChildren("/app", 2);
        client.setAcl("/app", List.of(new Acl(Perms.ALL & ~Perms.CREATE, AclId.ANYONE)));
        String undo = "undo /app --yes --from DIR/secured --at " + now();
        run(0, "deleteall /app");

        run(ExitCode.NO_RIGHT, undo);

        assertThat(err.toString()).contains("super user");
        run(0, undo + " --auth digest:super:secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete /big", "set /big small"})
    void anUndoRestoresTheLargestPossibleZnode(String mistake) throws InterruptedException {
        byte[] data = new byte[1_048_551];
        client.create("/big", null);
        client.setData("/big", data);
        String moment = now();
        run(0, mistake);

        run(0, "undo /big --yes --from DIR/data --at " + moment);

        assertThat(client.exists("/big").orElseThrow().dataLength()).isEqualTo(data.length);
    }

    @Test
    void anUndoNamesAZnodeThatAClientHasRecreatedAsAContainer() throws InterruptedException {
        createChildren("/app", 1);
        String undo = "undo /app --yes --at " + now();
        run(0, "backup save --data-dir DIR/data DIR/backup.zip");
        run(0, "deleteall /app");
        client.create("/app", null, CreateOptions.of(CreateMode.CONTAINER));

        run(ExitCode.FAILED, undo + " --from DIR/data");

        assertThat(err.toString()).contains("/app was recreated as a container");
        assertThat(client.exists("/app/n0")).isPresent();
        run(0, undo + " --from DIR/backup.zip");
        assertThat(err.toString()).contains("types are unknown", "/app");
        run(0, "deleteall /app");
        run(0, undo + " --from DIR/data");
        run(0, undo + " --from DIR/data");
        assertThat(err.toString()).doesNotContain("recreated");
    }

    // ---- log show ----

    @Test
    void aMassDeletionIsOneLineWithTheCommandThatUndoesIt() throws InterruptedException {
        client.create("/app", null);
        createChildren("/app/orders", 600);
        client.create("/app/other", null);
        run(0, "deleteall /app/orders");
        client.setData("/app/other", new byte[] {1});

        List<String> lines = run(0, "log show --from DIR/data").lines().toList();

        List<String> deletions =
                lines.stream().filter(line -> line.contains(" delete ")).toList();
        assertThat(deletions).singleElement().asString().contains("601 changes");
        run(0, deletions.get(0).replaceFirst(".*baton undo", "undo") + " --yes");
        assertThat(client.countDescendants("/app/orders")).isEqualTo(600);
        assertThat(client.getData("/app/other").data()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--expand", "-o ndjson"})
    void logShowSaysHowManyChangesItLeavesOut(String options) throws InterruptedException {
        createChildren("/many", 600);
        createChildren("/more", 599);

        assertThat(run(0, "log show --from DIR/data " + options).lines()).hasSizeBetween(1000, 1001);

        assertThat(err.toString()).contains("201 earlier changes are not shown", "--max");
    }

    @ParameterizedTest
    @ValueSource(strings = {"show /app/", "blame app", "diff 0x1..0x1 /app/"})
    void anInvalidPathIsNotMistakenForOneWithoutChanges(String command) {
        run(ExitCode.USAGE, "log " + command + " --from DIR/data");

        assertThat(err.toString()).contains("not a valid znode path");
    }

    // ---- backup ----

    @Test
    void aBackupSkipsDamagedSnapshots() throws IOException, InterruptedException {
        start("http", WITH_HTTP);
        client.create("/saved", null);
        post("snapshot", new byte[0]);
        client.create("/later", null);
        Path backups = Files.createDirectory(dir.resolve("backups"));
        String save = "backup save --data-dir DIR/http --keep 1 DIR/backups";
        run(0, save);
        List<StoredHistory.Snapshot> snapshots = StoredHistory.in(
                        dir.resolve("http"), dir.resolve("http"), FileOpener.REAL)
                .snapshots();

        flipBit(snapshots.get(1).file());
        run(0, save);
        run(0, "backup verify " + Backup.list(backups).get(0).file());

        flipBit(snapshots.get(0).file());
        run(ExitCode.FAILED, save);
        assertThat(err.toString()).contains("is damaged");
        run(0, "backup verify " + Backup.list(backups).get(0).file());
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void backupsOfAnEmptiedServerDoNotDisplaceOneWithData() throws IOException, InterruptedException {
        createQueue("/jobs", CreateMode.PERSISTENT);
        Path backups = Files.createDirectory(dir.resolve("backups"));
        run(0, "backup save --data-dir DIR/data DIR/backups");
        Backup good = Backup.list(backups).get(0);
        start("emptied", "");
        client.sync("/");

        run(0, "backup save --data-dir DIR/emptied --keep 1 DIR/backups");
        run(0, "backup save --data-dir DIR/emptied --keep 1 DIR/backups");

        assertThat(Backup.list(backups)).contains(good).hasSize(2);
    }

    @Test
    @Tag("extended")
    void aDisconnectedObserverDeletesNoBackups() throws IOException, InterruptedException {
        Path backups = Files.createDirectory(dir.resolve("backups"));
        Files.writeString(Files.createDirectory(dir.resolve("member")).resolve("myid"), "1");
        Thread follow = new Thread(() -> BatonMain.run(
                new Settings(Map.of("BATON_CONNECT", server.connectString()), dir, Terminal.NONE),
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                "backup",
                "follow",
                "--every=1s",
                "--keep=1",
                "--data-dir=" + dir.resolve("observer"),
                backups.toString()));
        String warning = "not connected to a leader";
        try (PortReservation quorum = PortReservation.open();
                PortReservation election = PortReservation.open()) {
            start("member", "standaloneEnabled=false\nserver.1=127.0.0.1:" + quorum.port() + ":" + election.port());
            client.create("/saved", null);
            client.close();
            follow.start();
            await().atMost(Duration.ofMinutes(1)).until(out::toString, text -> text.contains(".zip"));

            server.close();

            await().atMost(Duration.ofMinutes(1))
                    .until(err::toString, text -> text.indexOf(warning) < text.lastIndexOf(warning));
        } finally {
            follow.interrupt();
            follow.join();
        }
        assertThat(err.toString().substring(err.toString().indexOf(warning)))
                .doesNotContain("Deleted")
                .contains("new --data-dir");
        assertThat(Backup.list(backups)).hasSize(2);
    }

    // ---- lost directories ----

    @Test
    void aServerRefusesToStartWithoutTheLogThatItNeeds() throws IOException, InterruptedException {
        start("split", "dataLogDir=DIR/log");
        client.create("/acknowledged", null);
        client.close();
        server.kill();

        assertThatThrownBy(() -> start("split", "dataLogDir=DIR/empty")).hasMessageContaining(dir + "/log");
        assertThatThrownBy(() -> start("split", "")).hasMessageContaining(dir + "/log");
        assertThatThrownBy(() -> start("empty2", "dataLogDir=DIR/log")).hasMessageContaining("no snapshot");

        start("split", "dataLogDir=DIR/log");
        assertThat(client.exists("/acknowledged")).isPresent();
    }

    @Test
    void aServerRefusesAnOutdatedLogDirectory() throws IOException, InterruptedException {
        start("split", "dataLogDir=DIR/log");
        client.create("/earlier", null);
        client.close();
        server.close();
        start("split", "dataLogDir=DIR/unmounted");
        client.create("/acknowledged", null);
        client.close();
        server.kill();

        assertThatThrownBy(() -> start("split", "dataLogDir=DIR/log")).hasMessageContaining(dir + "/unmounted");
    }

    @Test
    void aServerRefusesTheLogOfAnotherRestore() throws IOException, InterruptedException {
        run(0, "restore DIR/data --to DIR/first");
        client.create("/later", null);
        run(0, "restore DIR/data --to DIR/second --above-token " + (1L << 61));
        start("second", "dataLogDir=DIR/log");
        client.create("/lock", null, EPHEMERAL);
        client.close();
        server.close();

        assertThatThrownBy(() -> start("first", "dataLogDir=DIR/log")).hasMessageContaining("does not match");
        start("first", "dataLogDir=DIR/empty");
    }

    @Test
    void afterACleanShutdownTheLogIsNotNeeded() throws IOException, InterruptedException {
        start("split", "dataLogDir=DIR/log");
        client.create("/acknowledged", null);
        client.close();
        server.close();

        start("split", "dataLogDir=DIR/empty");

        assertThat(client.exists("/acknowledged")).isPresent();
    }

    @Test
    void aRestoreWithoutTheLogUsesTheNewestSnapshot() throws IOException, InterruptedException {
        start("split", WITH_HTTP + "dataLogDir=DIR/log");
        client.create("/saved", null);
        post("snapshot", new byte[0]);

        run(0, "restore DIR/split --from-logs DIR/split --to DIR/restored");
        run(0, "backup save --data-dir DIR/split --data-log-dir DIR/split DIR/backup.zip");

        assertThat(run(0, "backup verify DIR/backup.zip")).contains("5 znodes");
        start("restored", "");
        assertThat(client.exists("/saved")).isPresent();
    }

    @Test
    void aBackupOfARestoredServerDoesNotOverlookItsLog() throws IOException, InterruptedException {
        run(0, "restore DIR/data --to DIR/restored");
        start("restored", "dataLogDir=DIR/log");
        client.create("/later", null);

        run(ExitCode.FAILED, "backup save --data-dir DIR/restored DIR/backup.zip");

        assertThat(err.toString()).contains("dataLogDir");
    }
}

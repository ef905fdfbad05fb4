package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    /** Runs a line in which DIR stands for the directory of the test. Returns the standard output. */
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
        assertThat(err.toString()).contains("Exported 604 znodes, and left out 1 ephemeral");
        Files.writeString(dir.resolve("e"), export);

        assertThat(run(0, "import DIR/e /new/e --dry-run")).contains("Would create 604 znodes");
        assertThat(client.exists("/new")).isEmpty();
        assertThat(run(0, "import DIR/e /new/e -o ndjson")).isEqualTo("{\"change\":0,\"create\":604,\"keep\":0}\n");
        assertThat(client.getData("/new/e/binary").data()).isEqualTo(binary);
        assertThat(client.getData("/new/e/empty").data()).isEmpty();
        assertThat(client.getData("/new/e/many").data()).isNull();
        assertThat(run(0, "export /new/e" + auth).replace("\"/new/e", "\"/e")).isEqualTo(export);
        assertThat(run(0, "getAcl /new/e/binary" + auth)).isEqualTo(run(0, "getAcl /e/binary" + auth));

        client.delete("/new/e/empty");
        client.setData("/new/e/many/n99", null);
        run(ExitCode.FAILED, "import DIR/e /new/e" + auth);
        assertThat(err.toString()).contains("Refused: /new/e/many/n99 exists with other data");
        assertThat(client.exists("/new/e/empty")).isEmpty();
        assertThat(run(0, "import DIR/e /new/e --existing keep" + auth))
                .contains("Created 1 znodes, changed 0 and kept 603");
        assertThat(run(0, "import DIR/e /new/e --existing overwrite" + auth)).contains("Created 0 znodes, changed 1 ");
        assertThat(client.getData("/new/e/many/n99").data()).hasSize(10);

        Files.writeString(dir.resolve("e"), export.substring(0, export.indexOf("{\"complete")));
        run(ExitCode.FAILED, "import DIR/e /cut");
        assertThat(err.toString()).contains("Line 605", "not complete");
        assertThat(client.exists("/cut")).isEmpty();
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
        assertThat(err.toString()).contains("1 names end in a sequence number");
        client.sync("/");
        assertThat(run(0, "at " + now() + " export /l --from DIR/data -o ndjson"))
                .isEqualTo(export.replace("\"/k", "\"/l"));
    }

    @Test
    void longWorkShowsItsProgressOnlyOnATerminal() throws InterruptedException {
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
                                        ? ""
                                        : "(?s).*" + (names + ",").replace(",", ": \\d+ %.*") + Pattern.quote(ERASE));
            });
            assertThat(client.countDescendants("/p")).isEqualTo(300);
            run(0, "deleteall /p");
        }
    }

    @Test
    void aDryRunOfUndoSummarisesEachSubtree() throws InterruptedException {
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
            waiting = CompletableFuture.supplyAsync(() -> run(0, "lock /lock -- true"));
            awaitNote("Waiting for /lock: process " + ProcessHandle.current().pid() + " on ");
            assertThat(held.isHeld()).isTrue();
        }
        assertThat(waiting.join()).isEmpty();
        assertThat(err.toString()).hasLineCount(1).contains("session 0x" + Long.toHexString(client.sessionId()));
    }

    @Test
    void aNewMemberCanStartAfterTheCommandThatAddsIt() throws IOException, InterruptedException {
        int[] ports = new int[6];
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < ports.length; i++) {
            sockets.add(new ServerSocket(0));
            ports[i] = sockets.get(i).getLocalPort();
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        String first = "server.1=127.0.0.1:%d:%d;%d".formatted(ports[0], ports[1], ports[2]);
        String second = "server.2=127.0.0.1:%d:%d;%d".formatted(ports[3], ports[4], ports[5]);
        String options =
                " --auth digest:super:secret --timeout 60 --admin http://127.0.0.1:1 --connect 127.0.0.1:" + ports[2];
        try (BatonServer one = member(1, first)) {
            assertThat(one.clientPort()).isEqualTo(ports[2]);
            CompletableFuture<String> adding;
            // The port of the new member accepts connections, and gives no answer.
            try (ServerSocket silent = new ServerSocket(ports[5])) {
                assertThat(silent.isBound()).isTrue();
                adding = CompletableFuture.supplyAsync(() -> run(0, "member add --wait " + second + options));
                awaitNote("Waiting up to 60 s: the new member does not serve");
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
}

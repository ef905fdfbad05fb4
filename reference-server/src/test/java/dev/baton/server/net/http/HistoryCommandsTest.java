package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that read the files of the server. */
@Timeout(120)
class HistoryCommandsTest {
    private static final String OPERATOR = "Authorization: digest user:password";
    private static final String STRANGER = "Authorization: digest a:b";

    /** The digest of {@code user:password}. */
    private static final AclId USER = new AclId("digest", "user:tpUq/4Pn5A64fVZyQ0gOJ8ZWqkY=");

    @TempDir
    private Path dir;

    private Path backups;
    private BatonServer server;
    private RawClient client;
    private int port;

    @BeforeEach
    void start() throws IOException {
        backups = Files.createDirectory(dir.resolve("backups"));
        startServer(/* protectRoot= */ false);
    }

    private void restartWithProtectRoot() throws IOException {
        stop();
        startServer(/* protectRoot= */ true);
    }

    private void startServer(boolean protectRoot) throws IOException {
        server = BatonServer.start(TestServers.options(dir.resolve("data"))
                .with(OptionTable.PROTECT_ROOT, protectRoot)
                .with(OptionTable.SNAP_COUNT, 20)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(AdminOptions.BACKUP_DIR, backups.toString()));
        port = server.adminPort();
        client = RawClient.session(server.clientPort());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    /** Sends a write and returns the zxid of its transaction. */
    private String call(OpRequest request) throws IOException {
        RawClient.Reply reply = client.call(request);
        assertThat(reply.header().err()).as(request.toString()).isZero();
        return "0x" + Long.toHexString(reply.header().zxid());
    }

    private String create(String path, String data) throws IOException {
        return call(new Create.Request(path, bytes(data), Acl.OPEN, 0));
    }

    private String set(String path, String data) throws IOException {
        return call(new SetData.Request(path, bytes(data), -1));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private JsonNode history(String path, String... headers) throws IOException {
        HttpCalls.Reply reply = HttpCalls.get(port, "/commands/history?path=" + path, headers);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return reply.json();
    }

    private static List<String> texts(JsonNode changes) {
        return changes.findValuesAsText("operation");
    }

    @Test
    void theHistoryHasEachChangeAndTheStateBefore() throws IOException {
        String created = create("/a", "1");
        call(new SetAcl.Request("/a", List.of(new Acl(31, USER), new Acl(31, AclId.ANYONE)), -1));
        set("/a", "2");
        call(new Delete.Request("/a", -1));
        JsonNode history = history("/a");
        assertThat(texts(history.get("changes"))).containsExactly("create", "setAcl", "setData", "delete");
        assertThat(history.get("before").isNull()).isTrue();
        JsonNode first = history.get("changes").get(0);
        assertThat(first.get("zxid").asText()).isEqualTo(created);
        assertThat(first.get("data").binaryValue()).asString().isEqualTo("1");
        assertThat(first.get("session_id").asText()).startsWith("0x");
        assertThat(texts(history("/never").get("changes"))).isEmpty();
        assertThat(HttpCalls.get(port, "/commands/history").status()).isEqualTo(400);
    }

    /** Searching large logs requires credentials; otherwise anyone who can connect could keep the disk busy. */
    @Test
    void aSearchOfLongFilesNeedsCredentials() throws IOException {
        create("/a", "1");
        extendWithZeros("snapshot.unfinished", 600 << 20);
        HttpCalls.Reply refused = HttpCalls.get(port, "/commands/history?path=/a");
        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.json().get("error").asText()).contains("more than 64 MiB", "sign in");
        assertThat(texts(history("/a", STRANGER).get("changes"))).containsExactly("create");
        String elsewhere = "X-Forwarded-For: 10.1.2.3";
        assertThat(HttpCalls.get(port, "/commands/history?path=/a", STRANGER, elsewhere)
                        .status())
                .isEqualTo(401);
        call(new SetAcl.Request("/", List.of(new Acl(31, AclId.ANYONE), new Acl(1, USER)), -1));
        restartWithProtectRoot();
        assertThat(texts(history("/a", OPERATOR, elsewhere).get("changes"))).isNotNull();
    }

    /** Apache ZooKeeper and a crash also leave zeros in a finished log file. */
    @Test
    void preallocatedZerosDoNotCountAsHistory() throws IOException {
        create("/a", "1");
        extendWithZeros("log.1", 65 << 20);
        assertThat(texts(history("/a").get("changes"))).containsExactly("create");
    }

    @Test
    @Tag("extended")
    void zerosThatClientsHaveWrittenCountAsHistory() throws IOException {
        create("/a", "1");
        create("/load", "");
        for (int i = 0; i < 70; i++) {
            call(new SetData.Request("/load", new byte[1_000_000], -1));
        }
        assertThat(HttpCalls.get(port, "/commands/history?path=/a").status()).isEqualTo(401);
        assertThat(texts(history("/a", STRANGER).get("changes"))).containsExactly("create");
    }

    private void extendWithZeros(String name, int length) throws IOException {
        try (RandomAccessFile sparse =
                new RandomAccessFile(dir.resolve("data/version-2").resolve(name).toFile(), "rw")) {
            sparse.setLength(length);
        }
    }

    @Test
    void aLongHistoryKeepsTheNewestChangesAndTheStateBeforeThem() throws IOException {
        create("/a", "new");
        for (int i = 1; i <= 150; i++) {
            set("/a", Integer.toString(i));
        }
        JsonNode history = history("/a");
        assertThat(history.get("changes")).hasSize(100);
        assertThat(history.get("older_changes").asInt()).isPositive();
        assertThat(history.get("before").get("data").binaryValue()).asString().isEqualTo("50");
    }

    /** After a purge, the state that precedes the remaining log must be read from the oldest snapshot. */
    @Test
    void theStateBeforeTheLogComesFromASnapshot() throws IOException {
        List<Acl> acl = List.of(new Acl(31, USER), new Acl(31, AclId.ANYONE));
        call(new Create.Request("/a", bytes("old"), acl, 0));
        create("/a/child", "");
        create("/b", "");
        while (snapshots().size() < 2) {
            set("/b", "x".repeat(10_000));
        }
        Files.delete(snapshots().get(0));
        call(new SetAcl.Request("/a", Acl.OPEN, -1));
        set("/a", "new");
        JsonNode history = history("/a");
        assertThat(texts(history.get("changes"))).containsExactly("setAcl", "setData");
        assertThat(history.get("before").get("data").binaryValue()).asString().isEqualTo("old");
        assertThat(texts(history("/never").get("changes"))).isEmpty();
    }

    /** Returns the complete snapshots, the oldest one first. */
    private List<Path> snapshots() throws IOException {
        Path data = dir.resolve("data");
        return StoredHistory.in(data, data, FileOpener.REAL).snapshots().stream()
                .map(StoredHistory.Snapshot::file)
                .toList();
    }

    /** Lets only {@link #USER} read. Everyone may make changes, so that the test's client needs no login. */
    private static List<Acl> unreadable() {
        return List.of(new Acl(31, USER), new Acl(30, AclId.ANYONE));
    }

    private int statusOf(String path, String... headers) throws IOException {
        return HttpCalls.get(port, "/commands/history?path=" + path, headers).status();
    }

    @Test
    void onlyANamedAdministratorBypassesAnAcl() throws IOException {
        List<Acl> foreign = List.of(new Acl(31, new AclId("ip", "10.1.2.3")));
        call(new Create.Request("/a", bytes("secret"), foreign, 0));
        call(new Create.Request("/deleted", bytes("secret"), foreign, 0));
        call(new Delete.Request("/deleted", -1));
        for (String path : List.of("/a", "/deleted")) {
            assertThat(statusOf(path)).as(path).isEqualTo(403);
            assertThat(statusOf(path, OPERATOR)).as(path).isEqualTo(403);
        }

        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(31, AclId.ANYONE)), -1));
        restartWithProtectRoot();
        assertThat(texts(history("/a", OPERATOR).get("changes"))).containsExactly("create");
        assertThat(texts(history("/deleted", OPERATOR).get("changes"))).containsExactly("create", "delete");
        assertThat(statusOf("/a", STRANGER)).isEqualTo(403);
    }

    @Test
    void aDeletedZnodeIsShownToThoseWhomItsLastAclAllowed() throws IOException {
        create("/open", "1");
        call(new Delete.Request("/open", -1));
        create("/closed", "1");
        call(new SetAcl.Request("/closed", unreadable(), -1));
        call(new Delete.Request("/closed", -1));

        assertThat(texts(history("/open").get("changes"))).containsExactly("create", "delete");
        assertThat(texts(history("/open", "X-Forwarded-For: 10.1.2.3").get("changes")))
                .containsExactly("create", "delete");
        assertThat(statusOf("/closed")).isEqualTo(403);
        assertThat(texts(history("/closed", OPERATOR).get("changes"))).containsExactly("create", "setAcl", "delete");
    }

    @Test
    void dataFromUnderAnEarlierAclStaysHidden() throws IOException {
        call(new Create.Request("/opened", bytes("secret"), unreadable(), 0));
        set("/opened", "public");
        call(new SetAcl.Request("/opened", Acl.OPEN, -1));
        JsonNode opened = history("/opened");
        assertThat(texts(opened.get("changes"))).isEmpty();
        assertThat(opened.get("before").get("data").binaryValue()).asString().isEqualTo("public");
        assertThat(opened.get("older_changes").asInt()).isEqualTo(3);

        call(new Create.Request("/recreated", bytes("secret"), unreadable(), 0));
        call(new Delete.Request("/recreated", -1));
        create("/recreated", "public");
        JsonNode recreated = history("/recreated");
        assertThat(recreated.get("before").isNull()).isTrue();
        assertThat(texts(recreated.get("changes"))).containsExactly("create");
        assertThat(recreated.at("/changes/0/data").binaryValue()).asString().isEqualTo("public");
    }

    /**
     * Session IDs are hidden from an operator without full permissions, because an ID can reveal the session's
     * password.
     */
    @Test
    void anOperatorWithoutAllRightsSeesNoSessions() throws IOException {
        create("/a", "1");
        set("/a", "2");
        assertThat(history("/a").findValue("session_id").asText()).startsWith("0x");
        assertThat(history("/a", "X-Forwarded-For: 10.1.2.3").findValue("session_id"))
                .isNull();
        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(1, AclId.ANYONE)), -1));
        assertThat(texts(history("/a").get("changes"))).containsExactly("create", "setData");
        assertThat(history("/a").findValue("session_id")).isNull();
        assertThat(history("/a", OPERATOR).findValue("session_id").asText()).startsWith("0x");
    }

    /**
     * A member can apply a transaction before writing it to its own disk. A history that is read from disk at that
     * moment must not leak data.
     */
    @Test
    void aLogBehindTheTreeRevealsNothing() throws IOException {
        call(new Create.Request("/a", bytes("secret"), List.of(new Acl(31, USER), new Acl(30, AclId.ANYONE)), 0));
        Path log = dir.resolve("data/version-2/log.1");
        byte[] behind = Files.readAllBytes(log);
        set("/a", "public");
        call(new SetAcl.Request("/a", Acl.OPEN, -1));
        Files.move(log, dir.resolve("log"));
        Files.write(log, behind);
        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(1, AclId.ANYONE)), -1));
        assertThat(HttpCalls.get(port, "/commands/history?path=/a").status()).isEqualTo(503);
    }

    @Test
    void listsTheBackupsAndWhetherTheyAreVerified() throws IOException {
        assertThat(HttpCalls.get(port, "/commands/backups").json().get("backups"))
                .isEmpty();
        create("/a", "1");
        Path data = dir.resolve("data");
        Backup saved = Backup.save(data, data, backups, Instant.parse("2026-12-20T12:30:00Z"), ProgressListener.NONE);
        JsonNode listed =
                HttpCalls.get(port, "/commands/backups").json().get("backups").get(0);
        assertThat(listed.get("file").asText()).isEqualTo("baton-20261220-123000.zip");
        assertThat(listed.get("bytes").asLong()).isEqualTo(Files.size(saved.file()));
        assertThat(listed.get("verified").isNull()).isTrue();
        Backup.verify(saved.file(), ProgressListener.NONE);
        Backup.markVerified(saved.file());
        assertThat(HttpCalls.get(port, "/commands/backups")
                        .json()
                        .get("backups")
                        .get(0)
                        .get("verified")
                        .asLong())
                .isPositive();
    }

    @Test
    void aWrongPasswordIsNotVerified() throws IOException {
        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(31, AclId.ANYONE)), -1));
        assertThat(HttpCalls.get(port, "/commands/identity", OPERATOR).json().get("verified"))
                .hasToString("true");
        assertThat(HttpCalls.get(port, "/commands/identity", OPERATOR + "x")
                        .json()
                        .get("verified"))
                .hasToString("false");
    }

    @Test
    void anImageOnAnotherSiteCannotTakeASnapshot() throws IOException {
        String snapshot = "/commands/snapshot?streaming=false";
        assertThat(HttpCalls.get(port, snapshot, OPERATOR, "Sec-Fetch-Site: cross-site")
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, snapshot, OPERATOR, "Sec-Fetch-Site: same-site")
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, snapshot, OPERATOR, "Sec-Fetch-Site: none")
                        .status())
                .isEqualTo(200);
    }
}

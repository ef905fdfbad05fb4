package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.backup.Backup;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that read the files of the server, and those that change znodes for an operator. */
@Timeout(120)
class HistoryCommandsTest {
    private static final String OPERATOR = "Authorization: digest user:password";
    private static final String STRANGER = "Authorization: digest a:b";
    private static final int EPHEMERAL = 1;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int TTL_MODE = 5;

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
        server = BatonServer.start(TestServers.options(dir.resolve("data"))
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

    private String data(String path) throws IOException {
        RawClient.Reply reply = client.call(new GetData.Request(path, false));
        assertThat(reply.header().err()).isZero();
        return new String(GetData.Response.read(reply.body()).data(), StandardCharsets.UTF_8);
    }

    private JsonNode history(String path, String... headers) throws IOException {
        HttpCalls.Reply reply = HttpCalls.get(port, "/commands/history?path=" + path, headers);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return reply.json();
    }

    private HttpCalls.Reply undo(String parameters, String operator) throws IOException {
        return HttpCalls.post(port, "/commands/undo?" + parameters, operator);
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
        try (RandomAccessFile sparse = new RandomAccessFile(
                dir.resolve("data/version-2/snapshot.unfinished").toFile(), "rw")) {
            sparse.setLength(65 << 20);
        }
        HttpCalls.Reply refused = HttpCalls.get(port, "/commands/history?path=/a");
        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.json().get("error").asText()).contains("files total 65 MiB", "sign in");
        assertThat(texts(history("/a", STRANGER).get("changes"))).containsExactly("create");
        String elsewhere = "X-Forwarded-For: 10.1.2.3";
        assertThat(HttpCalls.get(port, "/commands/history?path=/a", STRANGER, elsewhere)
                        .status())
                .isEqualTo(401);
        call(new SetAcl.Request("/", List.of(new Acl(31, AclId.ANYONE), new Acl(1, USER)), -1));
        assertThat(texts(history("/a", OPERATOR, elsewhere).get("changes"))).isNotNull();
    }

    @Test
    void aLongHistoryKeepsTheNewestChangesAndTheStateBeforeThem() throws IOException {
        create("/a", "new");
        String zxid = "";
        for (int i = 1; i <= 150; i++) {
            zxid = set("/a", Integer.toString(i));
        }
        JsonNode history = history("/a");
        assertThat(history.get("changes")).hasSize(100);
        assertThat(history.get("older_changes").asInt()).isPositive();
        assertThat(history.get("before").get("data").binaryValue()).asString().isEqualTo("50");
        assertThat(undo("path=/a&zxid=0x1", STRANGER).status()).isEqualTo(400);
        assertThat(undo("path=/a&zxid=" + history.get("before_zxid").asText(), STRANGER)
                        .json()
                        .get("changed")
                        .asBoolean())
                .isTrue();
        assertThat(data("/a")).isEqualTo("50");
        undo("path=/a&zxid=" + zxid, STRANGER);
        assertThat(data("/a")).isEqualTo("150");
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
        HttpCalls.Reply done = undo("path=/a&zxid=" + history.get("before_zxid").asText(), STRANGER);
        assertThat(done.status()).as(done.body()).isEqualTo(200);
        assertThat(data("/a")).isEqualTo("old");
        assertThat(HttpCalls.get(port, "/commands/znode?path=/a").json().findValuesAsText("scheme"))
                .containsExactlyInAnyOrder("digest", "world");
    }

    /** Returns the complete snapshots, the oldest one first. */
    private List<Path> snapshots() throws IOException {
        Path data = dir.resolve("data");
        return StoredHistory.in(data, data).snapshots().stream()
                .map(StoredHistory.Snapshot::file)
                .toList();
    }

    @Test
    void anOperatorWithoutAllRightsSeesNothingFromBeforeTheAcl() throws IOException {
        create("/a", "secret");
        call(new SetAcl.Request("/a", List.of(new Acl(1, AclId.ANYONE)), -1));
        create("/b", "deleted");
        call(new Delete.Request("/b", -1));
        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(17, AclId.ANYONE)), -1));
        JsonNode seen = history("/a");
        assertThat(texts(seen.get("changes"))).isEmpty();
        assertThat(seen.get("before").get("data").binaryValue()).asString().isEqualTo("secret");
        assertThat(seen.get("older_changes").asInt()).isEqualTo(2);
        assertThat(HttpCalls.get(port, "/commands/history?path=/b").status()).isEqualTo(403);
        assertThat(texts(history("/a", OPERATOR).get("changes"))).containsExactly("create", "setAcl");
        assertThat(texts(history("/b", OPERATOR).get("changes"))).containsExactly("create", "delete");
    }

    @Test
    void undoRestoresDataRightsAndDeletedZnodes() throws IOException {
        String first = create("/a", "1");
        String second = set("/a", "2");
        call(new SetAcl.Request("/a", List.of(new Acl(31, USER), new Acl(31, AclId.ANYONE)), -1));
        assertThat(HttpCalls.get(port, "/commands/undo?path=/a&zxid=" + first, STRANGER)
                        .status())
                .isEqualTo(405);
        assertThat(HttpCalls.post(port, "/commands/undo?path=/a&zxid=" + first, "X-Forwarded-For: 10.1.2.3")
                        .status())
                .isEqualTo(401);
        assertThat(undo("path=/a&zxid=" + first + "&modified_zxid=" + first, STRANGER)
                        .status())
                .isEqualTo(409);
        assertThat(data("/a")).isEqualTo("2");
        HttpCalls.Reply done = undo("path=/a&zxid=" + first + "&modified_zxid=" + second, STRANGER);
        assertThat(done.json().get("changed").asBoolean()).as(done.body()).isTrue();
        assertThat(data("/a")).isEqualTo("1");
        assertThat(undo("path=/a&zxid=" + first, STRANGER).json().get("changed").asBoolean())
                .isFalse();

        String ttl = call(new CreateTtl.Request("/ttl", bytes("t"), Acl.OPEN, TTL_MODE, 1_000_000));
        call(new Delete.Request("/ttl", -1));
        assertThat(undo("path=/ttl&zxid=" + ttl + "&modified_zxid=0x0", STRANGER)
                        .status())
                .isEqualTo(200);
        assertThat(data("/ttl")).isEqualTo("t");
    }

    @Test
    void theAclsApplyToUndo() throws IOException {
        String first = create("/a", "1");
        set("/a", "2");
        call(new SetAcl.Request("/a", List.of(new Acl(31, USER), new Acl(1, AclId.ANYONE)), -1));
        assertThat(undo("path=/a&zxid=" + first, STRANGER).status()).isEqualTo(403);
        assertThat(undo("path=/a&zxid=" + first, OPERATOR).status()).isEqualTo(200);
        assertThat(data("/a")).isEqualTo("1");
    }

    /** The operator may write the data of the znode, but not its ACL. */
    @Test
    void undoRestoresNoDataIfItMayNotRestoreTheAcl() throws IOException {
        String first = create("/a", "1");
        set("/a", "2");
        call(new SetAcl.Request("/a", List.of(new Acl(31, USER), new Acl(3, AclId.ANYONE)), -1));
        assertThat(undo("path=/a&zxid=" + first, STRANGER).status()).isEqualTo(403);
        assertThat(data("/a")).isEqualTo("2");
        assertThat(undo("path=/a&zxid=" + first, OPERATOR).status()).isEqualTo(200);
        assertThat(data("/a")).isEqualTo("1");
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
        assertThat(history("/a").findValue("changes").findValuesAsText("data")).hasSize(1);
        assertThat(history("/a").findValue("session_id")).isNull();
        assertThat(history("/a", OPERATOR).findValue("session_id").asText()).startsWith("0x");
    }

    /**
     * A member can apply a transaction before writing it to its own disk. A history that is read from disk at that
     * moment must neither leak data nor cause a wrong undo.
     */
    @Test
    void aLogBehindTheTreeRevealsNothingAndCausesNoWrongUndo() throws IOException {
        call(new Create.Request("/a", bytes("secret"), List.of(new Acl(31, USER), new Acl(30, AclId.ANYONE)), 0));
        Path log = dir.resolve("data/version-2/log.1");
        byte[] behind = Files.readAllBytes(log);
        set("/a", "public");
        String last = call(new SetAcl.Request("/a", Acl.OPEN, -1));
        Files.move(log, dir.resolve("log"));
        Files.write(log, behind);
        assertThat(undo("path=/a&zxid=" + last, STRANGER).status()).isEqualTo(503);
        assertThat(data("/a")).isEqualTo("public");
        call(new SetAcl.Request("/", List.of(new Acl(31, USER), new Acl(1, AclId.ANYONE)), -1));
        assertThat(HttpCalls.get(port, "/commands/history?path=/a").status()).isEqualTo(503);
    }

    private HttpCalls.Reply write(String parameters, String operator, String data) throws IOException {
        return HttpCalls.send(
                port,
                "POST /commands/write_znode?" + parameters + " HTTP/1.1\r\nHost: localhost\r\n" + operator
                        + "\r\nContent-Length: " + bytes(data).length + "\r\n\r\n" + data);
    }

    @Test
    void editsOnlyTheZnodeThatTheOperatorHasSeen() throws IOException {
        String seen = "path=/a&modified_zxid=" + create("/a", "1");
        call(new Delete.Request("/a", -1));
        String current = "path=/a&modified_zxid=" + create("/a", "2");
        assertThat(write(seen, STRANGER, "3").status()).isEqualTo(409);
        assertThat(write("path=/a&modified_zxid=0x0", STRANGER, "3").status()).isEqualTo(409);
        assertThat(write("path=/a", STRANGER, "3").status()).isEqualTo(400);
        assertThat(write("path=/a/&modified_zxid=0x0", STRANGER, "3").status()).isEqualTo(400);
        assertThat(write("path=/x/y&modified_zxid=0x0", STRANGER, "3").status()).isEqualTo(404);
        assertThat(HttpCalls.post(port, "/commands/delete_znode?" + seen, STRANGER)
                        .status())
                .isEqualTo(409);
        assertThat(data("/a")).isEqualTo("2");

        assertThat(write(current, STRANGER, "ü").status()).isEqualTo(200);
        assertThat(data("/a")).isEqualTo("ü");
        assertThat(HttpCalls.post(port, "/commands/delete_znode?path=/a&modified_zxid=" + set("/a", "4"), STRANGER)
                        .status())
                .isEqualTo(200);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/a").status()).isEqualTo(404);
    }

    @Test
    void editsObeyTheAclsAndANewZnodeIsAsProtectedAsItsParent() throws IOException {
        List<Acl> acl = List.of(new Acl(31, USER), new Acl(Perms.CREATE, AclId.ANYONE));
        String vault = "path=/vault&modified_zxid=" + call(new Create.Request("/vault", bytes("1"), acl, 0));
        assertThat(write(vault, STRANGER, "2").status()).isEqualTo(403);
        String key = "path=/vault/key&modified_zxid=0x0";
        assertThat(write(key, STRANGER, "2").status()).isEqualTo(403);
        assertThat(write(key, OPERATOR, "2").status()).isEqualTo(200);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/vault/key", STRANGER)
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/vault/key", OPERATOR)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void releasesALockOnlyFromTheNamedHolder() throws IOException {
        create("/lock", "");
        String holder = call(new Create.Request("/lock/a-lock-", bytes(""), Acl.OPEN, EPHEMERAL_SEQUENTIAL));
        call(new Create.Request("/lock/b-lock-", bytes(""), Acl.OPEN, EPHEMERAL_SEQUENTIAL));
        String command = "/commands/release_lock?path=/lock&holders=";
        assertThat(HttpCalls.post(port, command + "x", STRANGER).status()).isEqualTo(400);
        assertThat(HttpCalls.post(port, command + holder, STRANGER, "Origin: http://attacker.example")
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.post(port, command + holder, STRANGER)
                        .json()
                        .get("released")
                        .asInt())
                .isEqualTo(1);
        assertThat(HttpCalls.post(port, command + holder, STRANGER)
                        .json()
                        .get("released")
                        .asInt())
                .isZero();
        String single = call(new Create.Request("/lock/single", bytes(""), Acl.OPEN, EPHEMERAL));
        assertThat(HttpCalls.post(port, command + single, STRANGER)
                        .json()
                        .get("released")
                        .asInt())
                .isZero();
        assertThat(client.call(new Exists.Request("/lock/a-lock-0000000000", false))
                        .header()
                        .err())
                .isEqualTo(-101);
        assertThat(client.call(new Exists.Request("/lock/b-lock-0000000001", false))
                        .header()
                        .err())
                .isZero();
    }

    @Test
    void listsTheBackupsAndWhetherTheyAreVerified() throws IOException {
        assertThat(HttpCalls.get(port, "/commands/backups").json().get("backups"))
                .isEmpty();
        create("/a", "1");
        Path data = dir.resolve("data");
        Backup saved = Backup.save(data, data, backups, Instant.parse("2026-12-20T12:30:00Z"));
        JsonNode listed =
                HttpCalls.get(port, "/commands/backups").json().get("backups").get(0);
        assertThat(listed.get("file").asText()).isEqualTo("baton-20261220-123000.zip");
        assertThat(listed.get("bytes").asLong()).isEqualTo(Files.size(saved.file()));
        assertThat(listed.get("verified").isNull()).isTrue();
        Backup.verify(saved.file());
        Backup.markVerified(saved.file());
        assertThat(HttpCalls.get(port, "/commands/backups")
                        .json()
                        .get("backups")
                        .get(0)
                        .get("verified")
                        .asLong())
                .isPositive();
    }
}

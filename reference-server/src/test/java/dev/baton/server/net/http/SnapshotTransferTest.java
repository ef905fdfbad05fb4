package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.server.BatonServer;
import dev.baton.server.ChangingEnsemble;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests downloading and restoring snapshots over HTTP. A request that cannot succeed leaves the data unchanged. */
@Timeout(180)
class SnapshotTransferTest {
    private static final int NO_NODE = -101;

    @TempDir
    private Path dir;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private BatonServer server;

    @BeforeEach
    void start() {
        server = BatonServer.start(options("a", 0));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private ServerOptions options(String name, int intervalMillis) {
        return TestServers.options(dir.resolve(name))
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(AdminOptions.RATE_INTERVAL, intervalMillis);
    }

    private static HttpRequest.Builder request(BatonServer to, String command) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.adminPort() + "/commands/" + command))
                .header("Authorization", "digest operator:any");
    }

    private HttpResponse<byte[]> get(BatonServer from, String command) throws IOException, InterruptedException {
        return http.send(request(from, command).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private HttpResponse<String> restore(BatonServer to, byte[] body) throws IOException, InterruptedException {
        HttpRequest request = request(to, "restore")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static void create(BatonServer on, String path, int bytes) throws IOException {
        try (RawClient client = RawClient.session(on.clientPort())) {
            assertThat(client.call(new Create.Request(path, new byte[bytes], Acl.OPEN, 0))
                            .header()
                            .err())
                    .isZero();
        }
    }

    private static boolean exists(BatonServer on, String path) throws IOException {
        try (RawClient client = RawClient.session(on.clientPort())) {
            int error = client.call(new Exists.Request(path, false)).header().err();
            assertThat(error).isIn(0, NO_NODE);
            return error == 0;
        }
    }

    @Test
    void aSnapshotMovesAllDataToAnotherServer() throws IOException, InterruptedException {
        for (int i = 0; i < 40; i++) {
            create(server, "/saved" + i, 500_000);
        }
        HttpResponse<byte[]> snapshot = get(server, "snapshot");
        assertThat(snapshot.statusCode()).isEqualTo(200);
        assertThat(snapshot.headers().firstValue("last_zxid")).hasValue("0x" + Long.toHexString(server.lastZxid()));
        assertThat(snapshot.headers().firstValue("snapshot_size")).hasValue(String.valueOf(snapshot.body().length));
        assertThat(snapshot.body()).startsWith('Z', 'K', 'S', 'N');

        ServerOptions options = options("b", 0);
        try (BatonServer other = BatonServer.start(options)) {
            create(other, "/replaced", 10);
            long before = other.lastZxid();
            HttpResponse<String> answer = restore(other, snapshot.body());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            assertThat(answer.body()).contains("\"last_zxid\" : ");
            assertThat(exists(other, "/saved39")).isTrue();
            assertThat(exists(other, "/replaced")).isFalse();
            assertThat(other.lastZxid()).isGreaterThan(before);
            create(other, "/later", 10);
        }
        try (BatonServer again = BatonServer.start(options)) {
            assertThat(exists(again, "/saved0")).isTrue();
            assertThat(exists(again, "/later")).isTrue();
            assertThat(exists(again, "/replaced")).isFalse();
        }
    }

    private void call(OpRequest request) throws IOException {
        try (RawClient client = RawClient.session(server.clientPort())) {
            assertThat(client.call(request).header().err()).isZero();
        }
    }

    @Test
    void onlyANamedAdministratorTransfersDataThatAnAclProtects() throws IOException, InterruptedException {
        byte[] empty = get(server, "snapshot").body();
        call(new Create.Request("/read-only", null, List.of(new Acl(Perms.READ, AclId.ANYONE)), 0));
        assertThat(get(server, "snapshot").statusCode()).isEqualTo(200);
        assertThat(restore(server, empty).statusCode()).isEqualTo(403);

        call(new Create.Request("/secret", null, List.of(new Acl(Perms.ALL, new AclId("ip", "10.1.2.3"))), 0));
        HttpResponse<byte[]> refused = get(server, "snapshot");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).asString().contains("super user");
        assertThat(get(server, "snapshot?streaming=false").statusCode()).isEqualTo(200);

        call(new SetAcl.Request("/", List.of(new Acl(Perms.ALL, new AclId("ip", "127.0.0.1"))), -1));
        assertThat(restore(server, empty).statusCode()).isEqualTo(403);

        server.close();
        server = BatonServer.start(options("a", 0).with(OptionTable.PROTECT_ROOT, true));
        assertThat(get(server, "snapshot").statusCode()).isEqualTo(200);
        assertThat(restore(server, empty).statusCode()).isEqualTo(200);
    }

    @Test
    void aSnapshotRevealsNoPasswordHashThatGetAclMasks() throws IOException, InterruptedException {
        List<Acl> acl = List.of(new Acl(Perms.READ, AclId.ANYONE), new Acl(Perms.ALL, new AclId("digest", "a:hash")));
        call(new Create.Request("/a", null, acl, 0));
        assertThat(get(server, "snapshot").statusCode()).isEqualTo(403);
    }

    @Test
    void aBrokenBodyChangesNothing() throws IOException, InterruptedException {
        create(server, "/kept", 1_000);
        byte[] whole = get(server, "snapshot").body();
        byte[] flipped = whole.clone();
        flipped[whole.length / 2] ^= 1;
        byte[] longString = whole.clone();
        Arrays.fill(longString, 24, 28, (byte) 0x7f);
        byte[] text = "no snapshot".getBytes(StandardCharsets.US_ASCII);
        for (byte[] broken : List.of(
                new byte[0], text, Arrays.copyOf(whole, whole.length / 2), flipped, longString, new byte[1 << 20])) {
            HttpResponse<String> answer = restore(server, broken);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
            assertThat(exists(server, "/kept")).isTrue();
        }
        assertThat(restore(server, whole).statusCode()).isEqualTo(200);
        assertThat(exists(server, "/kept")).isTrue();
    }

    @Test
    void anUploadThatEndsEarlyChangesNothing() throws IOException {
        create(server, "/kept", 10);
        String begin = "POST /commands/restore HTTP/1.1\r\nHost: localhost\r\nAuthorization: digest a:b\r\n"
                + "Content-Length: 1000000\r\n\r\nZKSN";
        try (java.net.Socket socket =
                new java.net.Socket(java.net.InetAddress.getLoopbackAddress(), server.adminPort())) {
            socket.getOutputStream().write(begin.getBytes(StandardCharsets.US_ASCII));
        }
        assertThat(exists(server, "/kept")).isTrue();
    }

    @Test
    void bothCommandsNeedRightsAndHaveARate() throws IOException, InterruptedException {
        assertThat(HttpCalls.get(server.adminPort(), "/commands/snapshot").status())
                .isEqualTo(401);
        assertThat(HttpCalls.post(server.adminPort(), "/commands/restore", "Content-Length: 0")
                        .status())
                .isEqualTo(401);
        try (BatonServer other = BatonServer.start(options("b", 60_000))) {
            assertThat(get(other, "snapshot?streaming=false").body()).asString().contains("last_zxid");
            assertThat(get(other, "snapshot").statusCode()).isEqualTo(429);
            assertThat(restore(other, new byte[1]).statusCode()).isEqualTo(400);
            assertThat(restore(other, new byte[1]).statusCode()).isEqualTo(429);
        }
        ServerOptions off =
                options("c", 0).with(AdminOptions.SNAPSHOT_ENABLED, false).with(AdminOptions.RESTORE_ENABLED, false);
        try (BatonServer other = BatonServer.start(off)) {
            assertThat(get(other, "snapshot").statusCode()).isEqualTo(503);
            assertThat(restore(other, new byte[1]).statusCode()).isEqualTo(503);
        }
    }

    /** Restoring a snapshot on one member of an ensemble must be refused, or the members would have different data. */
    @Test
    void aMemberOfAnEnsembleKeepsItsData() throws IOException, InterruptedException {
        byte[] snapshot = get(server, "snapshot").body();
        try (ChangingEnsemble ensemble = ChangingEnsemble.withHttp(dir, options -> options)) {
            long leader = ensemble.awaitServing(1, 2, 3);
            HttpResponse<String> answer = restore(ensemble.server(leader), snapshot);
            assertThat(answer.statusCode()).isEqualTo(503);
            assertThat(answer.body()).contains("Only a standalone server can restore a snapshot");
            assertThat(get(ensemble.server(leader), "snapshot").statusCode()).isEqualTo(200);
        }
    }
}

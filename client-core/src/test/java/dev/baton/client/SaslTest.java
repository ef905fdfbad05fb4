package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.AuthFailedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReplyHeader;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks SASL with custom mechanisms. DIGEST-MD5 is covered by the tests with real servers. */
@Timeout(120)
class SaslTest {
    private static final SaslOptions PLAIN = SaslOptions.of(
            "PLAIN",
            host -> Sasl.createSaslClient(new String[] {"PLAIN"}, null, "zookeeper", host, Map.of(), callbacks -> {
                for (Callback callback : callbacks) {
                    if (callback instanceof NameCallback name) {
                        name.setName("user");
                    } else if (callback instanceof PasswordCallback password) {
                        password.setPassword("secret".toCharArray());
                    }
                }
            }));

    @Test
    void anyMechanismOfTheJdkWillDo() throws InterruptedException {
        AtomicReference<String> token = new AtomicReference<>();
        FakeServer.Script asking = connection -> {
            connection.handshake();
            WireReader frame = connection.readFrame();
            int xid = frame.readInt();
            if (frame.readInt() == OpCode.SASL.code()) {
                token.set(new String(frame.readNullableBuffer(), StandardCharsets.US_ASCII));
                connection.send(new ReplyHeader(xid, 0, 0), new dev.baton.wire.op.Sasl.Response(null));
                connection.serveReads();
            }
        };
        try (FakeServer server = new FakeServer(asking);
                BatonClient client =
                        BatonClient.connect(ClientOptions.of(server.address()).withSasl(PLAIN))) {
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(token.get()).isEqualTo("\0user\0secret");
        }
    }

    /** A server without a SASL configuration replies with an empty token, and the error must name that as the cause. */
    @Test
    void aServerWithoutSaslIsNamedAsTheCause() {
        FakeServer.Script withoutSasl = connection -> {
            connection.handshake();
            WireReader frame = connection.readFrame();
            connection.send(new ReplyHeader(frame.readInt(), 0, 0), new dev.baton.wire.op.Sasl.Response(new byte[0]));
            connection.silence();
        };
        try (FakeServer server = new FakeServer(withoutSasl);
                BatonClient client = BatonClient.connect(
                        ClientOptions.of(server.address()).withSasl(SaslOptions.digestMd5("ann", "secret")))) {
            assertThatThrownBy(() -> client.getData("/x"))
                    .isInstanceOf(AuthFailedException.class)
                    .hasMessageContaining("check that SASL is configured on the server");
        }
    }

    /** Kerberos can be briefly unavailable, which must not be fatal to its clients. */
    @Test
    void aMechanismThatReachesNobodyGetsAnotherConnection() throws InterruptedException {
        AtomicInteger starts = new AtomicInteger();
        SaslOptions unlucky = SaslOptions.of("GSSAPI", host -> {
            if (starts.incrementAndGet() < 3) {
                throw new SaslException("no ticket", new ConnectException("connection refused"));
            }
            return Sasl.createSaslClient(new String[] {"EXTERNAL"}, null, "zookeeper", host, Map.of(), null);
        });
        FakeServer.Script accepting = connection -> {
            connection.handshake();
            WireReader frame = connection.readFrame();
            connection.send(new ReplyHeader(frame.readInt(), 0, 0), new dev.baton.wire.op.Sasl.Response(null));
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(accepting);
                BatonClient client =
                        BatonClient.connect(ClientOptions.of(server.address()).withSasl(unlucky))) {
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(starts).hasValueGreaterThanOrEqualTo(3);
        }
    }

    /** The mechanism stands for a slow KDC, and the server for one that drops clients that have not logged in. */
    @Test
    void connectionsThatCloseDuringASlowLoginStartNoFurtherLogins() throws InterruptedException {
        AtomicInteger starts = new AtomicInteger();
        CompletableFuture<Void> kdcAnswers = new CompletableFuture<>();
        SaslOptions slow = SaslOptions.of("GSSAPI", host -> {
            starts.incrementAndGet();
            kdcAnswers.join();
            return Sasl.createSaslClient(new String[] {"EXTERNAL"}, null, "zookeeper", host, Map.of(), null);
        });
        AtomicInteger handshakes = new AtomicInteger();
        FakeServer.Script impatient = connection -> {
            connection.handshake();
            if (handshakes.incrementAndGet() > 3) {
                WireReader frame = connection.readFrame();
                connection.send(new ReplyHeader(frame.readInt(), 0, 0), new dev.baton.wire.op.Sasl.Response(null));
                connection.serveReads();
            }
        };
        try (FakeServer server = new FakeServer(impatient);
                BatonClient client =
                        BatonClient.connect(ClientOptions.of(server.address()).withSasl(slow))) {
            await().until(() -> handshakes.get() > 3);
            kdcAnswers.complete(null);

            assertThat(client.getData("/x").data()).hasSize(3);
            // The first login, the last one, and perhaps the one before if its successor had not been queued yet.
            assertThat(starts).hasValueLessThanOrEqualTo(3);
        }
    }

    @Test
    void aMechanismThatCannotBeginEndsTheClientAndSaysWhy() {
        SaslOptions without = SaslOptions.of("GSSAPI", host -> {
            throw new SaslException("no ticket for " + host);
        });
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client =
                        BatonClient.connect(ClientOptions.of(server.address()).withSasl(without))) {
            assertThatThrownBy(() -> client.getData("/early"))
                    .isInstanceOf(AuthFailedException.class)
                    .hasMessageContaining("no ticket for 127.0.0.1");
            assertThat(client.state()).isEqualTo(ConnectionState.AUTH_FAILED);
            assertThatThrownBy(() -> client.getData("/late"))
                    .isInstanceOf(AuthFailedException.class)
                    .hasMessageContaining("no ticket for 127.0.0.1");
        }
    }
}

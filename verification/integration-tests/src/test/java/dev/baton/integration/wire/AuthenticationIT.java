package dev.baton.integration.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.KeyDistributionCenter;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.RawConnection.Reply;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.op.WhoAmI;
import dev.baton.wire.session.ReservedXids;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what clients see on both servers if the operator requires authentication or enables more schemes. */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.baton.testing.harness.ServerProduct#tested")
@ExtendWith(ServerLogs.class)
class AuthenticationIT {
    private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";
    private static final Exists.Request EXISTS = new Exists.Request("/", false);
    private static final byte[] GARBAGE = {1, 2, 3};

    @TempDir
    static Path dir;

    @Parameter
    ServerProduct kind;

    private ServerSettings withSasl() throws IOException {
        Path jaas = Files.writeString(
                dir.resolve("jaas.conf"),
                "Server { " + PROVIDERS + "DigestLoginModule required user_bob=\"bobsecret\"; };");
        return ServerSettings.forSuites()
                .withConfig("authProvider.1", PROVIDERS + "SASLAuthenticationProvider")
                .withProperty("zookeeper.fips-mode", "false")
                .withProperty("java.security.auth.login.config", jaas.toString());
    }

    /**
     * Sends a request with a reserved xid and returns the reply's error code. If {@code ends} is true, also waits for
     * the server to close the connection.
     */
    private static ErrorCode answer(RawConnection connection, int xid, OpRequest request, boolean ends) {
        connection.send(xid, request.op().code(), RawConnection.bytesOf(request));
        Reply reply = connection.readReply();
        assertThat(reply).as("reply to " + request).isNotNull();
        assertThat(reply.header().xid()).isEqualTo(xid);
        if (ends) {
            connection.awaitClosed(10_000);
        }
        return reply.error();
    }

    private static Auth.Request auth(String scheme, String proof) {
        return new Auth.Request(0, scheme, proof.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the error code for a second SASL token that no mechanism accepts. */
    private static ErrorCode answerToGarbage(RawConnection connection, boolean ends) {
        assertThat(answer(connection, 1, new Sasl.Request(new byte[0]), false)).isEqualTo(ErrorCode.OK);
        return answer(connection, 2, new Sasl.Request(GARBAGE), ends);
    }

    @Test
    void aRequiredSchemeComesBeforeTheFirstRequest() throws IOException, InterruptedException {
        ServerSettings settings = ServerSettings.forSuites()
                .withConfig("enforce.auth.enabled", "true")
                .withConfig("enforce.auth.schemes", "digest, x509")
                .withConfig("authProvider.x509", PROVIDERS + "X509AuthenticationProvider");
        ErrorCode refused = ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH;
        try (ServerUnderTest server = kind.server(settings).start()) {
            try (RawConnection stranger = RawConnection.session(server)) {
                assertThat(answer(stranger, 7, EXISTS, true)).isEqualTo(refused);
            }
            try (RawConnection idle = RawConnection.session(server)) {
                assertThat(answer(idle, ReservedXids.PING, new Ping.Request(), true))
                        .isEqualTo(refused);
            }
            try (RawConnection leaving = RawConnection.session(server)) {
                assertThat(answer(leaving, 8, new CloseSession.Request(), true)).isEqualTo(refused);
            }
            try (RawConnection known = RawConnection.session(server)) {
                assertThat(answer(known, ReservedXids.AUTH, auth("digest", "a:b"), false))
                        .isEqualTo(ErrorCode.OK);
                assertThat(answer(known, 9, EXISTS, false)).isEqualTo(ErrorCode.OK);
            }
            try (ZooKeeper apache = new ZooKeeper(server.connectString(), 10_000, event -> {})) {
                assertThatThrownBy(() -> apache.exists("/", false))
                        .isInstanceOfSatisfying(
                                KeeperException.class,
                                e -> assertThat(e.code()).isEqualTo(KeeperException.Code.SESSIONCLOSEDREQUIRESASLAUTH));
            }
            try (ZooKeeper apache = new ZooKeeper(server.connectString(), 10_000, event -> {})) {
                apache.addAuthInfo("digest", "a:b".getBytes(StandardCharsets.UTF_8));
                assertThat(apache.whoAmI()).hasSize(2);
            }
        }
    }

    @Test
    void aFailedProofOfSaslEndsTheConnection() throws IOException {
        try (ServerUnderTest server = kind.server(withSasl()).start()) {
            try (RawConnection client = RawConnection.session(server)) {
                assertThat(answerToGarbage(client, true)).isEqualTo(ErrorCode.AUTH_FAILED);
            }
        }
    }

    /** Apache's client reconnects endlessly if the reply to its token has no body. */
    @Test
    @ResourceLock(KeyDistributionCenter.JVM_CONFIGURATION)
    void theClientOfApacheSeesThatItsPasswordIsWrong() throws Exception {
        Path jaas = Files.writeString(
                dir.resolve("client.conf"),
                "Wrong { " + PROVIDERS + "DigestLoginModule required username=\"bob\" password=\"wrong\"; };");
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.sasl.clientconfig", "Wrong");
        config.setProperty("zookeeper.fips-mode", "false");
        Configuration.setConfiguration(Configuration.getInstance("JavaLoginConfig", new URIParameter(jaas.toUri())));
        CompletableFuture<KeeperState> failure = new CompletableFuture<>();
        try (ServerUnderTest server = kind.server(withSasl()).start();
                ZooKeeper client = new ZooKeeper(
                        server.connectString(),
                        10_000,
                        event -> {
                            if (event.getState() == KeeperState.AuthFailed) {
                                failure.complete(event.getState());
                            }
                        },
                        config)) {
            assertThat(failure).succeedsWithin(Duration.ofSeconds(30));
            assertThatThrownBy(() -> client.exists("/", false)).isInstanceOf(KeeperException.AuthFailedException.class);
        } finally {
            Configuration.setConfiguration(null);
        }
    }

    @Test
    void aClientMayContinueWithoutItsSaslUser() throws IOException {
        ServerSettings settings = withSasl().withConfig("allowSaslFailedClients", "true");
        try (ServerUnderTest server = kind.server(settings).start();
                RawConnection client = RawConnection.session(server)) {
            assertThat(answerToGarbage(client, false)).isEqualTo(ErrorCode.OK);
            assertThat(answer(client, 3, EXISTS, false)).isEqualTo(ErrorCode.OK);
            client.send(4, 107, RawConnection.bytesOf(new WhoAmI.Request()));
            WhoAmI.Response who = (WhoAmI.Response) client.readReply().as(new WhoAmI.Request());
            assertThat(who.clientInfo()).extracting(info -> info.authScheme()).containsExactly("ip");
        }
    }

    @Test
    void requiredSaslHasItsOwnErrorCode() throws IOException {
        ServerSettings settings = withSasl()
                .withConfig("sessionRequireClientSASLAuth", "true")
                .withConfig("allowSaslFailedClients", "true");
        ErrorCode refused = ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH;
        try (ServerUnderTest server = kind.server(settings).start()) {
            try (RawConnection client = RawConnection.session(server)) {
                assertThat(answerToGarbage(client, true)).isEqualTo(refused);
            }
            try (RawConnection client = RawConnection.session(server)) {
                answer(client, ReservedXids.AUTH, auth("digest", "a:b"), false);
                assertThat(answer(client, 5, EXISTS, true)).isEqualTo(refused);
            }
        }
    }

    @Test
    void theSchemesKeyAndEnsembleNeedTheirProviders() {
        ServerSettings settings = ServerSettings.forSuites()
                .withConfig("authProvider.1", PROVIDERS + "KeyAuthenticationProvider")
                .withConfig("authProvider.2", PROVIDERS + "EnsembleAuthenticationProvider")
                .withConfig("ensembleAuthName", "blue, green");
        try (ServerUnderTest server = kind.server(settings).start()) {
            try (RawConnection client = RawConnection.session(server)) {
                client.call(new Create.Request("/key", new byte[] {'5'}, Acl.OPEN, 0));
                assertThat(answer(client, ReservedXids.AUTH, auth("ensemble", "green"), false))
                        .isEqualTo(ErrorCode.OK);
                assertThat(answer(client, ReservedXids.AUTH, auth("ensemble", ""), false))
                        .isEqualTo(ErrorCode.OK);
                assertThat(answer(client, ReservedXids.AUTH, auth("key", "10"), false))
                        .isEqualTo(ErrorCode.OK);
                assertThat(client.call(new Create.Request("/mine", null, Acl.CREATOR_ALL, 0))
                                .error())
                        .isEqualTo(ErrorCode.OK);
                assertThat(answer(client, ReservedXids.AUTH, auth("key", "7"), true))
                        .isEqualTo(ErrorCode.AUTH_FAILED);
            }
            try (RawConnection lost = RawConnection.session(server)) {
                Auth.Request foreign = auth("ensemble", "red");
                lost.send(ReservedXids.AUTH, foreign.op().code(), RawConnection.bytesOf(foreign));
                assertThat(lost.readReply()).isNull();
            }
        }
    }
}

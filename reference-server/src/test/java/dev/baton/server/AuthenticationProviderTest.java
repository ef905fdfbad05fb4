package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.AuthenticationProvider;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.OptionMapper;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Sasl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests custom authentication providers, including faulty ones. */
@Timeout(120)
class AuthenticationProviderTest {
    private static final CountDownLatch NEVER = new CountDownLatch(1);

    @TempDir
    Path dir;

    /** A provider whose behavior is controlled by the credentials that it receives. */
    public static final class Tokens implements AuthenticationProvider {
        @Override
        public String scheme() {
            return "token";
        }

        @Override
        public Set<String> authenticate(InetAddress client, byte[] credentials) {
            String text = new String(credentials, StandardCharsets.UTF_8);
            return switch (text) {
                case "red", "blue" -> Set.of("user-" + text, "team");
                case "exception" -> throw new IllegalStateException("the directory is away");
                case "error" -> throw new NoClassDefFoundError("org/example/Missing");
                case "null" -> null;
                case "hang" -> {
                    hang();
                    yield Set.of("late");
                }
                default -> Set.of();
            };
        }

        private static void hang() {
            try {
                NEVER.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A provider that claims the name of a built-in scheme. */
    public static final class Impostor implements AuthenticationProvider {
        @Override
        public String scheme() {
            return "digest";
        }

        @Override
        public Set<String> authenticate(InetAddress client, byte[] credentials) {
            return Set.of("super");
        }
    }

    private ServerOptions options(String... providers) {
        return TestServers.options(dir).with(SecurityOptions.AUTH_PROVIDERS, List.of(providers));
    }

    private static Auth.Request auth(String credentials) {
        return new Auth.Request(0, "token", credentials.getBytes(StandardCharsets.UTF_8));
    }

    private static int error(RawClient client, dev.baton.wire.op.OpRequest request) throws IOException {
        return client.call(request).header().err();
    }

    @Test
    void theIdsOfAProviderCountInLists() throws IOException {
        try (BatonServer server = BatonServer.start(options(Tokens.class.getName()));
                RawClient red = RawClient.session(server.clientPort());
                RawClient blue = RawClient.session(server.clientPort())) {
            // The server must not process the write before it has finished checking the credentials.
            List<Acl> acl = List.of(
                    new Acl(Perms.ALL, new AclId("token", "user-red")),
                    new Acl(Perms.READ, new AclId("token", "team")));
            ByteArrayOutputStream together = new ByteArrayOutputStream();
            together.write(red.encode(auth("red")));
            together.write(red.encode(new Create.Request("/red", new byte[] {1}, acl, 0)));
            together.write(red.encode(new GetData.Request("/red", false)));
            red.send(together.toByteArray());
            for (int i = 0; i < 3; i++) {
                assertThat(red.reply().header().err()).isZero();
            }

            assertThat(error(blue, new GetData.Request("/red", false))).isEqualTo(ErrorCode.NO_AUTH.code());
            assertThat(error(blue, auth("blue"))).isZero();
            assertThat(error(blue, new GetData.Request("/red", false))).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong", "exception", "error", "null"})
    void aDefectiveProviderConcernsOnlyItsClient(String credentials) throws IOException {
        try (BatonServer server = BatonServer.start(options(Tokens.class.getName()));
                RawClient other = RawClient.session(server.clientPort());
                RawClient client = RawClient.session(server.clientPort())) {
            assertThat(error(client, auth(credentials))).isEqualTo(ErrorCode.AUTH_FAILED.code());
            assertThat(client.readToEnd()).isEmpty();
            assertThat(error(other, new Exists.Request("/", false))).isZero();
            assertThat(server.terminated()).isNotDone();
        }
    }

    @Test
    void aProviderThatHangsLosesItsClient() throws IOException {
        ServerOptions options = options(Tokens.class.getName()).with(OptionTable.HANDSHAKE_TIMEOUT, 300);
        try (BatonServer server = BatonServer.start(options);
                RawClient other = RawClient.awaitSession(server.clientPort());
                RawClient client = RawClient.awaitSession(server.clientPort())) {
            client.send(client.encode(auth("hang")));
            assertThat(error(other, new Exists.Request("/", false))).isZero();
            assertThat(client.readToEnd()).isEmpty();
            assertThat(error(other, new Exists.Request("/", false))).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "java.lang.String, does not implement dev.baton.server.options.AuthenticationProvider",
        "dev.baton.server.AuthenticationProviderTest$Impostor, its scheme is 'digest'"
    })
    void aWrongClassStopsTheStart(String name, String reason) {
        assertThatThrownBy(() -> BatonServer.start(options(name)))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("Option authProvider: the server cannot use the class " + name)
                .hasMessageContaining(reason);
    }

    @Test
    void aMissingClassOnlyLeavesItsSchemeOut() throws IOException {
        try (CapturedLog log = CapturedLog.of(OptionMapper.class);
                BatonServer server = BatonServer.start(options("org.example.Missing"));
                RawClient client = RawClient.awaitSession(server.clientPort())) {
            assertThat(log.messages()).anyMatch(line -> line.contains("org.example.Missing is not on the class path"));
            assertThat(error(client, auth("any"))).isEqualTo(ErrorCode.AUTH_FAILED.code());
        }
    }

    @Test
    void saslWithoutUsersAdmitsNobodyIfItIsRequired() throws IOException {
        ServerOptions required = options(SecurityOptions.SASL_PROVIDER).with(AuthOptions.SASL_REQUIRED, true);
        try (BatonServer server = BatonServer.start(required);
                RawClient anonymous = RawClient.awaitSession(server.clientPort());
                RawClient trying = RawClient.awaitSession(server.clientPort())) {
            assertThat(error(anonymous, new Exists.Request("/", false))).isNotZero();
            trying.call(new Sasl.Request(new byte[0]));
            assertThat(error(trying, new Exists.Request("/", false))).isNotZero();
        }
    }

    @Test
    void requiredSchemesMustExist() {
        ServerOptions enforced = options().with(AuthOptions.ENFORCED, true);
        assertThatThrownBy(() -> BatonServer.start(enforced))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("Option enforce.auth.schemes: it is empty");
        assertThatThrownBy(() -> BatonServer.start(enforced.with(AuthOptions.ENFORCED_SCHEMES, List.of("token"))))
                .hasMessageContaining("no client can authenticate with the scheme 'token'")
                .hasMessageContaining("Available schemes: digest, ip, and");
        assertThatThrownBy(() -> BatonServer.start(options().with(AuthOptions.SASL_REQUIRED, true)))
                .hasMessageContaining("Option sessionRequireClientSASLAuth: no client can authenticate");
    }
}

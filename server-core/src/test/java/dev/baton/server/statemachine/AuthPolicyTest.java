package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.auth.AuthPolicy.SaslPolicy;
import dev.baton.server.auth.AuthPolicy.Schemes;
import dev.baton.server.auth.ProviderAnswer;
import dev.baton.server.auth.SaslStep;
import dev.baton.server.health.Condition;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.WhoAmI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the operator's settings for client authentication. */
class AuthPolicyTest {
    private static final Exists.Request EXISTS = new Exists.Request("/", false);

    private static TestServer server(AuthPolicy policy) {
        return new TestServer(TestServer.config().withAuth(policy));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Auth.Request auth(String scheme, String proof) {
        return new Auth.Request(0, scheme, bytes(proof));
    }

    @Test
    void requestsWithoutARequiredIdentityEndTheConnection() {
        TestServer server = server(TestServer.auth(Schemes.DEFAULTS, SaslPolicy.DEFAULTS, Set.of("sasl", "digest")));
        TestClient stranger = server.connect();
        assertThat(stranger.errorOf(EXISTS)).isEqualTo(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
        assertThat(stranger.closeReason()).isEqualTo(CloseReason.AUTH_REQUIRED);
        TestClient idle = server.connect();
        assertThat(idle.errorOf(new Ping.Request())).isEqualTo(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
        TestClient garbage = server.connect();
        garbage.sendMalformed(9, OpCode.GET_DATA.code());
        assertThat(garbage.closeReason()).isEqualTo(CloseReason.AUTH_REQUIRED);

        TestClient known = server.connect();
        known.auth("user:pass");
        assertThat(known.errorOf(EXISTS)).isEqualTo(ErrorCode.OK);
    }

    /** An operator with credentials must see it too, so an admitted client does not clear the condition. */
    @Test
    void aRefusedClientIsAConditionForAMinute() {
        TestServer server = server(TestServer.auth(Schemes.DEFAULTS, SaslPolicy.DEFAULTS, Set.of("digest")));
        server.connect().errorOf(EXISTS);
        TestClient operator = server.connect();
        operator.auth("user:pass");
        assertThat(operator.errorOf(EXISTS)).isEqualTo(ErrorCode.OK);
        assertThat(server.server.view().conditions()).containsExactly(Condition.CLIENTS_UNAUTHENTICATED);

        server.advanceMillis(60_000);
        server.connect();
        assertThat(server.server.view().conditions()).isEmpty();
    }

    @Test
    void aFailedLoginIsAConditionOnlyIfItIsRequired() {
        for (Set<String> required : List.of(Set.of("sasl"), Set.<String>of())) {
            TestServer server = server(TestServer.auth(Schemes.DEFAULTS, SaslPolicy.DEFAULTS, required));
            server.connect().prove(SaslStep.failed("bob"));
            assertThat(server.server.view().conditions()).hasSameSizeAs(required);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, AUTH_FAILED, AUTH_FAILED",
        "true, false, OK, ",
        "false, true, SESSION_CLOSED_REQUIRE_SASL_AUTH, AUTH_REQUIRED",
        "true, true, SESSION_CLOSED_REQUIRE_SASL_AUTH, AUTH_REQUIRED"
    })
    void aFailedProofOfSaslHasTheOutcomeThatTheOperatorChose(
            boolean allowed, boolean required, ErrorCode error, CloseReason reason) {
        TestServer server = server(TestServer.auth(
                Schemes.DEFAULTS, new SaslPolicy(Set.of(), null, allowed), required ? Set.of("sasl") : Set.of()));
        TestClient client = server.connect();
        client.prove(SaslStep.failed("bob"));
        assertThat(client.receive().get(0).error()).isEqualTo(error);
        assertThat(client.closeReason()).isEqualTo(reason);
        if (reason == null) {
            assertThat(client.<WhoAmI.Response>ok(new WhoAmI.Request()).clientInfo())
                    .containsExactly(new ClientInfo("ip", "127.0.0.1"));
        }
    }

    @Test
    void usersOfSaslCanBeSuperUsersOrMatchTheIdForAllOfThem() {
        TestServer server = server(TestServer.auth(
                Schemes.of("sasl"), new SaslPolicy(Set.of("admin@EXAMPLE.COM"), "anyone", false), Set.of()));
        TestClient owner = server.connect();
        owner.ok(new Create.Request("/closed", null, List.of(new Acl(Perms.ALL, new AclId("sasl", "x"))), 0));
        owner.ok(new Create.Request("/users", null, List.of(new Acl(Perms.ALL, new AclId("sasl", "anyone"))), 0));
        TestClient admin = server.connect();
        admin.prove(SaslStep.proved(null, "admin@EXAMPLE.COM"));
        TestClient bob = server.connect();
        bob.prove(SaslStep.proved(null, "bob"));
        admin.receive();
        bob.receive();

        assertThat(admin.errorOf(new GetData.Request("/closed", false))).isEqualTo(ErrorCode.OK);
        assertThat(bob.errorOf(new GetData.Request("/closed", false))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(bob.errorOf(new GetData.Request("/users", false))).isEqualTo(ErrorCode.OK);
        assertThat(owner.errorOf(new GetData.Request("/users", false))).isEqualTo(ErrorCode.NO_AUTH);
    }

    @ParameterizedTest
    @CsvSource({"'', 7, true", "5, 10, true", "5, 7, false", "0, 7, true", "5, x, false", "x, 5, false"})
    void theKeySchemeAcceptsMultiplesOfTheZnodeKey(String key, String proof, boolean accepted) {
        TestServer server = server(TestServer.auth(Schemes.of("key")));
        TestClient client = server.connect();
        if (!key.isEmpty()) {
            client.ok(new Create.Request("/key", bytes(key), Acl.OPEN, 0));
        }
        assertThat(client.errorOf(auth("key", proof))).isEqualTo(accepted ? ErrorCode.OK : ErrorCode.AUTH_FAILED);
        if (accepted) {
            client.ok(new Create.Request("/mine", null, Acl.CREATOR_ALL, 0));
            assertThat(server.connect().errorOf(new GetData.Request("/mine", false)))
                    .isEqualTo(ErrorCode.NO_AUTH);
        }
    }

    @Test
    void aClientOfAnotherEnsembleGetsNoReply() {
        TestServer server = server(TestServer.auth(new Schemes(Set.of("ensemble"), Set.of("a", "b"))));
        TestClient client = server.connect();
        assertThat(client.errorOf(auth("ensemble", "b"))).isEqualTo(ErrorCode.OK);
        assertThat(client.errorOf(auth("ensemble", ""))).isEqualTo(ErrorCode.OK);
        client.send(auth("ensemble", "c"));
        assertThat(client.receive()).isEmpty();
        assertThat(client.closeReason()).isEqualTo(CloseReason.FOREIGN_ENSEMBLE);
    }

    @Test
    void theProviderDecidesAboutItsScheme() {
        TestServer server = server(TestServer.auth(Schemes.of("team")));
        TestClient member = server.connect();
        member.prove(new ProviderAnswer("team", List.of(new AclId("team", "red"), new AclId("team", "blue"))));
        assertThat(member.receive().get(0).error()).isEqualTo(ErrorCode.OK);
        member.ok(new Create.Request("/red", null, List.of(new Acl(Perms.ALL, new AclId("team", "red"))), 0));
        member.ok(new Create.Request("/both", null, Acl.CREATOR_ALL, 0));
        assertThat(member.errorOf(new GetData.Request("/red", false))).isEqualTo(ErrorCode.OK);
        assertThat(member.errorOf(new GetData.Request("/both", false))).isEqualTo(ErrorCode.OK);

        TestClient stranger = server.connect();
        assertThat(stranger.errorOf(new GetData.Request("/red", false))).isEqualTo(ErrorCode.NO_AUTH);
        stranger.prove(new ProviderAnswer("team", List.of()));
        assertThat(stranger.receive().get(0).error()).isEqualTo(ErrorCode.AUTH_FAILED);
        assertThat(stranger.closeReason()).isEqualTo(CloseReason.AUTH_FAILED);
    }

    @Test
    void failuresAreReportedWithTheClaimedUser() {
        TestServer server = server(AuthPolicy.DEFAULTS);
        server.connect().prove(SaslStep.failed("bob"));
        server.connect().send(auth("nosuch", "secret"));
        assertThat(server.events.startingWith("authenticationFailed"))
                .satisfiesExactly(
                        first -> assertThat(first).endsWith(", sasl, bob]"),
                        second -> assertThat(second).endsWith(", nosuch, ]").doesNotContain("secret"));
    }
}

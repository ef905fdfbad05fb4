package dev.baton.server.net.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.auth.SaslStep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the server's side of DIGEST-MD5 with the JDK's client, and the JAAS file with the users. */
class SaslExchangeTest {
    private static final PrincipalNames NAMES = PrincipalNames.of("DEFAULT", false, false, "");

    @TempDir
    Path dir;

    private final SaslExchange exchange =
            new SaslExchange(SaslUsers.of(Map.of("bob", "bobsecret", "eve", "evesecret"), SaslService.CLIENTS));

    private static SaslClient client(String user, String password, String actingAs) throws SaslException {
        return Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, actingAs, "zookeeper", "zk-sasl-md5", Map.of(), callbacks -> {
                    for (Callback callback : callbacks) {
                        if (callback instanceof NameCallback name) {
                            name.setName(user);
                        } else if (callback instanceof PasswordCallback secret) {
                            secret.setPassword(password.toCharArray());
                        } else if (callback instanceof RealmCallback realm) {
                            realm.setText(realm.getDefaultText());
                        }
                    }
                });
    }

    @Test
    void aUserWithItsPasswordIsProvedAndSeesThatTheServerKnowsIt() throws SaslException {
        SaslClient bob = client("bob", "bobsecret", "bob");
        SaslStep challenge = exchange.step(new byte[0]);
        assertThat(challenge.user()).isNull();
        assertThat(challenge.failed()).isFalse();
        SaslStep end = exchange.step(bob.evaluateChallenge(challenge.token()));
        assertThat(end.user()).isEqualTo("bob");
        bob.evaluateChallenge(end.token());
        assertThat(bob.isComplete()).isTrue();
    }

    @Test
    void noTokenIsAsGoodAsAnEmptyOne() {
        assertThat(new String(exchange.step(null).token(), StandardCharsets.US_ASCII))
                .contains("realm=\"zk-sasl-md5\"", "algorithm=md5-sess");
    }

    @ParameterizedTest
    @CsvSource({"bob, wrong, bob", "mallory, bobsecret, mallory", "bob, bobsecret, eve", "bob, '', bob"})
    void otherUsersAndWrongPasswordsFail(String user, String password, String actingAs) throws SaslException {
        SaslClient other = client(user, password, actingAs);
        assertThat(exchange.step(other.evaluateChallenge(exchange.step(null).token())))
                .isEqualTo(SaslStep.failed(user));
        assertThat(exchange.step(null)).isEqualTo(SaslStep.FAILED);
    }

    @Test
    void garbageFails() {
        exchange.step(null);
        assertThat(exchange.step(new byte[100])).isEqualTo(SaslStep.FAILED);
    }

    @Test
    void anAnswerToAnotherChallengeFails() throws SaslException {
        byte[] answer = client("bob", "bobsecret", "bob")
                .evaluateChallenge(exchange.step(null).token());
        SaslExchange other = new SaslExchange(SaslUsers.of(Map.of("bob", "bobsecret"), SaslService.CLIENTS));
        other.step(null);
        assertThat(other.step(answer).failed()).isTrue();
    }

    @Test
    void nothingFollowsTheEnd() throws SaslException {
        SaslClient bob = client("bob", "bobsecret", "bob");
        byte[] answer = bob.evaluateChallenge(exchange.step(null).token());
        assertThat(exchange.step(answer).user()).isEqualTo("bob");
        assertThat(exchange.step(answer)).isEqualTo(SaslStep.FAILED);
    }

    private SaslMechanism users(String text, String section) throws IOException {
        return JaasSection.read(Files.writeString(dir.resolve("jaas.conf"), text), section, NAMES, "");
    }

    private void assertRefused(String why, String text) {
        assertThatThrownBy(() -> users(text, "Server"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void usersStandInASectionOfAJaasFile() throws IOException {
        String text = "Client { com.example.Any required; };\n"
                + "Server { org.apache.zookeeper.server.auth.DigestLoginModule required\n"
                + " user_super=\"adminsecret\" user_bob=\"bobsecret\"; };\n";
        SaslMechanism users = users(text, "Server");
        assertThat(proved(new SaslExchange(users), "bob", "bobsecret").user()).isEqualTo("bob");
        assertThat(proved(new SaslExchange(users), "super", "adminsecret").user())
                .isEqualTo("super");
        assertThat(users).hasToString("SaslUsers[bob, super]");
    }

    /** The server must refuse to start if its keytab has no key for the principal in the JAAS section. */
    @Test
    void aMemberWithoutAKeyOfItsPrincipalIsReported() throws IOException {
        Path file = Files.writeString(
                dir.resolve("jaas.conf"),
                "QuorumLearner { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                        + " keyTab=\"/none.keytab\" principal=\"zkquorum/zk1@EXAMPLE.COM\"; };");
        assertThatThrownBy(() -> JaasSection.login(file, "QuorumLearner", "zkquorum/_HOST"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("section 'QuorumLearner'", "zkquorum/zk1@EXAMPLE.COM", "/none.keytab");
    }

    private static SaslStep proved(SaslExchange exchange, String user, String password) throws SaslException {
        return exchange.step(client(user, password, user)
                .evaluateChallenge(exchange.step(null).token()));
    }

    /** Guides for Kafka put its own module into the section, and Apache ZooKeeper reads the users all the same. */
    @Test
    void anyModuleCanListUsers() throws IOException {
        SaslMechanism users = users("Server { org.example.PlainLoginModule required user_bob=\"secret\"; };", "Server");
        assertThat(proved(new SaslExchange(users), "bob", "secret").user()).isEqualTo("bob");
        assertThat(proved(new SaslExchange(users), "bob", "guess").failed()).isTrue();
    }

    @Test
    void anOptionReplacesThePasswordOfTheSuperUser() throws IOException {
        Path file = Files.writeString(
                dir.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_super=\"old\"; };");
        SaslMechanism users = JaasSection.read(file, "Server", NAMES, "new");
        assertThat(proved(new SaslExchange(users), "super", "new").failed()).isFalse();
        assertThat(proved(new SaslExchange(users), "super", "old").failed()).isTrue();
    }

    @Test
    void anErrorInTheFileDoesNotRevealAPassword() {
        assertThatThrownBy(() -> users("Server {\n com.example.Any required user_bob \"hidden\"; };", "Server"))
                .hasMessageContaining("syntax error in line 2")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void anUnusableFileIsRefused() {
        assertRefused(
                "Server",
                "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                        + " keyTab=\"/none.keytab\" principal=\"zookeeper/localhost@EXAMPLE.COM\"; };");
        assertRefused("has a syntax error", "Server { nothing that is a module");
        assertThatThrownBy(() -> JaasSection.read(dir.resolve("none.conf"), "Server", NAMES, ""))
                .hasMessageContaining("none.conf cannot be read");
    }
}

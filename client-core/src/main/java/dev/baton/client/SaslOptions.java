package dev.baton.client;

import dev.baton.client.internal.Arguments;
import dev.baton.client.transport.SaslExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.RealmChoiceCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * SASL authentication options, for {@link ClientOptions#withSasl(SaslOptions)}. The client authenticates on every
 * connection before it sends any request. If authentication fails, the client enters the terminal state
 * {@code AUTH_FAILED}.
 */
public final class SaslOptions {
    /** The SASL service name, which is the same for all servers. */
    static final String PROTOCOL = "zookeeper";

    /** The server name for DIGEST-MD5. Apache ZooKeeper servers use the same name on every host. */
    private static final String DIGEST_SERVER = "zk-sasl-md5";

    private final String name;
    private final Mechanism mechanism;

    /** Creates the JDK's SASL client for one connection. The client calls it on a thread that may block. */
    @FunctionalInterface
    public interface Mechanism {
        /**
         * Creates the SASL client that authenticates one connection.
         *
         * @param host the server's host name, as given in the connect string
         * @throws SaslException if the exchange cannot be started
         */
        SaslClient start(String host) throws SaslException;
    }

    private SaslOptions(String name, Mechanism mechanism) {
        this.name = name;
        this.mechanism = mechanism;
    }

    /**
     * Uses DIGEST-MD5 with a user name and a password. Recent releases of Apache ZooKeeper refuse this mechanism
     * unless the server runs with {@code -Dzookeeper.fips-mode=false}.
     */
    public static SaslOptions digestMd5(String user, String password) {
        Arguments.notBlank("user", user);
        Objects.requireNonNull(password, "password");
        return new SaslOptions("DIGEST-MD5", host -> {
            SaslClient client = Sasl.createSaslClient(
                    new String[] {"DIGEST-MD5"}, user, PROTOCOL, DIGEST_SERVER, Map.of(), callbacks -> {
                        for (Callback callback : callbacks) {
                            answer(callback, user, password);
                        }
                    });
            if (client == null) {
                throw new SaslException("DIGEST-MD5 is not available in this JDK; add the module java.security.sasl");
            }
            return client;
        });
    }

    /**
     * Uses Kerberos (GSSAPI) with a keytab. The server's principal is {@code zookeeper/HOST}, where HOST is its name in
     * the connect string. If the KDC does not respond, the client retries on the next connection.
     *
     * @param principal this client's principal, for example {@code billing@EXAMPLE.COM}
     * @param keyTab the keytab file that contains the principal's key
     */
    public static SaslOptions kerberos(String principal, Path keyTab) {
        return new SaslOptions(
                "GSSAPI",
                new KerberosLogin(Map.of(
                        "useKeyTab",
                        "true",
                        "keyTab",
                        keyTab.toAbsolutePath().toString(),
                        "principal",
                        Arguments.notBlank("principal", principal),
                        "doNotPrompt",
                        "true")));
    }

    /** Uses Kerberos like {@link #kerberos(String, Path)}, but with the ticket cache that {@code kinit} fills. */
    public static SaslOptions kerberosTicketCache() {
        return new SaslOptions("GSSAPI", new KerberosLogin(Map.of("useTicketCache", "true", "doNotPrompt", "true")));
    }

    /** Uses any SASL mechanism available in the JDK. */
    public static SaslOptions of(String name, Mechanism mechanism) {
        return new SaslOptions(Arguments.notBlank("name", name), Objects.requireNonNull(mechanism, "mechanism"));
    }

    SaslExchange steps() {
        return new SaslExchange(mechanism::start);
    }

    private static void answer(Callback callback, String user, String password)
            throws UnsupportedCallbackException, IOException {
        if (callback instanceof NameCallback name) {
            name.setName(user);
        } else if (callback instanceof PasswordCallback secret) {
            secret.setPassword(password.toCharArray());
        } else if (callback instanceof RealmCallback realm) {
            realm.setText(realm.getDefaultText());
        } else if (callback instanceof RealmChoiceCallback choice) {
            choice.setSelectedIndex(choice.getDefaultChoice());
        } else {
            throw new UnsupportedCallbackException(callback);
        }
    }

    /** Returns a description that omits the user name and password. */
    @Override
    public String toString() {
        return "SaslOptions[" + name + "]";
    }
}

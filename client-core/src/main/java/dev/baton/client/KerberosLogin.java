package dev.baton.client;

import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;
import org.jspecify.annotations.Nullable;

/**
 * Logs in to Kerberos and creates a GSSAPI mechanism for each connection. A ticket is reused for most of its lifetime
 * and replaced by a new login before it expires, so no renewal thread is needed. Thread-safe.
 */
final class KerberosLogin implements SaslOptions.Mechanism {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";
    private static final String MECHANISM = "GSSAPI";
    private static final String KERBEROS_5 = "1.2.840.113554.1.2.2";

    /** A Kerberos ticket is reused until only {@code 1 / REST_DIVISOR} of its lifetime remains. */
    private static final int REST_DIVISOR = 5;

    private final Configuration configuration;
    private volatile @Nullable Subject loggedIn;

    /**
     * Creates an instance that has not logged in yet.
     *
     * @param options the options for the JDK's Kerberos login module
     */
    KerberosLogin(Map<String, String> options) {
        AppConfigurationEntry entry = new AppConfigurationEntry(MODULE, LoginModuleControlFlag.REQUIRED, options);
        configuration = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {entry};
            }
        };
    }

    @Override
    public SaslClient start(String host) throws SaslException {
        try {
            Subject subject = subject();
            return new SubjectClient(subject, Subject.callAs(subject, () -> create(host)));
        } catch (LoginException e) {
            throw new SaslException("Kerberos login failed: " + e.getMessage(), e);
        } catch (CompletionException e) {
            throw new SaslException("cannot obtain Kerberos credentials for the connection", e.getCause());
        }
    }

    private static SaslClient create(String host) throws GSSException, SaslException {
        GSSCredential credential = GSSManager.getInstance()
                .createCredential(
                        null, GSSCredential.DEFAULT_LIFETIME, new Oid(KERBEROS_5), GSSCredential.INITIATE_ONLY);
        SaslClient client = Sasl.createSaslClient(
                new String[] {MECHANISM},
                null,
                SaslOptions.PROTOCOL,
                host,
                Map.of(Sasl.CREDENTIALS, credential),
                callbacks -> {});
        if (client == null) {
            throw new SaslException("GSSAPI is not available in this JDK; add the module jdk.security.jgss");
        }
        return client;
    }

    private Subject subject() throws LoginException {
        Subject last = loggedIn;
        if (last != null && isFresh(last)) {
            return last;
        }
        LoginContext login = new LoginContext("client", new Subject(), null, configuration);
        login.login();
        Subject subject = login.getSubject();
        loggedIn = subject;
        return subject;
    }

    private static boolean isFresh(Subject subject) {
        for (KerberosTicket ticket : subject.getPrivateCredentials(KerberosTicket.class)) {
            if (ticket.getServer().getName().startsWith("krbtgt/")) {
                long end = ticket.getEndTime().getTime();
                long begin = ticket.getAuthTime().getTime();
                return end - System.currentTimeMillis() > (end - begin) / REST_DIVISOR;
            }
        }
        return false;
    }

    /**
     * Evaluates challenges as the subject, because only then does the JDK keep the service ticket there. Otherwise each
     * connection would ask the KDC again, and a client could not reconnect while the KDC is slow or down.
     */
    private static final class SubjectClient implements SaslClient {
        private final Subject subject;
        private final SaslClient client;

        SubjectClient(Subject subject, SaslClient client) {
            this.subject = subject;
            this.client = client;
        }

        @Override
        public byte @Nullable [] evaluateChallenge(byte[] challenge) throws SaslException {
            try {
                return Subject.callAs(subject, () -> client.evaluateChallenge(challenge));
            } catch (CompletionException e) {
                if (e.getCause() instanceof SaslException failure) {
                    throw failure;
                }
                throw e;
            }
        }

        @Override
        public String getMechanismName() {
            return client.getMechanismName();
        }

        @Override
        public boolean hasInitialResponse() {
            return client.hasInitialResponse();
        }

        @Override
        public boolean isComplete() {
            return client.isComplete();
        }

        @Override
        public byte[] unwrap(byte[] incoming, int offset, int length) throws SaslException {
            return client.unwrap(incoming, offset, length);
        }

        @Override
        public byte[] wrap(byte[] outgoing, int offset, int length) throws SaslException {
            return client.wrap(outgoing, offset, length);
        }

        @Override
        public @Nullable Object getNegotiatedProperty(String name) {
            return client.getNegotiatedProperty(name);
        }

        @Override
        public void dispose() throws SaslException {
            client.dispose();
        }
    }
}

package dev.baton.server.net.sasl;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/**
 * Accepts clients or other members that authenticate with GSSAPI. This needs only the keytab, not a ticket or a
 * connection to the KDC. The JDK rereads the keytab when it changes.
 */
public final class KerberosAcceptor implements SaslMechanism {
    static final String MECHANISM = "GSSAPI";

    private final Subject subject;
    private final String service;
    private final String host;
    private final PrincipalNames names;

    private KerberosAcceptor(Subject subject, String service, String host, PrincipalNames names) {
        this.subject = subject;
        this.service = service;
        this.host = host;
        this.names = names;
    }

    /**
     * Logs in with the options of a JAAS entry. Exception messages are meant to be appended to an option's name.
     *
     * @param where the section and the file that contain the entry
     * @param accepted whether clients or members authenticate with this mechanism
     * @throws IllegalArgumentException if the entry or its keytab cannot be used
     */
    static KerberosAcceptor of(AppConfigurationEntry entry, String where, SaslService accepted, PrincipalNames names) {
        Subject subject = login(entry, where, accepted);
        String name = principalOf(subject).getName();
        int slash = name.indexOf('/');
        int at = name.lastIndexOf('@');
        if (slash < 0 || at < slash) {
            throw new IllegalArgumentException(where + " names the principal " + name
                    + " without a host, but peers request tickets for " + accepted.kerberosName() + "/HOST");
        }
        return new KerberosAcceptor(subject, name.substring(0, slash), name.substring(slash + 1, at), names);
    }

    static KerberosPrincipal principalOf(Subject subject) {
        return subject.getPrincipals(KerberosPrincipal.class).iterator().next();
    }

    /**
     * Reads the principal and its keys, without contacting the KDC.
     *
     * @return a subject with one principal
     * @throws IllegalArgumentException as {@link #of} does
     */
    static Subject login(AppConfigurationEntry entry, String where, SaslService service) {
        Subject subject = login(entry, where);
        if (subject.getPrincipals(KerberosPrincipal.class).isEmpty()) {
            throw new IllegalArgumentException(where + " names no principal. Expected principal=\""
                    + service.kerberosName() + "/host.example.com@EXAMPLE.COM\"");
        }
        KerberosPrincipal own = principalOf(subject);
        Set<KeyTab> keyTabs = subject.getPrivateCredentials(KeyTab.class);
        if (keyTabs.stream().noneMatch(keyTab -> keyTab.getKeys(own).length > 0)) {
            throw new IllegalArgumentException(
                    where + " names the principal " + own.getName() + ", for which its keytab has no key: " + keyTabs);
        }
        return subject;
    }

    private static Subject login(AppConfigurationEntry entry, String where) {
        Map<String, Object> options = new HashMap<>(entry.getOptions());
        options.put("isInitiator", "false");
        options.put("storeKey", "true");
        options.put("doNotPrompt", "true");
        options.remove("useTicketCache");
        options.remove("renewTGT");
        try {
            return login(entry.getLoginModuleName(), options);
        } catch (LoginException | SecurityException e) {
            throw new IllegalArgumentException(where + " cannot be used to log in to Kerberos: " + e.getMessage(), e);
        }
    }

    /** Logs in through the JDK's Kerberos login module with these options. */
    static Subject login(String module, Map<String, ?> options) throws LoginException {
        AppConfigurationEntry entry = new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options);
        Configuration only = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {entry};
            }
        };
        LoginContext login = new LoginContext("server", new Subject(), null, only);
        login.login();
        return login.getSubject();
    }

    @Override
    public SaslServer start(Consumer<String> claimedUser) throws SaslException {
        try {
            SaslServer server = Subject.callAs(
                    subject, () -> Sasl.createSaslServer(MECHANISM, service, host, Map.of(), this::answer));
            if (server == null) {
                throw new SaslException(MECHANISM + " is not available in this JDK; add the module jdk.security.jgss");
            }
            return server;
        } catch (CompletionException e) {
            throw new SaslException("cannot start the Kerberos exchange", e.getCause());
        }
    }

    /**
     * Identifies the other side by its authenticated principal. Some clients request a different authorization ID, but
     * it is never granted.
     */
    private void answer(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof AuthorizeCallback asked)) {
                throw new UnsupportedCallbackException(callback);
            }
            asked.setAuthorized(true);
            asked.setAuthorizedID(names.userOf(asked.getAuthenticationID()));
        }
    }

    /** Returns a description that omits the keys. */
    @Override
    public String toString() {
        return "KerberosAcceptor[" + service + "/" + host + "]";
    }
}

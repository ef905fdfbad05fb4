package dev.baton.server.net.sasl;

import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** The users that can authenticate with DIGEST-MD5, and their passwords. */
public final class SaslUsers implements SaslMechanism {
    static final String MECHANISM = "DIGEST-MD5";

    private final Map<String, String> passwords;
    private final SaslService service;

    private SaslUsers(Map<String, String> passwords, SaslService service) {
        this.passwords = Map.copyOf(passwords);
        this.service = service;
    }

    /** Creates the user list from a map of user names to passwords. */
    static SaslUsers of(Map<String, String> passwords, SaslService accepted) {
        return new SaslUsers(passwords, accepted);
    }

    @Override
    public SaslServer start(Consumer<String> claimedUser) throws SaslException {
        SaslServer server = Sasl.createSaslServer(
                MECHANISM, service.protocol(), service.server(), Map.of(), new Answers(passwords, claimedUser));
        if (server == null) {
            throw new SaslException(MECHANISM + " is not available in this JDK");
        }
        return server;
    }

    /** Handles the mechanism's callbacks. A user cannot impersonate another. */
    private static final class Answers implements CallbackHandler {
        private final Map<String, String> passwords;
        private final Consumer<String> claimedUser;
        private @Nullable String name;

        Answers(Map<String, String> passwords, Consumer<String> claimedUser) {
            this.passwords = passwords;
            this.claimedUser = claimedUser;
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback asked) {
                    name = asked.getDefaultName();
                    asked.setName(name);
                    claimedUser.accept(name);
                } else if (callback instanceof PasswordCallback asked) {
                    String password = name == null ? null : passwords.get(name);
                    if (password != null) {
                        asked.setPassword(password.toCharArray());
                    }
                } else if (callback instanceof RealmCallback asked) {
                    asked.setText(asked.getDefaultText());
                } else if (callback instanceof AuthorizeCallback asked) {
                    String who = asked.getAuthenticationID();
                    asked.setAuthorized(who.equals(asked.getAuthorizationID()));
                    asked.setAuthorizedID(who);
                } else {
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }
    }

    /** Returns a description that omits the passwords. */
    @Override
    public String toString() {
        return "SaslUsers" + new TreeSet<>(passwords.keySet());
    }
}

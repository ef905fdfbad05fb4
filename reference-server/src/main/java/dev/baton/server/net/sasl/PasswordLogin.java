package dev.baton.server.net.sasl;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** The user name and the password with which this member authenticates to other members. */
public final class PasswordLogin implements SaslLogin {
    private final String user;
    private final String password;

    private PasswordLogin(String user, String password) {
        this.user = user;
        this.password = password;
    }

    /** Returns a login with this user name and password. */
    public static PasswordLogin of(String user, String password) {
        return new PasswordLogin(user, password);
    }

    /** Begins a DIGEST-MD5 exchange. With this mechanism, the other member sends the first token. */
    @Override
    public Begun begin(String host) throws SaslException {
        SaslClient client = Sasl.createSaslClient(
                new String[] {SaslUsers.MECHANISM},
                user,
                SaslService.MEMBERS.protocol(),
                SaslService.MEMBERS.server(),
                Map.of(),
                this::answer);
        if (client == null) {
            throw new SaslException(SaslUsers.MECHANISM + " is not available in this JDK");
        }
        return new Begun(client, new byte[0]);
    }

    private void answer(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback asked) {
                asked.setName(user);
            } else if (callback instanceof PasswordCallback asked) {
                asked.setPassword(password.toCharArray());
            } else if (callback instanceof RealmCallback asked) {
                asked.setText(asked.getDefaultText());
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    /** Returns a description that omits the password. */
    @Override
    public String toString() {
        return "PasswordLogin[" + user + "]";
    }
}

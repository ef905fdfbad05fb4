package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Client credentials: an authentication scheme and scheme-specific bytes. {@link #toString()} omits the bytes. */
public final class AuthInfo {
    private final String scheme;
    private final byte[] credentials;

    private AuthInfo(String scheme, byte[] credentials) {
        this.scheme = Arguments.notBlank("scheme", scheme);
        this.credentials = credentials.clone();
    }

    /** Creates credentials for any scheme. */
    public static AuthInfo of(String scheme, byte[] credentials) {
        return new AuthInfo(scheme, credentials);
    }

    /** Creates credentials for the {@code digest} scheme from a user name and a password. */
    public static AuthInfo digest(String user, String password) {
        Objects.requireNonNull(password, "password");
        if (Arguments.notBlank("user", user).indexOf(':') >= 0) {
            throw new IllegalArgumentException("the user name for the digest scheme must not contain ':'");
        }
        return new AuthInfo("digest", (user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the scheme, for example {@code digest}. */
    public String scheme() {
        return scheme;
    }

    /** Returns a copy of the credentials. */
    public byte[] credentials() {
        return credentials.clone();
    }

    @Override
    public String toString() {
        return "AuthInfo[" + scheme + ", ***]";
    }
}

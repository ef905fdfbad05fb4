package dev.baton.server.options;

import java.net.InetAddress;
import java.util.Set;

/**
 * Checks the credentials of one authentication scheme. Put the class on the server's class path and name it in the
 * option {@code authProvider.N}, where N is any suffix. The class needs a public no-argument constructor. All members
 * of an ensemble need the same providers, because the leader checks access control lists.
 *
 * <pre>{@code
 * public final class TokenProvider implements AuthenticationProvider {
 *     public String scheme() {
 *         return "token";
 *     }
 *
 *     public Set<String> authenticate(InetAddress client, byte[] credentials) {
 *         Token token = Token.verified(credentials);   // throwing rejects the client
 *         return Set.of(token.user(), "team-" + token.team());
 *     }
 * }
 * }</pre>
 *
 * <p>A client sends {@code addAuth("token", credentials)}, and an access control list then contains an entry such as
 * {@code token:team-red:cdrwa}.
 */
public interface AuthenticationProvider {
    /** Returns the name of the scheme. The server calls this method once, at startup. */
    String scheme();

    /**
     * Checks the credentials of a client. The server calls this method concurrently from several threads, but never on
     * the thread that serves other clients. The client's later requests wait for the result. If it takes longer than
     * the {@code handshakeTimeout} option allows, the server closes the connection.
     *
     * @param client the client's address
     * @param credentials the bytes that the client sent, possibly empty; do not log them
     * @return the authenticated IDs of the client, for access control lists; an empty set rejects the client. If this
     *     method throws an exception, the server also rejects the client and logs the exception.
     */
    Set<String> authenticate(InetAddress client, byte[] credentials);
}

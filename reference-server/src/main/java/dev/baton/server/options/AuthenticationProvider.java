package dev.baton.server.options;

import java.net.InetAddress;
import java.util.Set;

/**
 * Checks the credentials of one authentication scheme. Put the class into the class path of the server and name it in
 * the option {@code authProvider.N}, where N is any text. The class needs a public constructor without parameters. All
 * members of an ensemble need the same providers, because the leader checks access control lists.
 *
 * <pre>{@code
 * public final class TokenProvider implements AuthenticationProvider {
 *     public String scheme() {
 *         return "token";
 *     }
 *
 *     public Set<String> authenticate(InetAddress client, byte[] credentials) {
 *         Token token = Token.verified(credentials);   // an exception refuses the client
 *         return Set.of(token.user(), "team-" + token.team());
 *     }
 * }
 * }</pre>
 *
 * <p>A client sends {@code addAuth("token", credentials)}, and an access control list then contains for example {@code
 * token:team-red:cdrwa}.
 */
public interface AuthenticationProvider {
    /** Returns the name of the scheme. The server calls this method once, at its start. */
    String scheme();

    /**
     * Checks the credentials of a client. The server calls this method on several threads at once, but never on the
     * thread that serves other clients. The client's later requests wait for the result. If it takes longer than the
     * option {@code handshakeTimeout} says, the server closes the connection.
     *
     * @param client address of the client
     * @param credentials what the client has sent, perhaps nothing; do not write it to a log
     * @return the ids that the client has proved, for access control lists; an empty set refuses the client. If this
     *     method throws an exception, the server also refuses the client, and logs the exception.
     */
    Set<String> authenticate(InetAddress client, byte[] credentials);
}

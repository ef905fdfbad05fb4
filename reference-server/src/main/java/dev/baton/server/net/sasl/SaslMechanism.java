package dev.baton.server.net.sasl;

import java.util.function.Consumer;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** The mechanism with which clients or other members authenticate to this server. Thread-safe. */
public sealed interface SaslMechanism permits SaslUsers, KerberosAcceptor {
    /**
     * Starts an exchange with one client or member.
     *
     * @param claimedUser receives the user that the other side claims to be, if the mechanism reveals it before
     *     authentication completes
     * @throws SaslException if this JDK cannot start it
     */
    SaslServer start(Consumer<String> claimedUser) throws SaslException;
}

package dev.baton.server.net.sasl;

import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** The credentials with which this member authenticates to other members. Thread-safe. */
public sealed interface SaslLogin permits PasswordLogin, KerberosInitiator {
    /**
     * A SASL exchange that has just started.
     *
     * @param mechanism produces the subsequent tokens; only one thread at a time may call it
     * @param token the first token to send to the other member, which may be empty
     */
    record Begun(SaslClient mechanism, byte[] token) {}

    /**
     * Begins an exchange with another member. This can block for a long time, since the mechanism may have to contact a
     * third party such as the KDC.
     *
     * @param host the other member's host, as given in the member list
     * @throws SaslException if the mechanism cannot begin; the message names the cause and the remedy
     */
    Begun begin(String host) throws SaslException;
}

package dev.baton.server.net.sasl;

import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** The credentials with which this member authenticates to other members. Thread-safe. */
public sealed interface SaslLogin permits PasswordLogin, KerberosInitiator {
    /**
     * The beginning of an exchange.
     *
     * @param mechanism produces the subsequent tokens; one thread at a time may call it
     * @param token the first token for the other member; it can be empty
     */
    record Begun(SaslClient mechanism, byte[] token) {}

    /**
     * Begins an exchange with another member. This can block for a long time, since a mechanism can need a third party.
     *
     * @param host the host of the other member in the list of members
     * @throws SaslException if the mechanism cannot begin; the message names the cause and the remedy
     */
    Begun begin(String host) throws SaslException;
}

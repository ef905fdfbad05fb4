package dev.baton.server.net.client;

import dev.baton.data.AclId;
import java.net.InetAddress;
import java.util.List;

/** Checks the auth packets of one scheme outside of the state machine. Must be thread-safe. */
@FunctionalInterface
public interface CredentialCheck {
    /** Returns the client's authenticated identities, or an empty list to reject it. Must not throw. */
    List<AclId> check(InetAddress client, byte[] credentials);
}

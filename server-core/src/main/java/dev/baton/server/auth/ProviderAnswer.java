package dev.baton.server.auth;

import dev.baton.data.AclId;
import java.util.List;

/**
 * An authentication provider's result for an auth packet.
 *
 * @param scheme the name of the provider's scheme
 * @param ids the authenticated identities; if there are none, the connection is closed
 */
public record ProviderAnswer(String scheme, List<AclId> ids) implements CheckedProof {}

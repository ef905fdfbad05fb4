package dev.baton.server.admin;

import dev.baton.data.AclId;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.statemachine.ServerView;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The sender of a command over HTTP. For local requests, the ACL of the root znode determines the permissions. For
 * remote requests, the ACL must also name the sender explicitly, and {@code protectRoot} must be set, because by default
 * everyone may do everything, including changing that ACL.
 *
 * @param local whether the request was sent to a loopback address, and not through a proxy
 * @param proved the identities authenticated by the operator's certificate
 * @param scheme a scheme that clients can use in an auth packet, or empty if there are no credentials
 * @param proof the content of that packet, for example {@code user:password}
 */
public record Operator(IpAddress address, boolean local, List<AclId> proved, String scheme, byte[] proof) {
    private static final int IPV4_BYTES = 4;

    /** The sender of a four-letter word, which has no credentials. */
    static final Operator UNKNOWN = new Operator(IpAddress.of(new byte[IPV4_BYTES]), false, List.of(), "", new byte[0]);

    /**
     * Checks that the admin port gives this operator nothing that the client port would refuse.
     *
     * @throws AdminException if clients must authenticate, and the operator has not
     */
    void requireLogin(ServerView view, ServerInfo info) {
        OperatorTree tree = view.tree(address, proved, scheme, proof);
        boolean isSuper = tree != null && tree.identities().isSuper();
        List<String> required = view.requiredSchemes();
        boolean hasScheme =
                required.isEmpty() || tree != null && required.stream().anyMatch(tree.identities()::has);
        // The local super user is exempt, because HTTP has no SASL, and has certificates only with TLS.
        if (!hasScheme && !(local && isSuper)) {
            throw AdminException.unauthorized("Not authenticated. This server requires a login with one of the schemes "
                    + required + ", or the super user's password in a request to localhost.");
        }
        if (info.requiresClientCertificates() && !local && proved.isEmpty() && !isSuper) {
            throw AdminException.unauthorized(
                    "Not authenticated. This server requires client certificates, so a request"
                            + " to an address other than localhost needs a trusted certificate or the super user's"
                            + " password.");
        }
    }

    /**
     * Returns the data tree restricted to what this operator may read.
     *
     * @throws AdminException if the credentials are invalid
     */
    OperatorTree tree(ServerView view) {
        OperatorTree tree = view.tree(address, proved, scheme, proof);
        if (tree == null) {
            throw AdminException.unauthorized("Not authenticated");
        }
        return tree;
    }

    /**
     * Returns whether this operator has all of the permissions on the root znode.
     *
     * @throws AdminException if the credentials are invalid
     */
    boolean hasRootPermissions(int perms, ServerView view) {
        return tree(view).hasRootPermissions(perms, !local);
    }

    /** Returns the claimed, unverified user name of the {@code digest} scheme, or an empty string. */
    String user() {
        String text = scheme.equals("digest") ? new String(proof, StandardCharsets.UTF_8) : "";
        return text.substring(0, Math.max(0, text.indexOf(':')));
    }
}

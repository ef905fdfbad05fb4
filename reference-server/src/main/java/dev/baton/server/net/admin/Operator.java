package dev.baton.server.net.admin;

import dev.baton.data.AclId;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.statemachine.ServerView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a command over HTTP. For local requests, the ACL of the root znode determines the permissions. For
 * remote requests, the ACL must also name the sender explicitly, because by default it allows everything to everyone.
 *
 * @param local whether the request comes from the server's own machine
 * @param proved the identities authenticated by the operator's certificate
 * @param scheme a scheme that clients can use in an auth packet, or empty if there are no credentials
 * @param proof the content of that packet, for example {@code user:password}
 */
public record Operator(IpAddress address, boolean local, List<AclId> proved, String scheme, byte[] proof) {
    private static final int IPV4_BYTES = 4;

    /** The sender of a four-letter word, which has no credentials. */
    static final Operator UNKNOWN = new Operator(IpAddress.of(new byte[IPV4_BYTES]), false, List.of(), "", new byte[0]);

    /** Returns the data tree restricted to what this operator may read, or null if the credentials are invalid. */
    @Nullable
    OperatorTree tree(ServerView view) {
        return view.tree(address, proved, scheme, proof);
    }

    /**
     * Returns whether this operator has all of the permissions on the root znode, or null if the credentials are
     * invalid.
     */
    @Nullable
    Boolean hasRootPermissions(int perms, ServerView view) {
        OperatorTree tree = tree(view);
        return tree == null ? null : tree.hasRootPermissions(perms, !local);
    }

    /** Returns the claimed, unverified user name of the {@code digest} scheme, or an empty string. */
    String user() {
        String text = scheme.equals("digest") ? new String(proof, StandardCharsets.UTF_8) : "";
        return text.substring(0, Math.max(0, text.indexOf(':')));
    }
}

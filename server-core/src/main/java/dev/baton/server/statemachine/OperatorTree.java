package dev.baton.server.statemachine;

import dev.baton.data.Acl;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the data tree for an operator, who has the same permissions as a client with the same
 * credentials. Like {@link ServerView}, it must be used on the server thread.
 */
public final class OperatorTree {
    private final DataTree tree;
    private final AccessControl access;
    private final Identities who;

    OperatorTree(DataTree tree, AccessControl access, Identities who) {
        this.tree = tree;
        this.access = access;
        this.who = who;
    }

    /** Returns the identities that the operator's credentials have proved. */
    public Identities identities() {
        return who;
    }

    /** Returns the znode at a path, or null. As for clients, checking for existence needs no permission. */
    public @Nullable Znode find(String path) {
        return tree.find(path);
    }

    /** Returns whether the operator may read the data and the children of a znode. */
    public boolean mayRead(Znode node) {
        return access.allows(tree.aclOf(node), Perms.READ, who);
    }

    /**
     * Returns whether the root znode's ACL grants all of the permissions to the operator.
     *
     * @param byName whether to ignore permissions that are granted to everyone
     */
    public boolean hasRootPermissions(int perms, boolean byName) {
        List<Acl> acl = tree.aclOf(tree.root());
        for (int left = perms; left != 0; left &= left - 1) {
            int one = Integer.lowestOneBit(left);
            if (byName ? !access.allowsByName(acl, one, who) : !access.allows(acl, one, who)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the ACL of a znode. Password hashes are masked unless the operator may administer the znode. */
    public List<Acl> aclOf(Znode node) {
        List<Acl> acl = tree.aclOf(node);
        return access.seesSecrets(acl, who) ? acl : access.masked(acl);
    }

    /** Returns whether the given ACL equals the znode's stored ACL. */
    public boolean hasAcl(Znode node, List<Acl> acl) {
        return tree.aclOf(node).equals(acl);
    }

    /** Visits the ephemeral znodes of all sessions, in linear time. */
    public void forEachEphemeral(Consumer<Znode> visitor) {
        tree.forEachEphemeral(visitor);
    }

    /** Returns the zxid of the last transaction applied to the tree. */
    public long lastZxid() {
        return tree.lastZxid();
    }
}

package dev.baton.server.statemachine;

import dev.baton.data.Acl;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the data tree for an operator, who has the same permissions as a client with the same
 * credentials. Like {@link ServerView}, it must be used on the server thread.
 */
public final class OperatorTree {
    private final DataTree tree;
    private final AccessControl access;
    private final Identities who;
    private final boolean isRootProtected;

    OperatorTree(DataTree tree, AccessControl access, Identities who, boolean isRootProtected) {
        this.tree = tree;
        this.access = access;
        this.who = who;
        this.isRootProtected = isRootProtected;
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
        return mayRead(tree.aclOf(node));
    }

    /** Returns whether an ACL, such as an earlier one of a znode, lets the operator read. */
    public boolean mayRead(List<Acl> acl) {
        return access.allows(acl, Perms.READ, who);
    }

    /**
     * Returns whether the root znode's ACL grants all of the permissions to the operator.
     *
     * @param byName whether to ignore permissions that are granted to everyone. Names count only with
     *     {@code protectRoot}, because otherwise any client may have added its own
     */
    public boolean hasRootPermissions(int perms, boolean byName) {
        if (byName && !isRootProtected && perms != 0) {
            return who.isSuper();
        }
        List<Acl> acl = tree.aclOf(tree.root());
        for (int left = perms; left != 0; left &= left - 1) {
            int one = Integer.lowestOneBit(left);
            if (byName ? !access.allowsByName(acl, one, who) : !access.allows(acl, one, who)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the operator may bypass ACLs, as the super user or as one to whom a protected root znode grants all
     * permissions by name. Permissions of everyone do not count, because the default ACL grants them all.
     */
    public boolean isNamedAdministrator() {
        return hasRootPermissions(Perms.ALL, /* byName= */ true);
    }

    /** Returns whether the credentials are the super user's, or match an administrator's in the root znode's ACL. */
    public boolean isVerified() {
        return access.allowsByName(tree.aclOf(tree.root()), Perms.ADMIN, who);
    }

    /** Returns whether the ACLs let the operator read every znode, including the password hashes in its ACL. */
    public boolean mayReadAll() {
        return tree.acls().countZnodes(acl -> !mayRead(acl) || !shown(acl).equals(acl)) == 0;
    }

    /** Returns whether the ACLs let the operator write every znode, apart from the server's own configuration. */
    public boolean mayWriteAll() {
        Predicate<List<Acl>> refuses = acl -> !access.allows(acl, Perms.WRITE, who);
        Znode config = tree.find(DataTree.CONFIG_PATH);
        return tree.acls().countZnodes(refuses) == (config != null && refuses.test(tree.aclOf(config)) ? 1 : 0);
    }

    /** Returns the ACL of a znode. Password hashes are masked unless the operator may administer the znode. */
    public List<Acl> aclOf(Znode node) {
        return shown(tree.aclOf(node));
    }

    private List<Acl> shown(List<Acl> acl) {
        return access.seesSecrets(acl, who) ? acl : access.masked(acl);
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

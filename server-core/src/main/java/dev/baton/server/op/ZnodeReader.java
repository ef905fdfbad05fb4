package dev.baton.server.op;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds znodes for reads. The znode must exist and the client must be allowed to read it. */
final class ZnodeReader {
    private final DataTree tree;
    private final AccessControl access;

    ZnodeReader(DataTree tree, AccessControl access) {
        this.tree = tree;
        this.access = access;
    }

    /** Returns the znode, or null. This method does not validate the path: an invalid path is simply not found. */
    @Nullable
    Znode find(String path) {
        return tree.find(path);
    }

    /** Returns the reason why a client may not read a znode, or {@link Handler#OK} if it may. */
    int refusal(@Nullable Znode node, Identities who) {
        return refusal(node, Perms.READ, who);
    }

    int refusal(@Nullable Znode node, int perms, Identities who) {
        if (node == null) {
            return ErrorCode.NO_NODE.code();
        }
        return access.allows(aclOf(node), perms, who) ? Handler.OK : ErrorCode.NO_AUTH.code();
    }

    List<Acl> aclOf(Znode node) {
        return tree.acls().get(node.aclRef());
    }

    AccessControl access() {
        return access;
    }

    DataTree tree() {
        return tree;
    }
}

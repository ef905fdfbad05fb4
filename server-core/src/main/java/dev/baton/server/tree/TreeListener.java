package dev.baton.server.tree;

import dev.baton.data.Acl;
import java.util.List;

/**
 * Receives the changes of a transaction, in the order in which they happen. A multi and a closing session cause several
 * changes. Each call is made after the change has taken effect. The listener may read the tree but must not modify it.
 *
 * <p>The ACLs decide which clients may see an event. For events on the znode itself, that is the ACL of the znode; for
 * a deletion, the ACL that it had. For the change of the parent's children, it is the ACL of the parent.
 */
public interface TreeListener {
    /** A listener that ignores all changes, for log replay. */
    TreeListener NONE = new TreeListener() {
        @Override
        public void created(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {}

        @Override
        public void dataChanged(String path, List<Acl> acl, long zxid) {}

        @Override
        public void deleted(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {}
    };

    /** Reports that a znode was created. */
    void created(String path, List<Acl> acl, List<Acl> parentAcl, long zxid);

    /** Reports that a znode's data has changed. Changes to ACLs and to quota statistics are not reported. */
    void dataChanged(String path, List<Acl> acl, long zxid);

    /** Reports that a znode was deleted. */
    void deleted(String path, List<Acl> acl, List<Acl> parentAcl, long zxid);
}

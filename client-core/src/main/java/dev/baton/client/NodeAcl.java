package dev.baton.client;

import dev.baton.data.Acl;
import dev.baton.data.InternalApi;
import dev.baton.data.Stat;
import java.util.List;

/**
 * The ACL and stat of a znode. {@link Stat#aversion()} is the ACL version. The server masks digest ids unless the
 * client has the ADMIN permission.
 */
public record NodeAcl(List<Acl> acl, Stat stat) {
    @InternalApi
    public NodeAcl {}
}

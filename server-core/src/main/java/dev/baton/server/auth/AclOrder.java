package dev.baton.server.auth;

import dev.baton.data.Acl;
import java.util.List;

/**
 * A total order of ACLs, for sorted sets and maps. Clients choose the IDs, so they could make all keys of a hash table
 * collide.
 */
public final class AclOrder {
    private AclOrder() {}

    /** Compares two ACL entries, consistently with {@link Acl#equals}. */
    public static int compare(Acl a, Acl b) {
        int order = Integer.compare(a.perms(), b.perms());
        if (order == 0) {
            order = a.id().id().compareTo(b.id().id());
        }
        return order != 0 ? order : a.id().scheme().compareTo(b.id().scheme());
    }

    /** Compares two ACLs, consistently with {@link List#equals}. */
    public static int compareLists(List<Acl> a, List<Acl> b) {
        int order = Integer.compare(a.size(), b.size());
        for (int i = 0; order == 0 && i < a.size(); i++) {
            order = compare(a.get(i), b.get(i));
        }
        return order;
    }
}

package dev.baton.client;

import dev.baton.data.Acl;
import java.util.List;

/**
 * Supplies the ACL for znodes that are created without an explicit one, including the znodes of recipes and missing
 * parents.
 *
 * <p>The client calls the provider for every create, on the calling thread, the callback thread or the event loop, so
 * it must be fast and must not block. If it throws an exception or returns an empty list, the create fails with an
 * {@link IllegalArgumentException}.
 */
@FunctionalInterface
public interface AclProvider {
    /** Grants all permissions to everyone. */
    AclProvider OPEN = path -> Acl.OPEN;

    /**
     * Returns the ACL for a new znode. The list must not be empty.
     *
     * @param path the path including any {@linkplain BatonClient#namespace namespace}, but not the chroot; the full path
     *     when a missing ancestor of the chroot is created
     */
    List<Acl> aclOf(String path);
}

package dev.baton.data;

import java.util.List;

/**
 * An access control list (ACL) entry, which grants permissions to an identity.
 *
 * @param perms a bit mask of {@link Perms}; unknown bits are preserved
 */
public record Acl(int perms, AclId id) {
    /** Grants all permissions to everyone. */
    public static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, AclId.ANYONE));

    /** Grants read permission to everyone. */
    public static final List<Acl> READ_ONLY = List.of(new Acl(Perms.READ, AclId.ANYONE));

    /** Grants all permissions to clients that have the creator's credentials. */
    public static final List<Acl> CREATOR_ALL = List.of(new Acl(Perms.ALL, AclId.AUTH));
}

package dev.baton.data;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/**
 * An access control list (ACL) entry, which grants permissions to an identity.
 *
 * @param perms a bit mask of {@link Perms}; unknown bits are preserved
 */
public record Acl(int perms, AclId id) implements WireRecord {
    /** The minimum encoded size in bytes. */
    public static final int MIN_BYTES = 4 + AclId.MIN_BYTES;

    /** Grants all permissions to everyone. */
    public static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, AclId.ANYONE));

    /** Grants read permission to everyone. */
    public static final List<Acl> READ_ONLY = List.of(new Acl(Perms.READ, AclId.ANYONE));

    /** Grants all permissions to clients that have the creator's credentials. */
    public static final List<Acl> CREATOR_ALL = List.of(new Acl(Perms.ALL, AclId.AUTH));

    /** Decodes an ACL entry. */
    public static Acl read(WireReader in) {
        return new Acl(in.readInt(), AclId.read(in));
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(perms);
        id.writeTo(out);
    }
}

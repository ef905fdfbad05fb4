package dev.baton.data;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/** An identity in an {@link Acl}: an authentication scheme and a scheme-specific ID. */
public record AclId(String scheme, String id) implements WireRecord {
    /** The minimum encoded size in bytes. */
    public static final int MIN_BYTES = 8;

    /** Matches every client. */
    public static final AclId ANYONE = new AclId("world", "anyone");

    /** Stands for all authenticated identities of the client that creates the znode. */
    public static final AclId AUTH = new AclId("auth", "");

    /** An identity that matches no client. No new ACL may contain it. */
    private static final AclId NO_CLIENT = new AclId("", "");

    /**
     * Decodes an identity. The {@code auth} scheme needs no ID, and some clients send null for it. Any other identity
     * that lacks a scheme or an ID matches no client.
     */
    public static AclId read(WireReader in) {
        String scheme = in.readNullableString();
        String id = in.readNullableString();
        if (id == null && AUTH.scheme.equals(scheme)) {
            return AUTH;
        }
        return scheme == null || id == null ? NO_CLIENT : new AclId(scheme, id);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(scheme);
        out.writeString(id);
    }
}

package dev.baton.data;

/** An identity in an {@link Acl}: an authentication scheme and a scheme-specific ID. */
public record AclId(String scheme, String id) {
    /** Matches every client. */
    public static final AclId ANYONE = new AclId("world", "anyone");

    /** Stands for all authenticated identities of the client that creates the znode. */
    public static final AclId AUTH = new AclId("auth", "");
}

package dev.baton.data;

/**
 * The permission bits of an {@link Acl}. CREATE and DELETE govern a znode's children, so the server checks them on the
 * parent.
 */
public final class Perms {
    /** Permits reading the data and the list of children. */
    public static final int READ = 1;
    /** Permits replacing the data. */
    public static final int WRITE = 1 << 1;
    /** Permits creating children. */
    public static final int CREATE = 1 << 2;
    /** Permits deleting children. */
    public static final int DELETE = 1 << 3;
    /** Permits replacing the ACL. */
    public static final int ADMIN = 1 << 4;
    /** Permits everything. */
    public static final int ALL = READ | WRITE | CREATE | DELETE | ADMIN;

    private Perms() {}
}

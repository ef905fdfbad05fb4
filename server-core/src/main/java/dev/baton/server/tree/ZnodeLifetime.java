package dev.baton.server.tree;

/**
 * The lifetime of a znode, which the server encodes in the owner field.
 *
 * <ul>
 *   <li>0: persistent, until a client deletes it.
 *   <li>{@code Long.MIN_VALUE}: a container, until some time after its last child is deleted.
 *   <li>{@code 0xff0000} in the upper 24 bits: a TTL node. The other 40 bits hold its time to live in milliseconds.
 *   <li>Any other value: ephemeral, until the session with this ID is closed or expires.
 * </ul>
 *
 * <p>A session ID therefore cannot start with the byte {@code 0xff}, and the low byte of a server ID is at most 254.
 */
public enum ZnodeLifetime {
    PERSISTENT,
    EPHEMERAL,
    CONTAINER,
    TTL;

    /** The value of the owner field that marks a container. */
    public static final long CONTAINER_OWNER = Long.MIN_VALUE;

    /** The maximum TTL in milliseconds. */
    public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

    private static final long TTL_MARK = 0xFFL << 56;

    /** Returns the lifetime that an owner field encodes. */
    public static ZnodeLifetime of(long owner) {
        if (owner == 0) {
            return PERSISTENT;
        }
        if (owner == CONTAINER_OWNER) {
            return CONTAINER;
        }
        return (owner & ~TTL_MILLIS_MAX) == TTL_MARK ? TTL : EPHEMERAL;
    }

    /** Encodes a TTL as the value of the owner field. */
    public static long ttlOwner(long ttlMillis) {
        return TTL_MARK | ttlMillis & TTL_MILLIS_MAX;
    }

    /** Returns the time to live from the owner field of a TTL node, in milliseconds. */
    public static long ttlMillis(long owner) {
        return owner & TTL_MILLIS_MAX;
    }
}

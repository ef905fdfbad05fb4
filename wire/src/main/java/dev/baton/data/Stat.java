package dev.baton.data;

/**
 * The metadata of a znode.
 *
 * @param czxid the zxid of the transaction that created the znode
 * @param mzxid the zxid of the transaction that last modified the data
 * @param ctime the creation time in milliseconds since 1970, according to the leader's clock
 * @param mtime the time of the last data change, in the same unit
 * @param version the data version, which counts the changes to the data and can overflow to negative values
 * @param cversion the number of times a child has been created or deleted
 * @param aversion the ACL version, which counts the changes to the ACL
 * @param ephemeralOwner the ID of the session that owns an ephemeral znode, or 0 for other znodes
 * @param dataLength the size of the data in bytes, or 0 if the data is null
 * @param numChildren the number of children
 * @param pzxid the zxid of the transaction that last created or deleted a child
 */
public record Stat(
        long czxid,
        long mzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        int dataLength,
        int numChildren,
        long pzxid) {}

package dev.baton.server.tree;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/**
 * The metadata of a znode as stored in snapshots, without its data and ACL. It differs from the
 * {@link dev.baton.data.Stat} that clients receive in two fields: {@code cversion} counts only child creations, and
 * {@code ephemeralOwner} is the raw value (see {@link ZnodeLifetime}).
 */
public record StoredStat(
        long czxid,
        long mzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        long pzxid)
        implements WireRecord {
    /** The encoded size in bytes. */
    public static final int BYTES = 60;

    static final int CTIME_OFFSET = 16;
    static final int PZXID_OFFSET = 52;

    static StoredStat read(WireReader in) {
        return new StoredStat(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readLong());
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeLong(czxid);
        out.writeLong(mzxid);
        out.writeLong(ctime);
        out.writeLong(mtime);
        out.writeInt(version);
        out.writeInt(cversion);
        out.writeInt(aversion);
        out.writeLong(ephemeralOwner);
        out.writeLong(pzxid);
    }
}

package dev.baton.wire.op;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the records of {@code dev.baton.data}, whose encoding is not part of the client API. */
public final class DataRecords {
    /** The encoded size of a stat. */
    public static final int STAT_BYTES = 68;

    private static final int TWO_STRINGS_BYTES_MIN = 8;
    private static final int ACL_ENTRY_BYTES_MIN = 4 + TWO_STRINGS_BYTES_MIN;

    /** An identity that matches no client. No new ACL may contain it. */
    private static final AclId NO_CLIENT = new AclId("", "");

    private DataRecords() {}

    public static Stat readStat(WireReader in) {
        return new Stat(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }

    public static void writeStat(WireWriter out, Stat stat) {
        out.writeLong(stat.czxid());
        out.writeLong(stat.mzxid());
        out.writeLong(stat.ctime());
        out.writeLong(stat.mtime());
        out.writeInt(stat.version());
        out.writeInt(stat.cversion());
        out.writeInt(stat.aversion());
        out.writeLong(stat.ephemeralOwner());
        out.writeInt(stat.dataLength());
        out.writeInt(stat.numChildren());
        out.writeLong(stat.pzxid());
    }

    static List<Acl> readAcl(WireReader in) {
        return in.readList(ACL_ENTRY_BYTES_MIN, DataRecords::readAclEntry);
    }

    public static @Nullable List<Acl> readNullableAcl(WireReader in) {
        return in.readNullableList(ACL_ENTRY_BYTES_MIN, DataRecords::readAclEntry);
    }

    private static Acl readAclEntry(WireReader in) {
        return new Acl(in.readInt(), readId(in));
    }

    public static void writeAcl(WireWriter out, @Nullable List<Acl> acl) {
        out.writeList(acl, (to, entry) -> {
            to.writeInt(entry.perms());
            writeId(to, entry.id());
        });
    }

    public static @Nullable List<AclId> readNullableIds(WireReader in) {
        return in.readNullableList(TWO_STRINGS_BYTES_MIN, DataRecords::readId);
    }

    /**
     * Decodes an identity. The {@code auth} scheme needs no ID, and some clients send null for it. Any other identity
     * that lacks a scheme or an ID matches no client.
     */
    private static AclId readId(WireReader in) {
        String scheme = in.readNullableString();
        String id = in.readNullableString();
        if (id == null && AclId.AUTH.scheme().equals(scheme)) {
            return AclId.AUTH;
        }
        return scheme == null || id == null ? NO_CLIENT : new AclId(scheme, id);
    }

    public static void writeIds(WireWriter out, @Nullable List<AclId> ids) {
        out.writeList(ids, DataRecords::writeId);
    }

    private static void writeId(WireWriter out, AclId id) {
        out.writeString(id.scheme());
        out.writeString(id.id());
    }

    static List<ClientInfo> readClientInfo(WireReader in) {
        return in.readList(TWO_STRINGS_BYTES_MIN, from -> new ClientInfo(from.readString(), from.readString()));
    }

    public static void writeClientInfo(WireWriter out, List<ClientInfo> identities) {
        out.writeList(identities, (to, identity) -> {
            to.writeString(identity.authScheme());
            to.writeString(identity.user());
        });
    }
}

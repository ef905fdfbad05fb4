package dev.baton.server.txn;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a persistent or ephemeral znode. The types {@code CREATE} and {@code CREATE2} differ only in the reply.
 *
 * @param path the final path, including the sequence suffix
 * @param acl the normalized ACL; null means the open ACL
 * @param ephemeral whether the session in the header owns the znode
 * @param parentCversion the parent's stored cversion after this create; -1 in very old logs, meaning an increment by
 *     one
 */
public record CreateTxn(
        String path, byte @Nullable [] data, @Nullable List<Acl> acl, boolean ephemeral, int parentCversion)
        implements Txn {
    /** The {@code parentCversion} in old logs that lack the field. The parent's cversion is then incremented by one. */
    public static final int CVERSION_UNKNOWN = -1;

    public CreateTxn {
        acl = TxnAcls.copy(acl);
    }

    static CreateTxn read(WireReader in) {
        String path = in.readString();
        byte[] data = in.readNullableBuffer();
        List<Acl> acl = TxnAcls.read(in);
        boolean ephemeral = in.readBoolean();
        // Logs written before ZooKeeper 3.4 have no parentCversion, so the entry ends here.
        int parentCversion = in.remaining() == 0 ? CVERSION_UNKNOWN : in.readInt();
        return new CreateTxn(path, data, acl, ephemeral, parentCversion);
    }

    @Override
    public Kind kind() {
        return Kind.CREATE;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(path);
        out.writeBuffer(data);
        DataRecords.writeAcl(out, acl);
        out.writeBoolean(ephemeral);
        out.writeInt(parentCversion);
    }
}

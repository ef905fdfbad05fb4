package dev.baton.server.txn;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a TTL node, which the server deletes if it has no children and has not changed within its time to live.
 *
 * @param path the final path, including the sequence suffix
 * @param acl the normalized ACL; null means the open ACL
 * @param parentCversion the parent's stored cversion after this create
 * @param ttlMillis the time to live in milliseconds, 1 to 2^40 - 1
 */
public record CreateTtlTxn(
        String path, byte @Nullable [] data, @Nullable List<Acl> acl, int parentCversion, long ttlMillis)
        implements Txn {
    public CreateTtlTxn {
        acl = TxnAcls.copy(acl);
    }

    static CreateTtlTxn read(WireReader in) {
        return new CreateTtlTxn(
                in.readString(), in.readNullableBuffer(), TxnAcls.read(in), in.readInt(), in.readLong());
    }

    @Override
    public Kind kind() {
        return Kind.CREATE_TTL;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(path);
        out.writeBuffer(data);
        DataRecords.writeAcl(out, acl);
        out.writeInt(parentCversion);
        out.writeLong(ttlMillis);
    }
}

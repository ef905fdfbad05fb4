package dev.baton.server.txn;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a container: a znode that the server deletes some time after its last child is deleted.
 *
 * @param path the final path, including the sequence suffix
 * @param acl the normalized ACL; null means the open ACL
 * @param parentCversion the parent's stored cversion after this create
 */
public record CreateContainerTxn(
        String path, byte @Nullable [] data, @Nullable List<Acl> acl, int parentCversion) implements Txn {
    public CreateContainerTxn {
        acl = TxnAcls.copy(acl);
    }

    static CreateContainerTxn read(WireReader in) {
        return new CreateContainerTxn(in.readString(), in.readNullableBuffer(), TxnAcls.read(in), in.readInt());
    }

    @Override
    public Kind kind() {
        return Kind.CREATE_CONTAINER;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(path);
        out.writeBuffer(data);
        DataRecords.writeAcl(out, acl);
        out.writeInt(parentCversion);
    }
}

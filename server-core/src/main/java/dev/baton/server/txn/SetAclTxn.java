package dev.baton.server.txn;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the ACL of a znode.
 *
 * @param acl the normalized ACL; null means the open ACL
 * @param version the aversion after this change
 */
public record SetAclTxn(String path, @Nullable List<Acl> acl, int version) implements Txn {
    public SetAclTxn {
        acl = TxnAcls.copy(acl);
    }

    static SetAclTxn read(WireReader in) {
        return new SetAclTxn(in.readString(), TxnAcls.read(in), in.readInt());
    }

    @Override
    public Kind kind() {
        return Kind.SET_ACL;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(path);
        DataRecords.writeAcl(out, acl);
        out.writeInt(version);
    }
}

package dev.baton.server.txn;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.DataRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes ACL lists in transactions. The encoding distinguishes null from an empty list. */
final class TxnAcls {
    private TxnAcls() {}

    static @Nullable List<Acl> read(WireReader in) {
        return DataRecords.readNullableAcl(in);
    }

    static @Nullable List<Acl> copy(@Nullable List<Acl> acl) {
        return acl == null ? null : List.copyOf(acl);
    }
}

package dev.baton.server.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.ErrorTxn;
import dev.baton.server.txn.SetAclTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that no version becomes -1, with which a client's next conditional write would be unconditional. */
class VersionWrapTest {
    private static final byte[] DATA = {1};

    private final DataTree tree = new DataTree();
    private final TxnPreparer preparer = new TxnPreparer(
            tree,
            new AccessControl(AuthPolicy.DEFAULTS),
            new PrepareOptions(false, true, false, 2, 100, false, 1 << 20, 1 << 20, 1 << 20, 0),
            (path, refused) -> {},
            null,
            (context, defect) -> {
                throw defect;
            },
            (limit, context, problem) -> {});
    private long zxid;

    @ParameterizedTest
    @CsvSource({"2147483647, -2147483648", "-3, -2", "-2, 0", "-1, 0"})
    void aWriteSkipsMinusOne(int before, int after) {
        createWithVersions(before);
        write(new SetData.Request("/a", DATA, before));
        write(new SetAcl.Request("/a", Acl.OPEN, before));

        assertThat(tree.find("/a").stat().version()).isEqualTo(after);
        assertThat(tree.find("/a").stat().aversion()).isEqualTo(after);
    }

    @Test
    void aMultiContinuesAtZero() {
        createWithVersions(-2);
        write(new Multi.Request(List.of(new SetData.Request("/a", DATA, -1), new SetData.Request("/a", DATA, 0))));

        assertThat(tree.find("/a").stat().version()).isEqualTo(1);
        assertThat(write(new SetData.Request("/a", DATA, -2))).isEqualTo(new ErrorTxn(ErrorCode.BAD_VERSION.code()));
    }

    private void createWithVersions(int version) {
        write(new Create.Request("/a", DATA, Acl.OPEN, 0));
        replay(TxnType.SET_DATA, new SetDataTxn("/a", DATA, version));
        replay(TxnType.SET_ACL, new SetAclTxn("/a", Acl.OPEN, version));
        preparer.restart();
    }

    private void replay(TxnType type, Txn txn) {
        tree.apply(new TxnHeader(1, 1, ++zxid, 1, type), txn, TreeListener.NONE);
    }

    private Txn write(OpRequest request) {
        PreparedTxn txn = preparer.prepare(request, new TxnContext(1, 1, ++zxid, 1, Identities.SERVER));
        tree.apply(txn.entry().header(), txn.entry().txn(), TreeListener.NONE);
        preparer.applied(txn);
        return txn.entry().txn();
    }
}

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
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an internal error while preparing a write rejects only that write, and leaves no trace of it. */
class FailedPreparationTest {
    private static final String QUOTA = "/zookeeper/quota/q";

    private final DataTree tree = new DataTree();
    private final List<RuntimeException> defects = new ArrayList<>();
    private final TxnPreparer preparer = new TxnPreparer(
            tree,
            new AccessControl(AuthPolicy.DEFAULTS),
            new PrepareOptions(false, true, false, 2, 100, false, 1 << 20, 1 << 20, 1 << 20, 0),
            (path, refused) -> {
                throw new IllegalStateException("defect at " + path);
            },
            null,
            (context, defect) -> defects.add(defect),
            (limit, context, problem) -> {});
    private long zxid;

    @Test
    void aFailedMultiLeavesNothingBehind() {
        apply(create("/q", ""));
        apply(create(QUOTA, ""));
        apply(create(QUOTA + "/zookeeper_limits", "count=1,bytes=-1"));
        apply(create(QUOTA + "/zookeeper_stats", "count=1,bytes=0"));
        PreparedTxn failed = apply(new Multi.Request(List.of(
                create("/a", "x"), create("/a/b", "x"), create("/zookeeper/quota/a", ""), create("/q/second", ""))));
        assertThat(defects).singleElement().hasToString("java.lang.IllegalStateException: defect at /q");
        assertThat(failed.entry().txn()).isEqualTo(new ErrorTxn(ErrorCode.MARSHALLING_ERROR.code()));
        PreparedTxn next = apply(create("/a", "x"));
        assertThat(tree.find("/a")).isNotNull();
        assertThat(next.entry().digest().treeDigest()).isEqualTo(tree.digest());
    }

    private PreparedTxn apply(OpRequest request) {
        PreparedTxn txn = preparer.prepare(request, new TxnContext(1, 1, ++zxid, 1, Identities.SERVER));
        tree.apply(txn.entry().header(), txn.entry().txn(), TreeListener.NONE);
        preparer.applied(txn);
        return txn;
    }

    private static Create.Request create(String path, String data) {
        return new Create.Request(path, data.getBytes(StandardCharsets.UTF_8), Acl.OPEN, 0);
    }
}

package dev.baton.server.statemachine;

import static dev.baton.server.tree.TreeListener.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import org.junit.jupiter.api.Test;

/** Tests a standalone server that has used all 2^32 zxid counter values of an epoch. */
class CounterUsedUpTest {
    @Test
    void theNextEpochBeginsWithItsFirstNumber() {
        long last = Zxid.COUNTER_MAX - 2;
        DataTree tree = new DataTree();
        tree.apply(new TxnHeader(0, 0, last, 0, TxnType.CREATE), new CreateTxn("/n", null, Acl.OPEN, false, 1), NONE);
        TestServer server = new TestServer(
                TestServer.config(),
                new RecoveredState(
                        tree,
                        last,
                        last,
                        0,
                        0,
                        0,
                        Zxid.epoch(last),
                        Zxid.epoch(last),
                        ZxidRanges.startingAt(last),
                        EnsembleRecord.NONE));
        TestClient client = server.connect();
        assertThat(server.lastAppended()).isEqualTo(Zxid.COUNTER_MAX - 1);
        client.create("/a");
        client.create("/b");
        client.create("/c");
        assertThat(server.lastAppended()).isEqualTo(Zxid.of(1, 2));
        assertThat(server.halt).isNull();
    }
}

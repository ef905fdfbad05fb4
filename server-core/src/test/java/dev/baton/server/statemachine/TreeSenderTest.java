package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.PeerCommand;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests several learners that need the whole tree at the same time. */
class TreeSenderTest {
    private static final int ZNODES = 2_000;
    private static final int OLD_STATE_BYTES_MAX = 10_000;

    private final ServerOutbox out = new ServerOutbox();
    private final DataTree tree = new DataTree();
    private final TreeSender sender = new TreeSender(out, tree, () -> OLD_STATE_BYTES_MAX);

    @BeforeEach
    void fill() {
        for (int i = 1; i <= ZNODES; i++) {
            change(i, new byte[10]);
        }
        sender.want(1);
        sender.want(2);
        sender.begin();
    }

    private void change(long zxid, byte[] data) {
        TxnHeader header = new TxnHeader(0, 0, zxid, 0, TxnType.CREATE);
        tree.apply(header, new CreateTxn("/n" + zxid, data, Acl.OPEN, false, (int) zxid), TreeListener.NONE);
    }

    private List<Long> served() {
        List<Long> peers = out.peerCommands().stream()
                .filter(command -> command.kind() == PeerCommand.Kind.SNAPSHOT_BYTES)
                .map(PeerCommand::peer)
                .toList();
        out.clear();
        return peers;
    }

    @Test
    void theyTakeTurns() {
        for (int i = 0; i < 4; i++) {
            assertThat(sender.slice()).isNull();
        }
        assertThat(served()).containsExactly(1L, 2L, 1L, 2L);
    }

    @Test
    void aSlowOneDelaysNoOther() {
        sender.congestion(1, true);
        assertThat(untilEnd()).isEqualTo(new TreeSender.End(2, ZNODES, true));
        assertThat(served()).containsOnly(2L);
        assertThat(sender.isReady()).isFalse();
        sender.congestion(1, false);
        assertThat(sender.isReady()).isTrue();
    }

    private TreeSender.End untilEnd() {
        TreeSender.End end = null;
        while (end == null) {
            assertThat(sender.isReady()).isTrue();
            end = sender.slice();
        }
        return end;
    }

    /**
     * Both learners' connections are congested, so their snapshots must keep a copy of every changed znode in memory.
     */
    @Test
    void theFirstLearnerGetsTheTreeAlthoughTheOldStateIsTooMuchForBoth() {
        sender.congestion(1, true);
        sender.congestion(2, true);
        int changed = 0;
        while (!sender.isReady()) {
            delete(ZNODES - changed++);
            assertThat(tree.oldStateBytes()).isLessThanOrEqualTo(OLD_STATE_BYTES_MAX);
        }
        assertThat(changed).isBetween(30, 60);
        assertThat(sender.slice()).isEqualTo(new TreeSender.End(2, ZNODES, false));
        assertThat(sender.isReady()).isFalse();
        sender.congestion(1, false);
        assertThat(untilEnd()).isEqualTo(new TreeSender.End(1, ZNODES, true));
        assertThat(tree.oldStateBytes()).isZero();
    }

    private void delete(int number) {
        TxnHeader header = new TxnHeader(0, 0, tree.lastZxid() + 1, 0, TxnType.DELETE);
        tree.apply(header, new DeleteTxn("/n" + number), TreeListener.NONE);
    }
}

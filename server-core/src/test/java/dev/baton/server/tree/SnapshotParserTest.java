package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the parser finds the end of a snapshot, wherever the network splits it. */
class SnapshotParserTest {
    private static final int LENGTH_MAX = 1 << 20;
    private static final byte[] NEXT_PACKET = {0, 0, 0, 10};

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 7, 64, 1 << 20})
    void theBodyGoesOnAndTheNextPacketStays(int pieceMax) {
        for (int seed = 0; seed < 10; seed++) {
            byte[] body = bodyOf(seed);
            WireWriter all = new WireWriter();
            all.writeBytes(body, 0, body.length);
            all.writeBytes(QuorumFrames.signature(), 0, QuorumFrames.signature().length);
            all.writeBytes(NEXT_PACKET, 0, NEXT_PACKET.length);
            byte[] bytes = all.toByteArray();
            SnapshotParser parser = new SnapshotParser(SnapshotParser.Visitor.NONE, LENGTH_MAX);
            Random random = new Random(seed);
            int at = 0;
            while (!parser.isEnded()) {
                at += parser.parse(bytes, at, Math.min(1 + random.nextInt(pieceMax), bytes.length - at));
            }
            assertThat(at).isEqualTo(body.length);
            assertThat(parser.parse(bytes, at, bytes.length - at)).isZero();
            at += QuorumFrames.signatureBytes(bytes, at, bytes.length);
            assertThat(bytes.length - at).isEqualTo(NEXT_PACKET.length);
        }
    }

    @Test
    void aStreamWithoutItsSignatureIsRefused() {
        byte[] signature = QuorumFrames.signature();
        assertThat(signature).startsWith(0, 0, 0, 10).hasSize(14);
        assertThat(QuorumFrames.signatureBytes(signature, 0, 13)).isEqualTo(QuorumFrames.INCOMPLETE);
        assertThatThrownBy(() -> QuorumFrames.signatureBytes(new byte[] {0, 0, 0, 11}, 0, 4))
                .isInstanceOf(MalformedRecordException.class);
    }

    @Test
    void aLengthBeyondTheBoundIsRefused() {
        SnapshotParser parser = new SnapshotParser(SnapshotParser.Visitor.NONE, 10);
        WireWriter bytes = new WireWriter();
        bytes.writeInt(0);
        bytes.writeInt(0);
        bytes.writeInt(11);
        assertThatThrownBy(() -> parser.parse(bytes.array(), 0, bytes.size()))
                .isInstanceOf(MalformedRecordException.class);
    }

    private static byte[] bodyOf(long seed) {
        Random random = new Random(seed);
        DataTree tree = new DataTree();
        long zxid = 0;
        for (int i = random.nextInt(5); i > 0; i--) {
            zxid++;
            tree.apply(
                    new TxnHeader(100 + zxid, 0, zxid, 1, TxnType.CREATE_SESSION),
                    new CreateSessionTxn(1000),
                    TreeListener.NONE);
        }
        for (int i = random.nextInt(40); i > 0; i--) {
            zxid++;
            List<Acl> acl = List.of(
                    new Acl(31, new AclId("world", "anyone")), new Acl(i % 4, new AclId("ip", "10.0.0." + i % 5)));
            byte[] data = i % 3 == 0 ? null : new byte[random.nextInt(300)];
            String path = i % 7 == 0 ? "/" + (char) ('a' + i % 26) : "/node" + zxid;
            tree.apply(
                    new TxnHeader(101, i, zxid, 1, TxnType.CREATE),
                    new CreateTxn(path, data, acl, false, (int) zxid),
                    TreeListener.NONE);
        }
        TreeSnapshotter cursor = tree.beginSnapshot();
        WireWriter out = new WireWriter();
        while (cursor.emitSlice(7, out)) {
            // The loop body is empty, because each call in the condition writes one slice of the snapshot.
        }
        return out.toByteArray();
    }
}

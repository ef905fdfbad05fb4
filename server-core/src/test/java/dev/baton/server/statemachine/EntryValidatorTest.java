package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.io.WireWriter;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class EntryValidatorTest {
    private final EntryValidator entries = new EntryValidator(false);

    private static TxnEntry txn(long zxid, int timeoutMillis) {
        return new TxnEntry(
                new TxnHeader(1, 0, zxid, 0, TxnType.CREATE_SESSION), new CreateSessionTxn(timeoutMillis), null);
    }

    private LogEntry checked(TxnEntry txn, boolean keep) {
        WireWriter out = new WireWriter();
        txn.encode(out);
        LogEntry entry = new LogEntry(txn.zxid(), out.toByteArray());
        assertThat(entries.defectOf(new PeerMessage.Proposal(entry), keep)).isNull();
        return entry;
    }

    @Test
    void aServingLearnerDecodesAnEntryOnce() {
        LogEntry beforeService = checked(txn(1, 1000), false);
        LogEntry kept = checked(txn(2, 2000), true);
        // Wipe the bytes, so that the test fails if the entry is decoded a second time.
        Arrays.fill(kept.bytes(), (byte) 0);

        assertThat(entries.decode(beforeService)).isEqualTo(txn(1, 1000));
        assertThat(entries.decode(kept)).isEqualTo(txn(2, 2000));
    }

    @Test
    void aKeptTransactionNeverReplacesAnotherOneWithItsZxid() {
        checked(txn(1, 1000), true);
        LogEntry committed = checked(txn(1, 2000), false);

        assertThat(entries.decode(committed)).isEqualTo(txn(1, 2000));
    }
}

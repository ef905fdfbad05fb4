package dev.baton.server.zab.log;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnType;
import dev.baton.wire.io.WireReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as ZAB sees it: a zxid and bytes. ZAB inspects the bytes only to detect a new configuration. The array
 * is shared and must not be modified.
 *
 * @param bytes the encoded {@code TxnEntry}
 */
public record LogEntry(long zxid, byte[] bytes) {
    /** The offset of the transaction type in an entry, after the session ID, cxid, zxid and time. */
    private static final int TYPE_OFFSET = Long.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES;

    /**
     * Returns the configuration that this entry introduces, with the entry's zxid as its version. Returns null for all
     * other entries, without decoding them.
     *
     * @throws IllegalArgumentException if this member cannot read the configuration. Without it, this member would
     *     count wrong quorums
     */
    public @Nullable EnsembleConfig ensembleConfig() {
        if (bytes.length < TYPE_OFFSET + Integer.BYTES
                || new WireReader(bytes, TYPE_OFFSET, Integer.BYTES).readInt() != TxnType.RECONFIG.code()) {
            return null;
        }
        byte[] text = ((SetDataTxn) TxnEntry.decode(new WireReader(bytes)).txn()).data();
        if (text == null) {
            throw new IllegalArgumentException("a reconfiguration transaction contains no configuration");
        }
        return EnsembleConfig.parse(new String(text, StandardCharsets.UTF_8)).withVersion(zxid);
    }

    /** Returns the size that this entry counts toward the log window's limit. */
    public int sizeBytes() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogEntry entry && entry.zxid == zxid && Arrays.equals(entry.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(zxid) * 31 + Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return Zxid.format(zxid) + "[" + bytes.length + "]";
    }
}

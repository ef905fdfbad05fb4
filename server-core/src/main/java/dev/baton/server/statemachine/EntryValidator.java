package dev.baton.server.statemachine;

import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.WireReader;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Validates transactions from a leader before they reach the log. A member that found an invalid transaction only when
 * applying it would have to stop, and could not restart. A serving learner keeps the decoded transaction until it is
 * committed, so that each entry is decoded only once.
 */
final class EntryValidator {
    private record Decoded(LogEntry entry, TxnEntry txn) {}

    /**
     * The decoded transactions that are waiting to be committed. Their number is bounded by the leader's limit on
     * proposals.
     */
    private final ArrayDeque<Decoded> uncommitted = new ArrayDeque<>();

    private final WireReader reader = new WireReader(new byte[0]);
    private final boolean readsConfigurations;

    /** @param readsConfigurations whether this member acts on the ensemble configurations that transactions contain */
    EntryValidator(boolean readsConfigurations) {
        this.readsConfigurations = readsConfigurations;
    }

    /**
     * Describes what is wrong with the transaction in a message. Returns null if it is valid or the message contains
     * none.
     *
     * @param keep whether {@link #decode} will need the transaction soon
     */
    @Nullable
    String defectOf(PeerMessage message, boolean keep) {
        return switch (message.kind()) {
            case PROPOSAL -> defectOf(((PeerMessage.Proposal) message).entry(), keep);
            case INFORM -> defectOf(((PeerMessage.Inform) message).entry(), keep);
            case INFORM_AND_ACTIVATE -> defectOf(((PeerMessage.InformAndActivate) message).entry(), keep);
            default -> null;
        };
    }

    /** Returns the transaction in a committed entry, decoding it only if it was not kept during validation. */
    TxnEntry decode(LogEntry committed) {
        Decoded first = uncommitted.peek();
        return first != null && first.entry().equals(committed)
                ? uncommitted.remove().txn()
                : read(committed);
    }

    /** Drops the cached uncommitted transactions, because the next leader may replace them. */
    void clear() {
        uncommitted.clear();
    }

    private TxnEntry read(LogEntry entry) {
        reader.reset(entry.bytes(), 0, entry.bytes().length);
        return TxnEntry.decode(reader);
    }

    private @Nullable String defectOf(LogEntry entry, boolean keep) {
        try {
            TxnEntry txn = read(entry);
            long zxid = txn.zxid();
            if (readsConfigurations) {
                entry.ensembleConfig();
            }
            if (keep) {
                uncommitted.add(new Decoded(entry, txn));
            }
            return zxid == entry.zxid()
                    ? null
                    : "transaction " + Zxid.format(entry.zxid()) + " has a different zxid in its header: "
                            + Zxid.format(zxid);
        } catch (RuntimeException e) {
            return "transaction " + Zxid.format(entry.zxid()) + " cannot be read: " + e.getMessage();
        }
    }
}

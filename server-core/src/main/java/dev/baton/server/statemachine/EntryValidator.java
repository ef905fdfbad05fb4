package dev.baton.server.statemachine;

import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.WireReader;
import org.jspecify.annotations.Nullable;

/**
 * Checks transactions from a leader before they reach the log. If a member found a defect only while applying a
 * transaction, it would have to stop and could not start again.
 */
final class EntryValidator {
    private final WireReader reader = new WireReader(new byte[0]);
    private final boolean readsConfigurations;

    /** @param readsConfigurations whether this member uses the configurations of the ensemble in transactions */
    EntryValidator(boolean readsConfigurations) {
        this.readsConfigurations = readsConfigurations;
    }

    /**
     * Returns the defect of the transaction in a message. Returns null if the transaction is sound or the message
     * contains none.
     */
    @Nullable
    String defectOf(PeerMessage message) {
        return switch (message.kind()) {
            case PROPOSAL -> defectOf(((PeerMessage.Proposal) message).entry());
            case INFORM -> defectOf(((PeerMessage.Inform) message).entry());
            case INFORM_AND_ACTIVATE -> defectOf(((PeerMessage.InformAndActivate) message).entry());
            default -> null;
        };
    }

    private @Nullable String defectOf(LogEntry entry) {
        try {
            reader.reset(entry.bytes(), 0, entry.bytes().length);
            long zxid = TxnEntry.decode(reader).zxid();
            if (readsConfigurations) {
                entry.ensembleConfig();
            }
            return zxid == entry.zxid()
                    ? null
                    : "transaction " + Zxid.format(entry.zxid()) + " says that it is " + Zxid.format(zxid);
        } catch (RuntimeException e) {
            return "transaction " + Zxid.format(entry.zxid()) + " cannot be read: " + e.getMessage();
        }
    }
}

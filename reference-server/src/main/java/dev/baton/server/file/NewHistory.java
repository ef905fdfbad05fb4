package dev.baton.server.file;

import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;

/**
 * The start of a history that replaces another one, after a restore or a rebuild.
 *
 * @param epoch an epoch higher than any in the old history, so that fencing tokens keep increasing
 * @param ensembleId a new identity, so that members of the old and the new ensemble reject each other
 */
public record NewHistory(long epoch, long ensembleId) {
    /** A margin of epochs for elections that the old ensemble may have held after its last known transaction. */
    private static final long UNKNOWN_ELECTIONS = 1_000;

    /** The highest epoch for a new history, which leaves the new ensemble enough epochs for its own elections. */
    private static final long EPOCH_MAX = EpochAgreement.EPOCH_MAX - 1_000_000;

    /** The origin of clock-based epochs. Seconds counted from this instant fit into an epoch number until 2087. */
    private static final Instant CLOCK_ORIGIN = Instant.parse("2020-01-01T00:00:00Z");

    /**
     * Chooses the epoch and a random identity. The epoch follows the clock, so a second restore from the same backup gets
     * a higher one than the first.
     *
     * @param lastZxid the last known transaction, or the highest fencing token, of the old history
     * @throws IllegalArgumentException if there are not enough zxids above {@code lastZxid}
     */
    public static NewHistory after(long lastZxid, Instant now) {
        long epoch = Math.max(
                lowestEpochAfter(lastZxid), Duration.between(CLOCK_ORIGIN, now).toSeconds());
        if (lastZxid < 0 || epoch > EPOCH_MAX) {
            throw new IllegalArgumentException("Cannot continue above zxid " + lastZxid + " at " + now
                    + ": the zxid must be between 0 and " + Zxid.start(EPOCH_MAX - UNKNOWN_ELECTIONS)
                    + ", and the clock must be correct.");
        }
        return new NewHistory(epoch, new SecureRandom().nextLong() | 1);
    }

    /** Returns the lowest epoch that {@link #after} can choose for this zxid, regardless of the clock. */
    public static long lowestEpochAfter(long lastZxid) {
        return Zxid.epoch(lastZxid) + UNKNOWN_ELECTIONS;
    }

    /** Returns the zxid of the new history's initial state. */
    public long zxid() {
        return Zxid.start(epoch);
    }

    /**
     * Returns the ensemble record to store in the data directory. It has no member lists, because those in the restored
     * data belong to the old ensemble.
     */
    EnsembleRecord ensemble() {
        return new EnsembleRecord(
                new EnsembleId(ensembleId, EnsembleId.CONFIRMED), EnsembleRecord.NOT_ALONE, null, null, "", zxid());
    }
}

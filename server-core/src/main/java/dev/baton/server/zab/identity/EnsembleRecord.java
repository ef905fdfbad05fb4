package dev.baton.server.zab.identity;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.log.Zxid;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a data directory records about the ensemble that its history belongs to.
 *
 * @param id the ensemble identity
 * @param standaloneSince the last transaction before the directory was used in standalone mode, or
 *     {@link #NOT_ALONE} if that has not happened since it was last part of an ensemble
 * @param active the last active configuration, or null if unknown. The log may contain it, but does not say whether it
 *     was committed
 * @param pending a later configuration that a leader proposed along with its epoch and that may be active, or null
 * @param name the name that an operator gave to the ensemble, or empty
 * @param copiedUpTo the last transaction of the ensemble that this directory was copied from, or 0 if it is not a copy.
 *     Configurations up to that point belong to the other ensemble
 * @param reported the mark of each voter: the latest history that it is known to have had. A voter that returns with
 *     less has lost data
 */
public record EnsembleRecord(
        EnsembleId id,
        long standaloneSince,
        @Nullable EnsembleConfig active,
        @Nullable EnsembleConfig pending,
        String name,
        long copiedUpTo,
        SortedMap<Long, HistoryEnd> reported) {
    /** The {@link #standaloneSince()} value of a directory whose history is shared with an ensemble. */
    public static final long NOT_ALONE = -1;

    /**
     * The default for a data directory that has no stored record, because it is new or was written by another version.
     */
    public static final EnsembleRecord NONE = new EnsembleRecord(EnsembleId.NONE, NOT_ALONE, null, null, "", 0);

    public EnsembleRecord {
        reported = Collections.unmodifiableSortedMap(new TreeMap<>(reported));
    }

    /** Creates a record that contains nothing about the voters' histories. */
    public EnsembleRecord(
            EnsembleId id,
            long standaloneSince,
            @Nullable EnsembleConfig active,
            @Nullable EnsembleConfig pending,
            String name,
            long copiedUpTo) {
        this(id, standaloneSince, active, pending, name, copiedUpTo, Collections.emptySortedMap());
    }

    /**
     * Infers the record for a data directory that has no stored one. Ensemble epochs start at 1, so entries with epoch
     * 0 come from a standalone Baton or Apache ZooKeeper server.
     *
     * @param lastZxid the last transaction in the directory
     * @param acceptedEpoch the highest epoch promised to a leader
     */
    public static EnsembleRecord ofUnnamed(long lastZxid, long acceptedEpoch) {
        boolean alone = lastZxid != Zxid.NONE && Zxid.epoch(lastZxid) == 0 && acceptedEpoch == 0;
        return alone ? NONE.asStandalone(Zxid.NONE) : NONE;
    }

    /** Returns a copy with a different ensemble identity. */
    public EnsembleRecord withId(EnsembleId other) {
        return new EnsembleRecord(other, standaloneSince, active, pending, name, copiedUpTo, reported);
    }

    /**
     * Returns a copy for a server that runs standalone after {@code lastZxid}. There are no other voters then, so what
     * was recorded about their histories is dropped.
     */
    public EnsembleRecord asStandalone(long lastZxid) {
        return new EnsembleRecord(
                id, hasStandaloneData() ? standaloneSince : lastZxid, active, pending, name, copiedUpTo);
    }

    /** Returns a copy for a member whose history an ensemble has adopted. */
    public EnsembleRecord shared() {
        return new EnsembleRecord(id, NOT_ALONE, active, pending, name, copiedUpTo, reported);
    }

    /** Returns a copy with different active and pending configurations. */
    public EnsembleRecord withConfigs(@Nullable EnsembleConfig inForce, @Nullable EnsembleConfig next) {
        return new EnsembleRecord(id, standaloneSince, inForce, next, name, copiedUpTo, reported);
    }

    /**
     * Returns a copy with different high-water marks, which give the latest history that each voter is known to have
     * had.
     */
    public EnsembleRecord withReported(SortedMap<Long, HistoryEnd> ends) {
        return new EnsembleRecord(id, standaloneSince, active, pending, name, copiedUpTo, ends);
    }

    /**
     * Returns a copy for an ensemble that an operator has named.
     *
     * @param copied the last zxid that was copied from another ensemble, or 0 for none
     */
    public EnsembleRecord named(String given, EnsembleId own, long copied) {
        return copied == 0
                ? new EnsembleRecord(own, standaloneSince, active, pending, given, copiedUpTo, reported)
                : new EnsembleRecord(own, NOT_ALONE, null, null, given, copied);
    }

    /** Returns whether this directory was used in standalone mode and no ensemble has adopted its history since. */
    public boolean hasStandaloneData() {
        return standaloneSince != NOT_ALONE;
    }

    /**
     * Returns this record adjusted for a server that is starting as an ensemble member.
     *
     * <p>Transactions written in standalone mode are a separate history that no other member knows, unless an ensemble,
     * possibly of Apache ZooKeeper servers, has since adopted them. A transaction from a later epoch shows that this
     * has happened, but only if that epoch was promised to a leader: a standalone server also moves on to the next
     * epoch when its zxid counter overflows.
     *
     * @param lastZxid the last transaction in the directory
     * @param acceptedEpoch the highest epoch promised to a leader
     * @param digest the digest of the tree at that transaction
     */
    public EnsembleRecord joining(long lastZxid, long acceptedEpoch, long digest) {
        if (!hasStandaloneData()) {
            return this;
        }
        EnsembleId own = EnsembleId.ofStandaloneData(lastZxid, digest);
        long epoch = Zxid.epoch(lastZxid);
        // If an earlier start has derived the same identity, no leader has added anything, whatever was promised since.
        boolean adopted = epoch > Zxid.epoch(standaloneSince) && epoch <= acceptedEpoch && id.value() != own.value();
        // If the server wrote data in standalone mode, it did so without a quorum, so drop the stored member lists.
        return lastZxid > standaloneSince && !adopted ? withId(own).withConfigs(null, null) : shared();
    }
}

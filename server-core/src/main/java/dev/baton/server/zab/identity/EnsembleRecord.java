package dev.baton.server.zab.identity;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.log.Zxid;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The information in a data directory about the ensemble to which its history belongs.
 *
 * @param id identity of the ensemble
 * @param aloneSince last transaction before a server served clients alone on this directory. {@link #NOT_ALONE} if no
 *     server did so since the directory was last part of an ensemble
 * @param active the last configuration in force; null if it is not known. The log may contain this configuration,
 *     but does not say whether it was committed
 * @param pending a later one that a leader has proposed with its epoch and that may be in force; null if there is none
 * @param name name that an operator gave to the ensemble, empty if none
 * @param copiedUpTo last transaction from the ensemble whose directory was copied; 0 if the directory is no copy.
 *     Configurations up to there belong to the other ensemble
 * @param reported the latest end that the history of each voter has had, as far as this member knows. A voter that
 *     returns with less has lost transactions
 */
public record EnsembleRecord(
        EnsembleId id,
        long aloneSince,
        @Nullable EnsembleConfig active,
        @Nullable EnsembleConfig pending,
        String name,
        long copiedUpTo,
        SortedMap<Long, HistoryEnd> reported) {
    /** The {@link #aloneSince()} of a directory whose history an ensemble knows. */
    public static final long NOT_ALONE = -1;

    /** The record of a directory without information: a new one, or one of another version. */
    public static final EnsembleRecord NONE = new EnsembleRecord(EnsembleId.NONE, NOT_ALONE, null, null, "", 0);

    public EnsembleRecord {
        reported = Collections.unmodifiableSortedMap(new TreeMap<>(reported));
    }

    /** Creates the record of a directory that knows nothing about the histories of voters. */
    public EnsembleRecord(
            EnsembleId id,
            long aloneSince,
            @Nullable EnsembleConfig active,
            @Nullable EnsembleConfig pending,
            String name,
            long copiedUpTo) {
        this(id, aloneSince, active, pending, name, copiedUpTo, Collections.emptySortedMap());
    }

    /**
     * Returns the record of a directory that stores none. Epochs of ensembles begin at 1. So entries with epoch 0 come
     * from a standalone server, of Baton or of Apache ZooKeeper.
     *
     * @param lastZxid last transaction of the directory
     * @param acceptedEpoch highest epoch promised to a leader
     */
    public static EnsembleRecord ofUnnamed(long lastZxid, long acceptedEpoch) {
        boolean alone = lastZxid != Zxid.NONE && Zxid.epoch(lastZxid) == 0 && acceptedEpoch == 0;
        return alone ? NONE.servingAlone(Zxid.NONE) : NONE;
    }

    /** Returns this record with another identity. */
    public EnsembleRecord withId(EnsembleId other) {
        return new EnsembleRecord(other, aloneSince, active, pending, name, copiedUpTo, reported);
    }

    /**
     * Returns this record for a server that begins to serve alone after {@code lastZxid}. Its transactions have no other
     * voters, so it forgets how far their histories have reached.
     */
    public EnsembleRecord servingAlone(long lastZxid) {
        return new EnsembleRecord(id, isAlone() ? aloneSince : lastZxid, active, pending, name, copiedUpTo);
    }

    /** Returns this record for a member whose history an ensemble has taken over. */
    public EnsembleRecord shared() {
        return new EnsembleRecord(id, NOT_ALONE, active, pending, name, copiedUpTo, reported);
    }

    /** Returns this record with other configurations. */
    public EnsembleRecord withConfigs(@Nullable EnsembleConfig inForce, @Nullable EnsembleConfig next) {
        return new EnsembleRecord(id, aloneSince, inForce, next, name, copiedUpTo, reported);
    }

    /** Returns this record with other ends of histories. */
    public EnsembleRecord withReported(SortedMap<Long, HistoryEnd> ends) {
        return new EnsembleRecord(id, aloneSince, active, pending, name, copiedUpTo, ends);
    }

    /**
     * Returns this record for an ensemble that an operator has named.
     *
     * @param copied last transaction that came from another ensemble, 0 for none
     */
    public EnsembleRecord named(String given, EnsembleId own, long copied) {
        return copied == 0
                ? new EnsembleRecord(own, aloneSince, active, pending, given, copiedUpTo, reported)
                : new EnsembleRecord(own, NOT_ALONE, null, null, given, copied);
    }

    /** Returns whether a server has served alone on this directory, and no ensemble knows its history yet. */
    public boolean isAlone() {
        return aloneSince != NOT_ALONE;
    }

    /**
     * Returns the record with which a member of an ensemble starts. Transactions that a server wrote alone are a
     * separate history, which no other member knows. They have the epoch of the transactions before them. So a later
     * epoch shows that an ensemble has taken over the history since, perhaps one of Apache ZooKeeper.
     *
     * @param lastZxid last transaction of the directory
     * @param digest digest of the tree at that transaction
     */
    public EnsembleRecord joining(long lastZxid, long digest) {
        if (!isAlone()) {
            return this;
        }
        // The server served without a quorum, so no earlier list of members is in force.
        return lastZxid > aloneSince && Zxid.epoch(lastZxid) == Zxid.epoch(aloneSince)
                ? withId(EnsembleId.ofStandaloneData(lastZxid, digest)).withConfigs(null, null)
                : shared();
    }
}

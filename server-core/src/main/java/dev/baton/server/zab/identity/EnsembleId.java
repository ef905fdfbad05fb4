package dev.baton.server.zab.identity;

/**
 * The identity of an ensemble's history. The first leader chooses it at random and sends it to its followers along with
 * the epoch. Apache ZooKeeper members have none.
 *
 * @param value the identity, or 0 for none
 * @param epoch the epoch of the leader that chose it, or {@link #CONFIRMED} once a quorum has it on disk. Until then,
 *     another leader may choose a different identity
 */
public record EnsembleId(long value, long epoch) {
    /** The {@link #epoch()} of an identity that can no longer change. */
    public static final long CONFIRMED = Long.MAX_VALUE;

    /** The placeholder for an unknown ensemble identity. */
    public static final EnsembleId NONE = new EnsembleId(0, 0);

    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;
    private static final int HALF = 32;

    /**
     * Returns the identity of data written by a standalone server. Copies of the same data have the same identity.
     *
     * @param lastZxid the last transaction in the data
     * @param digest the digest of the tree at that transaction
     */
    public static EnsembleId ofStandaloneData(long lastZxid, long digest) {
        long mixed = (lastZxid * MIX ^ digest) * MIX;
        mixed ^= mixed >>> HALF;
        return new EnsembleId(mixed == 0 ? 1 : mixed, CONFIRMED);
    }

    /**
     * Returns the identity of an ensemble that an operator has named. Every member can derive it from the name without
     * communicating.
     */
    public static EnsembleId ofName(String name) {
        long hash = 0;
        for (int i = 0; i < name.length(); i++) {
            hash = hash * MIX + name.charAt(i);
        }
        return ofStandaloneData(name.length(), hash);
    }

    /** Returns whether this is an actual identity rather than {@link #NONE}. */
    public boolean isKnown() {
        return value != 0;
    }

    /** Returns whether this identity is confirmed, that is, a quorum has it on disk. */
    public boolean isConfirmed() {
        return isKnown() && epoch == CONFIRMED;
    }

    /** Returns a confirmed copy of this identity. */
    public EnsembleId confirmed() {
        return new EnsembleId(value, CONFIRMED);
    }

    /** Returns whether both identities are known and denote different ensembles. */
    public boolean differsFrom(EnsembleId other) {
        return isKnown() && other.isKnown() && value != other.value;
    }

    @Override
    public String toString() {
        return isKnown() ? Long.toHexString(value) : "none";
    }
}

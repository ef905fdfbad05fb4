package dev.baton.recipes.internal.statemachine;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The own node of a participant, as far as it knows it.
 *
 * @param id the id of the participation; null for an existing node, which has no successor
 * @param label the end of the prefix
 * @param generation the number of earlier nodes of this participation; each has its own id
 * @param name the name; null while it is unknown
 * @param czxid the zxid that created the node; 0 while it is unknown
 * @param owner the session that owns the node; 0 while it is unknown
 * @param replaced the node of the same owner whose place and number it takes; null for a place from the server. The
 *     ensemble creates the node only while that one exists
 */
public record OwnNode(
        @Nullable UUID id,
        String label,
        int generation,
        @Nullable String name,
        long czxid,
        long owner,
        @Nullable String replaced) {
    /** Returns the first node that a participation creates. */
    public static OwnNode first(UUID id, String label, @Nullable String replaced) {
        return new OwnNode(id, label, 0, null, 0, 0, replaced);
    }

    /** Returns an existing node, which the session has from an earlier process. */
    public static OwnNode takenOver(String name, long czxid) {
        return new OwnNode(null, "", 0, name, czxid, 0, null);
    }

    boolean isTakenOver() {
        return id == null;
    }

    /** Returns whether this is an existing node that can belong to another session. The machine must not delete it. */
    boolean isUnproven() {
        return isTakenOver() && owner == 0;
    }

    /** Returns the name of this node among the children; null if it is missing. */
    @Nullable
    String among(List<String> names) {
        String prefix = prefix();
        for (String child : names) {
            if (child.startsWith(prefix) && QueuePosition.sequenceOf(child) != QueuePosition.NO_SEQUENCE) {
                return child;
            }
        }
        return null;
    }

    /**
     * Returns whether a node of this name can be this one: the session owns it, and a known creation zxid is the same.
     */
    boolean canBe(long seenCzxid, long seenOwner, long session) {
        return seenOwner == session && (!isTakenOver() || seenCzxid == czxid);
    }

    /** Returns the next node of the participation, with its own id. */
    OwnNode next() {
        return new OwnNode(id, label, generation + 1, null, 0, 0, replaced);
    }

    OwnNode found(String foundName) {
        return new OwnNode(id, label, generation, foundName, czxid, owner, replaced);
    }

    OwnNode seen(long seenCzxid, long seenOwner) {
        return new OwnNode(id, label, generation, name, seenCzxid, seenOwner, replaced);
    }

    /** Returns the beginning of the name; the whole name if the node replaces another one. */
    String prefix() {
        UUID attempt = Objects.requireNonNull(id, "an existing node is never created");
        UUID unique = new UUID(attempt.getMostSignificantBits(), attempt.getLeastSignificantBits() + generation);
        return "_c_" + unique + "-" + label + (replaced == null ? "" : numberOf(replaced));
    }

    /** Returns the number of a node in the format of the server. */
    static String numberOf(String name) {
        return String.format(Locale.ROOT, "%010d", QueuePosition.sequenceOf(name));
    }

    /** Returns the name of a node that exists. */
    String knownName() {
        if (name == null) {
            throw new IllegalStateException("no node yet: " + this);
        }
        return name;
    }

    @Override
    public String toString() {
        return (name == null ? prefix() : name) + " czxid=0x" + Long.toHexString(czxid) + " owner=0x"
                + Long.toHexString(owner);
    }
}

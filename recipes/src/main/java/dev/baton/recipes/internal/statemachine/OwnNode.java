package dev.baton.recipes.internal.statemachine;

import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a participant knows about its own znode.
 *
 * @param id the participant's unique id
 * @param label the last part of the name prefix
 * @param generation the number of znodes that this participant has created before, each with its own id
 * @param name the name; null while it is unknown
 * @param czxid the zxid that created the znode; 0 while it is unknown
 * @param owner the session that owns the znode; 0 while it is unknown
 * @param replaced the same owner's znode whose position and number this one takes over, or null to let the server
 *     assign a number. The create succeeds only while that znode exists
 */
public record OwnNode(
        UUID id,
        String label,
        int generation,
        @Nullable String name,
        long czxid,
        long owner,
        @Nullable String replaced) {
    /** Returns the first znode that a participant creates. */
    public static OwnNode first(UUID id, String label, @Nullable String replaced) {
        return new OwnNode(id, label, 0, null, 0, 0, replaced);
    }

    /** Returns the name of this znode among the given children, or null if it is missing. */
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

    /** Returns the znode for the participant's next attempt, which has a new id. */
    OwnNode next() {
        return new OwnNode(id, label, generation + 1, null, 0, 0, replaced);
    }

    OwnNode found(String foundName) {
        return new OwnNode(id, label, generation, foundName, czxid, owner, replaced);
    }

    OwnNode seen(long seenCzxid, long seenOwner) {
        return new OwnNode(id, label, generation, name, seenCzxid, seenOwner, replaced);
    }

    /** Returns the name prefix, or the full name if the znode replaces another one. */
    String prefix() {
        UUID unique = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() + generation);
        return "_c_" + unique + "-" + label + (replaced == null ? "" : numberOf(replaced));
    }

    /** Returns a znode's sequence number, formatted as the server does. */
    static String numberOf(String name) {
        return String.format(Locale.ROOT, "%010d", QueuePosition.sequenceOf(name));
    }

    /** Returns the name of the znode, which must already be known. */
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

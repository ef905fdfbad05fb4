package dev.baton.recipes.internal.contention;

import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one participation.
 *
 * @param parent the path below which the participants have their nodes
 * @param label the part of a node's name between the unique id and the number
 * @param data returns the data of the own node when the client creates it
 * @param rule decides when the participant is admitted
 * @param waits false to end instead of waiting
 * @param replaced the node whose place the own node takes; null for a place at the end
 * @param existing the own node if it exists already; null to create one
 * @param timeout how long the participation can wait
 * @param persistentParent whether {@code parent}, if the client creates it, stays without participants
 */
public record ContentionSpec(
        String parent,
        String label,
        Supplier<byte[]> data,
        AdmissionRule rule,
        boolean waits,
        @Nullable String replaced,
        @Nullable ExistingNode existing,
        Duration timeout,
        boolean persistentParent) {
    private static final byte[] NOTHING = {};

    /** A node that the session owns from an earlier process: its name, and the zxid that created it. */
    public record ExistingNode(String name, long czxid) {}

    public ContentionSpec {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be positive");
        }
    }

    /** Returns the parameters for a node without data, at the end of the queue. */
    public static ContentionSpec of(String parent, String label, AdmissionRule rule, boolean waits, Duration timeout) {
        return new ContentionSpec(parent, label, () -> NOTHING, rule, waits, null, null, timeout, false);
    }

    public ContentionSpec withData(Supplier<byte[]> newData) {
        return new ContentionSpec(parent, label, newData, rule, waits, replaced, existing, timeout, persistentParent);
    }

    public ContentionSpec withReplaced(String newAnchor) {
        return new ContentionSpec(parent, label, data, rule, waits, newAnchor, existing, timeout, persistentParent);
    }

    /** Returns a copy for an existing node, which does not wait for its admission. */
    public ContentionSpec withExisting(ExistingNode newFormer) {
        return new ContentionSpec(parent, label, data, rule, false, replaced, newFormer, timeout, persistentParent);
    }

    public ContentionSpec withPersistentParent(boolean lasting) {
        return new ContentionSpec(parent, label, data, rule, waits, replaced, existing, timeout, lasting);
    }
}

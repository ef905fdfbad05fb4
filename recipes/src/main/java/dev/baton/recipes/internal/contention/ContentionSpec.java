package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.Arguments;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one attempt to acquire a lock, a permit or a leadership.
 *
 * @param parent the parent path of the participants' znodes
 * @param label the part of a znode's name between the unique id and the sequence number
 * @param data supplies the data for this participant's znode when it is created
 * @param rule decides when the participant is admitted
 * @param waits false to give up instead of waiting
 * @param replaced the znode whose position this participant takes over; null to join at the back
 * @param timeout how long the participant may wait
 * @param persistentParent whether {@code parent}, if the client creates it, remains when it has no participants
 * @param kazooWaits whether kazoo clients are configured to wait for znodes with this label
 */
public record ContentionSpec(
        String parent,
        String label,
        Supplier<byte[]> data,
        AdmissionRule rule,
        boolean waits,
        @Nullable ReplacedNode replaced,
        Duration timeout,
        boolean persistentParent,
        boolean kazooWaits) {
    private static final byte[] NOTHING = {};

    /**
     * The znode that a new znode replaces, as in a lock downgrade. The new znode inherits its queue position and
     * fencing token, because its own czxid would be larger than the tokens of the participants already waiting behind
     * it.
     */
    public record ReplacedNode(String name, long fencingToken) {}

    public ContentionSpec {
        Arguments.positive(timeout);
    }

    /** Returns a spec for a participant that has no data and joins at the back of the queue. */
    public static ContentionSpec of(String parent, String label, AdmissionRule rule, boolean waits, Duration timeout) {
        return new ContentionSpec(parent, label, () -> NOTHING, rule, waits, null, timeout, false, false);
    }

    public ContentionSpec withData(Supplier<byte[]> newData) {
        return new ContentionSpec(parent, label, newData, rule, waits, replaced, timeout, persistentParent, kazooWaits);
    }

    public ContentionSpec withReplaced(ReplacedNode newAnchor) {
        return new ContentionSpec(parent, label, data, rule, waits, newAnchor, timeout, persistentParent, kazooWaits);
    }

    public ContentionSpec withTimeout(Duration left) {
        return new ContentionSpec(parent, label, data, rule, waits, replaced, left, persistentParent, kazooWaits);
    }

    public ContentionSpec withPersistentParent(boolean lasting) {
        return new ContentionSpec(parent, label, data, rule, waits, replaced, timeout, lasting, kazooWaits);
    }

    public ContentionSpec withKazooWaits(boolean configured) {
        return new ContentionSpec(parent, label, data, rule, waits, replaced, timeout, persistentParent, configured);
    }
}

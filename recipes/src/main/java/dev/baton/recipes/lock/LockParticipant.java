package dev.baton.recipes.lock;

import dev.baton.client.NodeData;
import dev.baton.data.InternalApi;
import java.time.Instant;
import java.util.Optional;

/**
 * A client that holds or is waiting for a lock, as recorded in the ensemble.
 *
 * @param participantPath the path of the participant's znode
 * @param fencingToken the zxid that created the znode, which is the fencing token if the participant holds the lock. A
 *     downgraded lock keeps its writer's smaller token instead
 * @param sessionId the session that owns the znode
 * @param since when the znode was created, by the ensemble's clock
 * @param owner the owner stored in the znode; empty for other client libraries
 */
public record LockParticipant(
        String participantPath, long fencingToken, long sessionId, Instant since, Optional<LockOwner> owner) {
    private static final byte[] NOTHING = {};

    @InternalApi
    public LockParticipant {}

    /** Returns the participant that a znode represents. */
    static LockParticipant of(String path, NodeData node) {
        byte[] data = node.data();
        return new LockParticipant(
                path,
                node.stat().czxid(),
                node.stat().ephemeralOwner(),
                Instant.ofEpochMilli(node.stat().ctime()),
                LockOwner.decode(data == null ? NOTHING : data));
    }

    @Override
    public String toString() {
        return "LockParticipant[" + participantPath + ", token=" + fencingToken + ", session=0x"
                + Long.toHexString(sessionId) + ", since=" + since + ", "
                + owner.map(LockOwner::toString).orElse("no owner known") + "]";
    }
}

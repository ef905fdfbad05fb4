package dev.baton.recipes.internal.statemachine;

import dev.baton.data.Stat;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a znode, as reported in one reply.
 *
 * @param exists whether the znode exists; if not, the other values are meaningless
 * @param data the data; null if there is none or it was not requested
 * @param children the names of the children; empty if they were not requested
 * @param version the version of the data
 * @param czxid the zxid of the creation
 * @param mzxid the zxid of the last change
 * @param mtimeMillis the time of the last change, by the leader's clock
 * @param owner the owning session of an ephemeral znode, otherwise 0
 */
public record NodeSnapshot(
        boolean exists,
        byte @Nullable [] data,
        List<String> children,
        int version,
        long czxid,
        long mzxid,
        long mtimeMillis,
        long owner) {
    /** The snapshot of a nonexistent znode. */
    public static final NodeSnapshot MISSING = new NodeSnapshot(false, null, List.of(), 0, 0, 0, 0, 0);

    /** Returns the state of a znode that exists. */
    public static NodeSnapshot of(Stat stat, byte @Nullable [] data, List<String> children) {
        return new NodeSnapshot(
                true, data, children, stat.version(), stat.czxid(), stat.mzxid(), stat.mtime(), stat.ephemeralOwner());
    }

    /** Returns the state reported in the reply to a write, which has neither data nor children. */
    public static NodeSnapshot of(Stat stat) {
        return of(stat, null, List.of());
    }

    /** Returns the data, or an empty array if there is none. */
    public byte[] bytes() {
        return data == null ? new byte[0] : data;
    }

    /** Returns whether the znode exists and has exactly this data. */
    public boolean holds(byte[] bytes) {
        return exists && Arrays.equals(bytes(), bytes);
    }

    /** Returns a copy with the given data, for the reply to a write, which does not include it. */
    public NodeSnapshot withData(byte[] bytes) {
        return new NodeSnapshot(exists, bytes, children, version, czxid, mzxid, mtimeMillis, owner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeSnapshot that
                && exists == that.exists
                && Arrays.equals(data, that.data)
                && children.equals(that.children)
                && version == that.version
                && czxid == that.czxid
                && mzxid == that.mzxid
                && mtimeMillis == that.mtimeMillis
                && owner == that.owner;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(mzxid) + version;
    }

    /** Describes the state without the data, which may be secret. */
    @Override
    public String toString() {
        return exists
                ? "NodeSnapshot[version=" + version + " czxid=0x" + Long.toHexString(czxid) + " mzxid=0x"
                        + Long.toHexString(mzxid) + " owner=0x" + Long.toHexString(owner) + " bytes=" + bytes().length
                        + " children=" + children.size() + "]"
                : "NodeSnapshot[missing]";
    }
}

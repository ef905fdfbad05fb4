package dev.baton.server.tree;

import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node of the data tree. Only the owner of the tree may change it. All others may only read it. A deleted znode
 * keeps its last state.
 *
 * <p>Znodes have identity hashes, because clients could make any hash of their content collide. A set of znodes must
 * therefore be a linked one to have a reproducible order.
 */
public final class Znode {
    static final int NO_SLOT = -1;

    // The object takes 96 bytes with compressed references. One more field would cost eight bytes per znode.
    final @Nullable Znode parent;
    byte[] content;

    @Nullable
    Children children;

    final long czxid;
    long mzxid;
    final long ctime;
    long mtime;
    final long owner;
    long pzxid;
    int version;
    int cversion;
    int aversion;
    int aclRef;
    /** The znode's contribution to the tree's digest. */
    int digest;
    /** This znode's index in the {@link ZnodeTable}. */
    int slot = NO_SLOT;

    Znode(@Nullable Znode parent, byte[] content, long czxid, long ctime, long owner) {
        this.parent = parent;
        this.content = content;
        this.czxid = czxid;
        this.ctime = ctime;
        this.owner = owner;
    }

    /** Creates a znode from an encoded {@link StoredStat}. */
    static Znode read(@Nullable Znode parent, byte[] content, WireReader in) {
        StoredStat stat = StoredStat.read(in);
        Znode node = new Znode(parent, content, stat.czxid(), stat.ctime(), stat.ephemeralOwner());
        node.mzxid = stat.mzxid();
        node.mtime = stat.mtime();
        node.version = stat.version();
        node.cversion = stat.cversion();
        node.aversion = stat.aversion();
        node.pzxid = stat.pzxid();
        return node;
    }

    /** Returns a copy of the data. Returns null if there is none, which differs from empty data. */
    public byte @Nullable [] data() {
        return ZnodeContent.hasData(content)
                ? Arrays.copyOfRange(content, ZnodeContent.dataOffset(content), content.length)
                : null;
    }

    /** Returns the length of the data in bytes, 0 for none. */
    public int dataLength() {
        return content.length - ZnodeContent.dataOffset(content);
    }

    /** Appends the data as a buffer with its length, without an intermediate copy. */
    public void writeData(WireWriter out) {
        if (!ZnodeContent.hasData(content)) {
            out.writeInt(-1);
            return;
        }
        int offset = ZnodeContent.dataOffset(content);
        int length = content.length - offset;
        out.writeInt(length);
        out.writeBytes(content, offset, length);
    }

    public long czxid() {
        return czxid;
    }

    public long mzxid() {
        return mzxid;
    }

    public long ctime() {
        return ctime;
    }

    public long mtime() {
        return mtime;
    }

    /**
     * Returns the number of children created so far, which is the next sequence number. This differs from the cversion
     * that clients see in {@link #stat()}.
     */
    public int cversion() {
        return cversion;
    }

    /** Returns the raw value of the owner field; see {@link ZnodeLifetime}. */
    public long ephemeralOwner() {
        return owner;
    }

    public long pzxid() {
        return pzxid;
    }

    public ZnodeLifetime lifetime() {
        return ZnodeLifetime.of(owner);
    }

    public int childCount() {
        return children == null ? 0 : children.size();
    }

    /** Returns this znode's ACL reference in the tree's {@link AclTable}. */
    public int aclRef() {
        return aclRef;
    }

    /** Returns the parent; null only for the root. */
    public @Nullable Znode parent() {
        return parent;
    }

    /** Returns the last segment of the path, "" for the root. */
    public String name() {
        return new String(
                content, ZnodeContent.nameOffset(content), ZnodeContent.nameLength(content), StandardCharsets.UTF_8);
    }

    /** Returns the full path, "/" for the root. */
    public String path() {
        byte[] path = pathBytes();
        return path.length == 0 ? "/" : new String(path, StandardCharsets.UTF_8);
    }

    /** Returns the metadata in the form that snapshots store. */
    public StoredStat storedStat() {
        return new StoredStat(czxid, mzxid, ctime, mtime, version, cversion, aversion, owner, pzxid);
    }

    /** Returns the metadata in the form that clients receive. */
    public Stat stat() {
        return new Stat(
                czxid,
                mzxid,
                ctime,
                mtime,
                version,
                clientCversion(),
                aversion,
                clientOwner(),
                dataLength(),
                childCount(),
                pzxid);
    }

    /** Appends the encoded {@link #stat()}, which is {@link Stat#BYTES} bytes long. */
    public void writeStat(WireWriter out) {
        out.writeLong(czxid);
        out.writeLong(mzxid);
        out.writeLong(ctime);
        out.writeLong(mtime);
        out.writeInt(version);
        out.writeInt(clientCversion());
        out.writeInt(aversion);
        out.writeLong(clientOwner());
        out.writeInt(dataLength());
        out.writeInt(childCount());
        out.writeLong(pzxid);
    }

    /**
     * Returns the cversion that clients see: the number of child creations plus deletions, where the deletions are the
     * creations minus the current children.
     */
    private int clientCversion() {
        return 2 * cversion - childCount();
    }

    private long clientOwner() {
        return ZnodeLifetime.of(owner) == ZnodeLifetime.EPHEMERAL ? owner : 0;
    }

    /** Returns the znode's contribution to the tree's digest. */
    public long digest() {
        return Integer.toUnsignedLong(digest);
    }

    /** Visits the names of all children, in an arbitrary but reproducible order. */
    public void forEachChildName(Consumer<String> visitor) {
        forEachChild(child -> visitor.accept(child.name()));
    }

    /**
     * Visits all children, in the same order as {@link #forEachChildName}. The caller must not add or remove children
     * meanwhile.
     */
    public void forEachChild(Consumer<? super Znode> visitor) {
        if (children != null) {
            children.forEach(visitor);
        }
    }

    /** Appends the children's names and runs an action after each one, which may drain the writer. */
    public void writeChildNames(WireWriter out, Runnable afterEach) {
        out.writeInt(childCount());
        forEachChild(child -> {
            child.writeName(out);
            afterEach.run();
        });
    }

    /** Returns the number of bytes that {@link #writeChildNames} appends. */
    public long childNamesBytes() {
        return Integer.BYTES * (1L + childCount()) + (children == null ? 0 : children.nameBytes());
    }

    private void writeName(WireWriter out) {
        int length = ZnodeContent.nameLength(content);
        out.writeInt(length);
        out.writeBytes(content, ZnodeContent.nameOffset(content), length);
    }

    /** Returns the number of descendants, in linear time. */
    public int descendantCount() {
        SubtreeWalker below = new SubtreeWalker(this);
        int count = -1;
        while (below.next() != null) {
            count++;
        }
        return count;
    }

    int nameHash(NameHash hashing) {
        return hashing.of(content, ZnodeContent.nameOffset(content), ZnodeContent.nameLength(content));
    }

    /** Returns the length of the full path in bytes, 0 for the root. */
    int pathLength() {
        int length = 0;
        for (Znode node = this; node.parent != null; node = node.parent) {
            length += 1 + ZnodeContent.nameLength(node.content);
        }
        return length;
    }

    /** Returns whether the first {@code length} bytes of {@code path} equal this znode's full path. */
    boolean pathEquals(byte[] path, int length) {
        int end = length;
        for (Znode node = this; node.parent != null; node = node.parent) {
            int nameLength = ZnodeContent.nameLength(node.content);
            end -= nameLength + 1;
            if (end < 0 || path[end] != '/' || !ZnodeContent.nameEquals(node.content, path, end + 1, nameLength)) {
                return false;
            }
        }
        return end == 0;
    }

    /** Returns the full path in UTF-8, empty for the root. */
    byte[] pathBytes() {
        byte[] path = new byte[pathLength()];
        copyPath(path, path.length);
        return path;
    }

    /** Writes the full path, whose length is {@code length}, to the beginning of {@code target}. */
    void copyPath(byte[] target, int length) {
        int at = length;
        for (Znode node = this; node.parent != null; node = node.parent) {
            int nameLength = ZnodeContent.nameLength(node.content);
            at -= nameLength;
            System.arraycopy(node.content, ZnodeContent.nameOffset(node.content), target, at, nameLength);
            target[--at] = '/';
        }
    }

    @Override
    public String toString() {
        return "Znode[" + path() + " czxid=0x" + Long.toHexString(czxid) + "]";
    }
}

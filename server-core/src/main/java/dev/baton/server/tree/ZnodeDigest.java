package dev.baton.server.tree;

import dev.baton.wire.io.WireWriter;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Computes a znode's contribution to the tree digest ({@code storage.md} section 7). Instances hold buffers, so each
 * owner needs its own.
 *
 * <p>To get the digest after a change that has not been applied yet, start with {@code tree.digest()}, subtract the
 * current digest of each changed znode, and add its future digest. A znode that does not exist has digest 0.
 */
public final class ZnodeDigest {
    /**
     * The data length up to which recomputing a znode's digest from scratch is about as fast as updating it with
     * {@link #withStat}.
     */
    static final int SMALL_DATA_BYTES = 256;

    /** Inputs up to this size are copied into one array before they are hashed. */
    private static final int COPY_MAX = 1024;

    private final CRC32 crc = new CRC32();
    private final WireWriter scratch = new WireWriter(COPY_MAX);

    /** Returns the digest of a znode; 0 for everything below {@code /zookeeper/}. */
    public long of(String path, byte @Nullable [] data, StoredStat stat) {
        byte[] bytes = PathBytes.of(path);
        if (PathBytes.isReserved(bytes, bytes.length)) {
            return 0;
        }
        begin(bytes, bytes.length);
        if (data != null) {
            add(data, 0, data.length);
        }
        return endWith(stat);
    }

    /**
     * Returns a znode's digest after a change that affects only its stat. Takes constant time, regardless of the size
     * of the data.
     */
    public long withStat(String path, long digest, StoredStat before, StoredStat after) {
        byte[] bytes = PathBytes.of(path);
        return withStat(bytes, bytes.length, digest, before, after);
    }

    long withStat(byte[] path, int pathLength, long digest, StoredStat before, StoredStat after) {
        if (PathBytes.isReserved(path, pathLength)) {
            return 0;
        }
        // CRC-32 is linear: replacing a suffix by another of the same length changes it by the same bits, whatever
        // comes before the suffix.
        crc.reset();
        long change = endWith(before);
        crc.reset();
        return digest ^ change ^ endWith(after);
    }

    private long endWith(StoredStat stat) {
        writeStat(
                stat.czxid(),
                stat.mzxid(),
                stat.pzxid(),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                stat.cversion(),
                stat.aversion(),
                stat.ephemeralOwner());
        return end();
    }

    /** Returns the digest of a znode whose path is the first {@code pathLength} bytes. */
    int of(byte[] path, int pathLength, Znode node) {
        if (PathBytes.isReserved(path, pathLength)) {
            return 0;
        }
        begin(path, pathLength);
        byte[] content = node.content;
        int dataOffset = ZnodeContent.dataOffset(content);
        add(content, dataOffset, content.length - dataOffset);
        writeStat(
                node.czxid,
                node.mzxid,
                node.pzxid,
                node.ctime,
                node.mtime,
                node.version,
                node.cversion,
                node.aversion,
                node.owner);
        return (int) end();
    }

    /**
     * Returns the digest of a znode that was just read, reusing its encoded stat. Encoding the stat is otherwise most
     * of the work.
     *
     * @param stat an array with the encoded {@link StoredStat} at the offset
     */
    int ofStored(byte[] path, int pathLength, byte[] content, byte[] stat, int offset) {
        if (PathBytes.isReserved(path, pathLength)) {
            return 0;
        }
        begin(path, pathLength);
        int dataOffset = ZnodeContent.dataOffset(content);
        add(content, dataOffset, content.length - dataOffset);
        scratch.writeBytes(stat, offset, StoredStat.CTIME_OFFSET);
        scratch.writeBytes(stat, offset + StoredStat.PZXID_OFFSET, Long.BYTES);
        scratch.writeBytes(stat, offset + StoredStat.CTIME_OFFSET, StoredStat.PZXID_OFFSET - StoredStat.CTIME_OFFSET);
        return (int) end();
    }

    private void begin(byte[] path, int length) {
        crc.reset();
        add(path, 0, length);
    }

    private void add(byte[] bytes, int offset, int length) {
        if (scratch.size() + length <= COPY_MAX) {
            scratch.writeBytes(bytes, offset, length);
        } else {
            flush();
            crc.update(bytes, offset, length);
        }
    }

    /** Writes the stat fields in digest order, which differs from that of a {@link StoredStat}. */
    private void writeStat(
            long czxid,
            long mzxid,
            long pzxid,
            long ctime,
            long mtime,
            int version,
            int cversion,
            int aversion,
            long owner) {
        scratch.writeLong(czxid);
        scratch.writeLong(mzxid);
        scratch.writeLong(pzxid);
        scratch.writeLong(ctime);
        scratch.writeLong(mtime);
        scratch.writeInt(version);
        scratch.writeInt(cversion);
        scratch.writeInt(aversion);
        scratch.writeLong(owner);
    }

    private long end() {
        flush();
        return crc.getValue();
    }

    private void flush() {
        crc.update(scratch.array(), 0, scratch.size());
        scratch.clear();
    }
}

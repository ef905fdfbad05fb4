package dev.baton.server.tree;

import dev.baton.wire.io.WireWriter;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Calculates what a znode adds to the digest of the tree ({@code storage.md} section 7). The calculator contains
 * buffers, so each owner needs a separate instance.
 *
 * <p>To get the digest after a change that is not applied yet, start with {@code tree.digest()}. Subtract the present
 * digest of each changed znode, and add its future digest. A znode that does not exist has the digest 0.
 */
public final class ZnodeDigest {
    /** The calculator copies only smaller inputs into one array first. */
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
     * Returns the digest of a znode that was just read, from the bytes that contained its numbers. Encoding the numbers
     * is most of the work for a digest, and here they are already encoded.
     *
     * @param stat the {@link StoredStat} in its stored form, at the offset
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

    /** Writes the numbers in the order of the digest, which differs from the order of a {@link StoredStat}. */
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

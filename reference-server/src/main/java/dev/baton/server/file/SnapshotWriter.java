package dev.baton.server.file;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.wire.io.WireWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot under a temporary name: header, body, and three checksums. {@link #commit} makes the file durable
 * and then gives it its final name. The checksums cover the bytes before compression.
 */
final class SnapshotWriter {
    private static final int BUFFER_BYTES = 1 << 18;
    private static final int GZIP_BUFFER_BYTES = 1 << 16;
    private static final int SLICE_ZNODES = 4096;

    private final DataDir dir;
    private final long zxid;
    private final @Nullable GZIPOutputStream gzip;
    private final Path tmp;
    private final FileChannel channel;

    /** Whether the caller supplies a whole file, including the header and the checksums. */
    private final boolean whole;

    private final Adler32 adler = new Adler32();
    private final OutputStream out;

    private SnapshotWriter(DataDir dir, long zxid, boolean compress, boolean whole, Path tmp, FileChannel channel)
            throws IOException {
        this.dir = dir;
        this.whole = whole;
        this.zxid = zxid;
        this.tmp = tmp;
        this.channel = channel;
        OutputStream file = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
        this.gzip = compress ? new GZIPOutputStream(file, GZIP_BUFFER_BYTES) : null;
        this.out = new CheckedOutputStream(gzip == null ? file : gzip, adler);
    }

    static SnapshotWriter begin(DataDir dir, long zxid, boolean compress) throws IOException {
        return open(dir, zxid, compress, false, dir.tmpSnapshotFile(zxid));
    }

    /**
     * Creates a writer for a snapshot received from another member. The file gets no digest: a snapshot from Apache
     * ZooKeeper can contain transactions after its zxid.
     */
    static SnapshotWriter receive(DataDir dir, long zxid) throws IOException {
        return open(dir, zxid, false, false, dir.receivedFile(zxid));
    }

    /** Creates a writer for a complete snapshot file uploaded by an operator. */
    static SnapshotWriter receiveFile(DataDir dir, long zxid) throws IOException {
        return open(dir, zxid, false, true, dir.receivedFile(zxid));
    }

    private static SnapshotWriter open(DataDir dir, long zxid, boolean compress, boolean whole, Path tmp)
            throws IOException {
        FileChannel channel = dir.files()
                .open(tmp, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        try {
            dir.files().restrict(tmp);
            SnapshotWriter writer = new SnapshotWriter(dir, zxid, compress, whole, tmp, channel);
            if (!whole) {
                writer.header();
            }
            return writer;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Writes a complete snapshot of a tree, which must not be modified concurrently. */
    static void write(DataDir dir, DataTree tree, long zxid, boolean compress) throws IOException {
        SnapshotWriter writer = begin(dir, zxid, compress);
        try {
            writer.writeBody(tree);
            writer.commit(zxid, tree.digest());
        } catch (IOException e) {
            writer.abort();
            throw e;
        }
    }

    /** Writes the snapshot body for a tree, which must not be modified concurrently. */
    void writeBody(DataTree tree) throws IOException {
        TreeSnapshotter cursor = tree.beginSnapshot();
        WireWriter body = new WireWriter();
        boolean more = true;
        while (more) {
            body.clear();
            more = cursor.emitSlice(SLICE_ZNODES, body);
            write(body);
        }
    }

    private void header() throws IOException {
        WireWriter header = new WireWriter();
        header.writeInt(SnapshotFormat.MAGIC);
        header.writeInt(SnapshotFormat.VERSION);
        header.writeLong(SnapshotFormat.DATABASE_ID);
        write(header);
    }

    private void write(WireWriter bytes) throws IOException {
        out.write(bytes.array(), 0, bytes.size());
    }

    void write(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    /** Makes the disk store what has left the buffers so far. */
    void sync() throws IOException {
        channel.force(false);
    }

    /** Appends the checksum after the snapshot's body, and makes the file durable under its temporary name. */
    void seal() throws IOException {
        try (channel) {
            if (!whole) {
                addSeal();
            }
            out.flush();
            channel.force(true);
        }
    }

    private void addSeal() throws IOException {
        WireWriter seal = new WireWriter();
        seal.writeLong(adler.getValue());
        seal.writeString(SnapshotFormat.SEAL);
        write(seal);
    }

    void commit(long digestZxid, long digest) throws IOException {
        try (channel) {
            addSeal();
            WireWriter part = new WireWriter();
            part.writeLong(digestZxid);
            part.writeInt(SnapshotFormat.DIGEST_VERSION);
            part.writeLong(digest);
            write(part);
            addSeal();
            part.clear();
            part.writeLong(zxid);
            write(part);
            addSeal();
            if (gzip != null) {
                gzip.finish();
            }
            out.flush();
            channel.force(true);
        }
        dir.files().rename(tmp, dir.snapshotFile(zxid, gzip != null));
        dir.files().sync(dir.snapshots());
    }

    void abort() throws IOException {
        channel.close();
        dir.files().delete(tmp);
    }
}

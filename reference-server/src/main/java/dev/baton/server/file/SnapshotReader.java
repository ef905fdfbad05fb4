package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.SnapshotParser;
import dev.baton.server.tree.StoredZnode;
import dev.baton.server.tree.TreeLoader;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.Adler32;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Reads complete snapshots, and offers a quick completeness check that does not read the whole file. */
final class SnapshotReader {
    private static final int BUFFER_BYTES = 1 << 18;
    private static final int PART_BYTES = 1 << 16;
    private static final byte[] SEAL_END = {0, 0, 0, 1, '/'};
    private static final byte[] GZIP_MAGIC = {0x1F, (byte) 0x8B};
    private static final byte[] SNAPPY_MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
    private static final int QUICK_BYTES_MIN = 10;

    private static final int HEADER_BYTES = 16;

    /** An upper bound on the size of the checksums, digest and last zxid that follow the body. */
    private static final int TRAILER_BYTES_MAX = 1 << 10;

    private final FileOpener files;
    private final long hashSeed;

    /**
     * A loaded snapshot.
     *
     * @param digestZxid the zxid of the recorded digest; 0 if no transaction had been applied, or -1 if there is no
     *     digest
     */
    record Loaded(DataTree tree, long digestZxid, boolean digestMatches) {
        static final long NO_DIGEST = -1;
    }

    SnapshotReader(FileOpener files, long hashSeed) {
        this.files = files;
        this.hashSeed = hashSeed;
    }

    /**
     * @throws IOException if the file cannot be read
     * @throws MalformedRecordException if the snapshot is not complete
     */
    Loaded load(DataDir.Numbered file) throws IOException {
        return load(file, SnapshotParser.LENGTH_MAX);
    }

    /**
     * Loads an uncompressed file that may be maliciously crafted. No record in it can be longer than the file, so
     * forged lengths cannot exhaust the heap.
     *
     * @throws IOException if the file cannot be read
     * @throws MalformedRecordException if the snapshot is not complete
     */
    Loaded loadUntrusted(DataDir.Numbered file) throws IOException {
        try (FileChannel channel = files.read(file.path())) {
            return load(file, (int) Math.min(SnapshotParser.LENGTH_MAX, channel.size()));
        }
    }

    private Loaded load(DataDir.Numbered file, int lengthMax) throws IOException {
        try (InputStream in = open(files, file);
                LoadThread thread = new LoadThread()) {
            TreeLoader loader = new TreeLoader(hashSeed);
            Adler32 adler = new Adler32();
            InputStream rest = readBody(in, new SnapshotParser(loader, lengthMax), adler, () -> {
                thread.await();
                thread.start(loader.takeBatch());
            });
            thread.await();
            return new Trailer(rest.readNBytes(TRAILER_BYTES_MAX), adler).check(loader.finish(file.zxid()));
        }
    }

    /**
     * Reads a snapshot's header and body, and adds them to the checksum. Returns the bytes that the parser did not
     * consume.
     *
     * @param afterBatch called after every {@link LoadThread#BATCH_BYTES} bytes
     */
    private static InputStream readBody(InputStream in, SnapshotParser parser, Adler32 adler, Runnable afterBatch)
            throws IOException {
        byte[] header = in.readNBytes(HEADER_BYTES);
        WireReader fields = new WireReader(header);
        if (fields.readInt() != SnapshotFormat.MAGIC || fields.readInt() != SnapshotFormat.VERSION) {
            throw new MalformedRecordException("missing snapshot header");
        }
        adler.update(header);
        byte[] part = new byte[PART_BYTES];
        long position = header.length;
        for (int length = in.read(part); length > 0; length = in.read(part)) {
            int taken = parser.parse(part, 0, length);
            adler.update(part, 0, taken);
            if (parser.isEnded()) {
                return new SequenceInputStream(new ByteArrayInputStream(part, taken, length - taken), in);
            }
            position += length;
            if (position % LoadThread.BATCH_BYTES < length) {
                afterBatch.run();
            }
        }
        throw new MalformedRecordException("the snapshot is truncated in the middle of a record, at byte " + position);
    }

    /**
     * Fails if a snapshot has a newer format. Otherwise it would be skipped as damaged or incomplete, and later purged,
     * although it may hold data that no other file has.
     */
    static void refuseNewerFormat(FileOpener files, DataDir.Numbered file) {
        try (InputStream in = open(files, file)) {
            WireReader header = new WireReader(in.readNBytes(HEADER_BYTES));
            int version = header.readInt() == SnapshotFormat.MAGIC ? header.readInt() : 0;
            // Damage can raise the version too. The file then still ends with a seal, but its checksum is wrong.
            if (version > SnapshotFormat.VERSION && sealOf(files, file) != Seal.BROKEN) {
                throw StorageException.newerFormat("Snapshot " + file.path(), version, SnapshotFormat.VERSION);
            }
        } catch (IOException | MalformedRecordException e) {
            // The file is damaged or incomplete, which the caller finds out when it reads the file.
        }
    }

    /** Returns whether the checksum at the end of a snapshot matches all bytes before it. */
    static boolean matchesChecksum(FileOpener files, DataDir.Numbered file) throws IOException {
        return sealOf(files, file) == Seal.INTACT;
    }

    /** How a snapshot ends. {@code ABSENT} means that its last bytes are not a seal at all. */
    private enum Seal {
        INTACT,
        BROKEN,
        ABSENT
    }

    private static Seal sealOf(FileOpener files, DataDir.Numbered file) throws IOException {
        int sealBytes = Long.BYTES + SEAL_END.length;
        try (InputStream in = open(files, file)) {
            Adler32 adler = new Adler32();
            // Keep the last bytes read at the front of the buffer, because they may turn out to be the trailing
            // checksum.
            byte[] buffer = new byte[sealBytes + PART_BYTES];
            if (in.readNBytes(buffer, 0, sealBytes) < sealBytes) {
                return Seal.ABSENT;
            }
            int length;
            while ((length = in.read(buffer, sealBytes, PART_BYTES)) > 0) {
                adler.update(buffer, 0, length);
                System.arraycopy(buffer, length, buffer, 0, sealBytes);
            }
            if (!Arrays.equals(buffer, Long.BYTES, sealBytes, SEAL_END, 0, SEAL_END.length)) {
                return Seal.ABSENT;
            }
            return new WireReader(buffer).readLong() == adler.getValue() ? Seal.INTACT : Seal.BROKEN;
        } catch (ZipException | EOFException | MalformedRecordException e) {
            return Seal.BROKEN;
        }
    }

    private static InputStream open(FileOpener files, DataDir.Numbered file) throws IOException {
        InputStream raw = Channels.newInputStream(files.read(file.path()));
        try {
            return switch (suffix(file)) {
                case GZ -> new GZIPInputStream(raw, BUFFER_BYTES);
                case SNAPPY -> new SnappyInput(new BufferedInputStream(raw, BUFFER_BYTES));
                case NONE -> raw;
            };
        } catch (IOException | RuntimeException e) {
            raw.close();
            throw e;
        }
    }

    private enum Suffix {
        NONE,
        GZ,
        SNAPPY
    }

    private static Suffix suffix(DataDir.Numbered file) {
        String name = file.path().toString();
        return name.endsWith(".gz") ? Suffix.GZ : name.endsWith(".snappy") ? Suffix.SNAPPY : Suffix.NONE;
    }

    /**
     * Reads one znode without loading the others. The method stops at the znode, so it does not detect damage after it.
     *
     * @return the znode, or null if the snapshot does not contain the znode
     * @throws IOException if the file cannot be read
     * @throws MalformedRecordException if the snapshot is damaged before the znode
     */
    static @Nullable StoredZnode find(FileOpener files, DataDir.Numbered file, String path) throws IOException {
        try (InputStream in = open(files, file)) {
            StoredZnode.Finder finder = new StoredZnode.Finder(path);
            readBody(in, new SnapshotParser(finder, SnapshotParser.LENGTH_MAX), new Adler32(), () -> {});
            return finder.found();
        }
    }

    /**
     * The bytes after the snapshot body. The body, the digest and the last zxid are each followed by a checksum of all
     * preceding bytes.
     */
    private static final class Trailer {
        private final byte[] bytes;
        private final WireReader in;
        private final Adler32 adler;

        /** The index up to which bytes have been added to the checksum. */
        private int summed;

        Trailer(byte[] bytes, Adler32 adler) {
            this.bytes = bytes;
            this.in = new WireReader(bytes);
            this.adler = adler;
        }

        Loaded check(DataTree tree) {
            checkSeal();
            // Depending on its configuration, Apache ZooKeeper omits the digest, the last zxid or both.
            boolean hasDigest = in.remaining() != 0 && in.remaining() != SnapshotFormat.LAST_ZXID_BYTES;
            Loaded loaded = hasDigest ? checkDigest(tree) : new Loaded(tree, Loaded.NO_DIGEST, true);
            if (in.remaining() != 0) {
                in.readLong();
                checkSeal();
            }
            return loaded;
        }

        private Loaded checkDigest(DataTree tree) {
            long digestZxid = in.readLong();
            int version = in.readInt();
            if (version < SnapshotFormat.DIGEST_VERSION) {
                in.readString();
                checkSeal();
                return new Loaded(tree, Loaded.NO_DIGEST, true);
            }
            long digest = in.readLong();
            checkSeal();
            boolean comparable =
                    version == SnapshotFormat.DIGEST_VERSION && digestZxid == tree.lastZxid() && digestZxid != 0;
            return new Loaded(tree, digestZxid, !comparable || digest == tree.digest());
        }

        private void checkSeal() {
            adler.update(bytes, summed, in.position() - summed);
            summed = in.position();
            if (in.readLong() != adler.getValue() || !in.readString().equals(SnapshotFormat.SEAL)) {
                throw new MalformedRecordException("wrong checksum");
            }
        }
    }

    /** Returns whether the file may be a complete snapshot. This method reads only the first or the last bytes. */
    static boolean looksComplete(FileOpener files, DataDir.Numbered file) {
        try (FileChannel channel = files.read(file.path())) {
            long size = channel.size();
            return switch (suffix(file)) {
                case NONE -> size >= QUICK_BYTES_MIN && has(channel, size - SEAL_END.length, SEAL_END);
                case GZ -> has(channel, 0, GZIP_MAGIC);
                case SNAPPY -> has(channel, 0, SNAPPY_MAGIC);
            };
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean has(FileChannel channel, long position, byte[] expected) throws IOException {
        InputStream in = Channels.newInputStream(channel.position(position));
        return Arrays.equals(in.readNBytes(expected.length), expected);
    }
}

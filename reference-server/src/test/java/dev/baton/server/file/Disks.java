package dev.baton.server.file;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.server.zab.StorageOp;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Helper methods for the storage tests. */
final class Disks {
    private static final Path VECTORS = Path.of("src/test/resources/vectors/storage");
    private static final long PREALLOC_BYTES = 64 << 10;

    private Disks() {}

    static FileStorageOptions options(Path dir) {
        return FileStorageOptions.in(dir).withPreallocBytes(PREALLOC_BYTES);
    }

    static Path versionDir(Path dir) {
        return dir.resolve("version-2");
    }

    static byte[] vector(String name) throws IOException {
        return Files.readAllBytes(VECTORS.resolve(name));
    }

    /** Copies captured files into a directory. */
    static void lay(Path dir, String... names) throws IOException {
        Files.createDirectories(versionDir(dir));
        for (String name : names) {
            Files.write(versionDir(dir).resolve(name), vector(name));
        }
    }

    /** Recovers a directory and closes the storage. */
    static RecoveredState recover(Path dir) {
        return recover(options(dir));
    }

    static RecoveredState recover(FileStorageOptions options) {
        try (FileStorage storage = new FileStorage(options, new Recorder(), FileOpener.REAL)) {
            return storage.recover();
        }
    }

    /** Appends entries 1 to {@code last}, syncing after each, and then simulates a crash. Returns the log file. */
    static Path write(Path dir, long last) {
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(options(dir), recorder, FileOpener.REAL);
        long begun = storage.recover().lastZxid();
        for (long zxid = begun + 1; zxid <= last; zxid++) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid)));
            recorder.awaitPersisted(zxid);
        }
        storage.kill();
        return versionDir(dir).resolve("log." + Long.toHexString(begun + 1));
    }

    static void snapshot(FileStorage storage, DataTree tree) {
        TreeSnapshotter cursor = tree.beginSnapshot();
        storage.submit(new StorageOp.SnapshotBegin(cursor.zxid()));
        WireWriter body = new WireWriter();
        boolean more = true;
        while (more) {
            body.clear();
            more = cursor.emitSlice(2, body);
            storage.submit(new StorageOp.SnapshotBytes(body.toByteArray(), /* sync= */ false));
        }
        storage.submit(new StorageOp.SnapshotCommit(cursor.digest()));
    }

    /** Returns the position of an entry's record in a log file that begins with entry 1. */
    static int recordOffset(long zxid) {
        int offset = LogFormat.HEADER_BYTES;
        for (long before = 1; before < zxid; before++) {
            offset += recordBytes(before);
        }
        return offset;
    }

    static int recordBytes(long zxid) {
        return Entries.create(zxid).length + LogFormat.RECORD_OVERHEAD_BYTES;
    }

    static byte[] zeroFrom(byte[] file, int from) {
        byte[] changed = file.clone();
        Arrays.fill(changed, from, changed.length, (byte) 0);
        return changed;
    }

    static FileStorageOptions withCompress(FileStorageOptions base, boolean gz) {
        return new FileStorageOptions(
                base.dataDir(),
                base.logDir(),
                base.forceSync(),
                base.preallocBytes(),
                gz,
                base.trustEmpty(),
                base.autocreate(),
                base.slowSyncMillis(),
                base.hashSeed(),
                base.memberId());
    }

    static FileStorageOptions withTrustEmpty(FileStorageOptions base, boolean trust) {
        return new FileStorageOptions(
                base.dataDir(),
                base.logDir(),
                base.forceSync(),
                base.preallocBytes(),
                base.compress(),
                trust,
                base.autocreate(),
                base.slowSyncMillis(),
                base.hashSeed(),
                base.memberId());
    }

    static FileStorageOptions withAutocreate(FileStorageOptions base, boolean create) {
        return new FileStorageOptions(
                base.dataDir(),
                base.logDir(),
                base.forceSync(),
                base.preallocBytes(),
                base.compress(),
                base.trustEmpty(),
                create,
                base.slowSyncMillis(),
                base.hashSeed(),
                base.memberId());
    }

    static FileStorageOptions withMemberId(FileStorageOptions base, long id) {
        return new FileStorageOptions(
                base.dataDir(),
                base.logDir(),
                base.forceSync(),
                base.preallocBytes(),
                base.compress(),
                base.trustEmpty(),
                base.autocreate(),
                base.slowSyncMillis(),
                base.hashSeed(),
                id);
    }
}

package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files that are kept when a history is replaced, and the stored ensemble identity. */
class ReplacedFilesTest {
    @TempDir
    Path dir;

    private List<Path> aside() throws IOException {
        try (Stream<Path> all = Files.walk(Disks.versionDir(dir))) {
            return all.filter(path -> path.toString().contains("baton-replaced") && Files.isRegularFile(path))
                    .toList();
        }
    }

    @Test
    void keepsRemovedRecordsInASeparateLog() throws IOException {
        Disks.write(dir, 8);
        Recorder recorder = new Recorder();
        try (FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL)) {
            storage.recover();
            storage.submit(new StorageOp.Truncate(101, 5, true));
            recorder.awaitPersisted(101);
        }
        assertThat(aside()).singleElement().satisfies(log -> {
            assertThat(log).hasFileName("log.6");
            List<DataDir.Numbered> files = List.of(new DataDir.Numbered(log, 6));
            assertThat(LogFiles.firstZxid(FileOpener.REAL, files)).isEqualTo(6);
            try (LogFiles in = new LogFiles(FileOpener.REAL, files, 5)) {
                for (long zxid = 6; zxid <= 8; zxid++) {
                    assertThat(in.next()).isEqualTo(Entries.create(zxid));
                }
                assertThat(in.next()).isNull();
            }
        });
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(5);
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void copiesRecordsWhileTheLogLosesTheZerosAtItsEnd() throws IOException {
        Disks.write(dir, 8);
        DataDir data = new DataDir(dir, dir, FileOpener.REAL);
        Path log = data.logFile(1);
        long end = Files.size(log);
        CheckedChannel.Disk disk = new CheckedChannel.Disk() {
            @Override
            public int beforeWrite(int byteCount) throws IOException {
                if (byteCount > LogFormat.HEADER_BYTES) {
                    truncate(log, end);
                }
                return byteCount;
            }

            @Override
            public void beforeSync() {
                // This disk is never full and never hangs.
            }
        };
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(1), end + (1 << 20));
        }
        new ReplacedFiles(new DataDir(dir, dir, disk.opener()), 5).copyTail(log, LogFormat.HEADER_BYTES, 1);
        assertThat(aside()).singleElement().satisfies(copy -> {
            try (LogFiles in = new LogFiles(FileOpener.REAL, List.of(new DataDir.Numbered(copy, 1)), 0)) {
                for (long zxid = 1; zxid <= 8; zxid++) {
                    assertThat(in.next()).isEqualTo(Entries.create(zxid));
                }
            }
        });
    }

    private static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    @Test
    void aPurgeRemovesWhatWasReplacedBeforeTheOldestSnapshotThatStays() throws IOException {
        DataDir data = new DataDir(dir, dir, FileOpener.REAL);
        data.create();
        for (long zxid : new long[] {5, 9}) {
            Path old = Files.writeString(Disks.versionDir(dir).resolve("log.1"), "x");
            new ReplacedFiles(data, zxid).move(old);
        }
        ReplacedFiles.purge(data, 9);
        assertThat(aside())
                .singleElement()
                .satisfies(file -> assertThat(file.getParent()).hasFileName("baton-replaced.9.1"));
    }

    @Test
    void aDirectoryRemembersItsEnsemble() throws IOException {
        Files.createDirectories(Disks.versionDir(dir));
        EnsembleFile file = new EnsembleFile(new DataDir(dir, dir, FileOpener.REAL));
        assertThat(file.load()).isNull();
        List<EnsembleRecord> records = List.of(
                EnsembleRecord.NONE,
                EnsembleRecord.NONE.withId(new EnsembleId(-5, 3)).asStandalone(77),
                new EnsembleRecord(
                        new EnsembleId(9, EnsembleId.CONFIRMED),
                        EnsembleRecord.NOT_ALONE,
                        EnsembleConfig.parse("server.1=a:1:2:participant\nversion=100000000"),
                        EnsembleConfig.parse("server.2=b:1:2:participant\nversion=200000000"),
                        "restore test",
                        42));
        for (EnsembleRecord record : records) {
            file.save(record);
            assertThat(file.load()).isEqualTo(record);
        }
    }
}

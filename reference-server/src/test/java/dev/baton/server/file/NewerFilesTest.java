package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.backup.Backup;
import dev.baton.server.backup.History;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the files of a later release are not misread, changed or taken for damaged ones. */
class NewerFilesTest {
    private static final String IDENTITY = "id=2a\nepoch=confirmed\n";
    private static final String MEMBERS = "server.1=zk1:2888:3888:participant\nversion=0\n";
    private static final int VERSION_OFFSET = 4;
    private static final int SEAL_BYTES = 13;

    @TempDir
    Path dir;

    private Path log;
    private Path ensemble;

    @BeforeEach
    void writeLog() {
        log = Disks.write(dir, 3);
        ensemble = file("baton-ensemble");
    }

    @ParameterizedTest
    @ValueSource(strings = {"witness=3", "zone.1=east", "retired:"})
    void anUnknownLineInTheEnsembleFileIsRefused(String line) throws IOException {
        Files.writeString(ensemble, IDENTITY + MEMBERS + line + "\n");
        Files.writeString(file("baton-upgrade.tmp"), "in progress");

        assertRefusedWithoutChanges()
                .hasMessageContainingAll(ensemble.toString(), line, "version of Baton that wrote it")
                .hasMessageNotContaining("remove");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", MEMBERS, MEMBERS + "proposed:\n" + MEMBERS})
    void anOptionalLineInTheEnsembleFileIsIgnoredAndKept(String lists) throws IOException {
        Files.writeString(ensemble, IDENTITY + lists);
        EnsembleRecord known = Disks.recover(dir).ensemble();
        EnsembleRecord changed = known.withId(new EnsembleId(7, 1));
        Files.writeString(ensemble, IDENTITY + lists + "#zone.1=east\n");

        try (FileStorage storage = new FileStorage(Disks.options(dir), new Recorder(), FileOpener.REAL)) {
            assertThat(storage.recover().ensemble()).isEqualTo(known);
            storage.saveEnsemble(changed);
        }

        assertThat(Files.readAllLines(ensemble)).containsOnlyOnce("#zone.1=east");
        assertThat(Disks.recover(dir).ensemble()).isEqualTo(changed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=2x", "#reported.1=2", "server.1=zk1", "serv", "\0\0\0\0"})
    void aDamagedEnsembleFileIsReportedAsDamaged(String line) throws IOException {
        Files.writeString(ensemble, IDENTITY + line + "\n");

        assertRefusedWithoutChanges().hasMessageContainingAll(ensemble.toString(), "damaged", "resynchronizes");
    }

    @Test
    void aNewerSnapshotIsRefusedAlthoughTheLogCouldReplaceIt() throws IOException {
        assertSnapshotRefused(Files.write(file("snapshot.2"), sealed(snapshotWithVersion(3))));
    }

    @Test
    void aNewerSnapshotWithAnotherEndIsNotTakenForAnIncompleteOne() throws IOException {
        assertSnapshotRefused(Files.write(file("snapshot.9"), Arrays.copyOf(snapshotWithVersion(3), 100)));
    }

    @Test
    void aNewerCompressedSnapshotIsRefused() throws IOException {
        Path snapshot = file("snapshot.2.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(snapshot))) {
            out.write(Arrays.copyOf(snapshotWithVersion(3), 100));
        }

        assertSnapshotRefused(snapshot);
    }

    @Test
    void aSnapshotWithADamagedVersionIsReplacedByTheLog() throws IOException {
        Files.write(file("snapshot.2"), snapshotWithVersion(3));

        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(3);
    }

    @Test
    void aNewerLogIsRefused() throws IOException {
        Files.write(log, withVersion(log, 3));

        assertRefusedWithoutChanges()
                .hasMessageContainingAll(log + " has format 3", "up to 2", "version of Baton that wrote it");
    }

    @Test
    void aLastTransactionOfAnUnknownTypeIsNotTakenForATornWrite() throws IOException {
        byte[] entry = Entries.create(4);
        ByteBuffer.wrap(entry).putInt(LogFormat.ENTRY_BYTES_MIN - Integer.BYTES, 77);
        try (OutputStream out = Files.newOutputStream(file("log.4"))) {
            out.write(StoredHistory.logHeader());
            out.write(StoredHistory.recordOf(entry));
        }

        assertRefusedWithoutChanges().hasMessageContainingAll("log.4", "type 77", "newer version");
    }

    private void assertSnapshotRefused(Path snapshot) throws IOException {
        String refusal = snapshot + " has format 3";
        assertRefusedWithoutChanges().hasMessageContainingAll(refusal, "up to 2", "version of Baton that wrote it");
        assertThatThrownBy(() -> History.open(dir, null)).hasMessageContaining(refusal);
        assertThatThrownBy(() -> Backup.save(dir, null, dir.resolve("b.zip"), Instant.EPOCH, ProgressListener.NONE))
                .hasMessageContaining(refusal);
    }

    private AbstractThrowableAssert<?, ?> assertRefusedWithoutChanges() throws IOException {
        Map<Path, String> before = contents();
        AbstractThrowableAssert<?, ?> refusal =
                assertThatThrownBy(() -> Disks.recover(dir)).isInstanceOf(StorageException.class);
        assertThat(contents()).isEqualTo(before);
        return refusal;
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(Disks.versionDir(dir))) {
            for (Path file : files.toList()) {
                contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private Path file(String name) {
        return Disks.versionDir(dir).resolve(name);
    }

    private byte[] snapshotWithVersion(int version) throws IOException {
        return withVersion(file("snapshot.0"), version);
    }

    private static byte[] withVersion(Path file, int version) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(file))
                .putInt(VERSION_OFFSET, version)
                .array();
    }

    /** Corrects the checksum at the end of a snapshot. */
    private static byte[] sealed(byte[] snapshot) {
        Adler32 adler = new Adler32();
        adler.update(snapshot, 0, snapshot.length - SEAL_BYTES);
        return ByteBuffer.wrap(snapshot)
                .putLong(snapshot.length - SEAL_BYTES, adler.getValue())
                .array();
    }
}

package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Stat;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.History;
import dev.baton.server.backup.Manifest;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the files that released builds wrote. */
class ReleasedFilesTest {
    private static final Path SAMPLES = Path.of("src/test/resources/released/47ee8a3e1");
    private static final Path BACKUP = SAMPLES.resolve("backup.zip");
    private static final Instant BACKUP_TIME = Instant.parse("2027-01-05T15:12:06.811725333Z");
    private static final Path NUMBERED_BACKUP =
            SAMPLES.resolveSibling("897a96352").resolve("backup.zip");
    private static final Instant NUMBERED_BACKUP_TIME = Instant.parse("2027-01-09T18:46:32.219560627Z");
    private static final long LAST_ZXID = 0x100000015L;
    private static final String MEMBERS = """
            server.1=127.0.0.1:29281:29381:participant
            server.2=127.0.0.1:29282:29382:participant
            server.3=127.0.0.1:29283:29383:participant
            """;

    @TempDir
    Path dir;

    @BeforeEach
    void copyDataDirectory() throws IOException {
        Path copy = Files.createDirectory(Disks.versionDir(dir));
        try (Stream<Path> files = Files.list(Disks.versionDir(SAMPLES.resolve("data")))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void aServerRecoversTheDataDirectory() throws IOException {
        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.snapshotZxid()).isEqualTo(0x10000000aL);
        assertThat(recovered.lastZxid()).isEqualTo(LAST_ZXID);
        assertThat(recovered.digestMismatches()).isZero();
        assertThat(recovered.tree().sessions().size()).isOne();
        assertThat(recovered.tree().ephemeralsOf(0x1a2e66783360000L))
                .containsExactlyInAnyOrder("/snapshot/ephemeral", "/log/ephemeral");
        HistoryEnd mark = new HistoryEnd(1, 0x100000004L);
        assertThat(recovered.ensemble())
                .isEqualTo(EnsembleRecord.NONE
                        .withId(new EnsembleId(0x2623df1469656e2bL, EnsembleId.CONFIRMED))
                        .withConfigs(EnsembleConfig.parse(MEMBERS + "version=100000000"), null)
                        .withReported(new TreeMap<>(Map.of(1L, mark, 2L, mark, 3L, mark))));
        try (History history = History.open(dir, null)) {
            assertHasAllZnodes(history.at(LAST_ZXID));
        }
    }

    /** Recovery would not show this, because it derives the epochs from the log if it finds no files. */
    @Test
    void theEpochsAreRead() throws IOException {
        EpochFiles epochs = new EpochFiles(new DataDir(dir, dir, FileOpener.REAL));

        epochs.load();

        assertThat(epochs.accepted(-1)).isOne();
        assertThat(epochs.current(-1)).isOne();
    }

    @Test
    void theMarkerRevealsALostLog() throws IOException {
        LogMarker marker = new LogMarker(new DataDir(dir, dir, FileOpener.REAL));
        assertThat(marker.isLogMissing()).isFalse();

        Files.delete(Disks.versionDir(dir).resolve("log.10000000b"));

        assertThat(marker.isLogMissing()).isTrue();
    }

    @Test
    void everyLineOfTheEnsembleFileIsReadAndWrittenAsBefore() throws IOException {
        String released = Files.readString(SAMPLES.resolve("baton-ensemble-with-all-lines"));
        Path path = Files.writeString(Disks.versionDir(dir).resolve("baton-ensemble"), released);
        EnsembleFile file = new EnsembleFile(new DataDir(dir, dir, FileOpener.REAL));
        EnsembleRecord ensemble = new EnsembleRecord(
                new EnsembleId(0xf51c9a3377d0e2b4L, 12),
                0x10000002aL,
                EnsembleConfig.parse("server.1=zk1:2888:3888;2181\nserver.2=zk2:2888:3888:observer\nversion=100000000"),
                EnsembleConfig.parse(
                        "server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\ngroup.1=1:2\nweight.2=3\nversion=c00000000"),
                "staging",
                0x10000001bL,
                new TreeMap<>(Map.of(1L, new HistoryEnd(12, 0xb0000002cL))));

        assertThat(file.load()).isEqualTo(ensemble);
        file.save(ensemble);

        assertThat(path).content().isEqualTo(released);
    }

    @Test
    void aBackupWithoutAFormatNumberIsListedAndVerified() throws IOException {
        assertIsListedAndVerified(BACKUP, BACKUP_TIME);
    }

    @Test
    void aBackupWithAFormatNumberIsListedAndVerified() throws IOException {
        assertIsListedAndVerified(NUMBERED_BACKUP, NUMBERED_BACKUP_TIME);
    }

    private static void assertIsListedAndVerified(Path backup, Instant time) throws IOException {
        Map<String, String> checksums = Map.of(
                "version-2/log.100000001", "0f7a2b80f45e9c873d54cd242a777ea4b3702c90e92bffc7cc979bb8c64e8a82",
                "version-2/snapshot.0", "21556c15a1f93d1b9013fcf07f6608a5899c85f40798e30d2099b8a7962a5b74");
        Manifest manifest = new Manifest(time, 0, LAST_ZXID, "2623df1469656e2b", MEMBERS, new TreeMap<>(checksums));

        assertThat(Backup.list(backup.getParent())).containsExactly(new Backup(backup, manifest));
        assertHasAllZnodes(Backup.verify(backup, ProgressListener.NONE));
    }

    /** The manifests contain checksums, so this also compares the other files in the backups. */
    @Test
    void aBackupIsWrittenAsBefore() throws IOException {
        Backup saved = Backup.save(dir, null, dir.resolve("new.zip"), NUMBERED_BACKUP_TIME, ProgressListener.NONE);

        assertThat(manifestOf(saved.file())).isEqualTo(manifestOf(NUMBERED_BACKUP));
    }

    private static String manifestOf(Path backup) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(backup)) {
            return Files.readString(zip.getPath("manifest"));
        }
    }

    private static void assertHasAllZnodes(PastTree tree) throws IOException {
        assertThat(tree.subtree("/").values())
                // A member sets this znode itself when it starts, so the backup's snapshot and log lack its data.
                .filteredOn(node -> !node.path().equals(DataTree.CONFIG_PATH))
                .map(ReleasedFilesTest::describe)
                .containsExactlyElementsOf(Files.readAllLines(SAMPLES.resolve("znodes.txt")));
    }

    private static String describe(ZnodeState node) {
        Stat stat = node.stat();
        byte[] data = node.data();
        List<String> acl = node.acl().stream()
                .map(entry -> entry.id().scheme() + ":" + entry.id().id() + ":" + entry.perms())
                .toList();
        return String.format(
                Locale.ROOT,
                "%s data=%s acl=%s owner=%x zxids=%x,%x,%x times=%d,%d versions=%d,%d,%d",
                node.path(),
                data == null ? null : HexFormat.of().formatHex(data),
                acl,
                node.owner(),
                stat.czxid(),
                stat.mzxid(),
                stat.pzxid(),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                stat.cversion(),
                stat.aversion());
    }
}

package dev.baton.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.Acl;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.RawClient;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.StorageException;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a running server that constantly rolls its log and takes snapshots. */
@Timeout(300)
class BackupTest {
    private static final Instant NOW = Instant.parse("2026-12-20T12:30:00Z");

    @TempDir
    Path dir;

    private Path data;
    private Path backups;
    private PortReservation port;
    private BatonServer server;
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        data = dir.resolve("data");
        backups = Files.createDirectory(dir.resolve("backups"));
        port = PortReservation.open();
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(data)
                .withClientPort(port.port())
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with(OptionTable.PRE_ALLOC_SIZE, 64)
                .with(OptionTable.SNAP_COUNT, 40)
                .with(OptionTable.FORCE_SYNC, false));
        client = RawClient.session(port.port());
        assertThat(client.call(new Create.Request("/a", new byte[0], Acl.OPEN, 0))
                        .header()
                        .err())
                .isZero();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
        port.close();
    }

    /** Sets the znode's data to each number in the range, and returns the zxid of the last write. */
    private long write(int first, int last) throws IOException {
        long zxid = 0;
        for (int i = first; i <= last; i++) {
            RawClient.Reply reply =
                    client.call(new SetData.Request("/a", Integer.toString(i).getBytes(StandardCharsets.UTF_8), -1));
            assertThat(reply.header().err()).isZero();
            zxid = reply.header().zxid();
        }
        return zxid;
    }

    private static String dataOf(PastTree tree) {
        ZnodeState found = tree.find("/a");
        return found == null || found.data() == null ? "" : new String(found.data(), StandardCharsets.UTF_8);
    }

    @Test
    void backupsOfARunningServerFollowEachOtherWithoutAGap() throws IOException {
        List<Backup> saved = new ArrayList<>();
        for (int round = 0; round < 12; round++) {
            long last = write(100 * round, 100 * round + 99);
            Backup backup = Backup.save(data, data, backups, NOW.plus(Duration.ofHours(round)), ProgressListener.NONE);
            assertThat(backup.manifest().lastZxid()).isEqualTo(last);
            assertThat(dataOf(Backup.verify(backup.file(), ProgressListener.NONE)))
                    .isEqualTo(Integer.toString(100 * round + 99));
            saved.add(backup);
        }
        for (int i = 1; i < saved.size(); i++) {
            assertThat(saved.get(i).manifest().snapshotZxid())
                    .isLessThanOrEqualTo(saved.get(i - 1).manifest().lastZxid());
        }
        assertThat(Backup.list(backups)).isEqualTo(saved);
        assertThat(Backup.deleteOldest(backups, 5)).isEqualTo(saved.subList(0, 7));
        assertThat(Backup.list(backups)).isEqualTo(saved.subList(7, 12));
    }

    /** An operator can restore to a time between two backups, even if no client wrote during that period. */
    @Test
    void aBackupContainsTheLastTransactionOfTheOneBefore() throws IOException {
        List<StoredHistory.Snapshot> snapshots = List.of();
        while (snapshots.size() < 2) {
            write(1, 10);
            snapshots = StoredHistory.in(data, data, FileOpener.REAL).snapshots();
        }
        StoredHistory.Snapshot newest = snapshots.get(snapshots.size() - 1);
        try (InputStream content = Files.newInputStream(newest.file())) {
            Backup.saveSnapshot(content, -1, newest.zxid(), backups, NOW, ProgressListener.NONE);
        }
        Backup next = Backup.save(data, data, backups, NOW.plusSeconds(3600), ProgressListener.NONE);

        assertThat(next.manifest().snapshotZxid()).isLessThan(newest.zxid());
        try (History history = History.open(next.file(), null)) {
            assertThat(history.at(newest.zxid()).zxid()).isEqualTo(newest.zxid());
            assertThatThrownBy(() -> history.at(next.manifest().lastZxid() + 1))
                    .hasMessageContaining(next.file().toString())
                    .hasMessageContaining("Use another backup");
        }
    }

    @Test
    void interruptedBackupsAndCopiesDoNotPreventTheNextOne() throws IOException {
        write(0, 9);
        Backup first = Backup.save(data, data, backups, NOW, ProgressListener.NONE);
        byte[] part = Arrays.copyOf(Files.readAllBytes(first.file()), 100);
        Path copy = Files.write(backups.resolve("baton-20200101-000000.zip"), part);
        Path old = Files.write(backups.resolve("baton-20200102-000000.zip.tmp"), part);
        Files.setLastModifiedTime(old, FileTime.from(NOW.minus(Duration.ofHours(2))));
        Path running = Files.write(backups.resolve("baton-20200103-000000.zip.tmp"), part);
        Files.setLastModifiedTime(running, FileTime.from(NOW));

        Backup second = Backup.save(data, data, backups, NOW.plus(Duration.ofMinutes(1)), ProgressListener.NONE);

        assertThat(Backup.list(backups)).containsExactly(first, second);
        assertThat(old).doesNotExist();
        assertThat(running).exists();
        assertThat(copy).exists();
    }

    /** The same schedule can run on all members, with one directory for their backups. */
    @Test
    void backupsOfTheSameSecondDoNotReplaceEachOther() throws IOException {
        write(0, 99);
        List<CompletableFuture<Backup>> running = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            running.add(CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return Backup.save(data, data, backups, NOW, ProgressListener.NONE);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    task -> new Thread(task).start()));
        }
        List<Backup> saved = running.stream().map(CompletableFuture::join).toList();

        assertThat(Backup.list(backups)).containsExactlyInAnyOrderElementsOf(saved);
        for (Backup backup : saved) {
            assertThat(dataOf(Backup.verify(backup.file(), ProgressListener.NONE)))
                    .isEqualTo("99");
        }
        assertThat(backups).isDirectoryNotContaining("glob:**.tmp");
    }

    /** A backup without the log directory would silently lack all transactions after the last snapshot. */
    @Test
    void aBackupWithoutTheDirectoryOfTheLogsIsRefused() throws IOException {
        write(0, 9);
        Path snapshots = Files.createDirectories(dir.resolve("split/version-2")).getParent();
        for (StoredHistory.Snapshot snapshot :
                StoredHistory.in(data, data, FileOpener.REAL).snapshots()) {
            Files.copy(
                    snapshot.file(),
                    snapshots.resolve("version-2").resolve(snapshot.file().getFileName()));
        }
        Path file = dir.resolve("one.zip");
        assertThatThrownBy(() -> Backup.save(snapshots, null, file, NOW, ProgressListener.NONE))
                .hasMessageContaining("dataLogDir");
        assertThatThrownBy(() -> History.open(snapshots, null)).hasMessageContaining("dataLogDir");
        assertThat(dataOf(Backup.verify(
                        Backup.save(snapshots, data, file, NOW, ProgressListener.NONE)
                                .file(),
                        ProgressListener.NONE)))
                .isEqualTo("9");
    }

    @Test
    void aPurgeDuringABackupDoesNoHarm() throws IOException {
        AtomicBoolean ended = new AtomicBoolean();
        CompletableFuture<Void> purging = CompletableFuture.runAsync(
                () -> {
                    while (!ended.get()) {
                        purge();
                    }
                },
                task -> new Thread(task).start());
        for (int round = 0; round < 8; round++) {
            long last = write(100 * round, 100 * round + 99);
            Backup backup = Backup.save(data, data, dir.resolve("one.zip"), NOW, ProgressListener.NONE);
            assertThat(backup.manifest().lastZxid()).isEqualTo(last);
            assertThat(dataOf(Backup.verify(backup.file(), ProgressListener.NONE)))
                    .isEqualTo(Integer.toString(100 * round + 99));
        }
        ended.set(true);
        purging.join();
    }

    /** Keeps the newest snapshot, and the logs that can contain later transactions. */
    private void purge() {
        try {
            List<StoredHistory.Snapshot> snapshots =
                    StoredHistory.in(data, data, FileOpener.REAL).snapshots();
            long newest = snapshots.get(snapshots.size() - 1).zxid();
            for (StoredHistory.Snapshot snapshot : snapshots.subList(0, snapshots.size() - 1)) {
                Files.deleteIfExists(snapshot.file());
            }
            List<Long> logs;
            try (Stream<Path> files = Files.list(data.resolve("version-2"))) {
                logs = files.map(file -> file.getFileName().toString())
                        .filter(name -> name.startsWith("log."))
                        .map(name -> Long.parseLong(name.substring(4), 16))
                        .sorted()
                        .toList();
            }
            for (int i = 0; i + 1 < logs.size() && logs.get(i + 1) <= newest; i++) {
                Files.deleteIfExists(data.resolve("version-2/log." + Long.toHexString(logs.get(i))));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aChangedByteInABackupIsFound() throws IOException {
        write(1, 100);
        Path file = Backup.save(data, data, dir.resolve("one.zip"), NOW, ProgressListener.NONE)
                .file();
        byte[] bytes = Files.readAllBytes(file);
        int refused = 0;
        for (int at = 0; at < bytes.length; at += bytes.length / 50) {
            byte[] damaged = bytes.clone();
            damaged[at] ^= 1;
            Files.write(file, damaged);
            try {
                // The archive repeats file names and times in its trailer, which is never read, so damage there is
                // harmless.
                assertThat(dataOf(Backup.verify(file, ProgressListener.NONE)))
                        .as("byte %d", at)
                        .isEqualTo("100");
            } catch (StorageException e) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(35);
    }

    @Test
    void theHistoryOfAZnodeHasAllItsChanges() throws IOException {
        long last = write(1, 30);
        try (History history = History.open(data, null)) {
            List<Change> changes = new ArrayList<>();
            history.forEachChange(last - 9, last, changes::add);
            assertThat(changes).hasSize(10).allSatisfy(change -> {
                assertThat(change.path()).isEqualTo("/a");
                assertThat(change.operation()).isEqualTo(Change.Operation.SET_DATA);
                assertThat(change.session()).isNotZero();
            });
            Instant time = changes.get(4).time();
            long at = history.zxidAt(time);
            assertThat(at).isGreaterThanOrEqualTo(changes.get(4).zxid());
            assertThat(dataOf(history.at(last - 10))).isEqualTo("20");
            List<Difference> differences = Difference.between(
                    history.at(last - 1).subtree("/"), history.at(last).subtree("/"));
            assertThat(differences).singleElement().satisfies(found -> {
                assertThat(found.path()).isEqualTo("/a");
                assertThat(found.kind()).isEqualTo(Difference.Kind.CHANGED);
            });
        }
    }

    /**
     * Restoring to a time before the first transaction would yield an empty tree, and an operator can easily get the
     * time zone wrong.
     */
    @Test
    void aTimeBeforeTheFirstStateIsRefused() throws IOException {
        write(1, 10);
        refusesEarlierTimes();
        write(11, 200);
        purge();
        refusesEarlierTimes();
    }

    private void refusesEarlierTimes() throws IOException {
        try (History history = History.open(data, null)) {
            Instant earliest = history.range().firstTime();
            assertThatThrownBy(() -> history.zxidAt(earliest.minusMillis(1)))
                    .hasMessageContaining("The earliest available time is " + earliest);
            assertThat(history.zxidAt(earliest))
                    .isPositive()
                    .isGreaterThanOrEqualTo(history.range().snapshotZxid());
        }
    }

    @Test
    void aBackupDoesNotAnswerForLaterTimes() throws IOException {
        write(1, 2);
        Path file = Backup.save(data, data, dir.resolve("one.zip"), Instant.now(), ProgressListener.NONE)
                .file();
        try (History history = History.open(file, null)) {
            assertThatThrownBy(() -> history.zxidAt(Instant.now().plusSeconds(60)))
                    .hasMessageContaining("Use a later backup");
        }
    }

    @Test
    void aSnapshotWithoutALogHasNoTime() throws IOException {
        Path copy = Files.createDirectories(dir.resolve("copy/version-2"));
        Path snapshot;
        try (Stream<Path> files = Files.list(data.resolve("version-2"))) {
            snapshot = files.filter(file -> file.getFileName().toString().startsWith("snapshot."))
                    .findFirst()
                    .orElseThrow();
        }
        Files.copy(snapshot, copy.resolve(snapshot.getFileName()));
        try (History history = History.open(dir.resolve("copy"), dir.resolve("copy"))) {
            assertThatThrownBy(() -> history.zxidAt(Instant.now()))
                    .hasMessageContaining("has no transaction log")
                    .hasMessageContaining(
                            "0x" + Long.toHexString(history.range().snapshotZxid()));
        }
    }

    @Test
    void aRestoreNeedsAnEmptyDirectoryAndDifferentMembers() throws IOException {
        try (History history = History.open(data, null)) {
            PastTree tree = history.at(history.range().lastZxid());
            assertThatThrownBy(() -> Restore.standalone(tree, data, new NewHistory(5, 1)))
                    .hasMessageContaining("is not empty");
            assertThatThrownBy(
                            () -> Restore.ensemble(tree, "1=a:1:2,1=b:1:2", dir.resolve("new"), new NewHistory(5, 1)))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> Restore.ensemble(tree, "1=a", dir.resolve("new"), new NewHistory(5, 1)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}

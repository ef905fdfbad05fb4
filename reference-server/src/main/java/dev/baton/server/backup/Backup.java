package dev.baton.server.backup;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A backup file, which holds one snapshot and all transactions after it. It is a zip archive with a {@link Manifest}.
 * The other files form a data directory that both Baton and Apache ZooKeeper can read. Only the
 * file's owner may read it, because it holds all data regardless of ACLs.
 *
 * <p>{@link #save} reads the files of a member. The member may keep running meanwhile, including rolling and purging
 * its logs.
 */
public record Backup(Path file, Manifest manifest) {
    private static final String SUFFIX = ".zip";
    private static final String PREFIX = "baton-";
    private static final DateTimeFormatter NAME_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int ATTEMPTS_MAX = 5;

    /**
     * The suffix of an empty marker file next to a verified backup. Its modification time is that of the verification.
     */
    private static final String VERIFIED = ".verified";

    private static final String TEMPORARY = ".tmp";

    /** A temporary file that has not been written to for this long belongs to an interrupted backup. */
    private static final Duration INTERRUPTED_AFTER = Duration.ofHours(1);

    /**
     * Backs up a member's data.
     *
     * @param logDir the transaction log directory, or null if the logs are in {@code dataDir}
     * @param target the file to create, or a directory in which to create a file with a timestamped name. In a
     *     directory with earlier backups, the new one starts where the last one ends, provided that the member still
     *     has those transactions
     * @throws StorageException if the member's files are damaged
     */
    public static Backup save(Path dataDir, @Nullable Path logDir, Path target, Instant now, ProgressListener progress)
            throws IOException {
        if (!Files.isDirectory(dataDir.resolve("version-2"))) {
            throw new StorageException(dataDir + " is not a data directory: it has no version-2 subdirectory.");
        }
        FileProgress files = new FileProgress(progress);
        StoredHistory history = files.history(dataDir, logDir);
        List<Backup> earlier = List.of();
        if (Files.isDirectory(target)) {
            deleteInterrupted(target, now);
            earlier = list(target);
        }
        long covered = earlier.isEmpty()
                ? 0
                : earlier.get(earlier.size() - 1).manifest().lastZxid();
        Path file = fileIn(target, now);
        try {
            return save(history, files, covered, dataDir, file, now);
        } finally {
            Files.deleteIfExists(temporary(file));
        }
    }

    private static Backup save(
            StoredHistory history, FileProgress files, long covered, Path dataDir, Path file, Instant now)
            throws IOException {
        IOException missing = new IOException("There is no complete snapshot in " + dataDir + ".");
        StorageException unusable = null;
        List<StoredHistory.Snapshot> damaged = new ArrayList<>();
        int attemptsMax = ATTEMPTS_MAX + history.snapshots().size();
        for (int attempt = 0; attempt < attemptsMax; attempt++) {
            List<StoredHistory.Snapshot> snapshots = startingBefore(
                    covered,
                    history.snapshots().stream()
                            .filter(snapshot -> !damaged.contains(snapshot))
                            .toList());
            if (snapshots.isEmpty()) {
                break;
            }
            List<String> replacements = history.replacements();
            // If files are purged meanwhile or old logs are missing, retry with a later snapshot.
            StoredHistory.Snapshot base = snapshots.get(Math.min(attempt - damaged.size(), snapshots.size() - 1));
            try {
                if (!history.matchesChecksum(base)) {
                    damaged.add(base);
                    unusable = new StorageException(
                            "Snapshot " + base.file() + " is damaged: wrong checksum. Back up another member instead.");
                    continue;
                }
                Manifest manifest = write(history, files, base, file, now);
                if (history.replacements().equals(replacements)) {
                    publish(temporary(file), file);
                    return new Backup(file, manifest);
                }
            } catch (NoSuchFileException e) {
                missing = e;
            } catch (StorageException e) {
                unusable = e;
            }
        }
        if (unusable != null) {
            throw unusable;
        }
        throw missing;
    }

    /**
     * Returns the file for a new backup. Several members can save into one directory concurrently, so the name is
     * reserved by creating the temporary file; on a collision, a later timestamp is used.
     */
    private static Path fileIn(Path target, Instant now) throws IOException {
        if (!Files.isDirectory(target)) {
            Files.deleteIfExists(temporary(target));
            FileOpener.createPrivate(temporary(target));
            return target;
        }
        for (Instant time = now; ; time = time.plusSeconds(1)) {
            Path file = target.resolve(PREFIX + NAME_TIME.format(time) + SUFFIX);
            try {
                FileOpener.createPrivate(temporary(file));
            } catch (FileAlreadyExistsException e) {
                continue;
            }
            if (!Files.exists(file)) {
                return file;
            }
            Files.delete(temporary(file));
        }
    }

    /**
     * Saves a snapshot that a server has sent. The backup contains only this state.
     *
     * @param snapshot the content of a snapshot file, which this method does not close
     * @param bytes the length of the content, or -1 if it is unknown
     * @param zxid the zxid at which the server started the snapshot
     * @throws StorageException if the snapshot is incomplete, or if it contains effects of later transactions. Apache
     *     ZooKeeper sends such snapshots while clients write
     */
    public static Backup saveSnapshot(
            InputStream snapshot, long bytes, long zxid, Path target, Instant now, ProgressListener progress)
            throws IOException {
        Path file = fileIn(target, now);
        SortedMap<String, String> checksums = new TreeMap<>();
        Manifest manifest = new Manifest(now, zxid, zxid, "none", "", checksums);
        try {
            try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(temporary(file)))) {
                Entry entry = Entry.begin(zip, "snapshot." + Long.toHexString(zxid));
                progress.begin("Receiving", bytes, entry.out::count);
                snapshot.transferTo(entry.out);
                entry.end(checksums);
                writeManifest(zip, manifest);
            }
            try {
                verify(temporary(file), progress);
            } catch (StorageException e) {
                throw new StorageException(
                        "The snapshot from the server is not a consistent point-in-time copy, because clients"
                                + " were writing while it was taken. Try again, or back up a member's files. Cause: "
                                + e.getMessage(),
                        e);
            }
            publish(temporary(file), file);
            return new Backup(file, manifest);
        } finally {
            Files.deleteIfExists(temporary(file));
        }
    }

    private static void writeManifest(ZipOutputStream zip, Manifest manifest) throws IOException {
        zip.putNextEntry(new ZipEntry(Manifest.NAME));
        zip.write(manifest.text().getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
    }

    /**
     * Returns the snapshots that a new backup can start from, beginning with the newest snapshot before
     * {@code covered}, the last zxid of the earlier backups. The new backup must include the transaction
     * {@code covered} too; otherwise no backup could restore to a time between that transaction and the next.
     */
    private static List<StoredHistory.Snapshot> startingBefore(long covered, List<StoredHistory.Snapshot> snapshots) {
        int first = 0;
        for (int i = 0; i < snapshots.size(); i++) {
            if (snapshots.get(i).zxid() < covered) {
                first = i;
            }
        }
        return snapshots.subList(first, snapshots.size());
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + TEMPORARY);
    }

    /** Deletes the temporary files of interrupted backups, but not those of backups that are still running. */
    private static void deleteInterrupted(Path directory, Instant now) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX + TEMPORARY)) {
            for (Path file : files) {
                long changedMillis = file.toFile().lastModified();
                if (changedMillis < now.minus(INTERRUPTED_AFTER).toEpochMilli()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private static void publish(Path complete, Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(complete, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(complete, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static Manifest write(
            StoredHistory history, FileProgress files, StoredHistory.Snapshot base, Path file, Instant now)
            throws IOException {
        SortedMap<String, String> checksums = new TreeMap<>();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(temporary(file)))) {
            // Save CPU time, since a member may be running on the same machine.
            zip.setLevel(Deflater.BEST_SPEED);
            Entry snapshot = Entry.begin(zip, String.valueOf(base.file().getFileName()));
            files.begin("Saving", history, base);
            try (InputStream in = Channels.newInputStream(files.read(base.file()))) {
                in.transferTo(snapshot.out);
            }
            snapshot.end(checksums);
            long last = writeLog(history, base.zxid(), zip, checksums);
            EnsembleRecord ensemble = history.ensemble();
            EnsembleConfig active = ensemble == null ? null : ensemble.active();
            Manifest manifest = new Manifest(
                    now,
                    base.zxid(),
                    last,
                    ensemble == null ? "none" : ensemble.id().toString(),
                    active == null ? "" : active.text(),
                    checksums);
            writeManifest(zip, manifest);
            return manifest;
        }
    }

    /** Writes one log file, starting at the snapshot's zxid, and returns the last zxid written. */
    private static long writeLog(
            StoredHistory history, long snapshotZxid, ZipOutputStream zip, SortedMap<String, String> checksums)
            throws IOException {
        long[] last = {snapshotZxid};
        Entry[] log = {null};
        try {
            history.forEachEntry(snapshotZxid, entry -> {
                long zxid = StoredHistory.zxidOf(entry);
                if (zxid >= snapshotZxid) {
                    try {
                        if (log[0] == null) {
                            log[0] = Entry.begin(zip, "log." + Long.toHexString(zxid));
                            log[0].out.write(StoredHistory.logHeader());
                        }
                        log[0].out.write(StoredHistory.recordOf(entry));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    last[0] = zxid;
                }
                return true;
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (log[0] != null) {
            log[0].end(checksums);
        }
        return last[0];
    }

    /** An archive entry that holds one file of the data directory. */
    private record Entry(ZipOutputStream zip, String name, ChecksumOutput out) {
        static Entry begin(ZipOutputStream zip, String fileName) throws IOException {
            String name = "version-2/" + fileName;
            zip.putNextEntry(new ZipEntry(name));
            return new Entry(zip, name, new ChecksumOutput(zip));
        }

        void end(SortedMap<String, String> checksums) throws IOException {
            zip.closeEntry();
            checksums.put(name, out.sha256());
        }
    }

    /** Returns the complete, readable backups in a directory, oldest first. */
    public static List<Backup> list(Path directory) throws IOException {
        return list(directory, problem -> {});
    }

    /** Like {@link #list(Path)}, but reports each file that it cannot read, such as another user's, a truncated one or one in a newer format. */
    public static List<Backup> list(Path directory, Consumer<String> problems) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .toList();
        }
        List<Backup> found = new ArrayList<>();
        for (Path file : files) {
            try (ZipFile zip = new ZipFile(file.toFile())) {
                ZipEntry manifest = zip.getEntry(Manifest.NAME);
                if (manifest != null) {
                    byte[] text = zip.getInputStream(manifest).readAllBytes();
                    found.add(new Backup(file, Manifest.parse(file, new String(text, StandardCharsets.UTF_8))));
                }
            } catch (NoSuchFileException e) {
                // Another process has just deleted an old backup.
            } catch (IOException | StorageException e) {
                problems.accept("Cannot read " + file.getFileName() + ": " + e.getMessage());
            }
        }
        found.sort(
                (one, other) -> one.manifest().time().compareTo(other.manifest().time()));
        return found;
    }

    /** Returns the length of the file in bytes. */
    public long bytes() {
        return file.toFile().length();
    }

    /** Returns when {@link #verify} last loaded this backup, or null if it never has or the file has changed since. */
    public @Nullable Instant verified() {
        long checkedMillis = mark(file).toFile().lastModified();
        return checkedMillis == 0 || checkedMillis < file.toFile().lastModified()
                ? null
                : Instant.ofEpochMilli(checkedMillis);
    }

    /** Records that {@link #verify} has loaded a backup. */
    public static void markVerified(Path file) throws IOException {
        Files.deleteIfExists(mark(file));
        Files.createFile(mark(file));
    }

    private static Path mark(Path file) {
        return file.resolveSibling(file.getFileName() + VERIFIED);
    }

    /**
     * Deletes the oldest backups in a directory, and returns them. A backup with a higher zxid than the newest backup
     * is never deleted, because the newest may come from a server that has lost its data.
     */
    public static List<Backup> deleteOldest(Path directory, int keep) throws IOException {
        List<Backup> all = list(directory);
        List<Backup> old = all.subList(0, Math.max(0, all.size() - keep)).stream()
                .filter(backup -> backup.manifest().lastZxid()
                        <= all.get(all.size() - 1).manifest().lastZxid())
                .toList();
        for (Backup backup : old) {
            Files.deleteIfExists(backup.file());
            Files.deleteIfExists(mark(backup.file()));
        }
        return old;
    }

    /**
     * Loads the newest state of a backup and checks it against the digests in its log.
     *
     * @return the loaded tree
     * @throws StorageException if the backup is damaged
     */
    public static PastTree verify(Path file, ProgressListener progress) throws IOException {
        try (History history = History.open(file, null, progress)) {
            PastTree tree = history.at(history.range().lastZxid());
            if (tree.digestMismatches() > 0) {
                throw new StorageException("The data in " + file + " differs from the digests in its log after "
                        + tree.digestMismatches() + " transactions. Back up another member instead.");
            }
            return tree;
        }
    }
}

package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The directories of a server and the names of the files in them. */
final class DataDir {
    private static final String VERSION_DIR = "version-2";
    private static final String LOG_PREFIX = "log.";
    private static final String SNAPSHOT_PREFIX = "snapshot.";
    private static final String TMP_PREFIX = "baton-";
    private static final String INSTALL_PREFIX = "baton-install-snapshot.";
    private static final String INITIALIZE = "initialize";
    private static final int HEX = 16;

    private final Path root;
    private final Path logRoot;

    /** A file with a zxid in its name. */
    record Numbered(Path path, long zxid) {}

    DataDir(Path root, Path logRoot) {
        this.root = root;
        this.logRoot = logRoot;
    }

    Path root() {
        return root;
    }

    Path logRoot() {
        return logRoot;
    }

    Path snapshots() {
        return root.resolve(VERSION_DIR);
    }

    Path logs() {
        return logRoot.resolve(VERSION_DIR);
    }

    boolean isSplit() {
        return !root.equals(logRoot);
    }

    /** Creates the missing directories. Only the owner can read them. */
    void create() throws IOException {
        for (Path dir : List.of(root, logRoot, snapshots(), logs())) {
            if (!Files.isDirectory(dir)) {
                if (isPosix(dir)) {
                    Files.createDirectories(
                            dir, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                } else {
                    Files.createDirectories(dir);
                }
            }
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Removes all rights to a new file except those of its owner. */
    static void restrict(Path file) throws IOException {
        if (isPosix(file)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** Returns the log files in ascending order of their first zxid. */
    List<Numbered> logFiles() throws IOException {
        return numbered(logs(), LOG_PREFIX, false);
    }

    /** Returns the log files that can contain the zxid or a later one. */
    List<Numbered> logFilesFrom(long zxid) throws IOException {
        List<Numbered> logs = logFiles();
        int first = 0;
        while (first + 1 < logs.size()
                && Long.compareUnsigned(logs.get(first + 1).zxid(), zxid) <= 0) {
            first++;
        }
        return logs.subList(first, logs.size());
    }

    /** Returns the snapshots in descending order of their zxid. */
    List<Numbered> snapshotFiles() throws IOException {
        List<Numbered> files = numbered(snapshots(), SNAPSHOT_PREFIX, true);
        files.sort(Comparator.comparingLong(Numbered::zxid).reversed());
        return files;
    }

    private static List<Numbered> numbered(Path dir, String prefix, boolean compressible) throws IOException {
        List<Numbered> files = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (name.startsWith(prefix) && Files.isRegularFile(entry)) {
                    String number = name.substring(prefix.length());
                    if (compressible) {
                        number = number.replaceFirst("\\.(gz|snappy)$", "");
                    }
                    if (number.matches("[0-9a-f]{1,16}")) {
                        files.add(new Numbered(entry, Long.parseUnsignedLong(number, HEX)));
                    }
                }
            }
        }
        files.sort(Comparator.comparingLong(Numbered::zxid).thenComparing(Numbered::path));
        return files;
    }

    Path logFile(long zxid) {
        return logs().resolve(LOG_PREFIX + Long.toHexString(zxid));
    }

    Path snapshotFile(long zxid, boolean compressed) {
        return snapshots().resolve(SNAPSHOT_PREFIX + Long.toHexString(zxid) + (compressed ? ".gz" : ""));
    }

    Path tmpLogFile() {
        return logs().resolve(TMP_PREFIX + "log.tmp");
    }

    Path spareLogFile() {
        return logs().resolve(TMP_PREFIX + "log-spare.tmp");
    }

    Path tmpSnapshotFile(long zxid) {
        return snapshots().resolve(TMP_PREFIX + "snapshot." + Long.toHexString(zxid) + ".tmp");
    }

    /** Returns the path for a snapshot from another member that is not complete yet. */
    Path receivedFile(long zxid) {
        return snapshots().resolve(TMP_PREFIX + "received-snapshot." + Long.toHexString(zxid) + ".tmp");
    }

    /**
     * Returns the path for a snapshot from another member that will replace all other files. The snapshot has this name
     * until the installation is complete.
     */
    Path installFile(long zxid) {
        return snapshots().resolve(INSTALL_PREFIX + Long.toHexString(zxid));
    }

    /** Returns the snapshots that wait for their installation. More than one is an error. */
    List<Numbered> installFiles() throws IOException {
        return numbered(snapshots(), INSTALL_PREFIX, false);
    }

    /** Returns the marker file with which an operator declares an empty directory to be an empty database. */
    /**
     * Returns the path of a file that exists if an empty database was created although {@code db.autocreate} is false. It
     * means nothing any more once the member has followed a leader.
     */
    Path awaitsDataMarker() {
        return root.resolve("baton-awaits-data");
    }

    Path initializeMarker() {
        return logRoot.resolve(INITIALIZE);
    }

    /** Deletes the incomplete files of an interrupted run. */
    void deleteLeftovers() throws IOException {
        for (Path dir : List.of(snapshots(), logs())) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir, TMP_PREFIX + "*.tmp")) {
                for (Path entry : entries) {
                    Files.deleteIfExists(entry);
                }
            }
        }
    }

    /**
     * Fails if the two directories are exchanged or had another setting before. Otherwise the server would miss half of
     * the data.
     */
    void refuseMixedUp() throws IOException {
        if (!isSplit()) {
            return;
        }
        List<Numbered> logs = numbered(snapshots(), LOG_PREFIX, false);
        if (!logs.isEmpty()) {
            throw new StorageException("dataLogDir is " + logRoot + ", but there is a transaction log in dataDir: "
                    + logs.get(0).path() + ". Move the logs to " + logs() + ", or remove the option.");
        }
        List<Numbered> snapshots = numbered(logs(), SNAPSHOT_PREFIX, true);
        if (!snapshots.isEmpty()) {
            throw new StorageException("dataDir is " + root + ", but there is a snapshot in dataLogDir: "
                    + snapshots.get(0).path() + ". Move the snapshots to " + snapshots() + ", or correct the options.");
        }
    }

    /** Makes new and changed names in a directory durable. */
    static void sync(Path dir) throws IOException {
        try (FileChannel channel = FileChannel.open(dir, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}

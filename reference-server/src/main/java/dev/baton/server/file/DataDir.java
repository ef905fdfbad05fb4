package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.commons.io.IOUtils;

/** The directories of a server and the names of the files in them. */
final class DataDir {
    private static final String VERSION_DIR = "version-2";
    private static final String LOG_PREFIX = "log.";
    private static final String SNAPSHOT_PREFIX = "snapshot.";
    private static final String TMP_PREFIX = "baton-";
    private static final String INSTALL_PREFIX = "baton-install-snapshot.";
    private static final String INITIALIZE = "initialize";
    private static final Pattern NUMBER = Pattern.compile("([0-9a-f]{1,16})(\\.gz|\\.snappy)?");
    private static final int HEX = 16;

    private final Path root;
    private final Path logRoot;
    private final FileOpener files;

    /** A file with a zxid in its name. */
    record Numbered(Path path, long zxid) {}

    DataDir(Path root, Path logRoot, FileOpener files) {
        this.files = files;
        this.root = root;
        this.logRoot = logRoot;
    }

    /** Returns the file system that contains the directories. */
    FileOpener files() {
        return files;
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
            files.createDirectories(dir);
        }
    }

    /** Returns the log files in ascending order of their first zxid. */
    List<Numbered> logFiles() throws IOException {
        return numbered(logs(), LOG_PREFIX, false);
    }

    /** Returns the log files that may contain the given zxid or later ones. */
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
        List<Numbered> found = numbered(snapshots(), SNAPSHOT_PREFIX, true);
        found.sort(Comparator.comparingLong(Numbered::zxid).reversed());
        return found;
    }

    /** Returns the snapshots, oldest first, each with the lowest zxid at which a history without it can begin. */
    List<Numbered> snapshotsByEnd() throws IOException {
        return snapshotFiles().reversed().stream()
                .map(file -> new Numbered(file.path(), file.zxid() + 1))
                .toList();
    }

    /** Like {@link #snapshotsByEnd}, for all logs but the newest. A log can have entries until the next one begins. */
    List<Numbered> logsByEnd() throws IOException {
        List<Numbered> logs = logFiles();
        return IntStream.range(1, logs.size())
                .mapToObj(next ->
                        new Numbered(logs.get(next - 1).path(), logs.get(next).zxid()))
                .toList();
    }

    private List<Numbered> numbered(Path dir, String prefix, boolean compressible) throws IOException {
        List<Numbered> found = new ArrayList<>();
        for (Path entry : list(dir, prefix)) {
            Matcher name = NUMBER.matcher(String.valueOf(entry.getFileName()).substring(prefix.length()));
            if (name.matches() && (compressible || name.group(2) == null) && files.isFile(entry)) {
                found.add(new Numbered(entry, Long.parseUnsignedLong(name.group(1), HEX)));
            }
        }
        found.sort(Comparator.comparingLong(Numbered::zxid).thenComparing(Numbered::path));
        return found;
    }

    /** Returns the entries of a directory whose names start with the given prefix. */
    List<Path> list(Path dir, String prefix) throws IOException {
        return files.list(dir).stream()
                .filter(entry -> String.valueOf(entry.getFileName()).startsWith(prefix))
                .toList();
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

    /** Returns the temporary path for a snapshot that is still being received from another member. */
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

    /** Returns the snapshots that are waiting to be installed. More than one is an error. */
    List<Numbered> installFiles() throws IOException {
        return numbered(snapshots(), INSTALL_PREFIX, false);
    }

    /**
     * Returns the path of the marker file that shows that the server started with an empty directory although
     * {@code db.autocreate} is false. The marker is irrelevant once the member has followed a leader.
     */
    Path awaitsDataMarker() {
        return root.resolve("baton-awaits-data");
    }

    /**
     * Returns the path of the marker file that exists while a snapshot is replacing data that has diverged from a
     * quorum's.
     */
    Path divergedMarker() {
        return snapshots().resolve("baton-replacing-diverged");
    }

    /** Returns the marker file with which an operator declares an empty directory to be an empty database. */
    Path initializeMarker() {
        return logRoot.resolve(INITIALIZE);
    }

    /** Returns the content of a small file, which an operator may have edited. */
    String readText(Path file) throws IOException {
        try (InputStream in = Channels.newInputStream(files.read(file))) {
            String text = IOUtils.toString(ConfigText.reader(in));
            if (text.indexOf(ConfigText.UNDECODABLE) >= 0) {
                throw new StorageException("File " + file + " is damaged: it is not UTF-8 text. Restore it from a"
                        + " backup, or move this member's data directory away so that it resynchronizes.");
            }
            return text;
        }
    }

    /** Atomically and durably replaces a small file in the snapshot directory. */
    void replaceText(Path file, String text) throws IOException {
        Path tmp = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = files.open(
                tmp, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            files.restrict(tmp);
            LogFileAllocator.writeFully(channel, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.force(true);
        }
        files.rename(tmp, file);
        files.sync(snapshots());
    }

    /** Deletes incomplete files left by an interrupted run. */
    void deleteLeftovers() throws IOException {
        for (Path dir : List.of(snapshots(), logs())) {
            for (Path entry : list(dir, TMP_PREFIX)) {
                if (entry.toString().endsWith(".tmp")) {
                    files.delete(entry);
                }
            }
        }
    }

    /**
     * Fails if the two directories have been swapped or were configured differently before, in which case the server
     * would miss half of its data.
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
}

package dev.baton.server.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the files that a leader's history replaces, so that an operator can recover the transactions. They are in
 * directories {@code baton-replaced.<zxid>.<n>} below {@code version-2}, which servers do not read. The zxid is the one
 * at which the new history began. A periodic purge removes such a directory with the snapshots of the same age.
 *
 * <p>Files whose data differed from that of a quorum are in {@code baton-diverged.<zxid>.<n>} instead. No purge removes
 * them, because the quorum may be the side that is wrong.
 */
final class ReplacedFiles {
    private static final String PREFIX = "baton-replaced.";
    private static final String DIVERGED_PREFIX = "baton-diverged.";
    private static final int HEX = 16;

    private final FileOpener files;
    private final String name;
    private final Set<Path> changed = new TreeSet<>();

    /** @param zxid the zxid at which the new history begins */
    ReplacedFiles(DataDir dir, long zxid) throws IOException {
        this(dir, PREFIX + Long.toHexString(zxid) + ".");
    }

    private ReplacedFiles(DataDir dir, String stem) {
        this.files = dir.files();
        int number = 1;
        while (exists(dir, stem + number)) {
            number++;
        }
        this.name = stem + number;
    }

    /** Returns a directory for diverged files, which are never purged. */
    static ReplacedFiles diverged(DataDir dir, long zxid) {
        return new ReplacedFiles(dir, DIVERGED_PREFIX + Long.toHexString(zxid) + ".");
    }

    private static boolean exists(DataDir dir, String name) {
        return dir.files().exists(dir.snapshots().resolve(name))
                || dir.files().exists(dir.logs().resolve(name));
    }

    /** Moves a file into this directory. The caller must sync the source directory. */
    void move(Path file) throws IOException {
        files.rename(file, target(file));
    }

    /**
     * Copies the records after a position in a log file into a separate log file. The source may shrink during the
     * copy, because the {@link LogFileAllocator} trims its trailing zeros.
     */
    void copyTail(Path log, long position, long firstZxid) throws IOException {
        Path copy = target(log.resolveSibling("log." + Long.toHexString(firstZxid)));
        try (FileChannel in = files.read(log);
                FileChannel out = files.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            copy(in, 0, LogFormat.HEADER_BYTES, out);
            copy(in, position, in.size(), out);
            out.force(true);
        }
    }

    private static void copy(FileChannel in, long from, long to, FileChannel out) throws IOException {
        long position = from;
        while (position < Math.min(to, in.size())) {
            position += in.transferTo(position, to - position, out);
        }
    }

    private Path target(Path file) throws IOException {
        Path aside = file.resolveSibling(name);
        if (changed.add(aside)) {
            files.createDirectories(aside);
        }
        return aside.resolve(String.valueOf(file.getFileName()));
    }

    /** Makes the moved and copied files durable. */
    void sync() throws IOException {
        for (Path aside : changed) {
            files.sync(aside);
        }
    }

    /** Deletes the directories of histories that were replaced before {@code zxid}. */
    static void purge(DataDir dir, long zxid) throws IOException {
        for (Path parent : new TreeSet<>(List.of(dir.snapshots(), dir.logs()))) {
            for (Path aside : olderThan(dir, parent, zxid)) {
                for (Path file : dir.files().list(aside)) {
                    dir.files().delete(file);
                }
                dir.files().delete(aside);
            }
        }
    }

    /** Returns the names of all directories with replaced files. */
    static List<String> names(DataDir dir) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path parent : new TreeSet<>(List.of(dir.snapshots(), dir.logs()))) {
            dir.list(parent, PREFIX).forEach(entry -> names.add(entry.toString()));
            dir.list(parent, DIVERGED_PREFIX).forEach(entry -> names.add(entry.toString()));
        }
        return names;
    }

    private static List<Path> olderThan(DataDir dir, Path parent, long zxid) throws IOException {
        List<Path> older = new ArrayList<>();
        for (Path entry : dir.list(parent, PREFIX)) {
            String number = String.valueOf(entry.getFileName())
                    .substring(PREFIX.length())
                    .replaceFirst("\\.\\d+$", "");
            boolean named = number.matches("[0-9a-f]{1,16}");
            if (named && Long.compareUnsigned(Long.parseUnsignedLong(number, HEX), zxid) < 0) {
                older.add(entry);
            }
        }
        return older;
    }
}

package dev.baton.simulation.disk;

import dev.baton.server.file.FileOpener;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files of one machine on a simulated device.
 *
 * <table>
 * <caption>Faults</caption>
 * <tr><td>power cut</td><td>Any subset of the unsynced sectors survives, as does any subset of the creations, renames
 * and deletions in unsynced directories. A rename is atomic.</td></tr>
 * <tr><td>slow, stalled</td><td>The disk completes nothing for a long time.</td></tr>
 * <tr><td>full, write error</td><td>The disk accepts part of a write, and then fails.</td></tr>
 * <tr><td>sync error</td><td>The sync fails. When the process exits, the disk loses data as in a power cut.</td></tr>
 * </table>
 *
 * A new directory is durable immediately, and synced bytes are never corrupted.
 */
public final class SimFiles implements FileOpener {
    private static final long LATENCY_MIN = 50_000;

    /** A change to a directory: the creation, renaming or deletion of a file. */
    private record NameChange(@Nullable Path from, @Nullable Path to, SimFile file) {
        boolean isIn(Path dir) {
            return from != null && dir.equals(from.getParent()) || to != null && dir.equals(to.getParent());
        }

        void applyTo(Map<Path, SimFile> names) {
            if (from != null) {
                names.remove(from, file);
            }
            if (to != null) {
                names.put(to, file);
            }
        }
    }

    private final SimContext context;
    private final SeededRandom random;
    private final Set<Path> directories = new TreeSet<>();
    private final Map<Path, SimFile> names = new TreeMap<>();
    private final Map<Path, SimFile> durableNames = new TreeMap<>();
    private final List<NameChange> unsyncedNames = new ArrayList<>();

    private long latencyMax;
    private long stalledUntil;
    private final List<Runnable> stalled = new ArrayList<>();

    private boolean full;
    private boolean writeFails;
    private boolean syncFails;

    /** Whether the injected faults (full disk, write errors and sync errors) are suspended. */
    private boolean healthy;

    /** Whether the process has hit an injected fault, and whether that fault was a failed sync. */
    private boolean failed;

    private boolean syncFailed;

    /** The number of disk changes that the running code may still make before its process is killed. */
    private int changesLeft = Integer.MAX_VALUE;

    private Runnable observer = () -> {};

    public SimFiles(SimContext context, int number, long latencyMaxNanos) {
        this.context = context;
        random = context.chance("disk " + number);
        latencyMax = latencyMaxNanos;
    }

    // ---- the file system ----

    @Override
    public FileChannel open(Path path, OpenOption... options) throws IOException {
        List<OpenOption> modes = List.of(options);
        boolean mustBeNew = modes.contains(StandardOpenOption.CREATE_NEW);
        if (mustBeNew && exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        if ((mustBeNew || modes.contains(StandardOpenOption.CREATE)) && !exists(path)) {
            change(new NameChange(null, path, new SimFile(new byte[0])));
        }
        FileChannel channel = read(path);
        return modes.contains(StandardOpenOption.TRUNCATE_EXISTING) && channel.size() > 0
                ? channel.truncate(0)
                : channel;
    }

    @Override
    public FileChannel read(Path file) throws IOException {
        return new SimChannel(this, fileAt(file));
    }

    private SimFile fileAt(Path path) throws NoSuchFileException {
        SimFile file = names.get(path);
        if (file == null) {
            throw new NoSuchFileException(path.toString());
        }
        return file;
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        change(new NameChange(from, to, fileAt(from)));
    }

    @Override
    public boolean delete(Path file) throws IOException {
        if (!isFile(file)) {
            return directories.remove(file);
        }
        change(new NameChange(file, null, fileAt(file)));
        return true;
    }

    private void change(NameChange change) throws IOException {
        beforeChange();
        change.applyTo(names);
        unsyncedNames.add(change);
    }

    @Override
    public void sync(Path dir) throws IOException {
        beforeSync();
        for (NameChange change : unsyncedNames) {
            if (change.isIn(dir)) {
                change.applyTo(durableNames);
            }
        }
        unsyncedNames.removeIf(change -> change.isIn(dir));
    }

    @Override
    public List<Path> list(Path dir) throws IOException {
        if (!directories.contains(dir)) {
            throw new NoSuchFileException(dir.toString());
        }
        List<Path> all = new ArrayList<>(names.keySet());
        all.addAll(directories);
        all.removeIf(path -> !dir.equals(path.getParent()));
        return all;
    }

    @Override
    public boolean exists(Path path) {
        return isFile(path) || directories.contains(path);
    }

    @Override
    public boolean isFile(Path path) {
        return names.containsKey(path);
    }

    @Override
    public void createDirectories(@Nullable Path dir) {
        if (dir != null && directories.add(dir)) {
            createDirectories(dir.getParent());
        }
    }

    @Override
    public void restrict(Path file) {
        // File permissions are not simulated.
    }

    @Override
    public Closeable lock(Path dir) {
        return () -> {};
    }

    @Override
    public long totalBytes(Path dir) {
        return 0;
    }

    @Override
    public long freeBytes(Path dir) {
        return 0;
    }

    // ---- every change to the disk goes through one of these methods ----

    /** Sets an action that runs before each change. */
    public void observe(Runnable action) {
        observer = action;
    }

    void beforeChange() throws IOException {
        if (changesLeft == 0) {
            throw new IOException("The process has died");
        }
        changesLeft--;
        observer.run();
    }

    /** Applies any injected fault to a write, and returns how many of its bytes the disk accepts. */
    int beforeWrite(int bytes) throws IOException {
        beforeChange();
        if (healthy || !full && !writeFails) {
            return bytes;
        }
        if (bytes > 1 && random.oneIn(2)) {
            return random.between(1, bytes - 1);
        }
        failed = true;
        throw new IOException(full ? "No space left on device" : "write error");
    }

    void beforeSync() throws IOException {
        beforeChange();
        if (syncFails && !healthy) {
            failed = true;
            syncFailed = true;
            throw new IOException("sync error");
        }
    }

    // ---- state ----

    /** Returns a matching file whose content or directory entry is unsynced, or null if there is none. */
    public @Nullable Path unsynced(Predicate<Path> chosen) {
        for (NameChange change : unsyncedNames) {
            if (change.to() != null && chosen.test(change.to())) {
                return change.to();
            }
        }
        for (Map.Entry<Path, SimFile> name : names.entrySet()) {
            if (name.getValue().isDirty() && chosen.test(name.getKey())) {
                return name.getKey();
            }
        }
        return null;
    }

    /** Returns whether a write or sync of the running process has failed. */
    public boolean hasFailed() {
        return failed;
    }

    /** Returns a copy of all files. */
    public Map<Path, byte[]> contents() {
        Map<Path, byte[]> contents = new TreeMap<>();
        names.forEach((path, file) -> contents.put(path, file.content()));
        return contents;
    }

    /** Replaces the disk of a stopped process with one that has these files. */
    public void replace(Map<Path, byte[]> contents) {
        names.clear();
        contents.forEach((path, bytes) -> {
            createDirectories(path.getParent());
            names.put(path, new SimFile(bytes));
        });
        durableNames.clear();
        durableNames.putAll(names);
        unsyncedNames.clear();
    }

    // ---- time ----

    /** Runs an action after half of the time that the disk needs for an operation. A stall delays it further. */
    public void afterHalfLatency(Runnable action) {
        context.events().after((LATENCY_MIN + random.nanos(latencyMax)) / 2, () -> {
            if (context.now() < stalledUntil) {
                stalled.add(action);
            } else {
                action.run();
            }
        });
    }

    /** Sets the maximum latency of subsequent operations. */
    public void slow(long latencyMaxNanos) {
        latencyMax = latencyMaxNanos;
    }

    /** Stalls all operations until this time. */
    public void stallUntil(long nanos) {
        stalledUntil = nanos;
        context.events().at(nanos, this::resume);
    }

    private void resume() {
        if (context.now() >= stalledUntil) {
            stalled.forEach(this::afterHalfLatency);
            stalled.clear();
        }
    }

    // ---- faults ----

    /** Makes the disk full, or frees its space again. */
    public void fill(boolean isFull) {
        full = isFull;
    }

    /** Makes all writes fail, until a process that has seen the failure exits. */
    public void failWrite() {
        writeFails = true;
    }

    /** Makes all syncs fail, until a process that has seen the failure exits. */
    public void failSync() {
        syncFails = true;
    }

    /** Clears all faults of the disk. */
    public void repair(long latencyMaxNanos) {
        latencyMax = latencyMaxNanos;
        stalledUntil = 0;
        resume();
        full = false;
        writeFails = false;
        syncFails = false;
    }

    /** Suspends or resumes the faults. While they are suspended, writes and syncs succeed. */
    public void suspendFaults(boolean suspended) {
        healthy = suspended;
    }

    /** Runs code, and simulates its process dying after a random number of disk changes. All later changes fail. */
    public void interrupt(Runnable code) {
        changesLeft = random.nextInt(2 << random.nextInt(5));
        code.run();
        changesLeft = Integer.MAX_VALUE;
    }

    /** Records that the process has exited. Unless the power was cut, unsynced data stays in the page cache. */
    public void endProcess(boolean powerCut) {
        if (powerCut || syncFailed) {
            replace(contentsAfterPowerCut());
        }
        if (failed) {
            writeFails = false;
            syncFails = false;
        }
        failed = false;
        syncFailed = false;
    }

    /** Returns a copy of this disk as a power cut could leave it now. */
    public SimFiles afterPowerCut() {
        SimFiles other = new SimFiles(context, 0, 0);
        other.replace(contentsAfterPowerCut());
        return other;
    }

    private Map<Path, byte[]> contentsAfterPowerCut() {
        Map<Path, SimFile> kept = new TreeMap<>(durableNames);
        for (NameChange change : unsyncedNames) {
            if (random.oneIn(2)) {
                change.applyTo(kept);
            } else {
                context.reached(CoveragePoint.DISK_NAME_LOST);
            }
        }
        Map<Path, byte[]> left = new TreeMap<>();
        kept.forEach((path, file) -> {
            byte[] content = file.afterPowerCut(random);
            if (file.isDirty() && !Arrays.equals(content, file.content())) {
                context.reached(
                        file.isTorn(content) ? CoveragePoint.DISK_TORN_WRITE : CoveragePoint.DISK_UNSYNCED_LOST);
            }
            left.put(path, content);
        });
        return left;
    }
}

package dev.baton.server.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Uses real files until a simulated crash, and does nothing after that step. A step opens, renames or deletes a file,
 * or syncs a directory. Remembers the directory entries as of the last sync, because a crash can lose all later
 * changes.
 */
final class CrashingFiles implements FileOpener {
    private final Path root;
    private final Path durable;
    private boolean armed;
    private int stepsLeft;
    private int taken;

    CrashingFiles(Path root, Path durable) {
        this.root = root;
        this.durable = durable;
    }

    /** Lets the given number of steps succeed, and crashes at the next one. */
    synchronized void crashAfter(int steps) {
        copy(root, durable);
        armed = true;
        stepsLeft = steps;
    }

    synchronized int stepsTaken() {
        return taken;
    }

    private synchronized void step(String what) throws IOException {
        if (armed) {
            if (stepsLeft == 0) {
                throw new IOException("crash before " + what);
            }
            stepsLeft--;
            taken++;
        }
    }

    @Override
    public FileChannel open(Path path, OpenOption... options) throws IOException {
        step("open " + path.getFileName());
        return FileChannel.open(path, options);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step("rename " + from.getFileName());
        FileOpener.super.rename(from, to);
    }

    @Override
    public boolean delete(Path file) throws IOException {
        step("delete " + file.getFileName());
        return FileOpener.super.delete(file);
    }

    @Override
    public void sync(Path dir) throws IOException {
        step("sync " + dir.getFileName());
        FileOpener.super.sync(dir);
        synchronized (this) {
            if (armed) {
                copy(root, durable);
            }
        }
    }

    /** Replaces the contents of the second directory with a copy of the first. */
    static void copy(Path from, Path to) {
        try {
            if (Files.exists(to)) {
                try (Stream<Path> old = Files.walk(to)) {
                    for (Path path :
                            old.sorted(java.util.Comparator.reverseOrder()).toList()) {
                        Files.delete(path);
                    }
                }
            }
            try (Stream<Path> all = Files.walk(from)) {
                for (Path path : all.toList()) {
                    Files.copy(path, to.resolve(from.relativize(path).toString()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

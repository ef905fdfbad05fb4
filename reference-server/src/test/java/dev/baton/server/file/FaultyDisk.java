package dev.baton.server.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Simulates a disk that becomes full or whose syncs fail. */
class FaultyDisk implements CheckedChannel.Disk {
    final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);
    final AtomicInteger syncsUntilFailure = new AtomicInteger(Integer.MAX_VALUE);
    final AtomicInteger syncs = new AtomicInteger();

    /** An error that the next write throws, once. */
    final AtomicReference<Error> error = new AtomicReference<>();

    @Override
    public int beforeWrite(int byteCount) throws IOException {
        Error next = error.getAndSet(null);
        if (next != null) {
            throw next;
        }
        int accepted = (int) Math.min(byteCount, bytesLeft.get());
        if (accepted == 0) {
            throw new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");
        }
        bytesLeft.addAndGet(-accepted);
        return accepted;
    }

    @Override
    public FileOpener opener() {
        FileOpener checked = CheckedChannel.Disk.super.opener();
        return new FileOpener() {
            @Override
            public FileChannel open(Path path, OpenOption... options) throws IOException {
                return checked.open(path, options);
            }

            @Override
            public long freeBytes(Path dir) {
                return bytesLeft.get();
            }
        };
    }

    @Override
    public void beforeSync() throws IOException {
        syncs.incrementAndGet();
        if (syncsUntilFailure.getAndDecrement() <= 0) {
            throw new IOException("Input/output error");
        }
    }
}

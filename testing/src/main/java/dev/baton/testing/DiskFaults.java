package dev.baton.testing;

import java.io.IOException;
import java.io.InterruptedIOException;

/** Simulates a disk of one server that is full or hangs. Reads continue. Thread-safe. */
final class DiskFaults {
    private boolean full;
    private boolean hangs;
    private boolean serverRuns;

    /** Lets each further write fail. */
    synchronized void fill() {
        full = true;
    }

    /** Blocks each further write and sync. */
    synchronized void hang() {
        hangs = true;
    }

    /** Ends both faults. Blocked writes continue. */
    synchronized void heal() {
        full = false;
        hangs = false;
        notifyAll();
    }

    /**
     * Reports whether the server runs. Writes on a hanging disk block only while it runs, and fail otherwise. So a test
     * can stop the server.
     *
     * @throws IllegalStateException if a server starts on a hanging disk, because it would block the test
     */
    synchronized void serverRuns(boolean runs) {
        if (runs && hangs) {
            throw new IllegalStateException("The disk hangs. Heal it before the server starts.");
        }
        serverRuns = runs;
        notifyAll();
    }

    synchronized void beforeWrite() throws IOException {
        beforeSync();
        if (full) {
            throw new IOException("No space left on device");
        }
    }

    synchronized void beforeSync() throws IOException {
        while (hangs) {
            if (!serverRuns) {
                throw new IOException("The disk hangs. Heal it before the server starts.");
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while the disk hangs");
            }
        }
    }
}

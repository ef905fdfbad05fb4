package dev.baton.testing;

import java.io.IOException;
import java.io.InterruptedIOException;

/** Simulates a full or hanging disk for one server. Reads are not affected. Thread-safe. */
final class DiskFaults {
    private boolean full;
    private boolean hangs;
    private boolean serverRuns;

    /** Makes all subsequent writes fail. */
    synchronized void fill() {
        full = true;
    }

    /** Blocks all subsequent writes and syncs. */
    synchronized void hang() {
        hangs = true;
    }

    /** Clears both faults and releases blocked writes. */
    synchronized void heal() {
        full = false;
        hangs = false;
        notifyAll();
    }

    /**
     * Records whether the server is running. Writes to a hanging disk block only while the server is running. They fail
     * once it is being stopped, so that a test can still stop it.
     *
     * @throws IllegalStateException if a server is started on a hanging disk, which would block the test
     */
    synchronized void serverRuns(boolean runs) {
        if (runs && hangs) {
            throw new IllegalStateException("The disk is hung. Heal it before you start the server.");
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
                throw new IOException("The disk is hung. Heal it before you start the server.");
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while the disk was hung");
            }
        }
    }
}

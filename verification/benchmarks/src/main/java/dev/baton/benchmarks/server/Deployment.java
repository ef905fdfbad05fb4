package dev.baton.benchmarks.server;

import dev.baton.benchmarks.load.ProcessProbe;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The servers under load: one server, or an ensemble. */
public interface Deployment extends ProcessProbe, AutoCloseable {
    ServerKind kind();

    /**
     * Returns the client port for the connection with the given index. Connections are spread across the members,
     * starting with the leader.
     */
    int port(int lane);

    /** Returns the server processes. */
    List<ServerProcess> processes();

    /** Returns the bytes that the processes have written to the disk so far. */
    long writtenBytes();

    /**
     * Waits up to a minute for the processes to stop writing, so that a snapshot in progress is included, and returns
     * the bytes written.
     */
    default long writtenBytesWhenQuiet() throws InterruptedException {
        long written = writtenBytes();
        long before = -1;
        for (int i = 0; i < 300 && written != before; i++) {
            TimeUnit.MILLISECONDS.sleep(200);
            before = written;
            written = writtenBytes();
        }
        return written;
    }

    /** Returns the last lines of the servers' logs, for an error message. */
    String logTail();

    /** Stops the processes and deletes their files. */
    @Override
    void close();
}

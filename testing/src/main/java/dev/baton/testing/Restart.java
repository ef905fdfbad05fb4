package dev.baton.testing;

import dev.baton.server.BatonServer;
import dev.baton.server.options.ServerOptions;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Restarts a server on its previous port. */
final class Restart {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Restart() {}

    /**
     * Starts a server on its previous port. An outgoing connection can briefly occupy that port, so this method retries
     * for 3 s.
     */
    static BatonServer onSamePort(ServerOptions options, ServerFaults faults) {
        long deadline = System.nanoTime() + WAIT_NANOS_MAX;
        while (true) {
            try {
                return faults.start(options);
            } catch (UncheckedIOException e) {
                if (!isPortTaken(e) || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Returns whether a server failed to start because it cannot bind a port, usually since another socket has it. */
    static boolean isPortTaken(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return true;
            }
        }
        return false;
    }
}

package dev.baton.cli.process;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells a signal to the whole process group, such as Ctrl-C, from one to this process alone. Java has no API for that, so
 * an idle shell in the group serves as a detector.
 */
final class GroupSignal implements AutoCloseable {
    /** How long the shell may take to exit after a signal. */
    private static final long EXIT_MILLIS = 100;

    private final @Nullable Process shell;

    GroupSignal() throws IOException {
        shell = Watchdog.hasShell() ? new ProcessBuilder(Watchdog.SHELL, "-c", "read -r line").start() : null;
    }

    boolean hasArrived() {
        return shell != null
                && shell.onExit()
                        .thenApply(exited -> true)
                        .completeOnTimeout(false, EXIT_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.destroyForcibly();
        }
    }
}

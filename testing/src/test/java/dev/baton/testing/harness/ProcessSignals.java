package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Controls a process from outside with the tools of the operating system. */
final class ProcessSignals {
    private static final int FAILED = 1;

    private ProcessSignals() {}

    static void send(String signal, long pid) {
        if (run(List.of("kill", "-" + signal, String.valueOf(pid))) != 0) {
            throw new IllegalStateException("kill -" + signal + " failed");
        }
    }

    /**
     * Limits the size of the files that a process writes. A write beyond the limit fails, as on a full disk.
     *
     * @return false if the system has no tool for this
     */
    static boolean limitFiles(long pid, long sizeBytes) {
        return run(List.of("prlimit", "--pid", String.valueOf(pid), "--fsize=" + sizeBytes)) == 0;
    }

    /**
     * Prevents a process from opening any more files or connections.
     *
     * @return false if the system has no tool for this
     */
    static boolean takeDescriptors(long pid) {
        String[] open = Path.of("/proc", String.valueOf(pid), "fd").toFile().list();
        return open != null
                && run(List.of("prlimit", "--pid", String.valueOf(pid), "--nofile=" + open.length + ":" + open.length))
                        == 0;
    }

    /** Runs a command and returns its exit code. */
    static int run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).inheritIO().start();
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return FAILED;
            }
            return process.exitValue();
        } catch (IOException e) {
            if (command.get(0).equals("kill")) {
                throw new UncheckedIOException(e);
            }
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}

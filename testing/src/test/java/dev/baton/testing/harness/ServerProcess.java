package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server in a separate JVM, which writes its output to a file. */
record ServerProcess(Process process, Path outputFile) implements RunningServer {
    /** A JVM that writes a class archive on exit needs several seconds of CPU time, which takes long on a busy machine. */
    private static final Duration STOP_LIMIT = Duration.ofMinutes(3);

    private static final int OUTPUT_CHARS_MAX = 20_000;

    /**
     * Starts a JVM.
     *
     * @param launcher a command that executes the rest of the command line, or nothing
     */
    static ServerProcess start(List<String> launcher, List<String> args, Path output) {
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(args);
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
            Thread killer = new Thread(process::destroyForcibly);
            Runtime.getRuntime().addShutdownHook(killer);
            process.onExit().thenRun(() -> unhook(killer));
            return new ServerProcess(process, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void unhook(Thread killer) {
        try {
            Runtime.getRuntime().removeShutdownHook(killer);
        } catch (IllegalStateException alreadyGoingDown) {
            // The JVM is already shutting down, so the hook can no longer be removed.
        }
    }

    @Override
    public boolean alive() {
        return process.isAlive();
    }

    @Override
    public long pid() {
        return process.pid();
    }

    @Override
    public void kill() {
        process.destroyForcibly();
        awaitEnd();
    }

    @Override
    public void stop() {
        process.destroy();
        awaitEnd();
    }

    private void awaitEnd() {
        try {
            if (!process.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("process " + process.pid() + " did not end within " + STOP_LIMIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void pause() {
        ProcessSignals.send("STOP", pid());
    }

    @Override
    public void resume() {
        ProcessSignals.send("CONT", pid());
    }

    @Override
    public String output() {
        try {
            String text = Files.readString(outputFile);
            return text.length() <= OUTPUT_CHARS_MAX ? text : text.substring(text.length() - OUTPUT_CHARS_MAX);
        } catch (IOException e) {
            return "(no output: " + e + ")";
        }
    }
}

package dev.baton.cli.lock;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
import dev.baton.cli.output.Printer;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs an external command while holding a lock. */
@Command(
        name = "lock",
        description = {
            "Runs a command while holding a lock.",
            "Shows the current holder while it waits for the lock.",
            "The command gets the fencing token in BATON_FENCING_TOKEN, and is terminated if the lock is lost."
        },
        footer = {"", "Example:", "  baton lock /locks/backup -- ./backup.sh --full"})
public final class LockCommand implements Callable<Integer> {
    private static final long STOP_SECONDS = 5;

    private final BatonCommand baton;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = Interval.Seconds.class,
            description = "How long to wait for the lock, such as 30s or 5m. Default: 60s.")
    private Duration maxWait = Duration.ofSeconds(60);

    @Option(
            names = "--layout",
            paramLabel = "LAYOUT",
            description =
                    "The znode layout, for sharing the lock: curator, kazoo or curator_and_kazoo. Default: curator.")
    private LockOptions.Layout layout = LockOptions.Layout.CURATOR;

    @Parameters(index = "0", paramLabel = "PATH")
    private String path = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND")
    private List<String> command = List.of();

    public LockCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Returns the exit code of the command, or 1 if the client lost the lock. */
    @Override
    public Integer call() throws InterruptedException, IOException {
        BatonClient client = baton.client();
        AtomicReference<@Nullable Process> running = new AtomicReference<>();
        CountDownLatch released = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> end(running.get(), client::close, released), "baton-lock-signal"));
        try (LockHandle lock = acquire(client)) {
            ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
            builder.environment().put("BATON_FENCING_TOKEN", Long.toString(lock.fencingToken()));
            Process process = builder.start();
            running.set(process);
            lock.lost().thenAccept(reason -> {
                if (process.isAlive()) {
                    baton.printNote("Lost the lock " + path + " (" + reason + "). Terminating the command.");
                    process.destroy();
                }
            });
            while (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                if (lock.lost().isDone()) {
                    process.destroyForcibly();
                }
            }
            return lock.lost().isDone() ? ExitCode.FAILED : process.exitValue();
        } catch (LockTimeoutException e) {
            if (!e.isBusy()) {
                throw e;
            }
            baton.printNote("Another client holds the lock " + path + ". To see which, run: " + baton.commandPrefix()
                    + "locks " + Printer.quoted(path));
            return ExitCode.FAILED;
        } finally {
            released.countDown();
        }
    }

    private LockHandle acquire(BatonClient client) throws InterruptedException {
        Mutex mutex = Mutex.on(client, path, LockOptions.DEFAULT.withLayout(layout));
        HolderReporter reporter = new HolderReporter(baton, client, path);
        reporter.start();
        try {
            return mutex.acquire(maxWait);
        } finally {
            reporter.stop();
            // From here on, the terminal belongs to the command.
            baton.endProgress();
        }
    }

    /**
     * Terminates the command when this process receives a signal, and lets the main thread release the lock.
     *
     * @param process the running command, or null while the client is still waiting for the lock
     * @param close closes the session, which gives up the client's place in the queue
     */
    static void end(@Nullable Process process, Runnable close, CountDownLatch released) {
        try {
            if (process == null) {
                close.run();
            } else {
                process.destroy();
                if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly().waitFor();
                }
            }
            // Wait for the main thread to release the lock. If the main thread has only just acquired the lock, it will
            // start the command and then terminate it itself.
            released.await(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

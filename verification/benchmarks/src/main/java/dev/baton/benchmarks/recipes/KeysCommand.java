package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code keys} command: shows what a steady stream of new lock names leaves behind in the server and the client.
 */
@Command(
        name = "keys",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Acquires new locks at a fixed rate, and reports the number of znodes and the client's heap.")
public final class KeysCommand implements Callable<Integer> {
    private static final int IN_FLIGHT_MAX = 256;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--servers", split = ",", defaultValue = "apache,baton", description = "Default: ${DEFAULT-VALUE}.")
    List<String> servers = List.of();

    @Option(names = "--rate", defaultValue = "2000", description = "Locks per second (default: ${DEFAULT-VALUE}).")
    int rate;

    @Option(
            names = "--seconds",
            defaultValue = "300",
            description = "Seconds to run on each server (default: ${DEFAULT-VALUE}).")
    int seconds;

    @Option(names = "--every", defaultValue = "30", description = "Seconds between rows (default: ${DEFAULT-VALUE}).")
    int every;

    @Option(
            names = "--idle",
            defaultValue = "10",
            description = "Idle seconds before the last row (default: ${DEFAULT-VALUE}).")
    int idle;

    @Option(names = "--home", description = "Directory for the servers' files (default: a temporary one).")
    @Nullable
    Path home;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter terminal = spec.commandLine().getOut();
        Path directory = home == null ? Files.createTempDirectory("baton-bench-") : home;
        terminal.println("| server | second | names, 1/s | znodes | watches | client heap, MB |");
        terminal.println("|---|---:|---:|---:|---:|---:|");
        for (String name : servers) {
            ServerKind kind = ServerKind.valueOf(name.toUpperCase(Locale.ROOT));
            try (ServerProcess server = ServerProcess.start(kind, ServerOptions.under(directory))) {
                server.awaitServing(Frames.getData("/"));
                try (BatonClient client = BatonClient.connect("127.0.0.1:" + server.port())) {
                    run(server, client);
                }
            }
        }
        return 0;
    }

    private void run(ServerProcess server, BatonClient client) throws InterruptedException {
        Semaphore room = new Semaphore(IN_FLIGHT_MAX);
        AtomicLong done = new AtomicLong();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Mutex.on(client, "/locks/first").acquire(RecipeLibrary.LIMIT).release();
        print(server, "0", 0);
        long start = System.nanoTime();
        long started = 0;
        long doneAtRow = 0;
        for (int from = 0; from < seconds; from += every) {
            int until = Math.min(seconds, from + every);
            // The schedule is absolute, so the load catches up after a pause, such as the GC before each row is
            // printed.
            for (long now; (now = System.nanoTime() - start) < until * SECOND_NANOS; ) {
                if (started >= now * rate / SECOND_NANOS) {
                    TimeUnit.MILLISECONDS.sleep(1);
                    continue;
                }
                room.acquire();
                Mutex.on(client, "/locks/orders:" + started++)
                        .acquireAsync(RecipeLibrary.LIMIT)
                        .thenCompose(LockHandle::releaseAsync)
                        .whenComplete((released, error) -> {
                            failure.compareAndSet(null, error);
                            done.incrementAndGet();
                            room.release();
                        });
            }
            if (failure.get() != null) {
                throw new IllegalStateException("a lock failed" + server.logTail(), failure.get());
            }
            long doneNow = done.get();
            print(server, String.valueOf(until), (doneNow - doneAtRow) / (until - from));
            doneAtRow = doneNow;
        }
        room.acquire(IN_FLIGHT_MAX);
        TimeUnit.SECONDS.sleep(idle);
        print(server, idle + " s later", 0);
    }

    private void print(ServerProcess server, String when, long perSecond) {
        long znodes = Long.parseLong(server.monitored("zk_znode_count"));
        String watches = server.monitored("zk_watch_count");
        ManagementFactory.getMemoryMXBean().gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        PrintWriter terminal = spec.commandLine().getOut();
        terminal.printf(
                Locale.ROOT,
                "| %s | %s | %,d | %,d | %s | %.1f |%n",
                server.kind().label(),
                when,
                perSecond,
                znodes,
                watches,
                heap / 1e6);
        terminal.flush();
    }
}

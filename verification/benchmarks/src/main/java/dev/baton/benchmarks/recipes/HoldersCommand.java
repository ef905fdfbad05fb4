package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code holders} command: measures the load that lock holders' lease renewals put on an ensemble. */
@Command(
        name = "holders",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares the load on an ensemble from idle sessions with that from sessions that hold a lock.",
        footer = "Each session needs one file descriptor in this process and one in a server.")
public final class HoldersCommand implements Callable<Integer> {
    private static final int AT_A_TIME = 200;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--servers", split = ",", defaultValue = "apache,baton", description = "Default: ${DEFAULT-VALUE}.")
    List<String> servers = List.of();

    @Option(names = "--holders", split = ",", defaultValue = "1000,10000", description = "Default: ${DEFAULT-VALUE}.")
    List<Integer> holders = List.of();

    @Option(
            names = "--members",
            defaultValue = "3",
            description = "Number of ensemble members (default: ${DEFAULT-VALUE}).")
    int members;

    @Option(names = "--timeout", description = "Session timeout in seconds (default: the client's default).")
    @Nullable
    Integer timeout;

    @Option(
            names = "--timeouts",
            defaultValue = "1",
            description = "Window length, in session timeouts (default: ${DEFAULT-VALUE}).")
    int timeouts;

    @Option(names = "--home", description = "Directory for the servers' files (default: a temporary one).")
    @Nullable
    Path home;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter terminal = spec.commandLine().getOut();
        Path directory = home == null ? Files.createTempDirectory("baton-bench-") : home;
        ClientOptions options = timeout == null
                ? ClientOptions.DEFAULT
                : ClientOptions.DEFAULT.withSessionTimeout(Duration.ofSeconds(timeout));
        List<String> settings =
                List.of("maxSessionTimeout=" + options.sessionTimeout().toMillis());
        terminal.printf(
                "%d members, session timeout %d s%n%n",
                members, options.sessionTimeout().toSeconds());
        terminal.println("| server | sessions | locks | transactions, 1/s | CPU of all members, % of a core"
                + " | disk writes of all members, kB/s | locks not held at the end |");
        terminal.println("|---|---:|---:|---:|---:|---:|---:|");
        for (String name : servers) {
            ServerKind kind = ServerKind.valueOf(name.toUpperCase(Locale.ROOT));
            try (var ensemble =
                    EnsembleProcesses.start(kind, ServerOptions.under(directory), members, false, settings)) {
                ensemble.awaitServing(Frames.getData("/"));
                for (int count : holders) {
                    run(ensemble, options.withOperationTimeout(RecipeLibrary.LIMIT), count);
                }
            }
        }
        return 0;
    }

    private void run(EnsembleProcesses ensemble, ClientOptions options, int count) throws InterruptedException {
        String root = "/holders-" + count;
        List<BatonClient> clients = new ArrayList<>();
        try {
            inGroups(count, i -> {
                clients.add(BatonClient.connect("127.0.0.1:" + ensemble.port(i), options));
                return clients.get(i).existsAsync("/");
            });
            clients.get(0).create(root, null, CreateOptions.DEFAULT);
            measure(ensemble, clients, List.of());
            measure(
                    ensemble,
                    clients,
                    inGroups(
                            count, i -> Mutex.on(clients.get(i), root + "/" + i).acquireAsync(RecipeLibrary.LIMIT)));
        } finally {
            inGroups(clients.size(), i -> clients.get(i).closeAsync());
        }
    }

    private static <T> List<T> inGroups(int count, IntFunction<CompletableFuture<T>> call) {
        List<T> results = new ArrayList<>();
        for (int from = 0; from < count; from += AT_A_TIME) {
            List<CompletableFuture<T>> group = new ArrayList<>();
            for (int i = from; i < Math.min(count, from + AT_A_TIME); i++) {
                group.add(call.apply(i));
            }
            group.forEach(future -> results.add(future.join()));
        }
        return results;
    }

    private void measure(EnsembleProcesses ensemble, List<BatonClient> clients, List<LockHandle> locks)
            throws InterruptedException {
        BatonClient probe = clients.get(0);
        long timeoutNanos = probe.sessionTimeout().toNanos();
        // Wait until the writes that acquired the locks no longer extend the leases.
        TimeUnit.NANOSECONDS.sleep(timeoutNanos / 2);
        long zxid = latestZxid(probe);
        long cpu = ensemble.cpuNanos();
        long written = ensemble.writtenBytes();
        long start = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(timeoutNanos * timeouts);
        double seconds = (System.nanoTime() - start) / 1e9;
        double cpuPercent = (ensemble.cpuNanos() - cpu) / 1e7 / seconds;
        double kilobytes = (ensemble.writtenBytes() - written) / 1e3 / seconds;
        long lastZxid = latestZxid(probe);
        if (lastZxid >>> Integer.SIZE != zxid >>> Integer.SIZE) {
            throw new IllegalStateException("the leader changed during the window" + ensemble.logTail());
        }
        PrintWriter terminal = spec.commandLine().getOut();
        terminal.printf(
                Locale.ROOT,
                "| %s | %,d | %,d | %,.0f | %.0f | %,.0f | %d |%n",
                ensemble.kind().label(),
                clients.size(),
                locks.size(),
                (lastZxid - zxid) / seconds,
                cpuPercent,
                kilobytes,
                locks.stream().filter(lock -> !lock.isHeld()).count());
        terminal.flush();
    }

    private static long latestZxid(BatonClient client) {
        client.sync("/");
        var unused = client.exists("/");
        return client.lastZxid();
    }
}

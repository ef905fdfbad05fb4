package dev.baton.benchmarks.restarts;

import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.server.TlsPorts;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.TlsOptions;
import dev.baton.client.event.ConnectionState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** Idle TLS clients of one library, all with Baton's default session timeout. */
final class Fleet implements AutoCloseable {
    private static final int SESSION_MILLIS = 20_000;

    /** How long all clients must stay connected, because one that has just arrived may still be dropped again. */
    private static final Duration CALM = Duration.ofSeconds(4);

    /** The longest wait for the clients, by which time those that are still away have lost their sessions. */
    private static final Duration PATIENCE = Duration.ofMillis(2L * SESSION_MILLIS);

    enum Library {
        BATON("Baton"),
        APACHE("Apache");

        final String label;

        Library(String label) {
            this.label = label;
        }
    }

    /** What a client's listener has been told. */
    private static final class Status {
        volatile boolean connected;
        volatile boolean lost;
    }

    private final Library library;
    private final TlsPorts tls;
    private final List<Status> statuses = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();

    Fleet(Library library, TlsPorts tls) {
        this.library = library;
        this.tls = tls;
    }

    /** Connects the clients one after another, and lets the machine calm down. */
    void connect(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            Status status = new Status();
            statuses.add(status);
            clients.add(library == Library.BATON ? startBaton(status) : startApache(status));
            if (!await(() -> status.connected, PATIENCE)) {
                throw new LoadFailedException("client " + i + " cannot connect to " + tls.connectString());
            }
        }
        TimeUnit.MILLISECONDS.sleep(CALM.toMillis());
    }

    private AutoCloseable startBaton(Status status) {
        BatonClient client = BatonClient.connect(ClientOptions.of(tls.connectString())
                .withSessionTimeout(Duration.ofMillis(SESSION_MILLIS))
                .withTls(TlsOptions.DEFAULT.withTrust(tls.certificate())));
        client.addConnectionStateListener(change -> {
            status.connected = change.state().isConnected();
            if (change.state() == ConnectionState.LOST) {
                status.lost = true;
            }
        });
        return client;
    }

    private AutoCloseable startApache(Status status) throws IOException {
        var config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.sasl.client", "false");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty(
                "zookeeper.ssl.trustStore.location", tls.certificate().toString());
        return new ZooKeeper(
                tls.connectString(),
                SESSION_MILLIS,
                event -> {
                    status.connected = event.getState() == KeeperState.SyncConnected;
                    if (event.getState() == KeeperState.Expired) {
                        status.lost = true;
                    }
                },
                config);
    }

    /** Waits for the clients to reconnect after a fault, and returns how long it took until they all stayed connected. */
    Duration awaitRecovery() throws InterruptedException {
        long start = System.nanoTime();
        Duration elapsed = Duration.ZERO;
        while (elapsed.compareTo(PATIENCE) < 0 && await(() -> !allConnected(), CALM)) {
            await(this::allConnected, PATIENCE.minus(elapsed));
            elapsed = Duration.ofNanos(System.nanoTime() - start);
        }
        return elapsed;
    }

    private boolean allConnected() {
        return statuses.stream().allMatch(status -> status.connected);
    }

    /** Returns the number of clients that have lost their session, or have not found a server for it. */
    int lostSessions() {
        return (int) statuses.stream()
                .filter(status -> status.lost || !status.connected)
                .count();
    }

    private static boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(2);
        }
        return true;
    }

    /** Closes all clients at the same time, because each of Apache's takes 100 ms or more. */
    @Override
    public void close() throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        for (AutoCloseable client : clients) {
            var unused = threads.submit(() -> {
                client.close();
                return null;
            });
        }
        threads.shutdown();
        if (!threads.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new LoadFailedException("the clients did not close within " + PATIENCE.toSeconds() + " s");
        }
    }
}

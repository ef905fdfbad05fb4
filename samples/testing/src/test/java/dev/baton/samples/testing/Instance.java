package dev.baton.samples.testing;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.testing.history.History;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;

/**
 * One instance of the service in a test. It runs on its own thread. The test records what reaches the table, and can
 * delay it.
 */
final class Instance implements PriceTable, AutoCloseable {
    private static final String ELECTION = "/leaders/prices";

    private final ExecutorService thread;
    private final LeaderLatch latch;
    private final PriceService service;
    private final PriceTable table;
    private final History history;
    private final CompletableFuture<Void> sent = new CompletableFuture<>();
    private volatile CompletableFuture<Void> network = CompletableFuture.completedFuture(null);

    Instance(
            String name,
            BatonClient client,
            BiFunction<LeaderLatch, PriceTable, PriceService> version,
            PriceTable table,
            History history) {
        this.thread = Executors.newSingleThreadExecutor(task -> new Thread(task, name));
        this.latch = LeaderLatch.on(client, ELECTION, LeaderOptions.of(name)).start();
        this.service = version.apply(latch, this);
        this.table = table;
        this.history = history;
    }

    /** Waits until this instance is the leader. */
    void awaitElection() {
        latch.elected().join();
    }

    CompletableFuture<Boolean> changePrice(int price) {
        return CompletableFuture.supplyAsync(() -> service.changePrice(price), thread);
    }

    /** Delays this instance's writes on their way to the table, as a process pause would. */
    void delayChanges() {
        network = new CompletableFuture<>();
    }

    /** Waits until the first write is on its way. */
    void awaitChange() {
        sent.join();
    }

    void deliverChanges() {
        network.complete(null);
    }

    /** Receives a write from the unsafe service. It has no token, so the test uses the leadership's. */
    @Override
    public void update(int price) {
        send(latch.leadership().orElseThrow().fencingToken(), () -> table.update(price));
    }

    @Override
    public void update(int price, long fencingToken) {
        send(fencingToken, () -> table.update(price, fencingToken));
    }

    private void send(long fencingToken, Runnable change) {
        sent.complete(null);
        network.join();
        history.change("price", fencingToken, change::run);
    }

    @Override
    public void close() {
        latch.close();
        thread.shutdown();
    }
}

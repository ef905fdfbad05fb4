package dev.baton.samples.shop;

import static org.awaitility.Awaitility.await;

import dev.baton.samples.shop.Instance.Answer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Four customers who order tea and coffee ten times a second each, or more slowly if the shop is slower. */
final class Customers implements AutoCloseable {
    private static final int PERIOD_MILLIS = 100;
    private static final List<String> ITEMS = List.of("coffee", "tea", "coffee", "tea");

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(ITEMS.size());
    private final Queue<String> orders = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Instance shop;

    Customers(Instance shop) {
        this.shop = shop;
        ITEMS.forEach(
                item -> threads.scheduleWithFixedDelay(() -> order(item), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS));
    }

    private void order(String item) {
        try {
            Answer answer = shop.post("/orders?item=" + item).join();
            (answer.status() == 201 ? orders : failures).add(answer.body());
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
    }

    /** Waits until the shop has accepted more orders. */
    void awaitOrders(int more) {
        int before = orders.size();
        await("orders").atMost(Instance.PATIENCE).until(() -> !failures.isEmpty() || orders.size() >= before + more);
    }

    /** Returns the ids of all accepted orders. */
    List<String> orders() {
        return List.copyOf(orders);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Waits for the outstanding responses. */
    @Override
    public void close() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(Instance.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the shop does not answer");
        }
    }
}

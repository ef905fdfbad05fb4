package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Drains backlogs until the measurement window is over, using consumers that each have their own client and a no-op
 * handler.
 *
 * @param transactions the number of transactions that the server logged meanwhile, including rejected writes but not
 *     the puts
 */
record WorkQueueRun(long items, long nanos, long transactions) {
    private static final int BACKLOG = 400;

    static WorkQueueRun run(ClientKind kind, int port, String path, double seconds, int consumers) throws Exception {
        List<AutoCloseable> open = new ArrayList<>();
        Semaphore handled = new Semaphore(0);
        try (BatonClient client = BatonClient.connect("127.0.0.1:" + port);
                WorkQueue<byte[]> queue = WorkQueue.on(client, path, DataCodec.bytes())) {
            for (int i = 0; i < consumers; i++) {
                RecipeLibrary library = RecipeLibrary.connect(kind, port);
                open.add(0, library);
                open.add(0, library.consumer(path, handled::release));
            }
            workOff(queue, handled, consumers); // warm-up, so that all consumers are running
            long zxid = client.lastZxid();
            long start = System.nanoTime();
            int backlogs = 0;
            do {
                workOff(queue, handled, BACKLOG);
                backlogs++;
            } while (System.nanoTime() - start < seconds * 1e9);
            // Exclude the transactions that added the items, one per backlog.
            return new WorkQueueRun(
                    (long) backlogs * BACKLOG, System.nanoTime() - start, client.lastZxid() - zxid - backlogs);
        } finally {
            for (AutoCloseable each : open) {
                each.close();
            }
        }
    }

    private static void workOff(WorkQueue<byte[]> queue, Semaphore handled, int items) throws InterruptedException {
        queue.putAll(Collections.nCopies(items, new byte[100]));
        long deadline = System.nanoTime() + RecipeLibrary.LIMIT.toNanos();
        boolean done = handled.tryAcquire(items, RecipeLibrary.LIMIT.toSeconds(), TimeUnit.SECONDS);
        while (done && queue.size() > 0) {
            done = System.nanoTime() - deadline < 0;
        }
        if (!done) {
            throw new IllegalStateException("draining the backlog took longer than " + RecipeLibrary.LIMIT);
        }
    }

    Measurement throughput() {
        return new Measurement(items / (nanos / 1e9), items);
    }

    Measurement cost() {
        return new Measurement(transactions / (double) items, items);
    }
}

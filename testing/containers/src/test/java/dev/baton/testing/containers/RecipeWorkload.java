package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.testing.history.History;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Uses a lock, a counter, a queue and plain writes from several clients. Calls may fail while a test injects faults, but
 * {@link #finish} checks that all results are possible.
 */
final class RecipeWorkload {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final int CLIENTS = 3;

    /** The pause between rounds, which leaves the servers enough CPU time to start. */
    private static final int PAUSE_MILLIS = 50;

    /**
     * The maximum number of items to queue. It is well below the queue's capacity, because {@link #finish} takes them
     * one by one.
     */
    private static final int QUEUED_MAX = 3_000;

    private static final String ITEMS = "/workload/items";

    private final History history;
    private final List<BatonClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLongArray rounds = new AtomicLongArray(CLIENTS);
    private final AtomicLong added = new AtomicLong();
    private final AtomicLong perhapsAdded = new AtomicLong();
    private final Set<String> queued = ConcurrentHashMap.newKeySet();
    private final Set<String> perhapsQueued = ConcurrentHashMap.newKeySet();
    private final List<Throwable> failures = new ArrayList<>();
    private long newestToken;
    private final CountDownLatch finished = new CountDownLatch(1);

    /** Starts the clients. */
    RecipeWorkload(String connectString, History history) {
        this.history = history;
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(BatonClient.connect(ClientOptions.of(connectString)
                    .withSessionTimeout(Duration.ofSeconds(10))
                    .withOperationTimeout(CALL_LIMIT)));
        }
        clients.get(0).create("/workload", null);
        clients.get(0).create(ITEMS, null);
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            Thread thread = new Thread(() -> run(client), "workload-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    private void run(int number) {
        try {
            for (int i = 0; !finished.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS); i++) {
                String item = number + "-" + i;
                if (changeUnderLock(clients.get(number))
                        & add(clients.get(number))
                        & queue(clients.get(number), item)
                        & write(clients.get(number), item)) {
                    rounds.incrementAndGet(number);
                }
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            synchronized (failures) {
                failures.add(e);
            }
        }
    }

    private boolean changeUnderLock(BatonClient client) throws InterruptedException {
        try (LockHandle lock = Mutex.on(client, "/workload/lock").acquire(CALL_LIMIT)) {
            history.change("resource", lock.fencingToken(), () -> acceptChange(lock.fencingToken()));
            return true;
        } catch (BatonException | StaleTokenException e) {
            return false;
        }
    }

    /**
     * Acts as the resource that the lock guards: rejects the token of an earlier holder, and counts each token once.
     */
    private synchronized void acceptChange(long token) {
        if (token < newestToken) {
            throw new StaleTokenException();
        }
        assertThat(token).as("two holders have the same token").isNotEqualTo(newestToken);
        newestToken = token;
    }

    private static final class StaleTokenException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private boolean add(BatonClient client) {
        try {
            DistributedCounter.on(client, "/workload/counter").addAndGet(1);
            added.incrementAndGet();
            return true;
        } catch (BatonException e) {
            perhapsAdded.incrementAndGet();
            return false;
        }
    }

    private boolean queue(BatonClient client, String item) {
        if (queued.size() >= QUEUED_MAX) {
            return true;
        }
        try {
            SimpleQueue.on(client, "/workload/queue", DataCodec.bytes()).put(item.getBytes(StandardCharsets.UTF_8));
            queued.add(item);
            return true;
        } catch (BatonException e) {
            perhapsQueued.add(item);
            return false;
        }
    }

    private boolean write(BatonClient client, String item) {
        try {
            history.add("items", item, () -> client.create(ITEMS + "/" + item, null));
            return true;
        } catch (BatonException e) {
            return false;
        }
    }

    /** Waits until each client has finished another round without an error. */
    void awaitProgress() {
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            // Wait for two rounds, since the current one may have started before the fault.
            long target = rounds.get(client) + 2;
            await("progress of client " + i).atMost(LIMIT).until(() -> rounds.get(client) >= target || hasFailed());
        }
        assertNoFailure();
    }

    private boolean hasFailed() {
        synchronized (failures) {
            return !failures.isEmpty();
        }
    }

    private void assertNoFailure() {
        synchronized (failures) {
            assertThat(failures).isEmpty();
        }
    }

    /** Stops the clients and checks the results. Returns a summary. */
    String finish() throws InterruptedException {
        finished.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        assertNoFailure();
        BatonClient client = clients.get(0);
        client.sync("/");
        history.readAll("items", () -> client.getChildren(ITEMS).names());
        long count = DistributedCounter.on(client, "/workload/counter").get();
        assertThat(count).isBetween(added.get(), added.get() + perhapsAdded.get());
        List<String> taken = new ArrayList<>();
        SimpleQueue<byte[]> queue = SimpleQueue.on(client, "/workload/queue", DataCodec.bytes());
        for (Optional<byte[]> item = queue.poll(); item.isPresent(); item = queue.poll()) {
            taken.add(new String(item.get(), StandardCharsets.UTF_8));
        }
        assertThat(taken).doesNotHaveDuplicates().containsAll(queued);
        taken.removeAll(queued);
        assertThat(perhapsQueued).containsAll(taken);
        history.check();
        clients.forEach(BatonClient::close);
        return count + " additions, " + queued.size() + " queued items, " + perhapsAdded
                + " additions without an answer";
    }
}

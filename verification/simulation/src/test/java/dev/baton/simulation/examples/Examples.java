package dev.baton.simulation.examples;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.simulation.hosted.TestHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Example tests written the ordinary way, with threads, clocks and blocking calls. */
public final class Examples {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private Examples() {}

    private static BatonClient client() {
        return BatonClient.connect(ClientOptions.of(TestHost.connectString()).withSessionTimeout(LIMIT));
    }

    /**
     * Lets three threads take turns holding a lock, and returns the order in which they held it. They record it in a
     * list that is not thread-safe.
     */
    public static List<Integer> threadsTakeTurns() throws Exception {
        List<Integer> turns = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try (BatonClient client = client()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                int number = i;
                all.add(threads.submit(() -> {
                    for (int turn = 0; turn < 4; turn++) {
                        try (LockHandle held = Mutex.on(client, "/lock").acquire(LIMIT)) {
                            turns.add(number);
                        }
                    }
                    return null;
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
        }
        return turns;
    }

    /** Returns how long the test has waited. */
    public static Duration minutesPass() throws Exception {
        long begun = System.nanoTime();
        if (new CountDownLatch(1).await(5, TimeUnit.MINUTES)) {
            throw new AssertionError("the latch opened although nobody counted it down");
        }
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** Interrupts a thread that is waiting on a latch, and returns how that thread's wait ended. */
    public static String somebodyIsInterrupted() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        List<String> said = new ArrayList<>();
        Thread waiting = new Thread(() -> {
            try {
                never.await();
                said.add("the latch opened");
            } catch (InterruptedException e) {
                said.add("interrupted");
            }
        });
        waiting.start();
        if (never.await(1, TimeUnit.SECONDS)) {
            return "the latch opened by itself";
        }
        waiting.interrupt();
        waiting.join();
        return said.get(0);
    }

    /** Returns how often an idle client is suspended in two minutes. Its session must survive. */
    public static int suspensions() throws Exception {
        List<ConnectionState> states = new ArrayList<>();
        try (BatonClient client = client()) {
            client.syncAsync("/").get();
            long session = client.sessionId();
            client.addConnectionStateListener(change -> states.add(change.state()));
            new CountDownLatch(1).await(2, TimeUnit.MINUTES);
            client.syncAsync("/").get();
            if (client.sessionId() != session) {
                throw new AssertionError("lost " + Long.toHexString(session));
            }
        }
        return (int) states.stream()
                .filter(state -> state == ConnectionState.SUSPENDED)
                .count();
    }

    public static void itFails() {
        throw new IllegalStateException("on purpose");
    }
}

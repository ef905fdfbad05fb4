package dev.baton.samples.recipes.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.testing.BatonTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the ten tasks on a server. */
@BatonTest
@Timeout(180)
class TenTasksTest {
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final TenTasks.Ledger ledger = new TenTasks.Ledger() {
        @Override
        public void append(long fencingToken, String entry) {
            assertThat(fencingToken).isPositive();
            seen.add(entry);
        }

        @Override
        public void log(String message) {
            seen.add(message);
        }
    };

    private void awaitSeen(String part) {
        await(part).atMost(Duration.ofSeconds(60)).until(() -> seen.stream().anyMatch(text -> text.contains(part)));
    }

    @Test
    void locks(BatonClient client) throws Exception {
        TenTasks tasks = new TenTasks(client, ledger);
        tasks.lock();
        assertThat(seen).containsExactly("paid");
        // On a busy machine, even a free lock can take longer than the example waits.
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            tasks.tryLock();
            return seen.contains("report");
        });
    }

    @Test
    void electsALeader(BatonClient client) {
        try (LeaderLatch latch = new TenTasks(client, ledger).election()) {
            awaitSeen("became the leader with token");
        }
        awaitSeen("no longer the leader");
    }

    @Test
    void sharesASetting(BatonClient client) throws Exception {
        new TenTasks(client, ledger).setting();
        awaitSeen("closed on Sunday");
    }

    @Test
    void callsAService(BatonClient client) throws Exception {
        new TenTasks(client, ledger).service();
        awaitSeen("GET http://10.0.0.7:8080");
    }

    @Test
    void processesAQueue(BatonClient client) throws Exception {
        try (AutoCloseable consumer = new TenTasks(client, ledger).consumer()) {
            awaitSeen("order 1");
        }
    }

    @Test
    void waitsAtABarrier(BatonClient client) throws Exception {
        new TenTasks(client, ledger).barrier();
        assertThat(seen).containsExactly("migrating the schema", "the barrier is open");
    }

    @Test
    void cachesASubtree(BatonClient client) throws Exception {
        client.create("/settings", null, CreateOptions.DEFAULT.withOverwrite());
        try (var cache = new TenTasks(client, ledger).cache()) {
            client.create("/settings/color", new byte[0]);
            awaitSeen("/settings/color");
        }
    }

    @Test
    void changesSeveralZnodes(BatonClient client) throws Exception {
        for (String path : List.of("/stock", "/stock/berlin", "/transfers")) {
            client.create(path, null);
        }
        new TenTasks(client, ledger).transaction();
        assertThat(client.exists("/transfers/17")).isPresent();
    }

    @Test
    void followsTheSession(BatonClient client) {
        new TenTasks(client, ledger).sessionEvents();
        awaitSeen("CONNECTED");
    }
}

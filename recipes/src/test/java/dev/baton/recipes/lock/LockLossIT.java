package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.testing.harness.ServerLogs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs the worker from the documentation through a broken connection and a lost session. It must write each entry
 * exactly once.
 */
@Timeout(180)
@ExtendWith(ServerLogs.class)
class LockLossIT {
    private static final Duration SECONDS_60 = Duration.ofSeconds(60);

    @ParameterizedTest
    @OnBackEnds(ensembles = true, simulated = false)
    void everyEntryIsWrittenOnceAcrossABreakAndALoss(BackEnd backEnd) throws Exception {
        List<String> all = IntStream.range(0, 120).mapToObj(i -> "entry " + i).toList();
        var ledger = new LedgerWorker.Ledger();
        ledger.setCapacity(40);
        var lost = new AtomicBoolean();
        String root = "/lock-loss-" + UUID.randomUUID();
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (FaultProxy proxy = FaultProxy.to(backEnd.oneMember());
                BatonClient client = BatonClient.connect(
                        ClientOptions.of(proxy.connectString()).withSessionTimeout(Duration.ofSeconds(30)))) {
            client.addConnectionStateListener(
                    change -> lost.compareAndSet(false, change.state() == ConnectionState.LOST));
            client.create(root, null);
            LedgerWorker worker = new LedgerWorker(client, root + "/lock", new LinkedBlockingQueue<>(all), ledger);
            Future<?> working = executor.submit(() -> {
                worker.work();
                return null;
            });
            await().atMost(SECONDS_60).until(() -> !ledger.written().isEmpty());
            proxy.cut();
            int before = ledger.written().size();
            ledger.setCapacity(80);
            await().atMost(SECONDS_60).until(() -> ledger.written().size() > before + 1);
            proxy.refuse();
            proxy.cut();
            backEnd.endSession(client.sessionId());
            proxy.heal();
            await("the loss").atMost(SECONDS_60).until(lost::get);
            ledger.setCapacity(all.size());
            working.get(120, TimeUnit.SECONDS);
        } finally {
            executor.shutdownNow();
        }
        assertThat(ledger.written()).isEqualTo(all);
        assertThat(ledger.tokens()).isSorted();
        assertThat(Set.copyOf(ledger.tokens()))
                .as("a larger token after the loss")
                .hasSize(2);
    }
}

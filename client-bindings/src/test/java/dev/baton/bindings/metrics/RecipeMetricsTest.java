package dev.baton.bindings.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.lock.GaveUpReason;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the metrics of locks and elections with a server. */
@Timeout(120)
class RecipeMetricsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private static Path directory;

    private static BatonServer server;
    private static BatonClient client;

    private final MeterRegistry registry = new SimpleMeterRegistry();

    @BeforeAll
    static void start() {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(directory)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1"));
        client = BatonClient.connect(server.connectString());
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits for a metric, since it can change shortly after the event. */
    private static void awaitThat(Callable<Boolean> condition) {
        await().atMost(LIMIT).until(condition);
    }

    private Timer waits(String outcome) {
        return registry.get("baton.lock.wait")
                .tags("lock", "ledgers", "outcome", outcome)
                .timer();
    }

    private double lost(LostReason reason) {
        return registry.get("baton.lock.lost")
                .tags("lock", "ledgers", "reason", reason.name())
                .counter()
                .count();
    }

    @Test
    void locksAreTimedAndTheirLossesCounted() throws Exception {
        LockOptions options = LockOptions.DEFAULT.withListener(new LockMetrics(registry, "ledgers"));
        assertThat(lost(LostReason.NODE_DELETED)).isZero();
        Timer hold = registry.get("baton.lock.hold").tag("lock", "ledgers").timer();
        Mutex.on(client, "/locks/a", options).acquire(LIMIT).release();
        awaitThat(() -> hold.count() == 1);
        LockHandle held = Mutex.on(client, "/locks/b", options).acquire(LIMIT);
        assertThat(Mutex.on(client, "/locks/b", options).tryAcquire()).isEmpty();
        awaitThat(() ->
                waits("ok").count() == 2 && waits(GaveUpReason.BUSY.name()).count() == 1);
        get(client.deleteAsync(held.participantPath()));
        awaitThat(() -> lost(LostReason.NODE_DELETED) == 1);
        awaitThat(() -> hold.count() == 2);
        assertThat(hold.totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(waits("ok").totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(waits(GaveUpReason.TIMEOUT.name()).count()).isZero();
    }

    private double leading() {
        return registry.get("baton.leader.leading")
                .tag("election", "billing")
                .gauge()
                .value();
    }

    private double revoked(EndReason reason) {
        return registry.get("baton.leader.ended")
                .tags("election", "billing", "reason", reason.name())
                .counter()
                .count();
    }

    @Test
    void theLeaderIsSeenAndTheEndsOfItsTermsCounted() throws Exception {
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/billing", LeaderOptions.of("one"));
        latch.addListener(new LeaderMetrics(registry, "billing"));
        assertThat(leading()).isZero();
        latch.start();
        awaitThat(() -> leading() == 1);
        latch.resign(Duration.ofHours(1));
        awaitThat(() -> revoked(EndReason.RESIGNED) == 1 && leading() == 0);
        assertThat(revoked(EndReason.SESSION_LOST)).isZero();
        assertThat(registry.get("baton.leader.refused").counter().count()).isZero();
        get(latch.closeAsync());
    }
}

package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.baton.client.BatonClient;
import dev.baton.client.ConsistencyToken;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.Holder.Competitor;
import dev.baton.recipes.Holder.Held;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.LinkedEnsemble;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests the recipes against an Apache ZooKeeper leader that has been deposed without noticing. For up to
 * {@code syncLimit} ticks, it keeps answering pings, reads and syncs, while its successor expires the sessions of its
 * clients and accepts writes that it never sees.
 *
 * <p>All cases share one ensemble and one fault. Each has its own session, because a write that the old leader cannot
 * commit blocks all later requests of that session, and would hide failures in other cases.
 */
@Tag("extended")
class DeposedLeaderIT extends RecipeSuite {
    private static final int TICK_MILLIS = 1_000;
    private static final int SYNC_LIMIT_TICKS = 300;
    private static final Duration BRIEF = Duration.ofSeconds(1);

    @TestFactory
    List<DynamicTest> nothingReliesOnADeposedLeader() throws Exception {
        LinkedEnsemble ensemble = closing(LinkedEnsemble.start(ServerProduct.APACHE, 3, TICK_MILLIS, SYNC_LIMIT_TICKS));
        ServerUnderTest oldLeader = ensemble.leader();
        String others = ensemble.followers().stream()
                .map(ServerUnderTest::connectString)
                .collect(Collectors.joining(","));
        BatonClient current = client(others, Duration.ofSeconds(20));
        DistributedCountDownLatch.on(current, path + "/latch").setCount(0);
        DistributedCounter.on(current, path + "/counter").set(1);
        current.create(path + "/value", bytes("old"));

        Map<Holder, Held> holders = new EnumMap<>(Holder.class);
        for (Holder holder :
                Stream.of(Holder.values()).filter(Holder::stopsWithLease).toList()) {
            BatonClient client = client(oldLeader.connectString(), SHORT_SESSION);
            holders.put(holder, get(holder.compete(competitor(client, holder, true))));
        }
        CompletableFuture<ConsistencyToken> token = new CompletableFuture<>();
        Map<String, Function<BatonClient, CompletableFuture<Boolean>>> decisions = wrongDecisions(token);
        Map<String, BatonClient> deciders = new LinkedHashMap<>();
        for (String name : decisions.keySet()) {
            deciders.put(name, client(oldLeader.connectString(), Duration.ofSeconds(20)));
            deciders.get(name).sync("/");
        }
        BatonClient witness = client(oldLeader.connectString(), Duration.ofSeconds(20));
        witness.sync("/");
        await("all holders")
                .atMost(LIMIT)
                .until(() -> holders.values().stream()
                        .allMatch(held -> held.isActive().getAsBoolean()));

        ensemble.deposeLeader();
        // Kill the old leader before the clients close. Otherwise each client would wait in vain for that server to
        // confirm that its session is closed.
        closing(oldLeader::kill);

        awaitAnswer(current);
        DistributedBarrier.on(current, path + "/barrier").setBarrier();
        DistributedCountDownLatch.on(current, path + "/latch").setCount(5);
        DistributedCounter.on(current, path + "/counter").set(2);
        current.setData(path + "/value", bytes("new"));
        Mutex.on(current, path + "/revoked").acquire(LIMIT);
        ConfigStore.on(current, path + "/config").publish(ConfigUpdate.of(Map.of("k", "v"), "ann", "test"));
        token.complete(ConsistencyToken.of(current));

        List<DynamicTest> tests = new ArrayList<>();
        for (Holder holder : holders.keySet()) {
            CompletableFuture<Boolean> overlap = holder.compete(competitor(current, holder, false))
                    .thenApply(second -> holders.get(holder).isActive().getAsBoolean());
            tests.add(dynamicTest(
                    holder + " stops before the next holder starts",
                    () -> assertThat(get(overlap)).isFalse()));
        }
        decisions.forEach((name, decision) -> {
            CompletableFuture<Boolean> wrong = decision.apply(deciders.get(name).withTimeout(BRIEF));
            tests.add(dynamicTest("no " + name, () -> assertThat(isTrue(wrong)).isFalse()));
        });
        tests.add(dynamicTest("the old leader still answers syncs from its old state", () -> {
            witness.sync("/");
            assertThat(witness.getData(path + "/value").data()).isEqualTo(bytes("old"));
        }));
        return tests;
    }

    /** Returns recipe calls that complete with true if they wrongly act on the stale data of the deposed leader. */
    private Map<String, Function<BatonClient, CompletableFuture<Boolean>>> wrongDecisions(
            CompletableFuture<ConsistencyToken> token) {
        Map<String, Function<BatonClient, CompletableFuture<Boolean>>> calls = new LinkedHashMap<>();
        // The next two calls have a timeout longer than the request timeout, so they must retry. Their retries must not
        // trust the deposed leader either.
        calls.put(
                "caller passes a closed barrier",
                client -> DistributedBarrier.on(client, path + "/barrier").awaitAsync(BRIEF.multipliedBy(3)));
        calls.put(
                "caller passes a latch that was set again",
                client -> DistributedCountDownLatch.on(client, path + "/latch").awaitAsync(BRIEF.multipliedBy(3)));
        calls.put(
                "barrier stays after its removal was confirmed",
                client -> DistributedBarrier.on(client, path + "/barrier")
                        .removeBarrierAsync()
                        .thenApply(done -> true));
        calls.put(
                "compareAndSet rejects the current value",
                client -> DistributedCounter.on(client, path + "/counter")
                        .compareAndSetAsync(2, 3)
                        .thenApply(swapped -> !swapped));
        calls.put(
                "revocation misses the holder",
                client -> Mutex.on(client, path + "/revoked")
                        .requestRevocationAsync()
                        .thenApply(holder -> holder.isEmpty()));
        calls.put(
                "validator refuses an update of a stale version",
                client -> isRefused(ConfigStore.on(client, path + "/config")
                        .withValidator(next -> assertThat(next.values()).containsKey("k"))
                        .publishAsync(ConfigUpdate.of(Map.of("other", "v"), "ann", "test"))));
        calls.put(
                "rollback misses its version",
                client -> isRefused(ConfigStore.on(client, path + "/config").rollbackAsync(1, "ann", "test")));
        calls.put(
                "read is older than its consistency token",
                client -> token.join()
                        .readAtLeastAsync(client, () -> client.getDataAsync(path + "/value"))
                        .thenApply(node -> text(node.data()).equals("old")));
        return calls;
    }

    private static CompletableFuture<Boolean> isRefused(CompletableFuture<?> change) {
        return change.handle((version, error) -> error instanceof ConfigRefusedException);
    }

    private Competitor competitor(BatonClient client, Holder holder, boolean first) {
        return new Competitor(client, path + "/" + holder, first, Duration.ZERO, this::closing);
    }

    /**
     * Returns the result of a call, or false if the call failed. Failing is acceptable, because the client cannot reach
     * a quorum.
     */
    private static boolean isTrue(CompletableFuture<Boolean> call) throws Exception {
        try {
            return get(call);
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(BatonException.class);
            return false;
        }
    }
}

package dev.baton.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests counters and ids on both servers, and counters with znodes that Curator's clients share. */
class CounterIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void everyResultOfManyClientsIsUnique(BackEnd kind) throws Exception {
        List<CompletableFuture<Long>> changes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            DistributedCounter counter = DistributedCounter.on(client(kind), path);
            for (int j = 0; j < 100; j++) {
                changes.add(counter.addAndGetAsync(1));
            }
        }
        Set<Long> results = new HashSet<>();
        for (CompletableFuture<Long> change : changes) {
            results.add(get(change));
        }
        assertThat(results).hasSize(400).contains(1L, 400L);
        DistributedCounter reader = DistributedCounter.on(observer(kind), path);
        assertThat(reader.get()).isEqualTo(400);
        assertThat(reader.compareAndSet(399, 0)).isFalse();
        assertThat(reader.compareAndSet(400, 7)).isTrue();
        reader.set(-3);
        assertThat(reader.addAndGet(10)).isEqualTo(7);
    }

    /** A counter must not act on its cached value, which another client may have changed. */
    @ParameterizedTest
    @OnBackEnds
    void aCachedNumberNeverDecidesAChange(BackEnd kind) throws Exception {
        DistributedCounter one = DistributedCounter.on(client(kind), path);
        DistributedCounter other = DistributedCounter.on(client(kind), path);
        for (int i = 0; i < 6; i++) {
            one.set(i);
            other.set(-i);
            assertThat(one.compareAndSet(-i, 1_000 + i)).isTrue();
            assertThat(other.compareAndSet(-i, 0)).isFalse();
            assertThat(other.get()).isEqualTo(1_000 + i);
        }
    }

    /**
     * Connections keep breaking in the middle of replies, yet the counter must equal the sum of the reported changes.
     */
    @ParameterizedTest
    @OnBackEnds
    void eachReportedChangeWasMadeOnceWhileConnectionsBreak(BackEnd kind) throws Exception {
        List<CompletableFuture<Long>> changes = new ArrayList<>();
        List<FaultProxy> links = List.of(link(kind), link(kind));
        List<DistributedCounter> counters = new ArrayList<>();
        for (FaultProxy link : links) {
            counters.add(DistributedCounter.on(client(link, LONG_SESSION), path));
        }
        for (int round = 0; round < 60; round++) {
            links.get(round % 2).cutAfterBytes(Direction.TO_CLIENT, round * 11L);
            changes.add(counters.get(0).addAndGetAsync(1));
            changes.add(counters.get(1).addAndGetAsync(1));
            get(changes.get(changes.size() - 1 - round % 2).handle((change, error) -> 0));
        }
        List<Long> results = new ArrayList<>();
        for (CompletableFuture<Long> change : changes) {
            results.add(get(change));
        }
        assertThat(results).doesNotHaveDuplicates();
        assertThat(DistributedCounter.on(observer(kind), path).get()).isEqualTo(changes.size());
    }

    @ParameterizedTest
    @OnBackEnds
    void changesFailInTimeAndOnAClosedClientAndOnMalformedData(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        DistributedCounter counter = DistributedCounter.on(client, path);
        counter.addAndGet(1);
        cut(link, client);
        DistributedCounter hasty = DistributedCounter.on(client.withTimeout(Duration.ofMillis(200)), path);
        assertThatThrownBy(() -> hasty.addAndGet(1)).isInstanceOf(DeadlineExceededException.class);
        link.heal();
        assertThat(counter.addAndGet(1)).isEqualTo(2);
        assertThatThrownBy(() -> DistributedCounter.on(client, path, DistributedCounter.Format.INT)
                        .addAndGet(1))
                .isInstanceOf(MalformedValueException.class);
        assertThatThrownBy(() -> counter.addAndGet(Long.MAX_VALUE)).isInstanceOf(ArithmeticException.class);
        client.close();
        assertThatThrownBy(() -> counter.addAndGet(1)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(counter::get).isInstanceOf(ClientClosedException.class);
        assertThat(DistributedCounter.on(observer(kind), path).get()).isEqualTo(2);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsCountersUseTheSameZnodes(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        DistributedCounter ours = DistributedCounter.on(client(kind), path + "/long");
        assertThat(ours.addAndGet(5)).isEqualTo(5);
        var theirs = new DistributedAtomicLong(curator, path + "/long", new RetryNTimes(1_000, 2));
        // Sync first, since Curator's server can lag behind ours.
        curator.sync().forPath(path + "/long");
        assertThat(theirs.get().postValue()).isEqualTo(5);
        List<CompletableFuture<Long>> changes = new ArrayList<>();
        int succeeded = 0;
        for (int i = 0; i < 100; i++) {
            changes.add(ours.addAndGetAsync(1));
            succeeded += theirs.add(1L).succeeded() ? 1 : 0;
        }
        for (CompletableFuture<Long> change : changes) {
            get(change);
        }
        assertThat(ours.get()).isEqualTo(105 + succeeded);
        assertThat(succeeded).isPositive();

        var theirCount = closing(new SharedCount(curator, path + "/int", 17));
        theirCount.start();
        DistributedCounter ourCount = DistributedCounter.on(client(kind), path + "/int", DistributedCounter.Format.INT);
        assertThat(ourCount.addAndGet(1)).isEqualTo(18);
        await().atMost(LIMIT).until(() -> theirCount.getCount() == 18);
        theirCount.setCount(20);
        assertThat(ourCount.get()).isEqualTo(20);
        assertThatThrownBy(() -> ourCount.addAndGet(Integer.MAX_VALUE)).isInstanceOf(ArithmeticException.class);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void idsOfManyProcessesAreUnique(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        List<IdAllocator> allocators =
                List.of(IdAllocator.on(client(kind), path, 10), IdAllocator.on(client(link, LONG_SESSION), path, 7));
        List<CompletableFuture<Long>> ids = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            ids.add(allocators.get(i % 2).nextAsync());
            if (i % 100 == 0) {
                link.cutAfterBytes(Direction.TO_CLIENT, 50);
            }
        }
        Set<Long> unique = new HashSet<>();
        for (CompletableFuture<Long> id : ids) {
            unique.add(get(id));
        }
        assertThat(unique).hasSize(300);
        assertThat(Collections.min(unique)).isEqualTo(1);
        assertThat(DistributedCounter.on(observer(kind), path).get()).isGreaterThanOrEqualTo(Collections.max(unique));
    }
}

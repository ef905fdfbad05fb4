package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.event.WatchedEvent;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.testing.harness.RealBackEnd;
import dev.baton.wire.op.OpCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests the client against servers that lack features. The tests that are parameterized by server matter most when
 * {@code .ci/test-zookeeper} runs them against an old release.
 */
class OlderServersIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aTransactionReportsTheStatsOfItsCreates(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());

        var result = client.transaction()
                .create(path + "/a", bytes("data"))
                .create(path + "/b-", null, CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL))
                .commit();

        for (int i = 0; i < 2; i++) {
            Stat stored = client.exists(result.created(i).path()).orElseThrow();
            assertThat(result.created(i).stat())
                    .usingRecursiveComparison()
                    .ignoringFields("ctime", "mtime")
                    .isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void oneTimeWatchesDoNotReplaceAPersistentWatch(BackEnd on) throws Exception {
        BatonClient client = client(on);
        for (AddWatchMode mode : AddWatchMode.values()) {
            String node = path + "/" + mode;
            client.create(node, null, CreateOptions.DEFAULT.withParents());
            List<WatchedEvent> always = new CopyOnWriteArrayList<>();
            List<WatchedEvent> once = new CopyOnWriteArrayList<>();
            closing(client.addWatch(node, mode, always::add));

            client.getData(node, once::add);
            client.setData(node, null);
            client.setData(node, null);
            client.exists(node, once::add);
            client.removeWatches(node, WatcherType.DATA);
            client.setData(node, null);

            await().atMost(LIMIT).untilAsserted(() -> assertThat(always).hasSize(3));
            assertThat(once).as("a change and the removal").hasSize(2);
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aClosedPersistentWatchIsRemovedFromTheServer(BackEnd on) throws Exception {
        BatonClient client = client(on);

        client.addWatch(path, AddWatchMode.PERSISTENT, event -> {}).close();

        await().atMost(LIMIT).until(() -> !client.checkWatches(path, WatcherType.ANY));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aSecondWatchModeWorksOrIsRefusedButNeverBreaksTheFirst(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        List<WatchedEvent> events = new CopyOnWriteArrayList<>();
        closing(client.addWatch(path, AddWatchMode.PERSISTENT_RECURSIVE, events::add));

        try {
            closing(client.addWatch(path, AddWatchMode.PERSISTENT, event -> {}));
        } catch (UnimplementedException e) {
            assertThat(e).hasMessageContaining("ZooKeeper 3.9");
            assertThat(System.getProperty("baton.zookeeper.jars"))
                    .as("an older server")
                    .isNotNull();
        }
        client.create(path + "/child", null);

        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(events).extracting(WatchedEvent::path).contains(path + "/child"));
    }

    private BatonClient client(ClosingProxy proxy) {
        return closing(BatonClient.connect(ClientOptions.of(proxy.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withOperationTimeout(LIMIT)
                .withBackoff(Duration.ofMillis(1), Duration.ofMillis(10))));
    }

    @Test
    void anUnknownOperationFailsAloneAndLocksSurviveIt() throws Exception {
        ClosingProxy proxy = closing(new ClosingProxy(RealBackEnd.BATON.oneMember(), OpCode.ADD_WATCH));
        BatonClient client = client(proxy);
        LockHandle lock = closing(Mutex.on(client, path + "/lock").acquire(LIMIT));
        DistributedBarrier barrier = DistributedBarrier.on(client, path + "/barrier");
        barrier.setBarrier();

        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> barrier.await(LIMIT))
                    .isInstanceOf(UnimplementedException.class)
                    .hasMessageContaining("persistent watches");
        }

        assertHeld(lock);
        assertThat(proxy.closes()).isEqualTo(1);
    }
}

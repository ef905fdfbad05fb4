package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.stream.Freshness;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.RealBackEnd;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code on} sends no request, and that a recipe's first use starts it just as {@code start} does. */
class StartIT extends RecipeSuite {
    @ParameterizedTest
    @EnumSource(value = RealBackEnd.class, names = "BATON")
    void anObjectSendsNothingBeforeItsFirstUse(BackEnd kind) throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        BatonClient client = client(link(kind), LONG_SESSION, (operation, at, nanos, error) -> requests.add(operation));
        assertThat(client.awaitConnected(LIMIT)).isTrue();
        TreeCache tree = closing(TreeCache.on(client, path));
        NearCache near = closing(NearCache.on(client, path));
        WatchStream stream = closing(WatchStream.on(client, path));
        LeaderView view = closing(LeaderView.on(client, path + "/election"));
        PersistentNode node = closing(PersistentNode.on(client, path + "/node", bytes("up")));
        NodeValue<String> value = closing(NodeValue.on(client, path + "/node", DataCodec.utf8()));
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client, path + "/s", path + "/max", 1));
        client.sync("/");
        await().atMost(LIMIT).until(() -> !requests.isEmpty());
        assertThat(requests).containsExactly("sync");

        assertThat(node.awaitCreated(LIMIT)).isTrue();
        closing(LeaderLatch.on(client, path + "/election")).start();
        await().atMost(LIMIT).until(() -> tree.get(path + "/node").isPresent());
        assertThat(near.get(path + "/node")).isPresent();
        await().atMost(LIMIT).until(() -> near.freshness().level() == Freshness.Level.LIVE);
        get(stream.ready());
        await().atMost(LIMIT).until(() -> view.leader().isPresent());
        await().atMost(LIMIT).until(() -> value.cached().equals(Optional.of("up")));
        semaphore.acquire(LIMIT).release();
    }

    @ParameterizedTest
    @EnumSource(value = RealBackEnd.class, names = "BATON")
    void aClosedObjectDoesNotStartAgain(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        client.create(path, bytes("old"), CreateOptions.DEFAULT.withParents());
        NodeValue<String> closed = NodeValue.on(client, path, DataCodec.utf8()).start();
        await().atMost(LIMIT).until(() -> closed.cached().isPresent());
        closed.close();
        PersistentNode node = PersistentNode.on(client, path + "/node", bytes("up"));
        get(node.closeAsync());

        node.start();
        closed.start().set("new");
        NodeValue<String> open = closing(NodeValue.on(client, path, DataCodec.utf8()));
        await().atMost(LIMIT).until(() -> open.cached().equals(Optional.of("new")));
        assertThat(closed.cached()).contains("old");
        assertThat(children(kind, path)).isEmpty();
    }
}

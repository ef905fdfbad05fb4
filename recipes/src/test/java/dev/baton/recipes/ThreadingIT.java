package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.RecipeContext;
import dev.baton.client.Transaction;
import dev.baton.client.internal.SharedThreads;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.GroupViewOptions;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** What the recipes promise while the event loop or the callback thread is stuck, and about the order of calls. */
class ThreadingIT extends RecipeSuite {
    private final CountDownLatch unblocked = new CountDownLatch(1);

    private void block() {
        try {
            unblocked.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    @Tag("extended")
    void aStalledEventLoopMakesNothingLookHeld(BackEnd on) throws Exception {
        SharedThreads.separate(); // other tests must not share the loop that stalls
        BatonClient client = client(on.connectString(), SHORT_SESSION);
        closing(unblocked::countDown);
        LockHandle unobserved = Mutex.on(client, path + "/a").acquire(LIMIT);
        LockHandle both = MultiLock.of(List.of(Mutex.on(client, path + "/b"), Mutex.on(client, path + "/c")))
                .acquire(LIMIT);
        List<LockState> states = new CopyOnWriteArrayList<>();
        both.addListener(states::add);
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/leader"));
        CompletableFuture<Leadership> suspended = new CompletableFuture<>();
        latch.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {}

            @Override
            public void onSuspended(Leadership leadership) {
                suspended.complete(leadership);
            }
        });
        get(latch.start().elected());

        assertThatThrownBy(() -> Mutex.on(client, path + "/d").withLock(LIMIT, lock -> {
                    RecipeContext.of(client).execute(this::block);
                    return unblocked.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
                }))
                .isInstanceOf(LockLostException.class)
                .hasCauseInstanceOf(InterruptedException.class);

        get(suspended);
        await().atMost(LIMIT).until(() -> states.contains(LockState.SUSPENDED) && unobserved.state() != LockState.HELD);
        assertThat(unobserved.isHeld()).isFalse();
        assertThat(both.isHeld()).isFalse();
        assertThat(latch.isLeader()).isFalse();
        assertThat(latch.await(Duration.ofMillis(1))).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aCachedValueFollowsWhileACallbackBlocks(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(unblocked::countDown);
        RecipeContext.of(client).callback(this::block);
        NodeValue<String> value =
                closing(NodeValue.on(client, path, DataCodec.utf8())).start();

        value.set("new");

        await().atMost(LIMIT).until(() -> value.cached().equals(Optional.of("new")));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void cancellingGivesBackAResultThatWaitsForABlockedCallback(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(unblocked::countDown);
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path + "/queue", DataCodec.utf8()));
        queue.put("item");
        RecipeContext.of(client).callback(this::block);
        var lock = Mutex.on(client, path + "/lock").acquireAsync(LIMIT);
        var item = queue.takeAsync(LIMIT);
        awaitChildren(on, path + "/lock", 1);
        awaitChildren(on, path + "/queue", 0);
        client.sync("/");

        assertThat(lock.cancel(false) & item.cancel(false)).isTrue();

        awaitChildren(on, path + "/lock", 0);
        awaitChildren(on, path + "/queue", 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aViewOfALargeGroupFollowsItsChanges(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        Transaction members = client.transaction();
        for (int i = 0; i < 1_500; i++) {
            members = members.create(path + "/m" + i, null);
        }
        members.commit();
        GroupView view = closing(ProcessGroup.on(client, path).view(GroupViewOptions.DEFAULT.withoutData()));
        assertThat(get(view.ready()).members()).hasSize(1_500);

        for (int i = 0; i < 20; i++) {
            client.delete(path + "/m" + i);
        }

        await().atMost(LIMIT)
                .until(() -> view.snapshot().members().size() == 1_480
                        && view.snapshot().current());
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void codecsAndUpdateFunctionsDoNotRunOnTheEventLoop(BackEnd on) throws Exception {
        List<String> threads = new CopyOnWriteArrayList<>();
        DataCodec<String> codec = new DataCodec<>() {
            @Override
            public byte[] encode(String text) {
                threads.add(Thread.currentThread().getName());
                return bytes(text);
            }

            @Override
            public String decode(byte[] data) {
                threads.add(Thread.currentThread().getName());
                return text(data);
            }
        };
        BatonClient client = client(on);
        NodeValue<String> value =
                closing(NodeValue.on(client, path + "/value", codec)).start();
        value.set("a");
        value.updateAndGet(old -> old.orElseThrow() + "b");
        get(value.getAsync());
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path + "/queue", codec));
        queue.putAll(List.of("a", "b"));
        queue.take(LIMIT);
        get(queue.takeAsync(LIMIT));
        WorkQueue<String> work = closing(WorkQueue.on(client, path + "/work", codec));
        work.put("a");
        work.take(LIMIT).value();

        assertThat(threads).noneMatch(name -> name.startsWith("baton-client-loop"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void aRequestAfterAReleaseSeesTheRelease(BackEnd on) throws Exception {
        BatonClient client = client(on);
        Mutex mutex = Mutex.on(client, path);
        for (int i = 0; i < 20; i++) {
            LockHandle lock = mutex.acquire(LIMIT);
            lock.release();
            assertThat(client.exists(lock.path())).isEmpty();
        }
    }
}

package dev.baton.recipes.queue;

import static dev.baton.recipes.queue.ItemRanks.ranked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.Transaction;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.WatcherType;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.ReplyBlackhole;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.wire.op.OpCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests queues on both servers, and with znodes that Curator's clients share. */
class QueueIT extends RecipeSuite {
    private static final Duration SHORT = Duration.ofMillis(200);

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void eachItemIsTakenOnceAndInOrder(BackEnd kind) throws Exception {
        SimpleQueue<byte[]> producer = SimpleQueue.on(client(kind), path, DataCodec.bytes(), 100);
        SimpleQueue<byte[]> consumer = closing(SimpleQueue.on(client(kind), path, DataCodec.bytes()));
        CompletableFuture<byte[]> early = consumer.takeAsync(LIMIT);
        assertThatThrownBy(() -> consumer.take(SHORT)).isInstanceOf(DeadlineExceededException.class);
        assertThat(consumer.poll()).isEmpty();
        producer.put(bytes("0"));
        assertThat(text(get(early))).isEqualTo("0");
        List<byte[]> items = new ArrayList<>();
        for (int i = 1; i <= 80; i++) {
            items.add(bytes("" + i));
        }
        get(producer.putAllAsync(items));
        assertThat(get(consumer.sizeAsync())).isEqualTo(80);
        assertThat(text(consumer.poll().orElseThrow())).isEqualTo("1");
        for (int i = 2; i <= 80; i++) {
            assertThat(text(consumer.take(LIMIT))).isEqualTo("" + i);
        }
        assertThat(consumer.poll()).isEmpty();
        get(producer.putAllAsync(items));
        assertThatThrownBy(() -> get(producer.putAllAsync(items))).hasCauseInstanceOf(QueueFullException.class);
        assertThat(get(consumer.sizeAsync())).isEqualTo(80);
    }

    /**
     * The queue's znode must not be a container, which would be deleted when empty. Its sequence numbers would then
     * restart, and a known name would refer to a different item.
     */
    @ParameterizedTest
    @OnBackEnds
    void theSequenceNumbersOfAQueueNeverRestart(BackEnd kind) throws Exception {
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client(kind), path, DataCodec.bytes()));
        queue.put(bytes("one"));
        assertThat(get(client(kind).existsAsync(path)).orElseThrow().ephemeralOwner())
                .isZero();
        assertThat(text(queue.take(LIMIT))).isEqualTo("one");
        SimpleQueue<byte[]> other = closing(SimpleQueue.on(client(kind), path + "/several", DataCodec.bytes()));
        get(other.putAllAsync(List.of(bytes("two"), bytes("three"))));
        assertThat(get(client(kind).existsAsync(path + "/several"))
                        .orElseThrow()
                        .ephemeralOwner())
                .isZero();
    }

    /**
     * Two consumers race for the same items, and connections break during replies. No item is duplicated, and none is
     * lost silently.
     */
    @ParameterizedTest
    @OnBackEnds
    void consumersShareItemsWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        SimpleQueue<byte[]> one = closing(SimpleQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes()));
        SimpleQueue<byte[]> other = closing(SimpleQueue.on(client(kind), path, DataCodec.bytes()));
        List<byte[]> items = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            items.add(bytes("" + i));
        }
        get(one.putAllAsync(items));
        List<CompletableFuture<byte[]>> takes = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            if (i % 6 == 0) {
                link.cutAfterBytes(Direction.TO_CLIENT, i * 5L);
            }
            takes.add(one.takeAsync(LIMIT));
            takes.add(other.takeAsync(LIMIT));
            get(takes.get(takes.size() - 2).handle((item, error) -> 0));
        }
        List<String> taken = new ArrayList<>();
        for (CompletableFuture<byte[]> take : takes) {
            taken.add(text(get(take)));
        }
        assertThat(taken).doesNotHaveDuplicates().hasSize(120);
    }

    @ParameterizedTest
    @OnBackEnds
    void takeSurvivesALostSessionAndEndsWithTheClient(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client, path, DataCodec.bytes()));
        CompletableFuture<byte[]> take = queue.takeAsync(LIMIT);
        awaitAnswer(client);
        loseSession(kind, link, client);
        SimpleQueue.on(observer(kind), path, DataCodec.bytes()).put(bytes("late"));
        assertThat(text(get(take))).isEqualTo("late");
        CompletableFuture<byte[]> atClose = queue.takeAsync(LIMIT);
        client.close();
        assertThatThrownBy(() -> get(atClose)).hasCauseInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> queue.put(bytes("x"))).isInstanceOf(ClientClosedException.class);
    }

    /** An item must still be delivered if the session expires between listing and reading it. */
    @ParameterizedTest
    @OnBackEnds
    void anItemThatCannotBeReadAtOnceIsTakenLater(BackEnd kind) throws Exception {
        SimpleQueue.on(observer(kind), path, DataCodec.bytes()).put(bytes("a"));
        FaultProxy link = link(kind);
        ReplyBlackhole blackhole = new ReplyBlackhole(link, OpCode.GET_DATA, path + "/qn-0000000000");
        BatonClient client = client(link, SESSION_TO_LOSE, blackhole);
        CompletableFuture<byte[]> take =
                closing(SimpleQueue.on(client, path, DataCodec.bytes())).takeAsync(LIMIT);
        get(blackhole.begun);
        loseSession(kind, link, client);
        assertThat(text(get(take))).isEqualTo("a");
    }

    /**
     * A take must time out and leave the item in the queue if the client has read the item but cannot remove it,
     * because it is disconnected.
     */
    @ParameterizedTest
    @OnBackEnds
    void aTakeThatCannotRemoveAnItemInTimeHasNone(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withOperationTimeout(Duration.ofSeconds(2))));
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client, path, DataCodec.bytes()));
        get(SimpleQueue.on(observer(kind), path, DataCodec.bytes()).putAllAsync(List.of(bytes("a"), bytes("b"))));
        assertThat(text(queue.take(LIMIT))).isEqualTo("a");
        awaitAnswer(client);
        cut(link, client);
        assertThatThrownBy(() -> queue.take(SHORT)).isInstanceOf(DeadlineExceededException.class);
        link.heal();
        assertThat(text(queue.take(LIMIT))).isEqualTo("b");
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void anItemStaysUntilItIsAcknowledged(BackEnd kind) throws Exception {
        WorkQueue<byte[]> producer = WorkQueue.on(client(kind), path, DataCodec.bytes());
        WorkQueue<byte[]> consumer = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        WorkQueue<byte[]> other = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        assertThatThrownBy(() -> consumer.take(SHORT)).isInstanceOf(DeadlineExceededException.class);
        get(producer.putAllAsync(List.of(bytes("a"), bytes("b"))));
        WorkItem<byte[]> first = consumer.take(LIMIT);
        WorkItem<byte[]> second = get(other.pollAsync()).orElseThrow();
        assertThat(List.of(text(first.value()), text(second.value()))).containsExactly("a", "b");
        assertThat(get(other.pollAsync())).isEmpty();
        assertThat(first.isHeld()).isTrue();
        assertThat(get(producer.sizeAsync())).isEqualTo(2);
        CompletableFuture<WorkItem<byte[]>> waiting = other.takeAsync(LIMIT);
        get(first.releaseAsync());
        WorkItem<byte[]> again = get(waiting);
        assertThat(text(again.value())).isEqualTo("a");
        assertThat(again.fencingToken()).isGreaterThan(first.fencingToken());
        again.ack();
        second.ack();
        assertThat(get(producer.sizeAsync())).isZero();
        assertThatThrownBy(first::ack).isInstanceOf(LockLostException.class);
        awaitChildren(kind, path + "-claims", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void anotherConsumerGetsTheItemOfALostSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        WorkQueue.on(observer(kind), path, DataCodec.bytes()).put(bytes("precious"));
        WorkItem<byte[]> first = WorkQueue.on(client, path, DataCodec.bytes()).take(LIMIT);
        CompletableFuture<WorkItem<byte[]>> waiting =
                closing(WorkQueue.on(client(kind), path, DataCodec.bytes())).takeAsync(LIMIT);
        loseSession(kind, link, client);
        assertThat(first.isHeld()).isFalse();
        WorkItem<byte[]> second = get(waiting);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        assertThatThrownBy(first::ack).isInstanceOf(LockLostException.class);
        second.ack();
        assertThat(children(kind, path)).isEmpty();
    }

    /**
     * A former holder's fenced transaction must fail. Its claim has the same path as the new holder's, so checking that
     * path alone would not be enough.
     */
    @ParameterizedTest
    @OnBackEnds
    void theEnsembleRejectsAFencedTransactionOfAFormerHolder(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        BatonClient other = client(kind);
        WorkQueue.on(other, path, DataCodec.bytes()).put(bytes("precious"));
        String result = other.create(path + "-result", bytes("")).path();
        WorkItem<byte[]> first = WorkQueue.on(client, path, DataCodec.bytes()).take(LIMIT);
        first.fence(client.transaction().setData(result, bytes("first"))).commit();
        CompletableFuture<WorkItem<byte[]>> waiting =
                closing(WorkQueue.on(other, path, DataCodec.bytes())).takeAsync(LIMIT);
        loseSession(kind, link, client);
        WorkItem<byte[]> second = get(waiting);
        awaitAnswer(client);
        assertThatThrownBy(first::requireHeld).isInstanceOf(LockLostException.class);
        assertThat(first.remainingLease()).isZero();
        Transaction late = client.transaction().setData(result, bytes("late"));
        assertThatThrownBy(first.fence(late)::commit).isInstanceOf(NoNodeException.class);
        second.fence(other.transaction().setData(result, bytes("second"))).commit();
        assertThat(text(other.getData(result).data())).isEqualTo("second");
        second.ack();
        awaitChildren(kind, path + "-claims", 0);
    }

    /**
     * A waiting call must get an item that its own process lost with a session, although the item's znode does not
     * change and so triggers no watch.
     */
    @ParameterizedTest
    @OnBackEnds
    void aWaitingCallOfTheSameProcessGetsTheItemOfALostSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client, path, DataCodec.bytes()));
        queue.put(bytes("precious"));
        WorkItem<byte[]> first = queue.take(LIMIT);
        CompletableFuture<WorkItem<byte[]>> waiting = queue.takeAsync(LIMIT);
        loseSession(kind, link, client);
        WorkItem<byte[]> second = get(waiting);
        assertThat(first.isHeld()).isFalse();
        assertThatThrownBy(first::ack).isInstanceOf(LockLostException.class);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        second.ack();
    }

    @ParameterizedTest
    @OnBackEnds
    void eachItemIsProcessedWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes()));
        List<byte[]> items = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            items.add(bytes("" + i));
        }
        get(WorkQueue.on(observer(kind), path, DataCodec.bytes()).putAllAsync(items));
        Set<String> done = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            link.cutAfterBytes(Direction.TO_CLIENT, i * 13L);
            WorkItem<byte[]> item = queue.take(LIMIT);
            item.ack();
            assertThat(done.add(text(item.value()))).isTrue();
        }
        link.heal();
        assertThat(done).hasSize(40);
        awaitChildren(kind, path, 0);
        awaitChildren(kind, path + "-claims", 0);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void prioritiesAndDelaysAreKept(BackEnd kind) throws Exception {
        WorkQueue<byte[]> urgent = closing(WorkQueue.on(client(kind), path, DataCodec.bytes(), ItemRanks.BY_PRIORITY));
        for (int priority : new int[] {3, -5, 1}) {
            get(urgent.putAsync(ranked(bytes("" + priority), priority)));
        }
        for (String expected : List.of("-5", "1", "3")) {
            WorkItem<byte[]> item = urgent.take(LIMIT);
            assertThat(text(item.value())).isEqualTo(expected);
            item.ack();
        }

        WorkQueue<byte[]> delayed =
                closing(WorkQueue.on(client(kind), path + "-delayed", DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        get(delayed.putAsync(ranked(bytes("in an hour"), Instant.now().plusSeconds(3_600))));
        assertThat(get(delayed.pollAsync())).isEmpty();
        get(delayed.putAsync(ranked(bytes("now"), Instant.now().minusSeconds(1))));
        WorkItem<byte[]> now = delayed.take(LIMIT);
        assertThat(text(now.value())).isEqualTo("now");
        now.ack();
        Instant due = Instant.now().plusMillis(800);
        get(delayed.putAsync(ranked(bytes("later"), due)));
        WorkItem<byte[]> later = delayed.take(LIMIT);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due.toEpochMilli());
        assertThat(text(later.value())).isEqualTo("later");
    }

    /**
     * Only the holder can postpone an item. The ensemble replaces it in one transaction, so it is neither lost nor
     * duplicated.
     */
    @ParameterizedTest
    @OnBackEnds
    void onlyTheHolderCanPostponeAnItemAndItReturnsWhenDue(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client, path, DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        get(queue.putAsync(ranked(bytes("first attempt"), Instant.now())));
        Instant due = Instant.now().plusMillis(800);
        WorkItem<byte[]> first = queue.take(LIMIT);
        first.postpone(bytes("second attempt"), due);
        assertThat(first.isHeld()).isFalse();
        assertThat(get(queue.sizeAsync())).isEqualTo(1);

        WorkItem<byte[]> second = queue.take(LIMIT);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due.toEpochMilli());
        assertThat(text(second.value())).isEqualTo("second attempt");
        get(client.deleteAsync(path + "-claims/" + second.id()));
        assertThatThrownBy(() -> second.postpone(bytes("third attempt"), due)).isInstanceOf(LockLostException.class);
        assertThat(text(queue.take(LIMIT).value())).isEqualTo("second attempt");
        assertThat(get(queue.sizeAsync())).isEqualTo(1);
    }

    /** Items added by one call are delivered in the queue's order, with the ids that the call returned. */
    @ParameterizedTest
    @OnBackEnds
    void putAllWorksWithEachOrder(BackEnd kind) throws Exception {
        WorkQueue<byte[]> urgent = closing(WorkQueue.on(client(kind), path, DataCodec.bytes(), ItemRanks.BY_PRIORITY));
        List<String> idle = get(urgent.putAllAsync(ranked(List.of(bytes("c"), bytes("d")), 9)));
        List<String> pressing = get(urgent.putAllAsync(ranked(List.of(bytes("a"), bytes("b")), -9)));
        List<String> ids = new ArrayList<>(pressing);
        ids.addAll(idle);
        for (int i = 0; i < 4; i++) {
            WorkItem<byte[]> item = urgent.take(LIMIT);
            assertThat(text(item.value())).isEqualTo("abcd".substring(i, i + 1));
            assertThat(item.id()).isEqualTo(ids.get(i));
            item.ack();
        }

        WorkQueue<byte[]> delayed =
                closing(WorkQueue.on(client(kind), path + "-delayed", DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        get(delayed.putAllAsync(ranked(List.of(bytes("later")), Instant.now().plusSeconds(3_600))));
        List<String> due = get(delayed.putAllAsync(ranked(List.of(bytes("1"), bytes("2")), Instant.now())));
        assertThat(List.of(delayed.take(LIMIT).id(), delayed.take(LIMIT).id())).isEqualTo(due);
        assertThat(get(delayed.pollAsync())).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void anItemCanBeRemovedUntilAConsumerHasClaimedIt(BackEnd kind) throws Exception {
        WorkQueue<byte[]> producer = WorkQueue.on(client(kind), path, DataCodec.bytes());
        String unwanted = producer.put(bytes("no client has taken from this queue yet"));
        assertThat(producer.remove(unwanted)).isTrue();
        assertThat(producer.remove(unwanted)).isFalse();
        assertThat(get(producer.sizeAsync())).isZero();
        String first = producer.put(bytes("a"));
        String second = producer.put(bytes("b"));
        WorkQueue<byte[]> consumer = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        WorkItem<byte[]> claimed = consumer.take(LIMIT);
        assertThat(claimed.id()).isEqualTo(first);
        assertThat(producer.remove(first)).isFalse();
        assertThat(claimed.isHeld()).isTrue();
        assertThat(producer.remove(second)).isTrue();
        assertThat(get(consumer.pollAsync())).isEmpty();
        get(claimed.releaseAsync());
        assertThat(producer.remove(first)).isTrue();
        assertThat(get(consumer.pollAsync())).isEmpty();
        awaitChildren(kind, path, 0);
        awaitChildren(kind, path + "-claims", 0);
        assertThatThrownBy(() -> producer.removeAsync("x")).isInstanceOf(IllegalArgumentException.class);
    }

    /** No consumer receives a removed item. If remove returns false, a consumer has received the item. */
    @ParameterizedTest
    @OnBackEnds
    void removeAndTakeExcludeEachOtherWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        WorkQueue<byte[]> producer = WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes());
        WorkQueue<byte[]> consumer = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        List<byte[]> items = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            items.add(bytes("" + i));
        }
        List<String> ids = get(producer.putAllAsync(items));
        int removed = 0;
        Set<String> given = new TreeSet<>();
        for (int i = 0; i < 60; i++) {
            if (i % 5 == 0) {
                link.cutAfterBytes(Direction.TO_CLIENT, i);
            }
            CompletableFuture<Boolean> removal = producer.removeAsync(ids.get(i));
            get(consumer.pollAsync()).ifPresent(item -> {
                given.add(item.id());
                item.ackAsync();
            });
            boolean takenBack = get(removal);
            removed += takenBack ? 1 : 0;
            assertThat(given.contains(ids.get(i))).as("given to a taker").isEqualTo(!takenBack);
        }
        link.heal();
        assertThat(removed).isPositive();
        awaitChildren(kind, path + "-claims", 0);
    }

    /** A call that is waiting for an item to become due must notice each new item that is due earlier. */
    @ParameterizedTest
    @OnBackEnds
    void anItemThatIsDueFirstIsTakenFirstWhenItIsPutLast(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<byte[]> delayed = closing(WorkQueue.on(client, path, DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        CompletableFuture<WorkItem<byte[]>> take = delayed.takeAsync(LIMIT);
        for (int minutes : new int[] {60, 45, 30}) {
            get(delayed.putAsync(ranked(bytes("later"), Instant.now().plusSeconds(60L * minutes))));
            // Sync twice, so that the queue has finished any listing that the new item's watch event triggered.
            get(client.syncAsync(path));
            get(client.syncAsync(path));
        }
        get(delayed.putAsync(ranked(bytes("now"), Instant.now())));
        WorkItem<byte[]> now = take.get(20, TimeUnit.SECONDS);
        assertThat(text(now.value())).isEqualTo("now");
        now.ack();
    }

    /**
     * After a lost reply, a queue object must not mistake another queue object's claim for its own. Two queue objects
     * of one client share a session, so the claim's ephemeral owner does not distinguish them.
     */
    @ParameterizedTest
    @OnBackEnds
    void aLostReplyToAClaimLeavesTheClaimOfAnotherQueueObjectAlone(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        WorkQueue<byte[]> one = closing(WorkQueue.on(client, path, DataCodec.bytes()));
        WorkQueue<byte[]> sibling = closing(WorkQueue.on(client, path, DataCodec.bytes()));
        get(one.putAllAsync(List.of(bytes("a"), bytes("b"))));
        WorkItem<byte[]> first = one.take(LIMIT); // the queue has also listed the second item, and will try to claim it
        WorkItem<byte[]> second = sibling.take(LIMIT);
        assertThat(List.of(text(first.value()), text(second.value()))).containsExactly("a", "b");
        link.cutAfterBytes(Direction.TO_CLIENT, 0);
        CompletableFuture<WorkItem<byte[]>> waiting = one.takeAsync(LIMIT);
        await().atMost(LIMIT).until(() -> link.acceptedCount() > 1);
        get(client.syncAsync(path));
        assertThat(get(one.pollAsync())).isEmpty();
        assertThat(waiting).isNotDone();
        second.ack();
        get(first.releaseAsync());
        assertThat(text(get(waiting).value())).isEqualTo("a");
    }

    /**
     * An item must not count as held once the session lease has expired, even if the client has not noticed the broken
     * connection. Another consumer may have it by then.
     */
    @ParameterizedTest
    @OnBackEnds
    @Tag("extended")
    void anItemIsHeldOnlyWhileTheClientCanProveItsSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SHORT_SESSION);
        WorkQueue.on(observer(kind), path, DataCodec.bytes()).put(bytes("precious"));
        WorkItem<byte[]> item =
                closing(WorkQueue.on(client, path, DataCodec.bytes())).take(LIMIT);
        long first = RecipeContext.of(client).leaseExpiryNanos();
        // the client renews the lease while it holds an item, although nothing else happens
        await().atMost(LIMIT).until(() -> RecipeContext.of(client).leaseExpiryNanos() - first > 0);
        link.hold();
        await().pollInterval(Duration.ofMillis(1)).atMost(LIMIT).until(() -> {
            boolean unproven = RecipeContext.of(client).leaseExpiryNanos() - System.nanoTime() < 0;
            assertThat(unproven && item.isHeld()).isFalse();
            return unproven;
        });
        link.heal();
    }

    /** A consumer loop may call take once more after close, which must not restart lease renewal. */
    @ParameterizedTest
    @OnBackEnds
    @Tag("extended")
    void aClosedQueueGivesNoItemsAndSendsNoRequests(BackEnd kind) throws Exception {
        BatonClient client = client(kind.connectString(), SHORT_SESSION);
        WorkQueue<byte[]> queue = WorkQueue.on(client, path, DataCodec.bytes());
        SimpleQueue<byte[]> simple = SimpleQueue.on(client, path + "-simple", DataCodec.bytes());
        queue.put(bytes("a"));
        WorkItem<byte[]> item = queue.take(LIMIT);
        CompletableFuture<?> waiting = queue.takeAsync(LIMIT);
        CompletableFuture<?> waitingToo = simple.takeAsync(LIMIT);
        List<String> nodes = List.of(path, path + "-claims", path + "-simple");
        for (String node : nodes) {
            await("watch on " + node).atMost(LIMIT).until(() -> get(client.checkWatchesAsync(node, WatcherType.ANY)));
        }
        queue.close();
        simple.close();
        assertThatThrownBy(() -> get(waiting)).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> get(waitingToo)).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> queue.take(LIMIT)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> get(queue.pollAsync())).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> simple.take(LIMIT)).isInstanceOf(IllegalStateException.class);
        item.ack();
        for (String node : nodes) {
            await("no watch on " + node)
                    .atMost(LIMIT)
                    .until(() -> !get(client.checkWatchesAsync(node, WatcherType.ANY)));
        }
        await("end of the session's proofs")
                .atMost(LIMIT)
                .until(() -> RecipeContext.of(client).leaseExpiryNanos() - System.nanoTime() < 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void pollWaitsForAnItemUntilItsTimeout(BackEnd kind) throws Exception {
        WorkQueue<String> work = closing(WorkQueue.on(client(kind), path + "/work", DataCodec.utf8()));
        SimpleQueue<String> simple = closing(SimpleQueue.on(client(kind), path + "/simple", DataCodec.utf8()));
        assertThat(work.poll(SHORT)).isEmpty();
        assertThat(simple.poll(SHORT)).isEmpty();
        CompletableFuture<Optional<WorkItem<String>>> claimed = work.pollAsync(LIMIT);
        CompletableFuture<Optional<String>> removed = simple.pollAsync(LIMIT);
        work.put("a");
        simple.put("b");
        assertThat(get(claimed).orElseThrow().values()).containsExactly("a");
        assertThat(get(removed)).contains("b");
    }

    @ParameterizedTest
    @OnBackEnds
    void anItemThatTheCodecRefusesCanBeAcknowledged(BackEnd kind) throws Exception {
        DataCodec<Integer> numbers = DataCodec.of(number -> bytes("" + number), data -> Integer.valueOf(text(data)));
        WorkQueue.on(client(kind), path, DataCodec.utf8()).put("no number");
        WorkQueue<Integer> queue = closing(WorkQueue.on(client(kind), path, numbers));
        WorkItem<Integer> item = queue.take(LIMIT);
        assertThatThrownBy(item::value)
                .isInstanceOf(MalformedValueException.class)
                .hasCauseInstanceOf(NumberFormatException.class);
        item.ack();
        assertThat(queue.size()).isZero();
    }
}

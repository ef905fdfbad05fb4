package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests which items a consumer claims ahead, and that nobody pays for it. */
class ClaimAheadIT extends RecipeSuite {
    private static final int ITEMS = 20;

    /** An item at which a quick handler has others waiting behind it. */
    private static final int MIDDLE = 10;

    private static final List<String> ALL =
            IntStream.range(0, ITEMS).mapToObj(Integer::toString).toList();

    private final Queue<String> started = new ConcurrentLinkedQueue<>();
    private final AtomicInteger claimsEver = new AtomicInteger();
    private final AtomicInteger claimsNow = new AtomicInteger();
    private final AtomicInteger claimsMax = new AtomicInteger();
    private final CompletableFuture<Void> inMiddle = new CompletableFuture<>();
    private final CountDownLatch goOn = new CountDownLatch(1);
    private FaultProxy link;
    private BatonClient client;

    /** Fills the queue, and connects a client whose round trips take much longer than an empty handler. */
    private WorkQueue<String> backlog(BackEnd kind, WorkQueueOptions<? super String> options) {
        link = link(kind);
        client = client(link, LONG_SESSION);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path, DataCodec.utf8(), options));
        queue.putAll(ALL);
        link.delay(Direction.TO_CLIENT, Duration.ofMillis(20));
        return queue;
    }

    private WorkQueue<String> elsewhere(BackEnd kind, WorkQueueOptions<? super String> options) {
        return closing(WorkQueue.on(observer(kind), path, DataCodec.utf8(), options));
    }

    private void countClaims(BackEnd kind) {
        String parent = path + "-claims/";
        closing(observer(kind).addWatch(path + "-claims", AddWatchMode.PERSISTENT_RECURSIVE, event -> {
            if (event.path().startsWith(parent) && QueueLayout.itemOfHolder(event.path()) == null) {
                boolean created = event.type() == WatchEventType.NODE_CREATED;
                claimsEver.addAndGet(created ? 1 : 0);
                claimsMax.accumulateAndGet(claimsNow.addAndGet(created ? 1 : -1), Math::max);
            }
        }));
    }

    private void record(WorkItem<String> item) {
        started.add(item.attempt() == 1 ? item.value() : item.value() + " on attempt " + item.attempt());
    }

    private static boolean isMiddle(WorkItem<String> item) {
        return item.value().equals(ALL.get(MIDDLE));
    }

    /** Returns the most items that one handler has held at a time, once it has finished them all. */
    private int drain(BackEnd kind, WorkQueue<String> queue, ItemHandler<String> handler) {
        countClaims(kind);
        closing(queue.consume(item -> {
            record(item);
            handler.handle(item);
        }));
        awaitChildren(kind, path, 0);
        await().atMost(LIMIT).until(() -> claimsEver.get() >= ITEMS && claimsNow.get() == 0);
        return claimsMax.get();
    }

    /** Returns when one handler is stalled in the middle, and items behind it have been claimed. */
    private WorkQueueConsumer stall(BackEnd kind, WorkQueue<String> queue) throws Exception {
        countClaims(kind);
        WorkQueueConsumer consumer = closing(queue.consume(item -> {
            record(item);
            if (isMiddle(item)) {
                inMiddle.complete(null);
                goOn.await();
            }
        }));
        closing(goOn::countDown);
        get(inMiddle);
        await().pollInterval(Duration.ofMillis(5)).atMost(LIMIT).until(() -> claimsEver.get() > MIDDLE + 1);
        return consumer;
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQuickHandlerHoldsUpToFourItemsAndGetsThemInOrder(BackEnd kind) {
        assertThat(drain(kind, backlog(kind, WorkQueueOptions.DEFAULT), item -> {}))
                .isBetween(2, 4);
        assertThat(started).containsExactlyElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aSlowHandlerHoardsNothing(BackEnd kind) {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        link.delay(Direction.TO_CLIENT, Duration.ofMillis(2));
        // Each item takes far more round trips than a claim.
        assertThat(drain(kind, queue, item -> IntStream.range(0, 40).forEach(i -> client.setData(path, new byte[0]))))
                .isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQueueWithPrioritiesIsNotClaimedAhead(BackEnd kind) {
        WorkQueueOptions<String> options = WorkQueueOptions.of(QueueOrder.priority(item -> 1));
        assertThat(drain(kind, backlog(kind, options), item -> {})).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLastAttemptIsNotClaimedAhead(BackEnd kind) {
        assertThat(drain(kind, backlog(kind, WorkQueueOptions.DEFAULT.withMaxAttempts(1)), item -> {}))
                .isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void claimingAheadStopsAtARetry(BackEnd kind) throws Exception {
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withBackoff(Duration.ZERO, Duration.ZERO);
        WorkQueue<String> queue = backlog(kind, options);
        WorkQueue<String> other = elsewhere(kind, options);
        List<WorkItem<String>> taken = new ArrayList<>();
        for (int i = 0; i < ITEMS; i++) {
            taken.add(other.take(LIMIT));
        }
        taken.forEach(item -> item.fail(new IllegalStateException("thrown by the test")));

        assertThat(drain(kind, queue, item -> {})).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void nothingIsClaimedAheadWhileTheClientRetriesACrash(BackEnd kind) throws Exception {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        FaultProxy lostLink = link(kind);
        BatonClient crashing = client(lostLink, SESSION_TO_LOSE);
        WorkQueue<String> poisoned = closing(WorkQueue.on(crashing, path + "2", DataCodec.utf8()));
        poisoned.put("poison");
        var unused = poisoned.take(LIMIT);
        loseSession(kind, lostLink, crashing);
        WorkItem<String> retry =
                closing(WorkQueue.on(client, path + "2", DataCodec.utf8())).take(LIMIT);

        assertThat(retry.attempt()).isEqualTo(2);
        assertThat(drain(kind, queue, item -> {})).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void theItemsBehindAStalledHandlerGoToOthersAtNoCost(BackEnd kind) throws Exception {
        stall(kind, backlog(kind, WorkQueueOptions.DEFAULT));

        closing(elsewhere(kind, WorkQueueOptions.DEFAULT).consume(this::record));

        awaitChildren(kind, path, 1);
        assertThat(started).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void noWaitingItemStartsAfterAPause(BackEnd kind) throws Exception {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        WorkQueueConsumer consumer = stall(kind, queue);

        queue.pause();
        goOn.countDown();
        DueWork.assertFinished(LIMIT, List.of(consumer), List::of);

        assertThat(started).containsExactlyElementsOf(ALL.subList(0, MIDDLE + 1));
        assertThat(queue.status().claimed()).isZero();
        queue.resume();
        DueWork.assertFinished(LIMIT, List.of(consumer), List::of);
        assertThat(started).containsExactlyElementsOf(ALL);
        assertThat(queue.size()).isZero();
    }

    /** The first claim on its way returns during the pause, and the next one after it. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aShortPauseKeepsTheOrder(BackEnd kind) {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        String pause = path + "-state/paused";

        // One connection carries these requests and the claims, so the server applies them in this order.
        drain(kind, queue, item -> {
            if (isMiddle(item)) {
                // On a slow machine, the next item may not start before the pause is known.
                var unused = client.createAsync(pause, new byte[0]).thenCompose(done -> client.deleteAsync(pause));
            } else if (item.value().equals(ALL.get(MIDDLE + 1))) {
                var unused = client.deleteAsync(pause);
            }
        });

        assertThat(started).containsExactlyElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void closeReturnsTheWaitingItemsAndAwaitsEveryAcknowledgment(BackEnd kind) throws Exception {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        WorkQueueConsumer consumer = stall(kind, queue);
        link.delay(Direction.TO_SERVER, Duration.ofMillis(50));

        CompletableFuture<Void> closed = consumer.closeAsync(LIMIT);
        goOn.countDown();
        get(closed);

        WorkQueue<String> other = elsewhere(kind, WorkQueueOptions.DEFAULT);
        assertThat(other.status().claimed()).isZero();
        assertThat(other.size()).isEqualTo(ITEMS - MIDDLE - 1);
        closing(other.consume(this::record));
        awaitChildren(kind, path, 0);
        assertThat(started).containsExactlyElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void closingTheClientCostsTheWaitingItemsNoAttempt(BackEnd kind) throws Exception {
        stall(kind, backlog(kind, WorkQueueOptions.DEFAULT));

        client.close();
        closing(elsewhere(kind, WorkQueueOptions.DEFAULT).consume(this::record));

        awaitChildren(kind, path, 0);
        assertThat(started).containsExactlyElementsOf(withMiddleAgain("10"));
    }

    private static List<String> withMiddleAgain(String again) {
        List<String> expected = new ArrayList<>(ALL);
        expected.add(MIDDLE + 1, again);
        return expected;
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anImmediateRetryComesBeforeTheWaitingItems(BackEnd kind) {
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withBackoff(Duration.ZERO, Duration.ZERO);

        int held = drain(kind, backlog(kind, options), item -> {
            if (isMiddle(item) && item.attempt() == 1) {
                throw new IllegalStateException("thrown by the test");
            }
        });

        assertThat(held).isGreaterThan(1);
        assertThat(started).containsExactlyElementsOf(withMiddleAgain("10 on attempt 2"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aReleasedItemComesBeforeTheWaitingOnes(BackEnd kind) {
        AtomicBoolean released = new AtomicBoolean();

        int held = drain(kind, backlog(kind, WorkQueueOptions.DEFAULT), item -> {
            if (isMiddle(item) && !released.getAndSet(true)) {
                item.release();
            }
        });

        assertThat(held).isGreaterThan(1);
        assertThat(started).containsExactlyElementsOf(withMiddleAgain("10"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void brokenConnectionsNeitherRepeatNorReorderItems(BackEnd kind) {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);

        int held = drain(kind, queue, item -> {
            if (isMiddle(item)) {
                link.cutAfterBytes(Direction.TO_CLIENT, 100);
            }
        });

        assertThat(held).isGreaterThan(1);
        assertThat(started).containsExactlyElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLostSessionMakesNoDeadLetter(BackEnd kind) throws Exception {
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withMaxAttempts(2);
        WorkQueue<String> other = elsewhere(kind, options);
        other.putAll(ALL);
        link = link(kind);
        client = client(link, SESSION_TO_LOSE);
        link.delay(Direction.TO_CLIENT, Duration.ofMillis(20));
        WorkQueueConsumer consumer = stall(kind, closing(WorkQueue.on(client, path, DataCodec.utf8(), options)));

        loseSession(kind, link, client);
        goOn.countDown();

        DueWork.assertFinished(LIMIT, List.of(consumer), List::of);
        assertThat(other.deadLetters()).isEmpty();
        assertThat(started.stream().map(text -> text.split(" ", -1)[0]).distinct())
                .containsExactlyElementsOf(ALL);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void theLastItemsOfABacklogReachTheHandlersOfAllInstances(BackEnd kind) throws Exception {
        WorkQueue<String> queue = backlog(kind, WorkQueueOptions.DEFAULT);
        CountDownLatch together = new CountDownLatch(4);
        ItemHandler<String> handler = item -> {
            record(item);
            if (Integer.parseInt(item.value()) >= ITEMS - 4) {
                together.countDown();
                together.await(); // returns only if each handler gets one of the four
            }
        };
        closing(queue.consume(2, handler));
        closing(closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.utf8()))
                .consume(2, handler));

        awaitChildren(kind, path, 0);
        assertThat(started).containsExactlyInAnyOrderElementsOf(ALL);
    }
}

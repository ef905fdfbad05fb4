package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests attempts, delays and dead letters. */
class QueueAttemptsIT extends RecipeSuite {
    private static final Exception BROKEN = new IllegalStateException("broken", new ArithmeticException("cause"));
    private static final Duration HOUR = Duration.ofHours(1);

    private static WorkQueueOptions<Object> attempts(int max) {
        return WorkQueueOptions.DEFAULT.withMaxAttempts(max).withBackoff(Duration.ZERO, Duration.ZERO);
    }

    private WorkQueue<String> queue(BatonClient client, WorkQueueOptions<? super String> options) {
        return closing(WorkQueue.on(client, path, DataCodec.utf8(), options));
    }

    private List<String> notes(BackEnd kind) throws Exception {
        List<String> notes = new ArrayList<>();
        for (int shard = 0; shard < 8; shard++) {
            notes.addAll(children(kind, path + "-state/" + shard));
        }
        return notes;
    }

    /** Deletes the claims, as session expiry would, while the client believes that it still holds the items. */
    private void crash(BackEnd kind, BatonClient client, String node) throws Exception {
        for (String claim : children(kind, node + "-claims")) {
            observer(kind).delete(node + "-claims/" + claim);
        }
        client.close();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anItemIsRetriedUntilItIsADeadLetterThatCanBeRequeuedOrPurged(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queue(client(kind), attempts(2));
        List<String> ids = queue.putAll(List.of("a", "b"));
        List<String> deliveries = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            queue.take(LIMIT).release();
            WorkItem<String> item = queue.take(LIMIT);
            deliveries.add(item.value() + item.attempt());
            item.fail(BROKEN);
        }

        assertThat(deliveries).containsExactly("a1", "a2", "b1", "b2");
        assertThat(queue.deadLetters()).extracting(DeadLetter::id).isEqualTo(ids);
        DeadLetter<String> letter = queue.deadLetters().get(0);
        assertThat(letter.value()).isEqualTo("a");
        assertThat(letter.attempts()).isEqualTo(2);
        assertThat(letter.lastError())
                .startsWith("java.lang.ArithmeticException: cause")
                .contains("broken");
        assertThat(queue.size()).isZero();
        assertThat(notes(kind)).isEmpty();

        assertThat(queue.requeueDeadLetter(ids.get(1))).isTrue();
        assertThat(queue.requeueDeadLetter(ids.get(1))).isFalse();
        WorkItem<String> again = queue.take(LIMIT);
        assertThat(again.value() + again.attempt()).isEqualTo("b1");
        assertThat(queue.status())
                .extracting(QueueStatus::depth, QueueStatus::claimed, QueueStatus::deadLetters)
                .containsExactly(1, 1, 1);
        assertThat(queue.purgeDeadLetters()).isEqualTo(1);
        assertThat(queue.deadLetters()).isEmpty();
    }

    /** Adds items, and crashes a client that holds all of them. */
    private void putAndCrash(BackEnd kind, String node, String... values) throws Exception {
        BatonClient process = client(kind);
        WorkQueue<String> queue = closing(WorkQueue.on(process, node, DataCodec.utf8()));
        for (String value : values) {
            queue.put(value);
            assertThat(queue.take(LIMIT).value()).isEqualTo(value);
        }
        crash(kind, process, node);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aPoisonItemBecomesADeadLetterAndCostsEachNeighborOneAttempt(BackEnd kind) throws Exception {
        WorkQueue<String> producer = queue(observer(kind), attempts(3));
        producer.putAll(List.of("first", "poison", "last"));
        Map<String, Integer> succeededInAttempt = new HashMap<>();
        while (producer.size() > 0) {
            BatonClient process = client(kind);
            WorkQueue<String> queue = queue(process, attempts(3));
            List<WorkItem<String>> batch = new ArrayList<>();
            for (var item = queue.poll(); item.isPresent(); item = queue.poll()) {
                batch.add(item.get());
            }
            if (batch.stream().anyMatch(item -> item.value().equals("poison"))) {
                crash(kind, process, path);
            } else {
                batch.forEach(item -> succeededInAttempt.put(item.value(), item.attempt()));
                batch.forEach(WorkItem::ack);
                process.close();
            }
        }

        assertThat(succeededInAttempt).isEqualTo(Map.of("first", 2, "last", 2));
        assertThat(producer.deadLetters()).singleElement().satisfies(letter -> {
            assertThat(letter.value()).isEqualTo("poison");
            assertThat(letter.attempts()).isEqualTo(3);
            assertThat(letter.lastError()).contains("crashed");
        });
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void withASingleAttemptACrashMakesEveryHeldItemADeadLetter(BackEnd kind) throws Exception {
        putAndCrash(kind, path, "poison", "neighbor");
        WorkQueue<String> queue = queue(client(kind), attempts(1));

        assertThat(queue.poll()).isEmpty();
        assertThat(queue.deadLetters()).extracting(DeadLetter::value).containsExactly("poison", "neighbor");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aStuckRetryOfACrashHoldsUpOnlyOtherSuchRetries(BackEnd kind) throws Exception {
        putAndCrash(kind, path, "stuck", "crashed");
        putAndCrash(kind, path + "-other", "crashed elsewhere");
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, attempts(2));
        WorkQueue<String> other = closing(WorkQueue.on(client, path + "-other", DataCodec.utf8()));
        WorkItem<String> stuck = queue.take(LIMIT);
        queue.put("fresh");
        other.put("fresh elsewhere");

        assertThat(queue.take(LIMIT).value()).isEqualTo("fresh");
        assertThat(other.take(LIMIT).value()).isEqualTo("fresh elsewhere");
        assertThat(queue.poll()).isEmpty();
        CompletableFuture<WorkItem<String>> waiting = other.takeAsync(HOUR);
        assertThat(other.poll()).isEmpty();

        stuck.ack();
        assertThat(get(waiting).value()).isEqualTo("crashed elsewhere");
        get(waiting).ack();
        assertThat(queue.take(LIMIT).value()).isEqualTo("crashed");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aSkippedItemGoesToAnotherClientAndIsOrdinaryOnceItHasFailedThere(BackEnd kind) throws Exception {
        putAndCrash(kind, path, "stuck", "skipped");
        WorkQueue<String> queue = queue(client(kind), attempts(3));
        assertThat(queue.take(LIMIT).value()).isEqualTo("stuck");
        assertThat(queue.poll()).isEmpty();

        queue(client(kind), attempts(3)).take(LIMIT).fail(BROKEN);

        assertThat(queue.poll().map(WorkItem::value)).contains("skipped");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRetryThatWasLostWithItsSessionComesBackAndDoesNotHoldUpTheNextOne(BackEnd kind) throws Exception {
        putAndCrash(kind, path, "abandoned", "next");
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        WorkQueue<String> queue = queue(client, attempts(5));
        WorkItem<String> abandoned = queue.take(LIMIT);

        loseSession(kind, link, client);
        awaitChildren(kind, path + "-claims", 0);

        WorkItem<String> again = queue.take(LIMIT);
        assertThat(again.id()).isEqualTo(abandoned.id());
        get(abandoned.releaseAsync()); // must not affect the new claim
        again.ack();
        assertThat(queue.take(LIMIT).value()).isEqualTo("next");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theWarningForASkippedItemNamesTheRetryThatItWaitsFor(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(WorkQueue.class));
        putAndCrash(kind, path, "stuck", "skipped");
        WorkQueue<String> queue = queue(client(kind), attempts(2));
        WorkItem<String> stuck = queue.take(LIMIT);

        assertThat(queue.poll()).isEmpty();

        assertThat(log.warningsWith(path + "/" + stuck.id())).anyMatch(line -> line.contains("skipping"));
    }

    /** A process that runs out of memory often loses its session first, and dies only later. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aHandlerThatOutlivesItsSessionIsStillRetryingItsItem(BackEnd kind) throws Exception {
        putAndCrash(kind, path, "stuck");
        putAndCrash(kind, path + "-other", "crashed");
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        CompletableFuture<Void> started = new CompletableFuture<>();
        var unused = queue(client, attempts(5)).consume(item -> {
            started.complete(null);
            new CountDownLatch(1).await();
        });
        get(started);

        loseSession(kind, link, client);

        closing(WorkQueue.on(observer(kind), path + "-other", DataCodec.utf8())).put("fresh");
        WorkQueue<String> other = closing(WorkQueue.on(client, path + "-other", DataCodec.utf8()));
        assertThat(other.take(LIMIT).value()).isEqualTo("fresh");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anExceptionThatCannotDescribeItselfFailsTheAttempt(BackEnd kind) throws Exception {
        @SuppressWarnings("serial")
        class Recursive extends RuntimeException {
            @Override
            public String getMessage() {
                throw new StackOverflowError();
            }
        }
        WorkQueue<String> queue = queue(client(kind), attempts(1));
        queue.put("item");

        queue.take(LIMIT).fail(new Recursive());

        assertThat(queue.deadLetters()).extracting(DeadLetter::lastError).containsExactly(Recursive.class.getName());
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void shuttingDownGivesTheAttemptBack(BackEnd kind) throws Exception {
        WorkQueue<String> survivor = queue(observer(kind), attempts(1));
        survivor.put("item");
        BatonClient taking = client(kind);
        assertThat(queue(taking, attempts(1)).take(LIMIT).attempt()).isEqualTo(1);
        taking.close();
        BatonClient consuming = client(kind);
        CompletableFuture<Integer> started = new CompletableFuture<>();
        var unused = queue(consuming, attempts(1)).consume(item -> {
            started.complete(item.attempt());
            new CountDownLatch(1).await();
        });
        assertThat(get(started)).isEqualTo(1);
        consuming.close();

        assertThat(survivor.take(LIMIT).attempt()).isEqualTo(1);
    }

    @ParameterizedTest
    @OnBackEnds
    void eachAttemptCountsOnceWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        WorkQueue<String> producer = queue(observer(kind), attempts(3));
        WorkQueue<String> queue = queue(client(link, LONG_SESSION), attempts(3));
        producer.putAll(List.of("a", "b"));
        for (int i = 0; i < 6; i++) {
            link.cutAfterBytes(Direction.TO_CLIENT, i * 130L);
            WorkItem<String> item = queue.take(LIMIT);
            assertThat(item.attempt()).isEqualTo(i % 3 + 1);
            link.cutAfterBytes(Direction.TO_CLIENT, 0);
            item.fail(BROKEN);
        }
        assertThat(producer.deadLetters()).extracting(DeadLetter::value).containsExactly("a", "b");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void delayedItemsNeitherComeEarlyNorCostReads(BackEnd kind) throws Exception {
        WorkQueue<String> producer = queue(observer(kind), WorkQueueOptions.DEFAULT);
        AtomicInteger requests = new AtomicInteger();
        RequestListener counting = (operation, at, nanos, error) -> requests.incrementAndGet();
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(kind.connectString())
                .withOperationTimeout(LIMIT)
                .withRequestListener(counting)));
        WorkQueue<String> waiting = queue(client(kind), WorkQueueOptions.DEFAULT.withBackoff(HOUR, HOUR));
        CompletableFuture<WorkItem<String>> first = waiting.takeAsync(LIMIT);
        for (int i = 0; i < 100; i++) {
            producer.put("later", HOUR);
        }
        Instant due = Instant.now().plusMillis(300);
        producer.put("soon", Duration.ofMillis(300));
        assertThat(get(first).value()).isEqualTo("soon");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due.toEpochMilli());
        get(first).fail(BROKEN);
        producer.put("now");

        assertThat(queue(client, WorkQueueOptions.DEFAULT).poll().orElseThrow().value())
                .isEqualTo("now");
        assertThat(requests.get()).isLessThan(50);
        assertThat(producer.status().delayed()).isEqualTo(101);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aDelayedItemTakesItsPlaceInTheOrderOnceItIsDue(BackEnd kind) throws Exception {
        for (QueueOrder<String> order : List.of(QueueOrder.<String>arrival(), QueueOrder.priority(String::length))) {
            AtomicLong now = new AtomicLong(System.currentTimeMillis());
            WorkQueue<String> queue =
                    queue(client(kind), WorkQueueOptions.of(order).withClock(now::get));
            queue.put("a", Duration.ofSeconds(2));
            queue.put("b");
            queue.put("c", Duration.ofSeconds(1));
            queue.put("dd", Duration.ofSeconds(1));
            queue.put("ee");
            now.addAndGet(2_001);

            for (String expected : List.of("a", "b", "c", "dd", "ee")) {
                WorkItem<String> item = queue.poll().orElseThrow();
                assertThat(item.value()).isEqualTo(expected);
                item.ack();
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void notesOfItemsThatAreGoneAreDeletedAndDoNotApplyToNamesakes(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT.withBackoff(HOUR, HOUR));
        String id = queue.put("old");
        queue.take(LIMIT).fail(BROKEN);
        client.delete(path, DeleteOptions.DEFAULT.withChildren());

        assertThat(queue.put("new")).isEqualTo(id);
        WorkItem<String> namesake = queue.take(LIMIT);
        assertThat(namesake.attempt()).isEqualTo(1);
        String takenByCurator = queue.put("failed here");
        queue.take(LIMIT).fail(BROKEN);
        client.delete(path + "/" + takenByCurator);
        namesake.ack();
        await().atMost(LIMIT).until(() -> notes(kind).isEmpty());
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aDeadLetterWithoutRoomStaysInTheQueueAndIsManagedLikeTheOthers(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queue(client(kind), attempts(1).withMaxDeadLetters(1));
        List<String> ids = queue.putAll(List.of("moved", "purged", "requeued"));
        for (int i = 0; i < ids.size(); i++) {
            queue.take(LIMIT).fail(new IllegalStateException("é".repeat(100_000)));
        }

        assertThat(queue.poll()).isEmpty();
        assertThat(queue.status())
                .isEqualTo(new QueueStatus(path, 0, 0, 0, 0, Optional.empty(), 3, Optional.empty(), false));
        assertThat(queue.deadLetters())
                .allSatisfy(letter -> assertThat(bytes(letter.lastError())).hasSizeBetween(1_000, 1_024))
                .extracting(letter -> letter.value() + letter.attempts())
                .containsExactly("moved1", "purged1", "requeued1");

        assertThat(queue.purgeDeadLetter(ids.get(1))).isTrue();
        assertThat(queue.requeueDeadLetter(ids.get(2))).isTrue();
        assertThat(queue.purgeDeadLetter(ids.get(2))).isFalse();
        WorkItem<String> again = queue.take(LIMIT);
        assertThat(again.value() + again.attempt()).isEqualTo("requeued1");
        again.ack();
        assertThat(queue.size()).isZero();
        assertThat(notes(kind)).isEmpty();
    }

    /** Fills the dead letters and then the queue with four items that have no attempts left. */
    private WorkQueue<String> queueAfterOutage(BackEnd kind) throws Exception {
        WorkQueue<String> queue =
                queue(client(kind), attempts(1).withMaxItems(2).withMaxDeadLetters(2));
        for (String value : List.of("a", "b", "c", "d")) {
            queue.put(value);
            queue.take(LIMIT).fail(BROKEN);
        }
        assertThatThrownBy(() -> queue.put("e"))
                .isInstanceOf(QueueFullException.class)
                .hasMessageContaining("--requeue");
        return queue;
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void oneRequeueRecoversFromAnOutageEvenAfterARequeueThatCameTooEarly(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queueAfterOutage(kind);
        assertThat(queue.requeueDeadLetters()).isEqualTo(4);
        for (int i = 0; i < 4; i++) {
            queue.take(LIMIT).fail(BROKEN);
        }
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        closing(queue.consume(item -> processed.add(item.value())));

        // Like the command line, the operator knows none of the queue's options.
        assertThat(queue(observer(kind), WorkQueueOptions.DEFAULT).requeueDeadLetters())
                .isEqualTo(4);

        awaitChildren(kind, path, 0);
        assertThat(processed).containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(queue.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRequeueThatStopsHalfwayIsFinishedByTheNext(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queueAfterOutage(kind);
        for (int done = 1; done <= 4; done++) {
            AtomicInteger writesLeft = new AtomicInteger(done);
            CompletableFuture<Void> stop = new CompletableFuture<>();
            BatonClient operator = closing(BatonClient.connect(ClientOptions.of(kind.connectString())
                    .withOperationTimeout(LIMIT)
                    .withRequestListener((operation, at, nanos, error) -> {
                        if (operation.equals("multi") && writesLeft.decrementAndGet() == 0) {
                            stop.complete(null);
                        }
                    })));
            CompletableFuture<Integer> requeue = queue(operator, attempts(1)).requeueDeadLettersAsync();
            stop.thenRun(() -> requeue.cancel(false));
            get(stop);
            operator.close();

            queue.requeueDeadLetters();

            List<String> values = new ArrayList<>();
            for (var item = queue.poll(); item.isPresent(); item = queue.poll()) {
                values.add(item.get().value());
                item.get().fail(BROKEN);
            }
            assertThat(values).containsExactlyInAnyOrder("a", "b", "c", "d");
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theLargestItemCanBecomeADeadLetterAndBeRequeued(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, attempts(1));
        int largest = RecipeContext.of(client).maxFrameBytes()
                - DeadLetterStore.reserveBytes(new QueueLayout(client, path, path + QueueLayout.CLAIMS))
                - ItemCodec.encode(new byte[0], "", "").length;
        assertThatThrownBy(() -> queue.put("x".repeat(largest + 1))).isInstanceOf(RequestTooLargeException.class);
        queue.put("x".repeat(largest));

        queue.take(LIMIT).fail(new IllegalStateException("e".repeat(5_000)));

        assertThat(queue.requeueDeadLetters()).isEqualTo(1);
        assertThat(queue.take(LIMIT).value()).hasSize(largest);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anItemThatCannotBeDecodedBecomesADeadLetter(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        queue(client, attempts(2)).put("no number");
        DataCodec<Integer> numbers = DataCodec.of(number -> bytes("" + number), data -> Integer.valueOf(text(data)));
        WorkQueue<Integer> queue = closing(WorkQueue.on(client, path, numbers, attempts(2)));
        Queue<Integer> attempts = new ConcurrentLinkedQueue<>();
        closing(queue.consume(item -> {
            attempts.add(item.attempt());
            item.value();
        }));

        awaitChildren(kind, path + "-dead", 1);
        assertThat(attempts).containsExactly(1, 2);
        assertThat(queue.deadLetters().get(0).lastError()).contains("NumberFormatException");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void eachItemThatWillNotBeRetriedIsOneError(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(WorkQueue.class.getPackageName()));
        WorkQueue<String> queue = queue(client(kind), attempts(2));
        queue.putAll(List.of("throws", "fails itself", "acknowledges", "recovers"));

        WorkQueueConsumer consumer = closing(queue.consume(1, item -> {
            if (item.value().equals("fails itself")) {
                item.fail(BROKEN);
            } else if (item.value().equals("acknowledges")) {
                item.ack();
            } else if (item.value().equals("recovers") && item.attempt() == 2) {
                return;
            }
            throw BROKEN;
        }));
        await().atMost(LIMIT).until(() -> queue.size() == 0);
        consumer.close();

        assertThat(log.errorsWith(path + "/"))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("failed on attempt 2 of 2"),
                        line -> assertThat(line).contains("is now a dead letter"),
                        line -> assertThat(line).contains("after it had acknowledged"));
    }
}

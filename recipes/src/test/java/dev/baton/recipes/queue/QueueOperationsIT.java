package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests what an operator does with a queue during and after an outage of another system. */
class QueueOperationsIT extends RecipeSuite {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final WorkQueueOptions<Object> SLOW_RETRIES = WorkQueueOptions.DEFAULT.withBackoff(HOUR, HOUR);

    private WorkQueue<String> queue(BatonClient client, WorkQueueOptions<? super String> options) {
        return closing(WorkQueue.on(client, path, DataCodec.utf8(), options));
    }

    private static Exception lookUpAddress() {
        return new IllegalStateException("no address", new ArithmeticException("cause"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aPauseHoldsBackAllConsumersButNeitherPutsNorRunningItems(BackEnd on) throws Exception {
        WorkQueue<String> operator = queue(client(on), SLOW_RETRIES);
        WorkQueue<String> running = queue(client(on), SLOW_RETRIES);
        operator.putAll(List.of("running", "waiting"));
        WorkItem<String> item = running.take(LIMIT);

        assertThat(operator.pause()).isTrue();
        assertThat(operator.pause()).isFalse();
        assertThat(running.poll()).isEmpty();
        CompletableFuture<WorkItem<String>> next = running.takeAsync(LIMIT);
        operator.put("new");
        item.ack();

        assertThat(queue(client(on), SLOW_RETRIES).poll()).as("after a restart").isEmpty();
        assertThat(operator.status())
                .extracting(QueueStatus::paused, QueueStatus::depth, QueueStatus::claimed)
                .containsExactly(true, 2, 0);
        assertThat(next).isNotDone();

        assertThat(operator.resume()).isTrue();
        assertThat(operator.resume()).isFalse();
        assertThat(get(next).attempt()).isOne();
        assertThat(operator.status().paused()).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aClaimThatCrossesAPauseCostsNoAttempt(BackEnd on) throws Exception {
        BatonClient client = client(on);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT.withMaxAttempts(1));
        queue.put("item");
        get(queue.take(LIMIT).releaseAsync());
        queue.put("another");
        assertThat(queue.poll()).isPresent();

        // The server gets the pause first, and the claim before the client has heard of it.
        var pausing = client.createAsync(path + "-state/paused", new byte[0]);
        assertThat(queue.poll()).isEmpty();
        get(pausing);

        queue.resume();
        assertThat(queue.take(LIMIT).attempt()).isOne();
        assertThat(queue.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQueueCanBePausedBeforeItsFirstUseAndKeepsItsLimit(BackEnd on) {
        WorkQueue<String> queue = queue(client(on), WorkQueueOptions.DEFAULT.withMaxItems(1));
        queue.pause();
        queue.put("item");

        assertThat(queue.poll()).isEmpty();
        assertThatThrownBy(() -> queue.put("too many")).isInstanceOf(QueueFullException.class);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aFailedItemExplainsItselfUntilItIsRetried(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(client(on), SLOW_RETRIES);
        WorkQueue<String> operator = queue(client(on), WorkQueueOptions.DEFAULT);
        String id = get(queue.relayAsync(List.of(new WorkQueue.Relayed<>("letter", "", "customer-42"))))
                .getFirst();
        queue.putAll(List.of("on its first attempt", "released"));
        queue.put("delayed", HOUR);
        WorkItem<String> first = queue.take(LIMIT);
        assertThat(queue.take(LIMIT).key()).isEmpty();
        get(queue.take(LIMIT).releaseAsync());
        assertThat(operator.status().failingSince()).isEmpty();

        first.fail(lookUpAddress());

        assertThat(operator.retryingItems()).extracting(RetryingItem::id).containsExactly(id);
        RetryingItem<String> failed = operator.retryingItems().getFirst();
        assertThat(failed.key()).contains("customer-42");
        assertThat(failed.value()).isEqualTo("letter");
        assertThat(failed.attempts()).isOne();
        assertThat(failed.lastError()).contains("cause", "no address").doesNotContain("lookUpAddress");
        assertThat(failed.stackTrace()).contains("QueueOperationsIT.lookUpAddress(QueueOperationsIT.java:");
        assertThat(failed.instance()).matches(".+:\\d+");
        assertThat(failed.nextAttempt().orElseThrow()).isAfter(Instant.now().plus(HOUR.dividedBy(2)));
        assertThat(operator.status().failingSince()).contains(failed.failingSince());

        assertThat(operator.retryNow()).isOne();
        awaitNoBackoff(queue);
        WorkItem<String> second = queue.take(LIMIT);
        assertThat(second.toString()).contains("customer-42");
        assertThat(operator.retryingItems())
                .extracting(RetryingItem::attempts, RetryingItem::nextAttempt)
                .containsExactly(tuple(1, Optional.empty()));
        second.fail(new IllegalStateException("still closed"));
        assertThat(operator.status().failingSince()).contains(failed.failingSince());

        operator.retryNow();
        awaitNoBackoff(queue);
        queue.take(LIMIT).ack();
        assertThat(operator.retryingItems()).isEmpty();
        assertThat(operator.status())
                .extracting(QueueStatus::failingSince, QueueStatus::delayed)
                .containsExactly(Optional.empty(), 1);
    }

    /** The status comes after the watch events, so the next take sees what another client has changed. */
    private static void awaitNoBackoff(WorkQueue<String> queue) {
        assertThat(queue.status().delayed()).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anItemWhoseConsumerHasCrashedCountsAsFailing(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(client(on), SLOW_RETRIES);
        queue.put("poison");
        queue.take(LIMIT);
        for (String claim : children(on, path + "-claims")) {
            observer(on).delete(path + "-claims/" + claim);
        }

        assertThat(queue.status().failingSince()).isPresent();
        assertThat(queue.retryingItems().getFirst().lastError()).contains("crashed");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void deadLettersKeepTheirKeysAndTracesAndAreSelectedByAFilter(BackEnd on) throws Exception {
        // The last two stay in the queue for lack of room.
        WorkQueue<String> queue =
                queue(client(on), WorkQueueOptions.DEFAULT.withMaxAttempts(1).withMaxDeadLetters(2));
        for (String key : List.of("a-1", "b-1", "a-2", "b-2")) {
            get(queue.relayAsync(List.of(new WorkQueue.Relayed<>("letter", "trace", key))));
            queue.take(LIMIT).fail(key.endsWith("1") ? lookUpAddress() : new IllegalStateException("closed"));
        }
        assertThat(queue.status())
                .extracting(QueueStatus::depth, QueueStatus::delayed, QueueStatus::deadLetters)
                .containsExactly(0, 0, 4);
        assertThat(queue.retryingItems()).isEmpty();
        assertThat(queue.retryNow()).isZero();
        assertThat(queue.deadLetters())
                .hasSize(4)
                .allMatch(letter -> letter.stackTrace().contains("QueueOperationsIT.java"));
        assertThatThrownBy(() -> queue.purgeDeadLetters(letter -> {
                    if (letter.key().orElseThrow().equals("b-2")) {
                        throw new IllegalArgumentException("a bug in the filter");
                    }
                    return true;
                }))
                .hasMessage("a bug in the filter");

        assertThat(queue.requeueDeadLetters(letter -> letter.key().orElseThrow().startsWith("a-")))
                .isEqualTo(2);
        assertThat(queue.purgeDeadLetters(letter -> letter.lastError().contains("closed")))
                .isOne();

        assertThat(queue.deadLetters()).extracting(DeadLetter::key).containsExactly(Optional.of("b-1"));
        assertThat(List.of(queue.take(LIMIT), queue.take(LIMIT)))
                .extracting(item ->
                        item.key().orElseThrow() + " " + item.traceContext().orElseThrow())
                .containsExactlyInAnyOrder("a-1 trace", "a-2 trace");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aKeyCannotForgeALogLine(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(client(on), SLOW_RETRIES);
        get(queue.relayAsync(List.of(new WorkQueue.Relayed<>("letter", "", "42\r\nERROR forged"))));

        assertThat(queue.take(LIMIT).toString()).contains("42").hasLineCount(1);
    }
}

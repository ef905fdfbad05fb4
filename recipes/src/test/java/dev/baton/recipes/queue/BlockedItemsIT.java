package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.starter.HandlerNotStartedException;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the redelivery of items that their handler cannot start. The queue's clock moves only when a test moves it. */
class BlockedItemsIT extends RecipeSuite {
    private static final List<String> BUSY =
            IntStream.range(0, 20).mapToObj(i -> "busy" + i).toList();

    /** Longer than the delay of a blocked item. */
    private static final long STEP_MILLIS = 2_000;

    private final AtomicLong now = new AtomicLong(System.currentTimeMillis());
    private final List<String> tries = new CopyOnWriteArrayList<>();

    private WorkQueue<String> queue(BackEnd kind, int maxAttempts) {
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT
                .withMaxAttempts(maxAttempts)
                .withBackoff(Duration.ZERO, Duration.ZERO)
                .withClock(now::get);
        return closing(WorkQueue.on(client(kind), path, DataCodec.utf8(), options));
    }

    private static HandlerNotStartedException notStarted() {
        return new HandlerNotStartedException(new IllegalStateException("the lock is busy"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void onlyTheAttemptsThatStartedCount(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queue(kind, 2);
        queue.put("item");
        closing(queue.consume(1, item -> {
            tries.add("attempt " + item.attempt());
            throw tries.size() == 2 ? notStarted() : new IllegalStateException("thrown by the test");
        }));

        await().atMost(LIMIT).until(() -> queue.status().delayed() == 1);
        assertThat(tries).as("not retried without a delay").hasSize(2);
        now.addAndGet(STEP_MILLIS);

        await().atMost(LIMIT).until(() -> queue.deadLetters().size() == 1);
        assertThat(tries).containsExactly("attempt 1", "attempt 2", "attempt 2");
    }

    /** Each try takes so long that all the other blocked items are due again. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void blockedItemsStarveNeitherAFreeItemNorEachOther(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queue(kind, 1);
        queue.putAll(BUSY);
        queue.put("free");
        closing(queue.consume(1, item -> {
            now.addAndGet(STEP_MILLIS);
            boolean again = tries.contains(item.value());
            tries.add(item.value());
            if (!item.value().equals("free") && !(again && item.value().equals("busy19"))) {
                throw notStarted();
            }
        }));

        await().atMost(LIMIT).until(() -> queue.size() == 19);
        assertThat(queue.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aBacklogThatNeverEndsDoesNotStarveABlockedItem(BackEnd kind) throws Exception {
        WorkQueue<String> queue = queue(kind, 1);
        queue.putAll(List.of("busy", "free", "free"));
        closing(queue.consume(1, item -> {
            now.addAndGet(STEP_MILLIS);
            if (item.value().equals("busy")) {
                tries.add(item.value());
                throw notStarted();
            }
            if (tries.size() < 3) {
                queue.put("free");
            }
        }));

        await().atMost(LIMIT).until(() -> tries.size() >= 3);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void severalConsumersProcessEachItemOnceItCanStart(BackEnd kind) throws Exception {
        WorkQueue<String> producer = queue(kind, 1);
        AtomicBoolean busy = new AtomicBoolean(true);
        Set<String> tried = ConcurrentHashMap.newKeySet();
        List<String> processed = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++) {
            closing(queue(kind, 1).consume(2, item -> {
                now.addAndGet(STEP_MILLIS / 10);
                tried.add(item.value());
                if (busy.get() && BUSY.contains(item.value())) {
                    throw notStarted();
                }
                processed.add(item.value() + " " + item.attempt());
            }));
        }
        producer.putAll(BUSY);
        producer.putAll(IntStream.range(0, 20).mapToObj(i -> "free" + i).toList());
        await().atMost(LIMIT).until(() -> processed.size() == 20 && tried.containsAll(BUSY));

        busy.set(false);

        await().atMost(LIMIT).until(() -> {
            now.addAndGet(STEP_MILLIS);
            return producer.size() == 0;
        });
        assertThat(processed).hasSize(40).doesNotHaveDuplicates().allMatch(call -> call.endsWith(" 1"));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void itemsThatKeepWaitingCauseOneWarning(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(WorkQueue.class));
        CapturedLog consumerLog = closing(new CapturedLog(WorkQueueConsumer.class));
        WorkQueue<String> queue = queue(kind, 1);
        queue.putAll(BUSY);
        closing(queue.consume(1, item -> {
            tries.add(item.value());
            throw notStarted();
        }));
        await().atMost(LIMIT).until(() -> queue.status().delayed() == 20);
        assertThat(log.warningsWith("the lock is busy")).isEmpty();

        now.addAndGet(Duration.ofMinutes(1).toMillis());

        await().atMost(LIMIT).until(() -> tries.size() == 40 && queue.status().delayed() == 20);
        assertThat(log.warningsWith(path))
                .filteredOn(line -> line.contains("the lock is busy"))
                .singleElement()
                .asString()
                .contains("the item queue-", "waitingItems=20");
        assertThat(consumerLog.warningsWith(path)).isEmpty();
        assertThat(consumerLog.errorsWith(path)).isEmpty();
    }
}

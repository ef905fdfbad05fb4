package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the limits on the items that consumers hold at a time. */
class HeldItemsIT extends RecipeSuite {
    private static final List<String> ITEMS = Collections.nCopies(300, "item");

    /** The largest transaction that an Apache ZooKeeper server reads from its leader or its log. */
    private static final int TRANSACTION_BYTES_MAX = 2 * 0xfffff;

    private WorkQueue<String> queue(BatonClient client, String at, WorkQueueOptions<Object> options) {
        return closing(WorkQueue.on(client, at, DataCodec.utf8(), options));
    }

    /** Returns a path so long that a few claims weigh as much as thousands of usual ones. */
    private String heavyPath(String name) {
        return path + "/" + name.repeat(4_000);
    }

    private WorkQueue<String> heavyQueue(BatonClient client, String name) {
        WorkQueue<String> queue = queue(client, heavyPath(name), WorkQueueOptions.DEFAULT);
        for (int from = 0; from < ITEMS.size(); from += 50) {
            queue.putAll(ITEMS.subList(from, from + 50));
        }
        return queue;
    }

    private static int pathBytesBelow(BatonClient client, String parent) {
        return client.getChildren(parent).names().stream()
                .mapToInt(child -> Integer.BYTES + (parent + "/" + child).length())
                .sum();
    }

    private static List<WorkItem<String>> pollAll(WorkQueue<String> queue) {
        return Stream.generate(queue::pollAsync).limit(ITEMS.size()).toList().stream()
                .flatMap(item -> item.join().stream())
                .toList();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void consumersStopClaimingWhileOthersCanStillListTheClaims(BackEnd kind) throws Exception {
        ClientOptions smallFrames = ClientOptions.of(kind.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withMaxFrameBytes(16_384);
        WorkQueueOptions<Object> options =
                WorkQueueOptions.DEFAULT.withMaxItems(300).withMaxDeadLetters(1);
        WorkQueue<String> holder = queue(closing(BatonClient.connect(smallFrames)), path, options);
        WorkQueue<String> other = queue(closing(BatonClient.connect(smallFrames)), path, options);
        queue(client(kind), path, options).putAll(ITEMS);

        List<WorkItem<String>> held = pollAll(holder);

        assertThat(held).hasSizeBetween(180, 299);
        assertThat(other.status().claimed()).isEqualTo(held.size());
        assertThat(other.poll()).isEmpty();

        // Nothing is stuck: as the items finish, a consumer gets the rest.
        closing(other.consume(8, item -> {}));
        held.forEach(WorkItem::ack);
        await().atMost(LIMIT).until(() -> other.size() == 0);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void theClaimsOfAllQueuesFitIntoTheTransactionThatClosesTheSession(BackEnd kind) {
        BatonClient client = client(kind);
        int bytes = 0;
        for (String name : List.of("a", "b", "c")) {
            assertThat(pollAll(heavyQueue(client, name))).isNotEmpty();
            bytes += pathBytesBelow(client, heavyPath(name) + "-claims");
        }

        assertThat(bytes).isBetween(TRANSACTION_BYTES_MAX / 4 * 3, TRANSACTION_BYTES_MAX);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void theTicketsOfWaitingCallsCountToo(BackEnd kind) {
        BatonClient client = client(kind);
        int bytes = 0;
        for (String name : List.of("a", "b", "c")) {
            WorkQueue<String> empty = queue(client, heavyPath(name), WorkQueueOptions.DEFAULT);
            Stream.generate(() -> empty.takeAsync(LIMIT)).limit(64).forEach(call -> {});
            String waiters = heavyPath(name) + "-state/waiters";
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> client.getChildren(waiters).names().size() == 64);
            bytes += pathBytesBelow(client, waiters);
        }

        assertThat(pollAll(heavyQueue(client, "d"))).isNotEmpty();

        assertThat(bytes + pathBytesBelow(client, heavyPath("d") + "-claims")).isLessThan(TRANSACTION_BYTES_MAX);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void aClientAtItsLimitLeavesTheRestToOthersAndResumesWhenAnotherQueueHasFinished(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<WorkItem<String>> first = pollAll(heavyQueue(client, "a"));
        WorkQueue<String> second = heavyQueue(client, "b");
        List<WorkItem<String>> held = new ArrayList<>(pollAll(second));
        CompletableFuture<WorkItem<String>> waiting = second.takeAsync(LIMIT);

        held.add(queue(client(kind), heavyPath("b"), WorkQueueOptions.DEFAULT).take(LIMIT));
        assertThat(waiting).isNotDone();

        first.forEach(WorkItem::ack);
        held.add(get(waiting));
        assertThat(held).extracting(WorkItem::attempt).containsOnly(1);
    }
}

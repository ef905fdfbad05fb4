package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.RequestListener;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests claims and acknowledgments that share transactions, and that no item pays for the trouble of another. */
class SharedTransactionsIT extends RecipeSuite {
    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private WorkQueue<String> queue(BatonClient client, WorkQueueOptions<Object> options) {
        return closing(WorkQueue.on(client, path, DataCodec.utf8(), options));
    }

    /** Makes the calls in one turn of the event loop, so that one decision sees them all. */
    private static <T> List<CompletableFuture<T>> together(
            BatonClient client, Stream<Supplier<CompletableFuture<T>>> calls) throws Exception {
        CompletableFuture<List<CompletableFuture<T>>> started = new CompletableFuture<>();
        RecipeContext.of(client)
                .execute(() -> started.complete(calls.map(Supplier::get).toList()));
        return get(started);
    }

    private static List<WorkItem<String>> takeTogether(BatonClient client, WorkQueue<String> queue, int count)
            throws Exception {
        return together(
                        client,
                        Stream.<Supplier<CompletableFuture<WorkItem<String>>>>generate(
                                        () -> () -> queue.takeAsync(LIMIT))
                                .limit(count))
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static List<CompletableFuture<Void>> ackTogether(BatonClient client, List<WorkItem<String>> items)
            throws Exception {
        return together(client, items.stream().map(item -> item::ackAsync));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void hundredsOfVirtualThreadsShareTransactionsOfAtMostAHundredItems(BackEnd kind) {
        int handlers = 500;
        WorkQueue<String> queue = queue(client(kind), WorkQueueOptions.DEFAULT.withVirtualThreads(true));
        queue.putAll(numbers(handlers));
        Map<Long, Integer> itemsByToken = new ConcurrentHashMap<>();
        CountDownLatch allRunning = new CountDownLatch(handlers);

        closing(queue.consume(handlers, item -> {
            if (Thread.currentThread().isVirtual()) {
                itemsByToken.merge(item.fencingToken(), 1, Integer::sum);
                allRunning.countDown();
            }
            allRunning.await();
        }));

        awaitChildren(kind, path, 0);
        assertThat(Collections.max(itemsByToken.values())).isBetween(2, 100);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLostItemFailsOnlyItsOwnAcknowledgment(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT);
        queue.putAll(numbers(5));
        List<WorkItem<String>> items = takeTogether(client, queue, 5);
        assertThat(items)
                .extracting(WorkItem::fencingToken)
                .containsOnly(items.getFirst().fencingToken());
        observer(kind).delete(path + "/" + items.get(2).id());

        List<CompletableFuture<Void>> acknowledgments = new ArrayList<>(ackTogether(client, items));

        assertThatThrownBy(() -> get(acknowledgments.remove(2))).hasCauseInstanceOf(LockLostException.class);
        for (CompletableFuture<Void> acknowledgment : acknowledgments) {
            get(acknowledgment);
        }
        assertThat(queue.size()).isZero();
        awaitChildren(kind, path + "-claims", 0);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void acknowledgmentsWhoseReplyIsLostSucceed(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT);
        queue.putAll(numbers(5));
        List<WorkItem<String>> items = takeTogether(client, queue, 5);
        link.cutAfterBytes(Direction.TO_CLIENT, 100);

        for (CompletableFuture<Void> acknowledgment : ackTogether(client, items)) {
            get(acknowledgment);
        }

        assertThat(queue.size()).isZero();
        awaitChildren(kind, path + "-claims", 0);
    }

    /** The consumer gets no event for a claim that it may not read, so it chooses that item too. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRejectedListOfClaimsCostsNoAttemptAndKeepsTheOrder(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT);
        List<String> ids = queue.putAll(numbers(6));
        queue.take(LIMIT).ack();
        observer(kind)
                .create(
                        path + "-claims/" + ids.get(3),
                        new byte[0],
                        CreateOptions.DEFAULT.withAcl(List.of(new Acl(Perms.DELETE, AclId.ANYONE))));

        List<WorkItem<String>> items = takeTogether(client, queue, 4);

        assertThat(items).extracting(WorkItem::value).containsExactly("1", "2", "4", "5");
        assertThat(items).extracting(WorkItem::attempt).containsOnly(1);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCallFollowsTheAcknowledgmentThatItsThreadHasAskedFor(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = queue(client, WorkQueueOptions.DEFAULT);
        queue.put("item");
        WorkItem<String> item = queue.take(LIMIT);

        List<CompletableFuture<Integer>> results =
                together(client, Stream.of(() -> item.ackAsync().thenApply(done -> 0), queue::sizeAsync));

        assertThat(get(results.getLast())).isZero();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theReadsAfterACrashDoNotGrowWithTheSquareOfItsItems(BackEnd kind) throws Exception {
        int items = 100;
        FaultProxy link = link(kind);
        BatonClient crashing = client(link, SESSION_TO_LOSE);
        WorkQueue<String> queue = queue(crashing, WorkQueueOptions.DEFAULT);
        queue.putAll(numbers(items));
        assertThat(takeTogether(crashing, queue, items)).hasSize(items);
        loseSession(kind, link, crashing);
        AtomicInteger reads = new AtomicInteger();
        RequestListener counting =
                (operation, at, nanos, error) -> reads.addAndGet(operation.equals("getData") ? 1 : 0);

        closing(queue(client(link(kind), LONG_SESSION, counting), WorkQueueOptions.DEFAULT)
                .consume(items, item -> {}));

        awaitChildren(kind, path, 0);
        assertThat(reads.get()).isBetween(2 * items, 15 * items);
    }
}

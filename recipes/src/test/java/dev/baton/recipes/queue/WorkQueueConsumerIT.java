package dev.baton.recipes.queue;

import static dev.baton.recipes.queue.ItemRanks.ranked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that {@link WorkQueue#consume} processes each item, and how the consumer shuts down. */
class WorkQueueConsumerIT extends RecipeSuite {
    private static List<byte[]> items(int count) {
        List<byte[]> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(bytes("" + i));
        }
        return items;
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void itemsAreProcessedConcurrentlyAndAcknowledged(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        queue.putAll(items(40));
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        CountDownLatch four = new CountDownLatch(4);
        closing(queue.consume(4, item -> {
            item.requireHeld();
            four.countDown();
            four.await(); // returns only if four handlers run at a time
            processed.add(text(item.value()));
        }));
        awaitChildren(kind, path, 0);
        assertThat(processed).hasSize(40).doesNotHaveDuplicates();
        awaitChildren(kind, path + "-claims", 0);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void onlyAHandlerThatHasSeenItsLeaseRunOutGetsTheItemAgain(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path, DataCodec.utf8()));
        queue.putAll(List.of("gives up", "asks again", "never asks"));
        Queue<String> deliveries = new ConcurrentLinkedQueue<>();
        CountDownLatch leaseEnded = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(2);
        CountDownLatch leaseRenewed = new CountDownLatch(1);
        closing(queue.consume(3, item -> {
            deliveries.add(item.value() + " " + item.attempt());
            leaseEnded.await();
            if (!item.value().equals("never asks") && !item.isHeld()) {
                asked.countDown();
            }
            leaseRenewed.await();
            if (item.value().equals("asks again")) {
                item.requireHeld(); // as Spring's check does before it commits the partial work
            }
        }));
        await().atMost(LIMIT).until(() -> deliveries.size() == 3);
        long session = client.sessionId();

        cutUntilLeaseEnds(link, client);
        leaseEnded.countDown();
        asked.await();
        link.heal();
        await().atMost(LIMIT).until(() -> !client.remainingLease().isZero());
        leaseRenewed.countDown();

        awaitChildren(kind, path, 0);
        assertThat(client.sessionId()).isEqualTo(session);
        assertThat(deliveries)
                .containsExactlyInAnyOrder("gives up 1", "asks again 1", "never asks 1", "gives up 1", "asks again 1");
    }

    /** The consumer has one thread, and still processes the items behind the one that always fails. */
    @ParameterizedTest
    @OnBackEnds
    void anItemThatFailsHoldsUpNoOther(BackEnd kind) throws Exception {
        WorkQueueOptions<Object> options =
                WorkQueueOptions.DEFAULT.withBackoff(Duration.ofHours(1), Duration.ofHours(1));
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes(), options));
        String poison = queue.put(bytes("poison"));
        queue.putAll(items(10));

        closing(queue.consume(1, item -> {
            if (item.id().equals(poison)) {
                throw new IllegalStateException("thrown by the test");
            }
        }));

        awaitChildren(kind, path, 1);
        assertThat(children(kind, path)).containsExactly(poison);
    }

    @ParameterizedTest
    @OnBackEnds
    void anItemThatFailsComesAgainAfterAPause(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        queue.put(bytes("poison"));
        queue.putAll(items(10));
        Queue<Instant> attempts = new ConcurrentLinkedQueue<>();
        AtomicInteger processed = new AtomicInteger();
        closing(queue.consume(1, item -> {
            if (text(item.value()).equals("poison")) {
                attempts.add(Instant.now());
                if (attempts.size() < 3) {
                    throw new IllegalStateException("thrown by the test");
                }
            }
            processed.incrementAndGet();
        }));
        await().atMost(LIMIT).until(() -> processed.get() >= 11);
        awaitChildren(kind, path, 0);
        List<Instant> times = List.copyOf(attempts);
        assertThat(times).hasSize(3);
        assertThat(Duration.between(times.get(0), times.get(1))).isGreaterThanOrEqualTo(Duration.ofMillis(450));
        assertThat(Duration.between(times.get(1), times.get(2))).isGreaterThanOrEqualTo(Duration.ofMillis(950));
    }

    /** Each failing consumer has more places at the front of the waiting line than the item has attempts. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void failingConsumersLeaveTheRetryToAnother(BackEnd kind) throws Exception {
        for (Duration backoff : List.of(Duration.ofMillis(20), Duration.ZERO)) {
            String node = path + backoff.toMillis();
            WorkQueueOptions<Object> options =
                    WorkQueueOptions.DEFAULT.withMaxAttempts(7).withBackoff(backoff, backoff);
            for (int i = 0; i < 2; i++) {
                closing(closing(WorkQueue.on(client(kind), node, DataCodec.bytes(), options))
                        .consume(8, item -> {
                            throw new IllegalStateException("thrown by the test");
                        }));
            }
            awaitChildren(kind, node + "-state/waiters", 16);
            WorkQueue<byte[]> healthy = closing(WorkQueue.on(client(kind), node, DataCodec.bytes(), options));
            closing(healthy.consume(1, item -> {}));
            awaitChildren(kind, node + "-state/waiters", 17);

            healthy.put(bytes("mail"));

            await().atMost(LIMIT).until(() -> healthy.size() == 0);
            assertThat(healthy.deadLetters()).isEmpty();
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aHandlerCanPostponeItsItem(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        queue.put(ranked(bytes("first"), Instant.now()));
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        closing(queue.consume(1, item -> {
            processed.add(text(item.value()));
            if (processed.size() == 1) {
                item.postpone(bytes("second"), Instant.now());
            }
        }));
        awaitChildren(kind, path, 0);
        assertThat(processed).containsExactly("first", "second");
    }

    @ParameterizedTest
    @OnBackEnds
    void noItemIsLostWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        WorkQueue<byte[]> producer = WorkQueue.on(observer(kind), path, DataCodec.bytes());
        producer.putAll(items(40));
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        AtomicInteger round = new AtomicInteger();
        closing(closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes()))
                .consume(2, item -> {
                    processed.add(text(item.value()));
                    link.cutAfterBytes(Direction.TO_CLIENT, round.incrementAndGet() * 13L);
                }));
        awaitChildren(kind, path, 0);
        assertThat(processed).hasSize(40).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @OnBackEnds
    void anotherConsumerGetsTheItemOfALostSessionAndTheFirstOneGoesOn(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        WorkQueue<byte[]> producer = WorkQueue.on(observer(kind), path, DataCodec.bytes());
        producer.put(bytes("precious"));
        CompletableFuture<WorkItem<byte[]>> started = new CompletableFuture<>();
        CountDownLatch goOn = new CountDownLatch(1);
        Queue<String> here = new ConcurrentLinkedQueue<>();
        closing(closing(WorkQueue.on(client, path, DataCodec.bytes())).consume(1, item -> {
            started.complete(item);
            goOn.await();
            here.add(text(item.value()));
        }));
        WorkItem<byte[]> lost = get(started);
        loseSession(kind, link, client);
        assertThatThrownBy(lost::requireHeld).isInstanceOf(LockLostException.class);

        CompletableFuture<Long> token = new CompletableFuture<>();
        WorkQueueConsumer other = closing(closing(WorkQueue.on(client(kind), path, DataCodec.bytes()))
                .consume(1, item -> token.complete(item.fencingToken())));
        assertThat(get(token)).isGreaterThan(lost.fencingToken());
        awaitChildren(kind, path, 0);
        other.close();

        goOn.countDown();
        producer.put(bytes("next"));
        await().atMost(LIMIT).until(() -> List.copyOf(here).equals(List.of("precious", "next")));
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void closeWaitsForRunningHandlersAndTakesNoMoreItems(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        queue.putAll(items(3));
        CompletableFuture<Void> started = new CompletableFuture<>();
        CountDownLatch goOn = new CountDownLatch(1);
        WorkQueueConsumer consumer = queue.consume(1, item -> {
            started.complete(null);
            goOn.await();
        });
        get(started);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close, task -> new Thread(task).start());
        await().atMost(LIMIT).until(() -> consumer.toString().contains("closed"));
        assertThat(closed).isNotDone();
        goOn.countDown();
        get(closed);
        assertThat(queue.size()).isEqualTo(2);
        awaitChildren(kind, path + "-claims", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void closeWaitsForAnAcknowledgmentInFlight(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        WorkQueue<byte[]> producer = WorkQueue.on(observer(kind), path, DataCodec.bytes());
        producer.put(bytes("only"));
        CompletableFuture<WorkItem<byte[]>> handled = new CompletableFuture<>();
        WorkQueueConsumer consumer = closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes()))
                .consume(item -> {
                    link.delay(Direction.TO_SERVER, Duration.ofMillis(200));
                    handled.complete(item);
                });
        await().atMost(LIMIT).until(get(handled)::hasEnded);
        consumer.close();
        assertThat(producer.size()).isZero();
        link.heal();
    }

    /** Starts one handler, which gets no replies from the moment it has processed the first of three items. */
    private WorkQueueConsumer consumeUntilRepliesStop(BackEnd kind, FaultProxy link, Queue<String> processed)
            throws Exception {
        WorkQueue.on(observer(kind), path, DataCodec.bytes()).putAll(items(3));
        WorkQueueConsumer consumer = closing(closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.bytes()))
                .consume(item -> {
                    if (processed.isEmpty()) {
                        link.hold(Direction.TO_CLIENT);
                    }
                    processed.add(text(item.value()) + " on attempt " + item.attempt());
                }));
        awaitChildren(kind, path, 2);
        await().atMost(LIMIT).until(() -> childCount(kind, path + "-claims") > 0);
        return consumer;
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void theNextClaimIsSentWithTheAcknowledgmentAndCostsNoAttemptIfBothRepliesAreLost(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        consumeUntilRepliesStop(kind, link, processed);
        assertThat(processed).containsExactly("0 on attempt 1");

        link.cut();
        link.heal();

        awaitChildren(kind, path, 0);
        assertThat(processed).containsExactly("0 on attempt 1", "1 on attempt 1", "2 on attempt 1");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void closeGivesBackTheItemThatWasClaimedWithTheAcknowledgment(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        Queue<String> processed = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> closed =
                consumeUntilRepliesStop(kind, link, processed).closeAsync(LIMIT);

        link.heal();

        get(closed);
        awaitChildren(kind, path + "-claims", 0);
        assertThat(processed).hasSize(1);
        WorkItem<byte[]> next =
                closing(WorkQueue.on(client(kind), path, DataCodec.bytes())).take(LIMIT);
        assertThat(text(next.value())).isEqualTo("1");
        assertThat(next.attempt()).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void noHandlerStartsBeforeALostAcknowledgmentHasBeenRepeated(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        WorkQueue<byte[]> producer = WorkQueue.on(observer(kind), path, DataCodec.bytes());
        producer.putAll(items(5));
        Queue<Integer> sizes = new ConcurrentLinkedQueue<>();

        closing(closing(WorkQueue.on(client, path, DataCodec.bytes())).consume(item -> {
            sizes.add(producer.size());
            link.cutAfterBytes(Direction.TO_SERVER, 1);
        }));

        awaitChildren(kind, path, 0);
        assertThat(sizes).containsExactly(5, 4, 3, 2, 1);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anImmediateRetryComesBeforeTheNextItem(BackEnd kind) throws Exception {
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withBackoff(Duration.ZERO, Duration.ZERO);
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes(), options));
        queue.putAll(items(2));
        Queue<String> processed = new ConcurrentLinkedQueue<>();

        closing(queue.consume(item -> {
            processed.add(text(item.value()));
            if (item.attempt() == 1) {
                throw new IllegalStateException("thrown by the test");
            }
        }));

        awaitChildren(kind, path, 0);
        assertThat(processed).containsExactly("0", "0", "1", "1");
    }

    @ParameterizedTest
    @OnBackEnds
    void closeInterruptsAHandlerAfterTheTimeoutAndReleasesItsItem(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        queue.put(bytes("long"));
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Boolean> heldWhenInterrupted = new CompletableFuture<>();
        WorkQueueConsumer consumer = queue.consume(2, item -> {
            started.complete(null);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                heldWhenInterrupted.complete(item.isHeld());
                throw e;
            }
        });
        get(started);
        consumer.close(Duration.ofMillis(100));
        assertThat(get(heldWhenInterrupted)).isFalse();
        WorkItem<byte[]> again = queue.take(LIMIT);
        assertThat(text(again.value())).isEqualTo("long");
        again.ack();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anInterruptedHandlerGetsNoAcknowledgmentHoweverItEnds(BackEnd kind) throws Exception {
        WorkQueue<String> survivor = closing(WorkQueue.on(observer(kind), path, DataCodec.utf8()));
        for (boolean closesClient : List.of(false, true)) {
            List<String> reactions = List.of("restore the flag", "swallow", "wrap");
            survivor.putAll(reactions);
            BatonClient client = client(kind);
            CountDownLatch started = new CountDownLatch(reactions.size());
            WorkQueueConsumer consumer = closing(WorkQueue.on(client, path, DataCodec.utf8()))
                    .consume(reactions.size(), item -> {
                        try {
                            started.countDown();
                            new CountDownLatch(1).await();
                        } catch (InterruptedException e) {
                            if (item.value().equals("wrap")) {
                                throw new IllegalStateException(e);
                            } else if (item.value().equals("restore the flag")) {
                                Thread.currentThread().interrupt();
                            }
                        }
                    });
            started.await();

            get(closesClient ? client.closeAsync() : consumer.closeAsync(Duration.ZERO));

            assertThat(survivor.size()).isEqualTo(reactions.size());
            for (int i = 0; i < reactions.size(); i++) {
                WorkItem<String> again = survivor.take(LIMIT);
                assertThat(again.attempt()).as(again.value()).isEqualTo(1);
                again.ack();
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anInterruptFlagThatAHandlerLeavesSetDoesNotReachTheNextItem(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(client(kind), path, DataCodec.bytes()));
        queue.putAll(items(2));
        Queue<Boolean> flags = new ConcurrentLinkedQueue<>();

        closing(queue.consume(item -> {
            flags.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        }));

        awaitChildren(kind, path, 0);
        assertThat(flags).containsExactly(false, false);
    }

    @ParameterizedTest
    @OnBackEnds
    void aConsumerEndsWithItsQueue(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = WorkQueue.on(client(kind), path, DataCodec.bytes());
        WorkQueueConsumer consumer = queue.consume(3, item -> {});
        queue.close();
        await().atMost(LIMIT).until(() -> consumer.toString().contains("closed"));
        consumer.close();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anUnreadableItemDoesNotStallTheConsumer(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path, DataCodec.utf8()));
        client.setAcl(path + "/" + queue.put("secret"), List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
        queue.put("next");
        CompletableFuture<String> processed = new CompletableFuture<>();

        closing(queue.consume(item -> processed.complete(item.value())));

        assertThat(processed).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("next");
    }
}

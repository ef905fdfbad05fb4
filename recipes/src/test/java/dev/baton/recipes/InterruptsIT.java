package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Acl;
import dev.baton.data.Perms;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.wire.op.OpCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Interrupts and cancellations that involve application code. The simulator's {@code AbortedCallsTest} aborts every
 * recipe call after each of its requests.
 */
class InterruptsIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aTakeThatIsInterruptedDuringTheDeleteReturnsTheItem(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        ReplyBlackhole delete = new ReplyBlackhole(link, OpCode.DELETE, path + "/qn-0000000000");
        SimpleQueue<String> queue = closing(SimpleQueue.on(client(link, LONG_SESSION, delete), path, DataCodec.utf8()));
        queue.put("item");
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread taker = new Thread(() -> {
            try {
                outcome.complete(queue.take(LIMIT) + ", interrupted=" + Thread.interrupted());
            } catch (InterruptedException e) {
                outcome.complete("no item");
            }
        });
        taker.start();
        get(delete.begun);

        taker.interrupt();
        awaitChildren(on, path, 0);
        delete.end();

        assertThat(get(outcome)).isEqualTo("item, interrupted=true");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aClosingClientPutsBackTheItemOfACancelledTake(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        ReplyBlackhole delete = new ReplyBlackhole(link, OpCode.DELETE, path + "/qn-0000000000");
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withCloseTimeout(LIMIT)
                .withRequestListener(delete)));
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path, DataCodec.utf8()));
        queue.put("item");
        CompletableFuture<String> take = queue.takeAsync(LIMIT);
        get(delete.begun);
        awaitChildren(on, path, 0);

        take.cancel(false);
        CompletableFuture<Void> closed = client.closeAsync();
        delete.end();

        get(closed);
        assertThat(children(on, path)).hasSize(1);
    }

    private static void waitForInterrupt(CompletableFuture<Void> started, CompletableFuture<Void> interrupted) {
        try {
            started.complete(null);
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.complete(null);
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aHandlerThatRestoresItsInterruptFlagDoesNotStopTheConsumer(BackEnd on) throws Exception {
        WorkQueue<String> queue = closing(WorkQueue.on(client(on), path, DataCodec.utf8()));
        queue.putAll(List.of("bad", "good"));
        CompletableFuture<Boolean> flagOfNextHandler = new CompletableFuture<>();

        closing(queue.consume(item -> {
            if (item.value().equals("bad")) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted");
            }
            flagOfNextHandler.complete(Thread.interrupted());
        }));

        assertThat(get(flagOfNextHandler)).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aConsumerThatAnInterruptedThreadClosesStillInterruptsItsHandlers(BackEnd on) throws Exception {
        WorkQueue<String> queue = closing(WorkQueue.on(client(on), path, DataCodec.utf8()));
        queue.put("item");
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        WorkQueueConsumer consumer = queue.consume(item -> waitForInterrupt(started, interrupted));
        get(started);

        Thread.currentThread().interrupt();
        consumer.close(Duration.ofMillis(10));

        assertThat(Thread.interrupted()).isTrue();
        get(interrupted);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aConsumerClosesGracefullyDespiteTheInterruptFlag(BackEnd on) throws Exception {
        WorkQueue<String> queue = closing(WorkQueue.on(client(on), path, DataCodec.utf8()));
        queue.put("item");
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> finish = new CompletableFuture<>();
        WorkQueueConsumer consumer = queue.consume(item -> {
            started.complete(null);
            finish.get();
        });
        get(started);

        assertWaitsDespiteInterrupt(() -> consumer.close(LIMIT), finish);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobClosesGracefullyDespiteTheInterruptFlag(BackEnd on) throws Exception {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> finish = new CompletableFuture<>();
        ScheduledJob job =
                closing(DistributedScheduler.on(client(on), path, "a").schedule("job", Duration.ofSeconds(1), run -> {
                    started.complete(null);
                    finish.join();
                }));
        get(started);

        assertWaitsDespiteInterrupt(() -> job.close(LIMIT), finish);
    }

    /**
     * Checks that closing blocks until the running task is allowed to finish, and that it preserves the interrupt
     * status.
     */
    private void assertWaitsDespiteInterrupt(Runnable close, CompletableFuture<Void> finish) throws Exception {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread closer = new Thread(() -> {
            Thread.currentThread().interrupt();
            close.run();
            outcome.complete("waited=" + finish.isDone() + ", interrupted=" + Thread.interrupted());
        });
        closer.start();
        await().atMost(LIMIT).until(() -> outcome.isDone() || closer.getState() == Thread.State.TIMED_WAITING);

        finish.complete(null);

        assertThat(get(outcome)).isEqualTo("waited=true, interrupted=true");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aWaitThrowsIfTheFlagIsSetEvenIfItsConditionHolds(BackEnd on) throws Exception {
        BatonClient client = client(on);
        TreeCache cache = closing(TreeCache.on(client, path));
        assertThat(cache.awaitReady(LIMIT)).isTrue();

        for (ThrowingCallable wait :
                List.<ThrowingCallable>of(() -> client.awaitConnected(LIMIT), () -> cache.awaitReady(LIMIT))) {
            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(wait);

            assertThat(Thread.interrupted()).isFalse();
            assertThat(thrown).isInstanceOf(InterruptedException.class);
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anItemWhoseAcknowledgmentFailsIsReleased(BackEnd on) throws Exception {
        BatonClient client = client(on);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path, DataCodec.utf8()));
        queue.put("item");
        WorkItem<String> item = queue.take(LIMIT);
        client.setAcl(
                path, List.of(new Acl(Perms.READ | Perms.ADMIN, Acl.OPEN.get(0).id())), -1);

        assertThatThrownBy(item::ack).isInstanceOf(NoAuthException.class);

        assertThat(queue.poll(LIMIT)).isPresent();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anUpdateThatIsCancelledWhileItsFunctionRunsIsNotWritten(BackEnd on) throws Exception {
        DistributedCounter counter = DistributedCounter.on(client(on), path);
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Long> value = new CompletableFuture<>();
        var update = counter.updateAndGetAsync(old -> {
            started.complete(null);
            return value.join();
        });
        get(started);

        update.cancel(false);
        value.complete(100L);

        assertThat(counter.incrementAndGet()).isEqualTo(1);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anApplierDoesNotInheritTheInterruptFlagOfItsLastCall(BackEnd on) throws Exception {
        ConfigStore store = ConfigStore.on(client(on), path);
        ConfigUpdate update = ConfigUpdate.of(Map.of("tax", "19"), "author", "reason");
        store.publish(update);
        List<Boolean> flags = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> secondIsQueued = new CompletableFuture<>();
        closing(store.subscribe("a", version -> {
            flags.add(Thread.interrupted());
            secondIsQueued.join();
            Thread.currentThread().interrupt();
        }));
        await().atMost(LIMIT).until(() -> flags.size() == 1);

        store.publish(update);
        store.current(); // By the time this call returns, the subscriber has read the new version.
        store.current();
        secondIsQueued.complete(null);

        await().atMost(LIMIT).until(() -> flags.size() == 2);
        assertThat(flags).containsExactly(false, false);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aCallbackDoesNotInheritTheInterruptFlagOfTheOneBefore(BackEnd on) throws Exception {
        BatonClient client = client(on);
        CompletableFuture<Boolean> flag = new CompletableFuture<>();

        RecipeContext.of(client).callback(() -> {
            RecipeContext.of(client).callback(() -> flag.complete(Thread.interrupted()));
            Thread.currentThread().interrupt();
        });

        assertThat(get(flag)).isFalse();
    }
}

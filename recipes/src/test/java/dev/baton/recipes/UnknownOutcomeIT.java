package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.queue.ItemOutcomeUnknownException;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/** After a write whose reply was lost, a call must neither claim that nothing changed nor apply its change twice. */
class UnknownOutcomeIT extends RecipeSuite {
    private BatonClient connected(FaultProxy link) {
        BatonClient client = client(link, LONG_SESSION);
        awaitAnswer(client);
        return client;
    }

    /** Starts a call, and returns when its write is applied. The reply is lost, and the link stays broken. */
    private static <T> CompletableFuture<T> withLostReply(
            FaultProxy link, Callable<CompletableFuture<T>> call, Callable<Boolean> isApplied) throws Exception {
        link.refuse();
        link.loseReply(1);
        CompletableFuture<T> result = call.call();
        await("the write").atMost(LIMIT).until(isApplied);
        return result;
    }

    private static void assertOutcomeUnknown(CompletableFuture<?> call) {
        assertThatThrownBy(() -> get(call))
                .cause()
                .isInstanceOfSatisfying(
                        BatonException.class,
                        error -> assertThat(error.applied())
                                .as(error.getMessage())
                                .isEqualTo(Applied.UNKNOWN));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anAcknowledgmentIsUnknownIfTheClientClosesBeforeItCanCheck(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = connected(link);
        WorkQueue<String> direct = closing(WorkQueue.on(client(kind), path, DataCodec.utf8()));
        direct.put("a");
        WorkItem<String> item = WorkQueue.on(client, path, DataCodec.utf8()).take(LIMIT);
        awaitAnswer(client); // make sure that no other write is in flight
        CompletableFuture<Void> ack = withLostReply(link, item::ackAsync, () -> get(direct.sizeAsync()) == 0);
        cut(link, client);
        client.close();
        assertOutcomeUnknown(ack);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aRetryThatIsNeverSentDoesNotHideTheFirstAttempt(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = connected(link);
        observer(kind).create(path, null, CreateOptions.DEFAULT.withParents());
        CompletableFuture<Void> set = withLostReply(
                link,
                DistributedBarrier.on(client, path + "/barrier")::setBarrierAsync,
                () -> childCount(kind, path) == 1);
        cut(link, client);
        client.close();
        assertOutcomeUnknown(set);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aSetIsNotRepeatedOverLaterChanges(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = connected(link);
        DistributedCounter counter = DistributedCounter.on(client, path);
        DistributedCounter direct = DistributedCounter.on(client(kind), path);
        direct.set(1);
        CompletableFuture<Void> set =
                withLostReply(link, () -> counter.setAsync(10), () -> get(direct.getAsync()) == 10);
        assertThat(direct.incrementAndGet()).isEqualTo(11);
        cut(link, client);
        link.heal();
        get(set);
        assertThat(direct.get()).isEqualTo(11);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aResumeIsNotRepeatedOverALaterPause(BackEnd kind) throws Exception {
        ScheduledJob instance = closing(DistributedScheduler.on(client(kind), path, "instance")
                .schedule(JobSpec.of("job", "0 3 29 2 *", ZoneOffset.UTC), run -> {}));
        instance.pause();
        get(instance.closeAsync()); // close the instance so that it writes nothing in the meantime
        String job = path + "/job";
        JobInspector operator = JobInspector.on(client(kind));
        FaultProxy link = link(kind);
        BatonClient client = connected(link);
        var resume = withLostReply(
                link,
                () -> JobInspector.on(client).job(job).resumeAsync(),
                () -> !get(operator.job(job).statusAsync()).paused());
        operator.job(job).pause();
        cut(link, client);
        link.heal();
        assertThat(get(resume).paused()).isFalse();
        assertThat(operator.job(job).status().paused()).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aRemovalReturnsItsItemInTheErrorIfTheSessionIsLostToo(BackEnd kind) throws Exception {
        SimpleQueue.on(observer(kind), path, DataCodec.utf8()).put("a");
        FaultProxy link = link(kind);
        BatonClient client = connected(link);
        SimpleQueue<String> queue = SimpleQueue.on(client, path, DataCodec.utf8());

        var poll = withLostReply(link, () -> queue.pollAsync(LIMIT), () -> childCount(kind, path) == 0);
        loseSession(kind, link, client);

        assertThatThrownBy(() -> get(poll))
                .cause()
                .isInstanceOfSatisfying(
                        ItemOutcomeUnknownException.class,
                        error -> assertThat(text(error.item())).isEqualTo("a"));
    }
}

package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests queues whose znodes have the extensions that a later release may add. */
class NewerQueueDataIT extends RecipeSuite {
    private static final WorkQueueOptions<Object> ONE_ATTEMPT = WorkQueueOptions.DEFAULT.withMaxAttempts(1);

    private final String dead = path + "-dead";
    private BatonClient client;

    private WorkQueue<String> queue(BackEnd on, WorkQueueOptions<? super String> options) {
        client = client(on);
        return closing(WorkQueue.on(client, path, DataCodec.utf8(), options));
    }

    private String pathOfNote(String item, long dueMillis, List<String> words) {
        long incarnation = client.getData(path).stat().czxid();
        return new QueueLayout(client, path, path + "-claims")
                .pathOf(new ItemNote(item, incarnation, dueMillis, words));
    }

    private static String failNewItem(WorkQueue<String> queue, String value) throws InterruptedException {
        String id = queue.put(value);
        queue.take(LIMIT).fail(new IllegalStateException("boom"));
        return id;
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void attemptsKeepTheirExtension(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(on, WorkQueueOptions.DEFAULT);
        String attempts = pathOfNote(queue.put("item"), 0, List.of());
        client.create(attempts, bytes("2 deferred,since=5 first line\nsecond"), CreateOptions.DEFAULT.withParents());

        WorkItem<String> item = queue.take(LIMIT);
        assertThat(item.attempt()).isEqualTo(3);
        item.release();
        awaitChildren(on, path + "-claims", 0);
        assertThat(client.getData(attempts).text()).isEqualTo("2 deferred,since=5 first line\nsecond");

        queue.take(LIMIT).fail(new IllegalStateException("boom"));
        assertThat(client.getData(attempts).text()).startsWith("3 finished,since=5 java.lang.IllegalStateException");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void anExtensionDoesNotHideACrash(BackEnd on) {
        WorkQueue<String> queue = queue(on, ONE_ATTEMPT);
        String attempts = pathOfNote(queue.put("item"), 0, List.of());
        client.create(attempts, bytes("1 unfinished,since=5 "), CreateOptions.DEFAULT.withParents());

        assertThat(queue.poll()).isEmpty();

        assertThat(queue.deadLetters().get(0).lastError()).contains("crashed");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aBackoffWithALongerNameStillApplies(BackEnd on) {
        WorkQueue<String> queue = queue(on, WorkQueueOptions.DEFAULT);
        long due = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
        String backoff = pathOfNote(queue.put("item"), due, List.of("key=7"));
        client.create(backoff, bytes("new data"), CreateOptions.DEFAULT.withParents());
        client.create(path + "-state/later", new byte[0]);

        assertThat(queue.poll()).isEmpty();
        assertThat(queue.status().delayed()).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void anItemKeepsItsExtensionWhenItIsPostponedOrRequeued(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(
                on,
                WorkQueueOptions.of(QueueOrder.<String>dueTime(value -> Instant.EPOCH))
                        .withMaxAttempts(1)
                        .withTraceContext(() -> "trace"));
        String node = path + "/" + queue.put("item");
        byte[] plain = client.getData(node).data();
        // The extension begins with a zero byte, is not text, and is longer than any trace context.
        byte[] extended = ByteBuffer.allocate(plain.length + 600)
                .put(plain)
                .putInt(0x00FF_FE01)
                .array();
        client.setData(node, extended);

        queue.take(LIMIT).postpone("item", Instant.EPOCH);
        queue.take(LIMIT).fail(new IllegalStateException("boom"));
        queue.requeueDeadLetters();

        WorkItem<String> item = queue.take(LIMIT);
        assertThat(client.getData(path + "/" + item.id()).data()).isEqualTo(extended);
        assertThat(item.traceContext()).contains("trace");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aDeadLetterWithALongerNameCanBeListedAndRequeued(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(on, ONE_ATTEMPT);
        failNewItem(queue, "item");
        String letter = dead + "/" + children(on, dead).get(0);
        client.create(letter + "-key=7", client.getData(letter).data());
        client.delete(letter);

        assertThat(queue.deadLetters()).extracting(DeadLetter::value).containsExactly("item");
        assertThat(queue.requeueDeadLetters()).isOne();
        assertThat(queue.take(LIMIT).value()).isEqualTo("item");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void anUnreadableDeadLetterStaysUntilItIsPurged(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(on, ONE_ATTEMPT);
        String id = failNewItem(queue, "unreadable");
        String letter = dead + "/" + children(on, dead).get(0);
        client.setData(letter, bytes("another format"));
        failNewItem(queue, "readable");

        assertThatThrownBy(() -> queue.requeueDeadLetter(id))
                .isInstanceOf(MalformedValueException.class)
                .hasMessageContainingAll(letter, "later release");
        assertThatThrownBy(queue::requeueDeadLetters).hasMessageContainingAll(letter, "requeued 1 and kept 1");

        assertThat(queue.size()).isOne();
        assertThat(client.getData(letter).text()).isEqualTo("another format");
        assertThat(queue.purgeDeadLetter(id)).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aToolFindsTheClaimsDespiteANewLineInTheDescription(BackEnd on) throws Exception {
        WorkQueue<String> queue = queue(on, WorkQueueOptions.DEFAULT.withClaimPath(path + "-elsewhere"));
        queue.put("item");
        queue.take(LIMIT);
        client.setData(path + "-state", bytes(client.getData(path + "-state").text() + "\npaused"));

        assertThat(queue(on, WorkQueueOptions.DEFAULT).status().claimed()).isOne();
    }
}

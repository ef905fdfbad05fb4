package dev.baton.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.SilentServer;
import dev.baton.recipes.node.NodeValue;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that each call fails at its own timeout, even if concurrent calls have longer ones. The server in this test
 * never replies.
 */
class LimitsTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration BRIEF = Duration.ofMillis(50);

    private SilentServer silent;
    private BatonClient client;

    @BeforeEach
    void connect() throws IOException {
        silent = new SilentServer();
        client = silent.client();
    }

    @AfterEach
    void close() throws IOException {
        silent.close();
    }

    @Test
    void aCallAfterOneWithMoreTimeEndsInTime() {
        BatchedNodeUpdater updater = new BatchedNodeUpdater(client, "/c");
        CompletableFuture<?> first = change(updater, LONG);
        assertLate(change(updater, BRIEF));
        assertThat(first).isNotDone();
    }

    @Test
    void aCallThatSharesAWriteWithABriefOneHasItsWholeTime() {
        BatchedNodeUpdater updater = new BatchedNodeUpdater(client, "/c");
        CompletableFuture<?> first = change(updater, BRIEF);
        CompletableFuture<?> patient = change(updater, LONG);
        // This call can share a write with the one that has the long timeout.
        CompletableFuture<?> brief = change(updater, BRIEF.multipliedBy(3));
        assertLate(first);
        assertLate(brief);
        assertThat(patient).isNotDone();
    }

    @Test
    void aCallOfANodeValueEndsInTime() {
        NodeValue<String> value = NodeValue.on(client.withTimeout(BRIEF), "/v", DataCodec.utf8());
        CompletableFuture<?> first = value.setAsync("");
        assertLate(value.setAsync(""));
        assertLate(first);
    }

    private static CompletableFuture<?> change(BatchedNodeUpdater updater, Duration timeout) {
        return updater.context().call(() -> updater.change("add", snapshot -> new byte[1], timeout));
    }

    private static void assertLate(CompletableFuture<?> call) {
        assertThatThrownBy(() -> call.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(DeadlineExceededException.class);
    }
}

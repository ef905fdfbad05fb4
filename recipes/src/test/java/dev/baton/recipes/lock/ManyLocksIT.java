package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.RecipeException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that a client's locks fit into the 2 MB with which Apache ZooKeeper can close a session. */
@Tag("extended")
class ManyLocksIT extends RecipeSuite {
    /** Returns locks whose paths have the given number of kilobytes together. Long paths stand in for many locks. */
    private MultiLock locks(BatonClient client, int kilobytes) {
        return MultiLock.of(IntStream.range(0, kilobytes / 40)
                .mapToObj(i -> Mutex.on(client, path + "/" + i + "x".repeat(40_000)))
                .toList());
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void locksBeyondTheLimitAreRefusedAndLeaveTheRoomToLaterOnes(BackEnd kind) throws Exception {
        BatonClient client = client(kind);

        assertThatThrownBy(() -> locks(client, 2_120).acquire(LIMIT).close())
                .isInstanceOf(RecipeException.class)
                .hasMessageContaining("jute.maxbuffer");

        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> client.getEphemerals(path).isEmpty());
        try (MultiLockHandle held = locks(client, 1_920).acquire(LIMIT)) {
            assertThat(held.isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aLargerFrameRaisesTheLimit(BackEnd kind) throws Exception {
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(kind.connectString()).withMaxFrameBytes(2_000_000)));

        try (MultiLockHandle held = locks(client, 2_120).acquire(LIMIT)) {
            assertThat(held.isHeld()).isTrue();
        }
        await().atMost(LIMIT).until(() -> client.getEphemerals(path).isEmpty());
    }
}

package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.internal.Futures;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CopyOfTest {
    @Test
    void cancelledCopiesDoNotAccumulate() {
        CompletableFuture<String> shared = new CompletableFuture<>();
        CompletableFuture<String> waiting = Futures.copyOf(shared);

        for (int i = 0; i < 1_000; i++) {
            Futures.copyOf(shared).cancel(false);
        }

        assertThat(shared.getNumberOfDependents()).isEqualTo(1);
        shared.complete("value");
        assertThat(waiting).isCompletedWithValue("value");
    }
}

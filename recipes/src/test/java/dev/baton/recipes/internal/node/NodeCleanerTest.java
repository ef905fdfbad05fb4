package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.NodeCleaner.Fingerprint;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeCleanerTest {
    @Test
    void aFullCleanerForgetsWhatIsDueLast() {
        Fingerprint claim = new Fingerprint(1, 1, 1);
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            RecipeContext context = RecipeContext.of(client);
            context.call(() -> {
                        NodeCleaner cleaner = NodeCleaner.of(context);
                        cleaner.deleteLater("/late", claim, Long.MAX_VALUE / 4);
                        for (int i = 0; i < NodeCleaner.PENDING_MAX; i++) {
                            cleaner.deleteLater("/" + i, claim, 0);
                        }
                        assertThat(cleaner.keep("/late")).isNull();
                        assertThat(cleaner.keep("/0")).isEqualTo(claim);
                        return CompletableFuture.completedFuture(true);
                    })
                    .join();
        }
    }
}

package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LostReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeldNodeTest {
    private final List<String> order = new ArrayList<>();
    private final BatonClient client = BatonClient.connect("127.0.0.1:1");
    private final ContentionDriver driver = mock(ContentionDriver.class);
    private final RecipeContext context = RecipeContext.of(client);
    private final HeldNode held = new HeldNode(driver, context, new LeaseWatchdog(context), "/lock/node", 1, 1);

    @AfterEach
    void close() {
        client.close();
    }

    /** Records the state changes. The client has no session, so the held znode starts without a lease. */
    @BeforeEach
    void listen() {
        doAnswer(call -> order.add("node removed")).when(driver).abandon();
        held.addListener(Runnable::run, state -> order.add(state.toString()));
    }

    @Test
    void aReleaseRemovesTheNodeBeforeItCallsListeners() {
        assertThat(held.release()).isTrue();
        assertThat(order).containsExactly("SUSPENDED", "node removed", "RELEASED");
    }

    @Test
    void aLossCallsListenersBeforeItRemovesTheNode() {
        assertThat(held.giveUp(LostReason.REVOKED)).isTrue();
        assertThat(order).containsExactly("SUSPENDED", "LOST", "node removed");
    }
}

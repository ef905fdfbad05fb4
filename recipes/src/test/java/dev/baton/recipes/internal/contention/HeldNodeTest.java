package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Callbacks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeldNodeTest {
    private final List<String> order = new ArrayList<>();
    private final BatonClient client = mock(BatonClient.class);
    private final ContentionDriver driver = mock(ContentionDriver.class);
    private final HeldNode held = new HeldNode(driver, client, "/lock/node", 1, 1, Callbacks.withoutClient());

    @BeforeEach
    void listen() {
        doAnswer(call -> order.add("node removed")).when(driver).abandon();
        held.addListener(state -> order.add(state.toString()));
    }

    @Test
    void aReleaseRemovesTheNodeBeforeItCallsListeners() {
        assertThat(held.release()).isTrue();
        assertThat(order).containsExactly("HELD", "node removed", "RELEASED");
    }

    @Test
    void aLossCallsListenersBeforeItRemovesTheNode() {
        assertThat(held.giveUp(LostReason.REVOKED)).isTrue();
        assertThat(order).containsExactly("HELD", "LOST", "node removed");
    }
}

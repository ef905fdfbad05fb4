package dev.baton.recipes.internal.contention;

import static dev.baton.recipes.LockState.HELD;
import static dev.baton.recipes.LockState.SUSPENDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The event loop of these tests never runs a task, as if it were stalled. */
class LeaseWatchdogTest {
    private static final long SESSION = 7;

    private final BatonClient client = mock(BatonClient.class);
    private final RecipeContext context = mock(RecipeContext.class);
    private final LeaseWatchdog watchdog = new LeaseWatchdog(context);
    private final List<Runnable> timers = new ArrayList<>();
    private Duration lease = Duration.ofMinutes(1);

    LeaseWatchdogTest() {
        when(client.sessionId()).thenReturn(SESSION);
        when(client.sessionTimeout()).thenReturn(Duration.ofMinutes(1));
        when(client.state()).thenReturn(ConnectionState.CONNECTED);
        when(context.client()).thenReturn(client);
        when(context.leaseExpiryNanos()).then(call -> System.nanoTime() + lease.toNanos());
        when(context.scheduleOffLoop(anyLong(), any())).then(call -> {
            Runnable task = call.getArgument(1);
            timers.add(task);
            return (RecipeContext.Timer) () -> timers.remove(task);
        });
    }

    @Test
    void warnsAllHoldersEachTimeTheLeaseReachesTheMargin() {
        HeldNode unobserved = hold();
        HeldNode observed = hold();
        List<LockState> states = new ArrayList<>();
        observed.addListener(Runnable::run, states::add);

        fireWith(Duration.ofSeconds(30));
        assertThat(states).containsExactly(HELD);

        fireWith(Duration.ofMillis(500));
        assertThat(states).containsExactly(HELD, SUSPENDED);
        assertThat(unobserved.state()).isEqualTo(SUSPENDED);

        lease = Duration.ofMinutes(1);
        observed.resume();
        fireWith(Duration.ofMillis(500));
        assertThat(states).containsExactly(HELD, SUSPENDED, HELD, SUSPENDED);
    }

    @Test
    void stopsWhenIdleOrWithTheClient() {
        hold().release();
        fireWith(lease);
        assertThat(timers).isEmpty();

        HeldNode last = hold();
        when(client.state()).thenReturn(ConnectionState.CLOSED);
        last.release();
        assertThat(timers).isEmpty();
    }

    @Test
    void aShortSessionTimeoutLeavesANewHolderTimeToRenew() {
        when(client.sessionTimeout()).thenReturn(Duration.ofMillis(2_400));
        lease = Duration.ofMillis(400);
        HeldNode held = hold();
        assertThat(held.state()).isEqualTo(HELD);

        fireWith(Duration.ofMillis(200));
        assertThat(held.state()).isEqualTo(SUSPENDED);
    }

    private HeldNode hold() {
        HeldNode held = new HeldNode(mock(ContentionDriver.class), context, watchdog, "/lock/node", 1, SESSION);
        held.checkLease();
        return held;
    }

    private void fireWith(Duration remaining) {
        lease = remaining;
        assertThat(timers).hasSize(1);
        timers.remove(0).run();
    }
}

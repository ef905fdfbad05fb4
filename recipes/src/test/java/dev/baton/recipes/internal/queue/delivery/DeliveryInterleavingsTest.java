package dev.baton.recipes.internal.queue.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.queue.delivery.DeliveryWorld.Action;
import dev.baton.recipes.internal.queue.delivery.DeliveryWorld.Move;
import dev.baton.recipes.internal.queue.delivery.DeliveryWorld.Rules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests every interleaving of requests, replies, decisions, handlers and a limited number of faults for a few items. In
 * every state, one handler gets its items in order, the consumer holds at most four for each handler, no pause or
 * shutdown has cost an attempt, and only a first attempt that is not the last is claimed ahead. In every terminal state,
 * each item has been processed once or is back in the queue, and no claim is left. {@code -Dbaton.full=true} searches larger models.
 */
class DeliveryInterleavingsTest {
    private static final boolean FULL = Boolean.getBoolean("baton.full");

    private final Set<String> seen = new HashSet<>();
    private int heldMax;
    private int listMax;

    @Test
    void oneHandlerHoldsUpToFourItemsAndClaimsThemTogether() {
        explore(new Rules(7, 1, 2), 0, Set.of());

        assertThat(heldMax).isEqualTo(4);
        assertThat(listMax).isEqualTo(4);
    }

    @Test
    void oneHandlerWithOneFaultOfAnyKind() {
        explore(new Rules(3, 1, 2), 1, Move.faults());
    }

    @Test
    void aRejectedListNeitherReordersItemsNorWidensTheWindow() {
        explore(new Rules(6, 1, 2), 1, Set.of(Move.REJECT));
    }

    @Test
    void aLastAttemptIsNotClaimedAhead() {
        explore(new Rules(2, 1, 1), 1, Move.faults());

        assertThat(heldMax).isOne();
    }

    @Test
    void aSessionWithRoomForTwoItemsHoldsNoMoreAndFinishesAll() {
        explore(new Rules(3, 1, 2, 300_000), 1, Move.faults());

        assertThat(heldMax).isEqualTo(2);
    }

    @Test
    @Tag("extended")
    void aFullWindowWithOneFaultOfAnyKind() {
        explore(new Rules(FULL ? 6 : 5, 1, 2), 1, Move.faults());
    }

    @Test
    @Tag("extended")
    void twoHandlersWithOneFaultOfAnyKind() {
        explore(new Rules(FULL ? 4 : 3, 2, 2), 1, Move.faults());
    }

    @Test
    @Tag("extended")
    void oneHandlerWithTwoFaultsOfAnyKind() {
        explore(new Rules(FULL ? 3 : 2, 1, 2), 2, Move.faults());
    }

    private void explore(Rules rules, int faults, Set<Move> allowed) {
        visit(new DeliveryWorld(rules), rules, new ArrayList<>(), faults, allowed);
        System.out.println(rules + " with " + faults + " faults: " + seen.size() + " states");
    }

    /** The machine cannot be copied, so each branch but the first replays the trail to this state. */
    private void visit(DeliveryWorld world, Rules rules, List<Action> trail, int faults, Set<Move> allowed) {
        heldMax = Math.max(heldMax, world.heldMax);
        listMax = Math.max(listMax, world.listMax);
        if (!seen.add(faults + world.fingerprint())) {
            return;
        }
        List<Action> actions = world.progress();
        if (actions.isEmpty()) {
            check(trail, world::checkEnd);
        }
        world.faults().stream()
                .filter(fault -> faults > 0 && allowed.contains(fault.move()))
                .forEach(actions::add);
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            DeliveryWorld next = i == 0 ? world : replay(rules, trail);
            trail.add(action);
            check(trail, () -> next.apply(action));
            visit(next, rules, trail, faults - (allowed.contains(action.move()) ? 1 : 0), allowed);
            trail.removeLast();
        }
    }

    private static DeliveryWorld replay(Rules rules, List<Action> trail) {
        DeliveryWorld world = new DeliveryWorld(rules);
        trail.forEach(world::apply);
        return world;
    }

    private static void check(List<Action> trail, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + ", after "
                            + trail.stream()
                                    .map(one -> one.move() + " " + one.target())
                                    .toList(),
                    e);
        }
    }
}

package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.ContentionWorld.Action;
import dev.baton.recipes.internal.statemachine.ContentionWorld.Move;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Visits every reachable state of a {@link ContentionWorld}, and checks each intermediate and final state. */
final class Interleavings {
    private final int spared;
    private final Set<Move> allowed;
    private final Set<Fingerprint> seen = new HashSet<>();
    private final Deque<Visit> open = new ArrayDeque<>();

    private record Visit(ContentionWorld world, int faultsLeft, Trail trail) {}

    private record Trail(Trail before, Action action) {
        List<Action> actions() {
            List<Action> actions = new ArrayList<>();
            for (Trail at = this; at != null; at = at.before) {
                actions.add(0, at.action);
            }
            return actions;
        }
    }

    private Interleavings(int spared, Set<Move> allowed) {
        this.spared = spared;
        this.allowed = allowed;
    }

    /**
     * Explores all interleavings of the participants' moves.
     *
     * @param rules the participants' admission rules
     * @param spared the index of the first participant that is exempt from faults, as are all later ones
     * @param patient whether the participants wait instead of giving up
     * @param faults the maximum number of faults in one history
     * @param allowed the faults that may occur
     * @return the number of distinct states visited
     */
    static int explore(ContentionWorld.Rules rules, int spared, boolean patient, int faults, Set<Move> allowed) {
        Interleavings all = new Interleavings(spared, allowed);
        ContentionWorld start = new ContentionWorld(rules, patient, allowed.contains(Move.REPEAT));
        all.open.push(new Visit(start, faults, null));
        while (!all.open.isEmpty()) {
            all.visit(all.open.pop());
        }
        return all.seen.size();
    }

    private void visit(Visit visit) {
        List<Action> progress = visit.world().progress(spared);
        if (progress.isEmpty()) {
            check(visit.trail(), visit.world()::checkEnd);
        }
        for (Action action : progress) {
            push(visit, action, visit.faultsLeft());
        }
        if (visit.faultsLeft() > 0) {
            for (Action action : visit.world().faults(spared)) {
                if (allowed.contains(action.move())) {
                    push(visit, action, visit.faultsLeft() - 1);
                }
            }
        }
    }

    private void push(Visit from, Action action, int faultsLeft) {
        ContentionWorld next = from.world().copy();
        Trail trail = new Trail(from.trail(), action);
        check(trail, () -> next.apply(action));
        if (seen.add(Fingerprint.of(next.fingerprint(), faultsLeft))) {
            open.push(new Visit(next, faultsLeft, trail));
        }
    }

    private static void check(Trail trail, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError e) {
            String when = trail == null ? "at the start" : "after " + trail.actions();
            throw new AssertionError(when + ": " + e.getMessage(), e);
        }
    }

    /** A 128-bit hash of a state's string, which is enough to distinguish all states and uses less memory. */
    private record Fingerprint(long high, long low) {
        static Fingerprint of(String text, int faultsLeft) {
            long high = 0xcbf29ce484222325L + faultsLeft;
            long low = 0x9e3779b97f4a7c15L ^ faultsLeft;
            for (int i = 0; i < text.length(); i++) {
                high = (high ^ text.charAt(i)) * 0x100000001b3L;
                low = (low + text.charAt(i)) * 0xbf58476d1ce4e5b9L;
                low ^= low >>> 29;
            }
            return new Fingerprint(high, low);
        }
    }
}

package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.queue.delivery.Item.State;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Those who get the items: the handlers of one consumer, or the application's calls of {@code take} and {@code poll}.
 * An item is not bound to one of them before it starts. Only the {@link DeliveryMachine} changes it.
 */
final class Recipient {
    /** One thread of a consumer. */
    static final class Handler {
        final Recipient recipient;

        /** The item that it is working on, or whose release or failure it waits for. */
        @Nullable
        Item item;

        /** The item whose acknowledgment must have ended before the next one starts. */
        @Nullable
        Item awaited;

        boolean working;
        long startedNanos;

        Handler(Recipient recipient) {
            this.recipient = recipient;
        }
    }

    final ClaimWindow window;
    final Deque<Handler> idle = new ArrayDeque<>();

    /** The items whose acknowledgments have not ended, by their numbers. */
    final SequencedSet<Item> unacknowledged = new LinkedHashSet<>();

    /** The errors of claims, each of which fails one taker that has no other item coming. */
    final Deque<Throwable> errors = new ArrayDeque<>();

    /** The number of the application's waiting calls. */
    int calls;

    boolean closed;

    private final SequencedSet<Item> unstarted = new LinkedHashSet<>();
    private final int[] counts = new int[State.values().length];
    private int unstartedRepeats;

    /** @param handlers the number of handlers; 0 for the application */
    Recipient(int handlers, long nowNanos) {
        this.window = new ClaimWindow(handlers, nowNanos);
    }

    /** Returns the items that are on their way to the takers, in the order in which they were chosen. */
    SequencedSet<Item> unstarted() {
        return Collections.unmodifiableSequencedSet(unstarted);
    }

    void expect(Item item) {
        unstarted.add(item);
        unstartedRepeats += item.repeated ? 1 : 0;
    }

    /** Returns whether the item was on its way. */
    boolean stopExpecting(Item item) {
        boolean expected = unstarted.remove(item);
        unstartedRepeats -= expected && item.repeated ? 1 : 0;
        return expected;
    }

    void count(State state, int change) {
        counts[state.ordinal()] += change;
    }

    int count(State state) {
        return counts[state.ordinal()];
    }

    /** Returns the number of idle handlers or waiting calls. */
    int takers() {
        return idle.size() + calls;
    }

    /** Returns the number of takers that have no item coming. */
    int need() {
        return Math.max(0, takers() - unstarted.size());
    }

    /** Returns how many more items may be claimed ahead now. */
    int room(long nowNanos) {
        // A repeated claim may bring an item that must not wait, so no other may take its handler.
        return unstartedRepeats > 0 ? 0 : window.size(nowNanos) - Math.max(0, unstarted.size() - takers());
    }

    /** Returns the number of items that the handlers have yet to finish, including those that idle ones need. */
    int unfinished() {
        return unstarted.size() + need() + count(State.RUNNING);
    }

    /**
     * Returns whether more acknowledgments are about to join the waiting ones. Half of the items are enough for a list,
     * because the handlers need the other half during its round trip.
     */
    boolean isAboutToFinishMore(long nowNanos) {
        return !closed
                && count(State.RUNNING) > 0
                && count(State.FINISHED) < unstarted.size() + count(State.RUNNING)
                && window.size(nowNanos) > 0;
    }

    /** Returns whether the first idle handler may start an item. */
    boolean mayStart(Item item) {
        // Replies arrive in order, so an acknowledgment from before the claim is open only if it had to be retried.
        // Waiting for it limits what a crash can repeat.
        return (unacknowledged.isEmpty() || unacknowledged.getFirst().number > item.number)
                && !unacknowledged.contains(idle.getFirst().awaited);
    }

    /** Returns whether a settlement is in progress. */
    boolean isSettling() {
        return count(State.FINISHED) + count(State.ACKNOWLEDGING) + count(State.SETTLING) > 0;
    }

    /** Returns whether all items are settled. */
    boolean isEmpty() {
        return Arrays.stream(counts).sum() == count(State.SETTLED);
    }
}

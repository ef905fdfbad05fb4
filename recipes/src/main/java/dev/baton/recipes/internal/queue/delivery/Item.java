package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One delivery of an item, from its choice to the end of its claim. Only the {@link DeliveryMachine} changes it. */
final class Item {
    enum State {
        /** Chosen, but its attempts must first be read, or the parents of its znodes created. */
        PREPARING,
        /** Its claim goes out with the next decision. */
        CHOSEN,
        CLAIMING,
        /** Its claim is on its way, and will be released when it arrives. */
        RECALLED,
        /** Claimed, and waiting for a handler. */
        WAITING,
        /** A handler or the application has it. */
        RUNNING,
        /** Its acknowledgment waits for the next list. */
        FINISHED,
        /** Its acknowledgment is on its way in a list. */
        ACKNOWLEDGING,
        /** A transaction of its own is removing it, or recording its failure. */
        SETTLING,
        /** Its claim is being removed, and the item stays in the queue. */
        RELEASING,
        /** This client has no claim on it, and is not requesting one. */
        SETTLED
    }

    /** What its holder has asked for. */
    enum Outcome {
        NONE,
        ACKNOWLEDGED,
        /** Released, or failed without a backoff, so that it keeps its place. */
        RETURNED,
        /** Its handler could not start. */
        BLOCKED,
        /** Postponed, or failed until a later time or for good. */
        DELAYED
    }

    final String name;

    /** The ticket that the claim must delete, if any. */
    final @Nullable String ticket;

    /** The czxid of the queue's znode. */
    final long incarnation;

    /** The name certainly refers to this item only during this {@linkplain QueueWatch#generation generation}. */
    final long generation;

    /** Whether the item has been claimed before. */
    final boolean repeated;

    /** Whether it was chosen while no handler was idle for it. */
    final boolean ahead;

    final Recipient recipient;
    final long chosenNanos;

    private State state = State.CHOSEN;

    Outcome outcome = Outcome.NONE;

    /** The item's attempts before this claim. */
    Attempts before = Attempts.NONE;

    /** Its elapsed retry delays, which the claim deletes. */
    List<ItemNote> delays = List.of();

    /** Whether a list with its claim has been rejected. */
    boolean rejected;

    /** When it has entered its state. */
    long sinceNanos;

    /** The position of its latest request among all claims and acknowledgments. */
    long number;

    /** Its handler, from the start until that handler has asked for the next item and may have one. */
    Recipient.@Nullable Handler handler;

    Item(WaitingLine.Turn turn, QueueIndex index, long generation, Recipient recipient, boolean ahead, long nowNanos) {
        this.name = turn.item();
        this.ticket = turn.ticket();
        this.incarnation = index.incarnation();
        this.generation = generation;
        this.repeated = index.hasAttempts(name);
        this.ahead = ahead;
        this.recipient = recipient;
        this.chosenNanos = nowNanos;
        recipient.count(state, 1);
    }

    State state() {
        return state;
    }

    void enter(State next, long nowNanos) {
        recipient.count(state, -1);
        recipient.count(next, 1);
        state = next;
        sinceNanos = nowNanos;
    }

    /** Returns the clients that have left this attempt to others. */
    List<String> earlierYielders() {
        return delays.isEmpty() ? List.of() : delays.getLast().yielders();
    }
}

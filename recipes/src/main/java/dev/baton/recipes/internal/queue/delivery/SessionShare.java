package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.node.SessionBudget;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.util.function.Supplier;

/** The part of the {@link SessionBudget} that one queue object uses for its items and tickets. Not thread-safe. */
final class SessionShare {
    private final Supplier<SessionBudget> budget;
    private final int parentBytes;
    private final int itemBytesMax;
    private long itemBytes;
    private long ticketBytes;

    /** @param parentBytes the length of the claims' parent, as the server sees it */
    SessionShare(Supplier<SessionBudget> budget, int parentBytes, int nameLengthMax) {
        this.budget = budget;
        this.parentBytes = parentBytes;
        this.itemBytesMax = bytesOf(nameLengthMax);
    }

    /**
     * Returns how many more items fit. Queues leave a ninth of the budget to locks, which their handlers may need, and
     * each leaves a seventh of the rest to the other queues, so that busy ones even out. Its own tickets do not count,
     * because claims replace them.
     */
    int room() {
        SessionBudget session = budget.get();
        long unusedByOthers = session.bytesLeft() + itemBytes + ticketBytes - session.bytesMax() / 9;
        return (int) (Math.max(0, unusedByOthers / 7 * 6 - itemBytes) / itemBytesMax);
    }

    void add(String item) {
        addItemBytes(bytesOf(item.length()));
    }

    void remove(String item) {
        addItemBytes(-bytesOf(item.length()));
    }

    private void addItemBytes(int change) {
        itemBytes += change;
        budget.get().add(change);
    }

    /** Sets the number of tickets. Each is about as long as one of the two znodes of an item. */
    void setTickets(int count) {
        long bytes = (long) count * itemBytesMax / 2;
        budget.get().add(bytes - ticketBytes);
        ticketBytes = bytes;
    }

    private int bytesOf(int nameLength) {
        return QueueLayout.listedClaimBytes(parentBytes + "/".length() + nameLength);
    }
}

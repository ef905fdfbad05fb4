package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.queue.delivery.Command.CheckClock;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.delivery.Command.Warn;
import dev.baton.recipes.internal.queue.delivery.WaitingLine.Turn;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The {@link DeliveryMachine}'s picture of the queue. Its {@link QueueIndex} tells which items are free, and its
 * {@link WaitingLine} which of them are meant for this client.
 */
final class ItemChooser {
    // A blocked item is delayed by up to the first value, plus the second for each blocked item. This bounds the
    // rate of tries, however many items there are.
    private static final Duration BLOCKED_DELAY = Duration.ofSeconds(1);
    private static final Duration BLOCKED_DELAY_PER_ITEM = Duration.ofMillis(30);

    private static final Duration BLOCKED_WARNING_AGE = Duration.ofMinutes(1);

    final WaitingLine line;

    private final int claimBytesMax;
    private final int itemBytesMax;
    private final Consumer<Command> commands;
    private QueueIndex index = QueueIndex.ofItems(List.of());
    private long nowNanos;
    private long nowMillis;

    /** Until this time, a blocked item is chosen only if no other item is free. */
    private long othersFirstUntilNanos;

    /** @param id see {@link WaitingLine} */
    ItemChooser(String id, int nameLength, int frameBytes, long nowNanos, Consumer<Command> commands) {
        // Leave a tenth of the frame to the claims that this client has not heard of yet.
        this.claimBytesMax = frameBytes / 10 * 9;
        this.itemBytesMax = QueueLayout.listedClaimBytes(nameLength);
        this.commands = commands;
        this.line = new WaitingLine(id, () -> index, nowNanos, commands);
        this.othersFirstUntilNanos = nowNanos;
    }

    QueueIndex index() {
        return index;
    }

    void setTime(long nanos, long millis) {
        nowNanos = nanos;
        nowMillis = millis;
        line.setTime(nanos);
    }

    void listed(QueueIndex listed) {
        listed.inherit(index);
        index = listed;
    }

    /** Reports the creation or deletion of a claim or of a holder's znode. */
    void claimChanged(String name, boolean exists) {
        if (QueueLayout.itemOfHolder(name) == null) {
            index.setClaim(name, exists);
        }
        if (exists) {
            line.claimCreated(name);
        }
    }

    /** Frees the items that have become due, and those that only had to let others go first. */
    void freeDueItems() {
        index.advanceTo(nowMillis);
        if (!index.hasFree() || nowNanos - othersFirstUntilNanos >= 0) {
            index.admitBlocked();
        }
        index.restoreDeferredIfNoneFree();
    }

    /** Returns how many more items all clients may hold, so that each of them can still list the claims. */
    int capacity() {
        return Math.max(0, claimBytesMax - index.listedClaimBytes()) / itemBytesMax;
    }

    /**
     * Reserves up to the given number of items.
     *
     * @param ahead whether they are claimed ahead, which must stop at an item that has been claimed before
     */
    List<Turn> reserve(int count, boolean ahead) {
        List<Turn> turns = new ArrayList<>();
        while (turns.size() < count) {
            List<Turn> next =
                    line.nextTurns(count - turns.size(), capacity(), item -> !ahead || !index.hasAttempts(item));
            if (next.isEmpty()) {
                break;
            }
            next.forEach(turn -> index.setReserved(turn.item(), true));
            turns.addAll(next);
            if (turns.size() < count) {
                freeDueItems();
            }
        }
        return turns;
    }

    /** Returns how many first attempts are left after the given takers and all other clients' tickets. */
    int backlog(int takers) {
        String first = index.firstFree();
        return first == null || index.hasAttempts(first)
                ? 0
                : Math.max(0, index.free().size() - takers - line.rivals());
    }

    /** Asks for a decision when the next item is due. */
    void awaitDueItem() {
        QueueIndex.Scheduled next = index.firstScheduled();
        if (next != null) {
            long waitMillis = Math.clamp(next.dueMillis() - nowMillis, 1, QueueWatch.RECHECK.toMillis());
            commands.accept(new CheckClock(next.item()));
            commands.accept(new Wake(nowNanos + TimeUnit.MILLISECONDS.toNanos(waitMillis)));
        }
    }

    /**
     * Records that the handler could not start an item, and returns the longest delay before its next try.
     *
     * @param reason the obstacle, for the warning about an item that keeps waiting
     */
    Duration block(Item item, String reason) {
        long triedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - item.chosenNanos);
        Duration waited = Duration.ofMillis(nowMillis - index.block(item.name, nowMillis - triedMillis));
        if (waited.compareTo(BLOCKED_WARNING_AGE) >= 0) {
            commands.accept(new Warn(
                    "blocked",
                    "the item " + item.name + " has been waiting for " + waited.toSeconds()
                            + "s and will be tried again: " + reason + "; waitingItems=" + index.blockedCount()));
        }
        return BLOCKED_DELAY.plus(BLOCKED_DELAY_PER_ITEM.multipliedBy(index.blockedCount()));
    }

    /** Gives the other items as much time as the try of a blocked one has taken, so that neither kind can starve. */
    void preferOthersTo(Item blocked) {
        othersFirstUntilNanos = nowNanos + (nowNanos - blocked.chosenNanos);
    }
}

package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.queue.delivery.Command.DeleteTicket;
import dev.baton.recipes.internal.queue.delivery.Command.FindTickets;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps consumers from racing for the same item. Each call that wants an item has a ticket, which is an ephemeral
 * sequential znode, and the n-th ticket gets the n-th free item. A claim deletes its ticket in the same transaction,
 * and new tickets and items are appended at the end, so the pairing is stable and clients agree on it even if some of
 * them lag behind. The retry of a failed item passes over the tickets of the clients on which it has failed, which keep
 * their places.
 *
 * <p>Tickets are only an optimization. The claim alone decides who holds an item, so it is safe to ignore the ticket of
 * an unresponsive client. This class has no I/O or clock of its own, and is not thread-safe.
 */
final class WaitingLine {
    /** An item that this client may claim, and the ticket, if any, that the claim must delete. */
    record Turn(String item, @Nullable String ticket) {}

    private static final int OWN_TICKETS_MAX = 64;
    private static final int LOST_RACES_MAX = 3;

    /** How many more free items than tickets make a backlog. */
    private static final int BACKLOG_MIN = 16;

    // These two bound the length of a note's name.
    private static final int YIELDERS_MAX = 8;
    private static final int TAG_LENGTH = 6;

    /** How long a free item is reserved for the client that is first in line for it. */
    private static final long TURN_NANOS = Duration.ofMillis(500).toNanos();

    /**
     * How long an unused ticket znode, which holds a consumer's place in line, is kept. This way, polling with short
     * timeouts does not cause writes on every call.
     */
    private static final long LINGER_NANOS = Duration.ofMillis(100).toNanos();

    /**
     * How long this client considers the queue contended after seeing another client claim an item. During that time it
     * joins the waiting line instead of taking a free item directly.
     */
    private static final long CONTENTION_NANOS = Duration.ofSeconds(5).toNanos();

    private static final class Ticket {
        final String name;
        final String tag;
        final boolean own;

        /** Whether this client is claiming an item with this ticket. */
        boolean inUse;

        /** Whether so many claims have overtaken this ticket that the clients other than its owner ignore it. */
        boolean leftBehind;

        boolean ignored;
        int overtaken;
        int lostRaces;

        Ticket(String name, boolean own) {
            this.name = name;
            this.tag = tagOf(name);
            this.own = own;
        }

        boolean isIdle() {
            return own && !inUse && !ignored;
        }

        boolean isRival() {
            return !own && !ignored;
        }

        String owner() {
            return name.substring(0, name.indexOf('-') + 1);
        }
    }

    private final String owner;
    private final String tag;
    private final Supplier<QueueIndex> index;
    private final Consumer<Command> commands;
    private final NavigableMap<String, Ticket> tickets =
            new TreeMap<>(Comparator.comparing(QueueLayout::sequenceOf).thenComparing(Comparator.naturalOrder()));

    private long ticketsRequested;
    private int creating;
    private boolean closed;

    private long now;

    // These are all deadlines.
    private long contendedUntil;
    private long disabledUntil;
    private long claimEventsUntil;
    private long lingerUntil;
    private long turnUntil;

    /** The yielders of the item whose claim is being reported. */
    private List<String> claimYielders = List.of();

    private boolean lingering;
    private @Nullable Ticket awaited;
    private @Nullable String awaitedItem;

    /**
     * Creates the waiting line of one queue object.
     *
     * @param id distinguishes this object's tickets from all others; it has no hyphen
     * @param index returns the queue's items, which the line only reads
     * @param commands receives the deletions of tickets, and the times of the next calls to {@link #adjust}
     */
    WaitingLine(String id, Supplier<QueueIndex> index, long nowNanos, Consumer<Command> commands) {
        this.owner = id + "-";
        this.tag = tagOf(owner);
        this.index = index;
        this.commands = commands;
        this.now = nowNanos;
        this.contendedUntil = now;
        this.disabledUntil = now;
        this.claimEventsUntil = now;
    }

    /** Returns the short form of the id of a ticket's owner. If two clients share it, they only yield together. */
    private static String tagOf(String ticketName) {
        return ticketName.substring(0, Math.min(TAG_LENGTH, Math.max(0, ticketName.indexOf('-'))));
    }

    void setTime(long nowNanos) {
        now = nowNanos;
    }

    private void wakeAt(long deadlineNanos) {
        commands.accept(new Wake(deadlineNanos));
    }

    private boolean isInFuture(long deadlineNanos) {
        return deadlineNanos - now > 0;
    }

    // ---- listings and watch events ----

    void listed(List<String> names) {
        tickets.keySet().retainAll(new HashSet<>(names));
        names.forEach(name -> ticketChanged(name, true));
        claimEventsUntil = now;
    }

    void ticketChanged(String name, boolean exists) {
        if (exists) {
            tickets.computeIfAbsent(name, absent -> new Ticket(name, name.startsWith(owner)));
        } else if (tickets.remove(name) != null && isInFuture(claimEventsUntil)) {
            // In a busy queue, the item reserved for a stalled client would fall far behind before the reservation
            // times out. So also ignore another client's ticket once the number of claims that have overtaken it
            // exceeds the estimated number of consumers by more than two.
            int consumers = tickets.size() + index.get().claimCount() + 1;
            for (Ticket earlier : tickets.headMap(name).values()) {
                if (!claimYielders.contains(earlier.tag) && ++earlier.overtaken > consumers + 2) {
                    earlier.leftBehind = true;
                    earlier.ignored |= !earlier.own;
                }
            }
        }
    }

    /**
     * Reports the creation of a holder's znode or a claim, which are the first and the last event of the transaction
     * that claims an item. Between them, the consumer may have left the line while its item still looks free, which
     * would pair all later consumers with the wrong items.
     */
    void claimCreated(String name) {
        String held = QueueLayout.itemOfHolder(name);
        if (held == null) {
            claimEventsUntil = now;
            if (!index.get().isReserved(name)) {
                contendedUntil = now + CONTENTION_NANOS;
            }
        } else if (!index.get().isClaimed(held)) {
            claimEventsUntil = now + TURN_NANOS;
            claimYielders = index.get().yieldersOf(held);
        }
    }

    /** Returns the number of other clients' tickets. */
    int rivals() {
        return (int) tickets.values().stream().filter(Ticket::isRival).count();
    }

    /** Returns the number of this client's tickets that no claim is using, including those that are on their way. */
    int unusedTickets() {
        return creating + (int) tickets.values().stream().filter(Ticket::isIdle).count();
    }

    /** Returns whether another client is waiting in line, or has recently claimed an item. */
    boolean hasOtherConsumers() {
        return isInFuture(contendedUntil) || rivals() > 0;
    }

    /**
     * Returns the clients that let the others go first when an item that has just failed here is due again. The result
     * is stored in the item's {@link ItemNote}, so that all clients pass over the same tickets.
     *
     * @param earlier the clients that have left the failed attempt to others
     */
    List<String> yieldersAfterFailure(List<String> earlier) {
        if (!hasOtherConsumers()) {
            return List.of();
        }
        // Two broken clients must not pass the item back and forth while a third one is waiting. Once it has failed on
        // all waiting clients, a new round begins.
        boolean untried =
                tickets.values().stream().anyMatch(ticket -> ticket.isRival() && !earlier.contains(ticket.tag));
        return Stream.concat(Stream.of(tag), untried ? earlier.stream() : Stream.empty())
                .distinct()
                .limit(YIELDERS_MAX)
                .toList();
    }

    // ---- turns ----

    /**
     * Begins this client's next turns. Each free item goes to the first unpaired ticket whose owner does not yield it. The
     * caller reserves the items in the index.
     *
     * @param calls the most turns to begin
     * @param reach how many of the free items all clients together may claim
     * @param accepts whether the calls can take an item. If not, they do not get a later one either
     */
    List<Turn> nextTurns(int calls, int reach, Predicate<String> accepts) {
        // Do not count our own tickets that are in use, because their items no longer count as free.
        List<Ticket> unpaired = new ArrayList<>(tickets.values());
        unpaired.removeIf(ticket -> !ticket.isIdle() && !ticket.isRival());
        int places = (int) unpaired.stream().filter(Ticket::isIdle).count();
        int wanted =
                isInFuture(claimEventsUntil) ? 0 : places > 0 ? Math.min(calls, places) : turnsWithoutTickets(calls);
        List<Turn> turns = new ArrayList<>();
        Iterator<String> free = index.get().free().iterator();
        for (int seen = 0; turns.size() < wanted && seen < reach && free.hasNext(); seen++) {
            String item = free.next();
            List<String> yielders = index.get().yieldersOf(item);
            Ticket taker = places > 0 ? pair(unpaired, yielders) : null;
            if (places > 0 ? taker == null || !taker.own : yielders.contains(tag)) {
                continue;
            }
            if (!accepts.test(item)) {
                break;
            }
            if (taker != null) {
                taker.inUse = true;
            }
            turns.add(new Turn(item, taker == null ? null : taker.name));
        }
        return turns;
    }

    /**
     * Returns how many calls without a place in line take the first items anyway. They do if no other consumer is
     * competing, or if tickets cannot be created at the moment. A call whose ticket is on its way waits for it, or it
     * would be left over.
     */
    private int turnsWithoutTickets(int calls) {
        return isInFuture(disabledUntil) ? calls : hasOtherConsumers() ? 0 : calls - creating;
    }

    private static @Nullable Ticket pair(List<Ticket> unpaired, List<String> yielders) {
        for (int i = 0; i < unpaired.size(); i++) {
            if (!yielders.contains(unpaired.get(i).tag)) {
                return unpaired.remove(i);
            }
        }
        return null;
    }

    /** Ends a turn. Its ticket keeps its place, unless a successful claim has deleted it. */
    void endTurn(@Nullable String ticketName, boolean lostRace) {
        if (lostRace) {
            contendedUntil = now + CONTENTION_NANOS;
        }
        Ticket ticket = ticketName == null ? null : tickets.get(ticketName);
        if (ticket != null) {
            ticket.inUse = false;
            // Other clients keep claiming the items that this ticket should get, probably because it once missed its
            // turn and they now ignore it. Replace it with a new ticket.
            if (lostRace && ++ticket.lostRaces >= LOST_RACES_MAX) {
                delete(ticket);
            }
        }
    }

    // ---- this client's tickets ----

    /**
     * Gives each waiting call a place in line, deletes the tickets that nobody needs, and skips clients that miss their
     * turn. Returns the prefixes of the tickets to create.
     *
     * <p>A call that has to wait for its ticket needs two round trips. So while this client works off a contended backlog,
     * it stays ahead with spare tickets: a call uses an existing one, and the next acknowledgment replaces it.
     *
     * @param soon how many more calls are about to come
     * @param newMax the most tickets to create
     * @param current whether the index is up to date and items may be claimed
     */
    List<String> adjust(int calls, int soon, int newMax, boolean current) {
        List<Ticket> idle = tickets.values().stream().filter(Ticket::isIdle).toList();
        // The others leave an item to each ticket, and an unused one costs a write. So a spare needs many items.
        int spares = current && isInFuture(contendedUntil)
                ? Math.clamp(index.get().free().size() - rivals() - calls - BACKLOG_MIN, 0, soon)
                : 0;
        // A spare is not needed before the claims have returned, however long that takes.
        lingering &= spares == 0 && tickets.values().stream().noneMatch(ticket -> ticket.inUse);
        deleteSurplus(idle.subList(Math.min(calls, idle.size()), idle.size()));
        if (calls == 0 || !current) {
            awaited = null;
        } else if (isInFuture(claimEventsUntil)) {
            wakeAt(claimEventsUntil);
        } else {
            watchTurn(
                    tickets.values().stream()
                            .filter(Ticket::isRival)
                            .findFirst()
                            .orElse(null),
                    index.get().firstFree());
        }
        int missing = current ? Math.min(calls + spares, OWN_TICKETS_MAX) - idle.size() - creating : 0;
        if (missing > 0 && isInFuture(disabledUntil)) {
            wakeAt(disabledUntil);
            return List.of();
        }
        List<String> prefixes = Stream.generate(this::nextPrefix)
                .limit(Math.clamp(missing, 0, newMax))
                .toList();
        creating += prefixes.size();
        return prefixes;
    }

    private void deleteSurplus(List<Ticket> surplus) {
        if (!lingering) {
            lingerUntil = now + LINGER_NANOS;
        }
        lingering = !surplus.isEmpty() && !closed && isInFuture(lingerUntil) && !surplus.get(0).leftBehind;
        if (lingering) {
            wakeAt(lingerUntil);
        } else {
            surplus.forEach(this::delete);
        }
    }

    private void watchTurn(@Nullable Ticket firstRival, @Nullable String firstFree) {
        Ticket first = firstFree == null ? null : firstRival;
        if (first != awaited || (firstFree != null && !firstFree.equals(awaitedItem))) {
            awaited = first;
            awaitedItem = firstFree;
            turnUntil = now + TURN_NANOS;
        }
        if (first == null) {
            return;
        }
        if (!isInFuture(turnUntil)) {
            // The client that is first in line has not claimed its item in time, so ignore all of that client's
            // tickets. Either it has stalled, or it has died and its session has not expired yet.
            tickets.values().forEach(ticket -> ticket.ignored |= ticket.owner().equals(first.owner()));
        }
        wakeAt(turnUntil);
    }

    /** Reports the names of the tickets that a transaction has created. */
    void created(List<String> names) {
        creating -= names.size();
        found(names);
    }

    /**
     * Reports that a transaction with the given number of tickets has failed.
     *
     * @param alone whether it had no other operations, so that the tickets were the cause
     */
    void notCreated(int count, NodeFailure failure, boolean alone) {
        creating -= count;
        // A conflict means that the parent is missing. It is recreated, so that needs no pause.
        if (alone && failure != NodeFailure.CONFLICT) {
            disabledUntil = now
                    + Duration.ofSeconds(failure == NodeFailure.REFUSED ? 60 : 1)
                            .toNanos();
        }
        if (count > 0 && failure == NodeFailure.OUTCOME_UNKNOWN) {
            commands.accept(new FindTickets()); // so that they are used or deleted, and do not block the line
        }
    }

    /** Reports tickets that exist. Those of other clients are left to the watch events. */
    void found(List<String> names) {
        names.stream().filter(name -> name.startsWith(owner)).forEach(name -> ticketChanged(name, true));
    }

    void deleted(String name) {
        tickets.remove(name);
    }

    /** The prefix has a local counter, which keeps names unique after the server's sequence number reaches its limit. */
    private String nextPrefix() {
        return owner + ticketsRequested++ + "-";
    }

    private void delete(Ticket ticket) {
        ticket.ignored = true;
        commands.accept(new DeleteTicket(ticket.name));
    }

    /** Closes the line, after which {@link #adjust} immediately deletes the tickets that no call is using. */
    void close() {
        closed = true;
    }
}

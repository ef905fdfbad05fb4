package dev.baton.recipes.queue;

import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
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
    /** The ticket znodes on the server, by name. */
    interface Store {
        /** Creates a ticket, and returns its name, which is the prefix and a sequence number. */
        CompletableFuture<String> create(String prefix);

        CompletableFuture<?> delete(String name);

        /** Lists the tickets, including those whose creation got no reply. */
        CompletableFuture<List<String>> list();
    }

    /** A transaction that is sent anyway, and can create tickets at no extra cost. */
    interface Carrier {
        /** Commits, with a ticket for each prefix. Returns their names, or none if no reply has them. */
        CompletableFuture<List<String>> commit(List<String> ticketPrefixes);
    }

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
    private final Store store;
    private final Supplier<QueueIndex> index;
    private final LongSupplier nanoClock;
    private final LongConsumer wakeAt;
    private final NavigableMap<String, Ticket> tickets =
            new TreeMap<>(Comparator.comparing(QueueLayout::sequenceOf).thenComparing(Comparator.naturalOrder()));

    private long ticketsRequested;
    private int creating;
    private boolean closed;

    /** The number of tickets that were created before their calls; see {@link #ticketsToCarry}. */
    private int spares;

    // These are all deadlines, by nanoClock.
    private long contendedUntil;
    private long disabledUntil;
    private long claimEventsUntil;
    private long quickUntil;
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
     * @param wakeAt asks for calls to {@link #nextTurn} and {@link #adjust} at the given time, in a later task
     */
    WaitingLine(String id, Store store, Supplier<QueueIndex> index, LongSupplier nanoClock, LongConsumer wakeAt) {
        this.owner = id + "-";
        this.tag = tagOf(owner);
        this.store = store;
        this.index = index;
        this.nanoClock = nanoClock;
        this.wakeAt = wakeAt;
        this.contendedUntil = nanoClock.getAsLong();
        this.disabledUntil = contendedUntil;
        this.claimEventsUntil = contendedUntil;
        this.quickUntil = contendedUntil;
    }

    /** Returns the short form of the id of a ticket's owner. If two clients share it, they only yield together. */
    private static String tagOf(String ticketName) {
        return ticketName.substring(0, Math.min(TAG_LENGTH, Math.max(0, ticketName.indexOf('-'))));
    }

    private long now() {
        return nanoClock.getAsLong();
    }

    private boolean isInFuture(long deadlineNanos) {
        return deadlineNanos - now() > 0;
    }

    // ---- listings and watch events ----

    void listed(List<String> names) {
        tickets.keySet().retainAll(new HashSet<>(names));
        names.forEach(name -> ticketChanged(name, true));
        claimEventsUntil = now();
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
        String held = ItemClaim.itemOfHolder(name);
        if (held == null) {
            claimEventsUntil = now();
            if (!index.get().isReserved(name)) {
                contendedUntil = now() + CONTENTION_NANOS;
            }
        } else if (!index.get().isClaimed(held)) {
            claimEventsUntil = now() + TURN_NANOS;
            claimYielders = index.get().yieldersOf(held);
        }
    }

    /** Returns the number of other clients' tickets. */
    int rivals() {
        return (int) tickets.values().stream().filter(Ticket::isRival).count();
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
     * Begins this client's next turn, or returns null if it must wait. The caller reserves the item in the index.
     *
     * @param calls the number of waiting calls
     * @param accepts whether they can take an item. If not, they do not get a later one either
     */
    @Nullable
    Turn nextTurn(int calls, Predicate<String> accepts) {
        if (isInFuture(claimEventsUntil)) {
            return null;
        }
        List<Ticket> ahead = new ArrayList<>();
        for (Ticket ticket : tickets.values()) {
            if (ticket.isIdle()) {
                String item = itemBehind(ahead);
                if (item == null || !accepts.test(item)) {
                    return null;
                }
                ticket.inUse = true;
                return new Turn(item, ticket.name);
            }
            // Do not count our own tickets that are in use, because their items no longer count as free.
            if (ticket.isRival()) {
                ahead.add(ticket);
            }
        }
        // We have no place in line. Take the first item anyway if no other consumer is competing for it, or if tickets
        // cannot be created at the moment. A call whose ticket is on its way waits for it, or it would be left over.
        boolean needsTicket = !ahead.isEmpty() || creating >= calls || isInFuture(contendedUntil);
        String item = needsTicket && !isInFuture(disabledUntil) ? null : itemBehind(new ArrayList<>());
        return item == null || !accepts.test(item) ? null : new Turn(item, null);
    }

    /**
     * Returns the first free item that is left for this client. Each item goes to the first unpaired ticket whose owner
     * does not yield it.
     *
     * @param ahead the other clients' tickets that go first; the paired ones are removed
     */
    private @Nullable String itemBehind(List<Ticket> ahead) {
        for (String item : index.get().free()) {
            List<String> yielders = index.get().yieldersOf(item);
            int taker = 0;
            while (taker < ahead.size() && yielders.contains(ahead.get(taker).tag)) {
                taker++;
            }
            if (taker < ahead.size()) {
                ahead.remove(taker);
            } else if (!yielders.contains(tag)) {
                return item;
            }
        }
        return null;
    }

    /** Ends a turn. Its ticket keeps its place, unless a successful claim has deleted it. */
    void endTurn(@Nullable String ticketName, boolean lostRace) {
        quickUntil = now() + LINGER_NANOS / 2;
        if (lostRace) {
            contendedUntil = now() + CONTENTION_NANOS;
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
     * Creates and deletes tickets so that each waiting call has a place in line, and skips clients that miss their turn.
     *
     * @param current whether the index is up to date and items may be claimed
     */
    void adjust(int calls, boolean current) {
        // One pass without streams, because this runs for every watch event: about ten times for each item.
        List<Ticket> idle = new ArrayList<>();
        Ticket firstRival = null;
        for (Ticket ticket : tickets.values()) {
            if (ticket.isIdle()) {
                idle.add(ticket);
            } else if (firstRival == null && ticket.isRival()) {
                firstRival = ticket;
            } else if (ticket.inUse && spares > 0) {
                lingering = false; // a spare is not needed before this claim has returned, however long that takes
            }
        }
        deleteSurplus(idle.subList(Math.min(calls, idle.size()), idle.size()));
        if (calls == 0 || !current) {
            awaited = null;
            return;
        }
        if (isInFuture(disabledUntil)) {
            wakeAt.accept(disabledUntil);
        } else {
            for (int i = idle.size() + creating; i < Math.min(calls, OWN_TICKETS_MAX); i++) {
                create();
            }
        }
        if (isInFuture(claimEventsUntil)) {
            wakeAt.accept(claimEventsUntil);
        } else {
            watchTurn(firstRival, index.get().firstFree());
        }
    }

    private void deleteSurplus(List<Ticket> surplus) {
        if (!lingering) {
            lingerUntil = now() + LINGER_NANOS;
        }
        lingering = !surplus.isEmpty() && !closed && isInFuture(lingerUntil) && !surplus.get(0).leftBehind;
        if (lingering) {
            wakeAt.accept(lingerUntil);
        } else {
            surplus.forEach(this::delete);
        }
    }

    private void watchTurn(@Nullable Ticket firstRival, @Nullable String firstFree) {
        Ticket first = firstFree == null ? null : firstRival;
        if (first != awaited || (firstFree != null && !firstFree.equals(awaitedItem))) {
            awaited = first;
            awaitedItem = firstFree;
            turnUntil = now() + TURN_NANOS;
        }
        if (first == null) {
            return;
        }
        if (!isInFuture(turnUntil)) {
            // The client that is first in line has not claimed its item in time, so ignore all of that client's
            // tickets. Either it has stalled, or it has died and its session has not expired yet.
            tickets.values().forEach(ticket -> ticket.ignored |= ticket.owner().equals(first.owner()));
        }
        wakeAt.accept(turnUntil);
    }

    private void create() {
        creating++;
        store.create(nextPrefix()).whenComplete((name, error) -> {
            creating--;
            if (error == null) {
                created(name);
            } else {
                creationFailed(CallbackFuture.unwrapped(error));
            }
        });
    }

    private void creationFailed(Throwable error) {
        // The store recreates a missing parent, so that error needs no pause.
        if (!(error instanceof NoNodeException)) {
            boolean refused = Failures.failureOf(error) == NodeFailure.REFUSED;
            disabledUntil = now() + Duration.ofSeconds(refused ? 60 : 1).toNanos();
        }
        if (Failures.isOutcomeUnknown(error)) {
            findOwnTickets();
        }
        wakeAt.accept(now());
    }

    /**
     * Commits a transaction, and has it create the ticket that a call needs which begins now.
     *
     * @param calls the number of calls that are already waiting
     */
    CompletableFuture<?> joinWith(Carrier transaction, int calls) {
        List<String> prefixes =
                Stream.generate(this::nextPrefix).limit(ticketsToCarry(calls)).toList();
        if (prefixes.isEmpty()) {
            return transaction.commit(prefixes);
        }
        creating += prefixes.size();
        return transaction.commit(prefixes).whenComplete((names, error) -> {
            creating -= prefixes.size();
            if (error == null && !names.isEmpty()) {
                names.forEach(this::created);
            } else {
                findOwnTickets();
                wakeAt.accept(now());
            }
        });
    }

    /**
     * Returns how many tickets an acknowledgment creates. A call that has to wait for its ticket needs two round trips.
     * So while this client works off a contended backlog, it stays ahead with spare tickets: the call uses an existing
     * one, and the acknowledgment replaces it.
     */
    private int ticketsToCarry(int calls) {
        if (closed || isInFuture(disabledUntil)) {
            return 0;
        }
        int idle = (int) tickets.values().stream().filter(Ticket::isIdle).count();
        spares = Math.max(0, Math.min(spares, idle + creating - calls)); // some may have been used or deleted
        boolean contended = isInFuture(contendedUntil);
        int free = index.get().free().size();
        // The others leave an item to each ticket, and an unused one costs a write. So a spare needs many items, and
        // handlers that return before it would be deleted.
        if (contended && free >= tickets.size() + BACKLOG_MIN && isInFuture(quickUntil)) {
            lingering = false;
            // Each acknowledgment in flight is replacing a spare, even if its call has not begun yet.
            if (spares > creating || spares >= OWN_TICKETS_MAX) {
                return 1;
            }
            spares++;
            return 2;
        }
        if (spares > 0) {
            spares--;
            return 0;
        }
        return contended || free == 0 ? 1 : 0;
    }

    /** The prefix has a local counter, which keeps names unique after the server's sequence number reaches its limit. */
    private String nextPrefix() {
        return owner + ticketsRequested++ + "-";
    }

    private void created(String name) {
        ticketChanged(name, true);
        wakeAt.accept(now());
    }

    /** Looks for a ticket whose creation was not confirmed, so that it is used or deleted and does not block the line. */
    private void findOwnTickets() {
        var unused = store.list()
                .thenAccept(names ->
                        names.stream().filter(name -> name.startsWith(owner)).forEach(this::created));
    }

    private void delete(Ticket ticket) {
        ticket.ignored = true;
        store.delete(ticket.name).whenComplete((done, error) -> tickets.remove(ticket.name));
    }

    /** Closes the line, after which {@link #adjust} immediately deletes the tickets that no call is using. */
    void close() {
        closed = true;
    }
}

package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps consumers from racing for the same item. Each call that wants an item has a ticket, which is an ephemeral
 * sequential znode, and the n-th ticket gets the n-th free item. A claim deletes its ticket in the same transaction,
 * and new tickets and items are appended at the end, so the pairing is stable and clients agree on it even if some of
 * them lag behind.
 *
 * <p>Tickets are only an optimization. The claim alone decides who holds an item, so it is safe to ignore the ticket of
 * an unresponsive client. Confined to the event loop.
 */
final class WaitingLine {
    /** The result of {@link #position} while no item may be offered. */
    static final int NOT_YET = -1;

    private static final CreateOptions TICKET = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
    private static final int OWN_TICKETS_MAX = 64;
    private static final int LOST_RACES_MAX = 3;
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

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
        final boolean own;

        /** The item that this client is claiming with this ticket, or null if the ticket is unused. */
        @Nullable
        String item;

        boolean ignored;
        int overtaken;
        int lostRaces;

        Ticket(String name, boolean own) {
            this.name = name;
            this.own = own;
        }

        boolean isIdle() {
            return own && item == null && !ignored;
        }

        boolean isRival() {
            return !own && !ignored;
        }

        String owner() {
            return name.substring(0, name.indexOf('-') + 1);
        }
    }

    private final RecipeContext context;
    private final BatonClient client;
    private final QueueLayout layout;
    private final Runnable serve;
    private final FailureLog failureLog;
    private final String owner = Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) + "-";
    private final NavigableMap<String, Ticket> tickets =
            new TreeMap<>(Comparator.comparing(QueueLayout::sequenceOf).thenComparing(Comparator.naturalOrder()));

    private long ticketsRequested;
    private int creating;
    private boolean closed;

    // These are all deadlines, as System.nanoTime() values.
    private long contendedUntil = System.nanoTime();
    private long disabledUntil = contendedUntil;
    private long claimEventsUntil = contendedUntil;
    private long lingerUntil;
    private long turnUntil;

    private boolean lingering;
    private @Nullable Ticket awaited;
    private @Nullable String awaitedItem;
    private Timer timer = Timer.NONE;
    private long timerNanos;

    /**
     * Creates the waiting line of one queue object.
     *
     * @param serve a callback that makes the reader offer items and call {@link #adjust}
     */
    WaitingLine(RecipeContext context, QueueLayout layout, Runnable serve) {
        this.context = context;
        this.client = context.client();
        this.layout = layout;
        this.serve = serve;
        this.failureLog = new FailureLog(SafeLogger.of(WorkQueue.class), layout.waitersPath);
    }

    private static boolean isInFuture(long deadlineNanos) {
        return deadlineNanos - System.nanoTime() > 0;
    }

    // ---- what the reader observes ----

    void listed(List<String> names) {
        tickets.keySet().retainAll(new HashSet<>(names));
        names.forEach(this::add);
        claimEventsUntil = System.nanoTime();
    }

    void add(String name) {
        tickets.computeIfAbsent(name, absent -> new Ticket(name, name.startsWith(owner)));
    }

    /**
     * Records that a consumer's ticket znode was deleted, so that it has left the line.
     *
     * @param claims the number of claimed items
     */
    void remove(String name, int claims) {
        if (tickets.remove(name) != null && isInFuture(claimEventsUntil)) {
            // In a busy queue, the item reserved for a stalled client would fall far behind before the reservation
            // times out. So also ignore another client's ticket once the number of claims that have overtaken it
            // exceeds the estimated number of consumers by more than two.
            int consumers = tickets.size() + claims + 1;
            for (Ticket earlier : tickets.headMap(name).values()) {
                earlier.ignored |= !earlier.own && ++earlier.overtaken > consumers + 2;
            }
        }
    }

    /**
     * Reports the first watch event of a transaction that claims an item. Until that transaction's last event arrives,
     * the claiming consumer may have left the line while its item still looks free, which would pair all later
     * consumers with the wrong items.
     */
    void claimBegins() {
        claimEventsUntil = System.nanoTime() + TURN_NANOS;
    }

    /** Reports the last watch event of a claim transaction. */
    void claimEnds(boolean own) {
        claimEventsUntil = System.nanoTime();
        if (!own) {
            contendedUntil = claimEventsUntil + CONTENTION_NANOS;
        }
    }

    /** Returns whether another client is waiting in line, or has recently claimed an item. */
    boolean hasOtherConsumers() {
        return isInFuture(contendedUntil) || tickets.values().stream().anyMatch(Ticket::isRival);
    }

    // ---- offers ----

    /** Returns the index, among the free items, of the one that this client may claim next, or {@link #NOT_YET}. */
    int position() {
        if (isInFuture(claimEventsUntil)) {
            return NOT_YET;
        }
        int ahead = 0;
        for (Ticket ticket : tickets.values()) {
            if (ticket.isIdle()) {
                return ahead;
            }
            // Do not count our own tickets that are already being used to claim an item, because those items no longer
            // count as free.
            ahead += ticket.isRival() ? 1 : 0;
        }
        // We have no unused ticket znode, and so no place in the waiting line. Take the first item anyway if no other
        // consumer is competing for it, or if tickets cannot be created at the moment.
        boolean needsTicket = ahead > 0 || creating > 0 || isInFuture(contendedUntil);
        return needsTicket && !isInFuture(disabledUntil) ? NOT_YET : 0;
    }

    /** Assigns this client's first unused ticket, if there is one, to the item at {@link #position}. */
    void reserve(String item) {
        tickets.values().stream().filter(Ticket::isIdle).findFirst().ifPresent(ticket -> ticket.item = item);
    }

    /**
     * Extends the transaction that claims an item so that it also deletes the ticket znode (the consumer's place in
     * line) used for that item. Returns the transaction unchanged if no ticket was used.
     */
    Transaction redeem(String item, Transaction claim) {
        Ticket ticket = ticketOf(item);
        return ticket == null ? claim : claim.delete(ZnodePath.child(layout.waitersPath, ticket.name));
    }

    void unreserve(String item, boolean lostRace) {
        if (lostRace) {
            contendedUntil = System.nanoTime() + CONTENTION_NANOS;
        }
        Ticket ticket = ticketOf(item);
        if (ticket != null) {
            ticket.item = null;
            // Other clients keep claiming the items that this ticket znode should get, probably because it once missed
            // its turn and they now ignore it. Replace it with a new ticket.
            if (lostRace && ++ticket.lostRaces >= LOST_RACES_MAX) {
                delete(ticket);
            }
        }
    }

    private @Nullable Ticket ticketOf(String item) {
        return tickets.values().stream()
                .filter(ticket -> item.equals(ticket.item))
                .findFirst()
                .orElse(null);
    }

    // ---- this client's tickets ----

    /**
     * Creates and deletes ticket znodes so that each waiting call has a place in line, and skips clients that miss
     * their turn.
     *
     * @param current whether the reader's view is up to date
     * @param firstFree the first item that is free and due
     */
    void adjust(int calls, boolean current, @Nullable String firstFree) {
        if (client.state().isFinal()) {
            timer.cancel();
            return;
        }
        List<Ticket> idle = tickets.values().stream().filter(Ticket::isIdle).toList();
        deleteSurplus(idle.subList(Math.min(calls, idle.size()), idle.size()));
        if (calls == 0 || !current) {
            awaited = null;
            return;
        }
        if (isInFuture(disabledUntil)) {
            wakeAt(disabledUntil);
        } else {
            for (int i = idle.size() + creating; i < Math.min(calls, OWN_TICKETS_MAX); i++) {
                create();
            }
        }
        if (isInFuture(claimEventsUntil)) {
            wakeAt(claimEventsUntil);
        } else {
            watchTurn(firstFree);
        }
    }

    /** Deletes the unused tickets that are ahead of another client's. {@link #adjust} replaces them at the end. */
    void letOthersPass() {
        List<Ticket> ahead = tickets.descendingMap().values().stream()
                .dropWhile(ticket -> !ticket.isRival())
                .filter(Ticket::isIdle)
                .toList();
        ahead.forEach(this::delete);
    }

    private void deleteSurplus(List<Ticket> surplus) {
        if (!lingering) {
            lingerUntil = System.nanoTime() + LINGER_NANOS;
        }
        lingering = !surplus.isEmpty() && !closed && isInFuture(lingerUntil);
        if (lingering) {
            wakeAt(lingerUntil);
        } else {
            surplus.forEach(this::delete);
        }
    }

    private void watchTurn(@Nullable String firstFree) {
        Ticket first = firstFree == null
                ? null
                : tickets.values().stream().filter(Ticket::isRival).findFirst().orElse(null);
        if (first != awaited || (firstFree != null && !firstFree.equals(awaitedItem))) {
            awaited = first;
            awaitedItem = firstFree;
            turnUntil = System.nanoTime() + TURN_NANOS;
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

    private void wakeAt(long deadlineNanos) {
        if (timer == Timer.NONE || deadlineNanos - timerNanos < 0) {
            timer.cancel();
            timerNanos = deadlineNanos;
            timer = context.scheduleNanos(Math.max(1, deadlineNanos - System.nanoTime()), () -> {
                timer = Timer.NONE;
                serve.run();
            });
        }
    }

    private void create() {
        creating++;
        layout.ensureParents()
                .thenCompose(done -> client.createAsync(nextPath(), new byte[0], TICKET))
                .whenComplete((created, wrapped) -> {
                    creating--;
                    if (wrapped == null) {
                        created(created.path());
                    } else {
                        creationFailed(CallbackFuture.unwrapped(wrapped));
                    }
                });
    }

    private void creationFailed(Throwable error) {
        if (error instanceof NoNodeException) {
            layout.parentIsMissing();
        } else {
            failureLog.failed(
                    "cannot join the line of waiting consumers, so this consumer may race with them for items", error);
            boolean refused = Failures.failureOf(error) == NodeFailure.REFUSED;
            disabledUntil =
                    System.nanoTime() + Duration.ofSeconds(refused ? 60 : 1).toNanos();
            recoverAfter(error);
        }
        context.execute(serve);
    }

    /**
     * Returns the path for a new ticket znode. It includes a local counter, which keeps names unique even after the
     * server's sequence number reaches its limit.
     */
    private String nextPath() {
        return layout.waitersPath + "/" + owner + ticketsRequested++ + "-";
    }

    /** Returns whether a call that begins now would have to create a ticket znode to wait in line. */
    boolean needsTicket(boolean itemsAreFree) {
        return !closed && !isInFuture(disabledUntil) && (!itemsAreFree || isInFuture(contendedUntil));
    }

    /**
     * Appends to a transaction the creation of a ticket znode, which puts this client in line. The caller reports the
     * outcome to {@link #created} or {@link #recoverAfter}.
     */
    Transaction join(Transaction transaction) {
        return transaction.create(nextPath(), new byte[0], TICKET);
    }

    void created(String path) {
        add(ZnodePath.name(path));
        context.execute(serve);
    }

    /**
     * Looks for a ticket znode whose creation had an unknown outcome, so that it gets used or deleted rather than
     * blocking the line.
     */
    void recoverAfter(Throwable error) {
        if (!(error instanceof BatonException known) || known.applied() != Applied.UNKNOWN) {
            return;
        }
        String parent = layout.waitersPath;
        var unused = Requests.retry(
                        client,
                        CLEANUP_TIMEOUT,
                        () -> Requests.afterQuorumSync(client, parent, () -> QueueLayout.names(client, parent)))
                .thenAccept(names -> names.stream()
                        .filter(name -> name.startsWith(owner))
                        .forEach(name -> created(ZnodePath.child(parent, name))));
    }

    private void delete(Ticket ticket) {
        ticket.ignored = true;
        String path = ZnodePath.child(layout.waitersPath, ticket.name);
        Requests.retry(client, CLEANUP_TIMEOUT, () -> client.deleteAsync(path)).whenComplete((done, error) -> {
            tickets.remove(ticket.name);
            if (error != null && !(error instanceof NoNodeException)) {
                failureLog.failed(
                        "cannot delete a consumer's ticket; it remains until the session expires or is closed", error);
            }
        });
    }

    /** Closes the line, after which {@link #adjust} immediately deletes the ticket znodes that no call is using. */
    void close() {
        closed = true;
        timer.cancel();
    }
}

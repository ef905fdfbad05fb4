package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.Transaction;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Failed;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Lost;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Taken;
import dev.baton.recipes.internal.queue.delivery.Command.Acknowledge;
import dev.baton.recipes.internal.queue.delivery.Command.AcknowledgeAlone;
import dev.baton.recipes.internal.queue.delivery.Command.AwaitSlot;
import dev.baton.recipes.internal.queue.delivery.Command.Claim;
import dev.baton.recipes.internal.queue.delivery.Command.DeadLetter;
import dev.baton.recipes.internal.queue.delivery.Command.Expire;
import dev.baton.recipes.internal.queue.delivery.Command.Forget;
import dev.baton.recipes.internal.queue.delivery.Command.Prepare;
import dev.baton.recipes.internal.queue.delivery.Command.PutBack;
import dev.baton.recipes.internal.queue.delivery.Command.Refuse;
import dev.baton.recipes.internal.queue.delivery.Command.Release;
import dev.baton.recipes.internal.queue.delivery.Command.Replace;
import dev.baton.recipes.internal.queue.delivery.Command.Retry;
import dev.baton.recipes.internal.queue.delivery.Command.Settle;
import dev.baton.recipes.internal.queue.delivery.Command.Start;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.delivery.Command.Warn;
import dev.baton.recipes.internal.queue.delivery.Item.Outcome;
import dev.baton.recipes.internal.queue.delivery.Item.State;
import dev.baton.recipes.internal.queue.delivery.Recipient.Handler;
import dev.baton.recipes.internal.queue.delivery.WaitingLine.Turn;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes all decisions about the items that one queue object delivers. It has no I/O, futures or clock. An input only
 * records what has happened. Once for each turn of the event loop, {@link #decide} then starts the items that have
 * arrived, and sends the acknowledgments and the next claims, each as a list.
 *
 * <p>An {@link Item} goes through its {@linkplain State states} on behalf of one {@link Recipient}. The machine promises:
 *
 * <ul>
 *   <li>One handler gets its items in order. If one stays in the queue, those that were claimed ahead go back too.
 *   <li>A consumer holds at most four items for each handler.
 *   <li>A crash costs an attempt for each item that waits, or whose acknowledgment is on its way. So only an item that
 *       {@linkplain #canSpareAttempt can spare one} does either.
 *   <li>A pause or a shutdown costs no attempt.
 * </ul>
 */
final class DeliveryMachine {
    /** The most items in one transaction. */
    static final int LIST_MAX = 100;

    /** How long an acknowledgment may wait for others. It never waits longer than a round trip takes. */
    private static final long LINGER_NANOS_MAX = Duration.ofMillis(4).toNanos();

    /** How long an item that was claimed ahead waits for a handler. */
    private static final long WAIT_NANOS_MAX = Duration.ofMillis(500).toNanos();

    /** No input reports a renewed lease, a stalled handler or another queue's share, so they are checked this often. */
    private static final long CHECK_NANOS = Duration.ofMillis(20).toNanos();

    /** How long the lists stay shorter after one got no reply. */
    private static final long SHORTENED_NANOS = Duration.ofMinutes(1).toNanos();

    final ItemChooser queue;

    private final String path;
    private final DeliverySettings settings;
    private final int listMax;
    private final Supplier<CrashRetrySlot> slot;
    private final SessionShare share;
    private final Recipient application;

    /** The open recipients. The one that has waited longest for an item comes first. */
    private final SequencedSet<Recipient> recipients = new LinkedHashSet<>();

    /** All items that are not settled. */
    private final Set<Item> items = new LinkedHashSet<>();

    /** The items that are on their way back to their places. No other is chosen meanwhile, or it would overtake them. */
    private final Set<Item> returning = new LinkedHashSet<>();

    private final List<Item> chosen = new ArrayList<>();
    private final List<Item> finished = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();

    /** The item for which this machine has the {@link CrashRetrySlot}. */
    private @Nullable Item crashRetry;

    private long nowNanos;
    private long requests;
    private int shortenedList;
    private long shortenedUntilNanos;

    /**
     * @param id distinguishes this queue object's tickets from all others; it has no hyphen
     * @param listMax how many items fit into one request
     * @param frameBytes the size of the largest reply
     */
    DeliveryMachine(
            String path,
            String id,
            DeliverySettings settings,
            int listMax,
            int frameBytes,
            Supplier<CrashRetrySlot> slot,
            SessionShare share,
            long nowNanos) {
        this.path = path;
        this.settings = settings;
        this.listMax = Math.clamp(listMax, 1, LIST_MAX);
        this.slot = slot;
        this.share = share;
        this.queue = new ItemChooser(id, settings.nameLength(), frameBytes, nowNanos, commands::add);
        this.application = new Recipient(0, nowNanos);
        this.shortenedUntilNanos = nowNanos;
        recipients.add(application);
    }

    /** Sets the time of the next inputs and decisions, by a monotonic clock and by that of the due times. */
    void setTime(long nanos, long millis) {
        nowNanos = nanos;
        queue.setTime(nanos, millis);
    }

    /** Returns whether a handler, or one of the given number of calls, has no item coming. */
    boolean isInNeed(int calls) {
        application.calls = calls;
        return need() > 0;
    }

    boolean hasItems() {
        return !items.isEmpty();
    }

    // ---- inputs: handlers and the application ----

    /** Reports that a handler wants an item. Its previous one has been settled or released. */
    void ask(Handler handler) {
        Recipient consumer = handler.recipient;
        Item previous = handler.item;
        handler.working = false;
        recipients.add(consumer);
        if (previous != null && previous.outcome == Outcome.ACKNOWLEDGED) {
            consumer.window.succeeded(nowNanos - handler.startedNanos, nowNanos);
            handler.awaited = canSpareAttempt(previous) ? null : previous;
        } else if (previous != null) {
            consumer.window.failed();
            if (previous.outcome == Outcome.RETURNED) {
                giveBack(consumer);
            }
            if (previous.state() != State.SETTLED) {
                return; // the same item may be the next one
            }
        }
        becomeIdle(handler);
    }

    private void becomeIdle(Handler handler) {
        if (handler.item != null) {
            handler.item.handler = null;
            handler.item = null;
        }
        handler.recipient.idle.addLast(handler);
    }

    void acknowledge(Item item) {
        item.outcome = Outcome.ACKNOWLEDGED;
        item.number = ++requests;
        item.enter(State.FINISHED, nowNanos);
        item.recipient.unacknowledged.add(item);
        finished.add(item);
    }

    /** Schedules a retry, or dead-letters the item if this was its last attempt. */
    void fail(Item item, Attempts failed, boolean reported) {
        queue.index().unblock(item.name);
        if (failed.isExhausted(settings.maxAttempts())) {
            settle(Outcome.DELAYED, new DeadLetter(item, failed, reported));
            return;
        }
        Duration backoff = settings.backoff().after(failed.count());
        List<String> yielders = queue.line.yieldersAfterFailure(item.earlierYielders());
        settle(backoff.isZero() ? Outcome.RETURNED : Outcome.DELAYED, new Retry(item, backoff, yielders, failed));
    }

    void postpone(Item item, Transaction successor) {
        settle(Outcome.DELAYED, new Replace(item, successor));
    }

    /** Schedules another try of an item that the handler could not start, without counting the attempt. */
    void putBack(Item item, String reason) {
        settle(Outcome.BLOCKED, new PutBack(item, queue.block(item, reason)));
    }

    private void settle(Outcome outcome, Settle settlement) {
        settlement.item().outcome = outcome;
        settlement.item().enter(State.SETTLING, nowNanos);
        commands.add(settlement);
    }

    /** Gives an item back without counting the attempt. */
    void release(Item item) {
        item.outcome = Outcome.RETURNED;
        item.enter(State.RELEASING, nowNanos);
        returning.add(item);
        commands.add(new Release(item, /* countsAttempt= */ false));
    }

    /**
     * Returns the items that the application has from {@code take} or {@code poll}, which it may never settle. A
     * consumer always settles a handler's item when the handler returns. A handler that never returns may be the reason
     * why the process is exiting, so its attempt must count.
     */
    List<Item> taken() {
        return items.stream()
                .filter(item -> item.recipient == application && item.state() == State.RUNNING)
                .toList();
    }

    /** Starts no more of a consumer's items, and returns those that have not started. */
    void close(Recipient consumer) {
        consumer.closed = true;
        consumer.idle.clear();
        recipients.remove(consumer);
        List.copyOf(consumer.unstarted()).forEach(this::withdraw);
    }

    /** Fails each handler that has no item coming. */
    void refuseHandlers(Throwable error) {
        for (Recipient recipient : recipients) {
            while (recipient != application && recipient.need() > 0) {
                commands.add(new Refuse(recipient.idle.removeLast(), error));
            }
        }
    }

    // ---- inputs: replies ----

    void prepared(Item item, Attempts before) {
        if (item.state() == State.PREPARING) {
            item.before = before;
            item.enter(State.CHOSEN, nowNanos);
            chosen.add(item);
        }
    }

    /** Reports how a claim has ended. Unless the item is taken, this client has no claim on it. */
    void claimed(Item item, ClaimOutcome outcome) {
        if (item.state() == State.SETTLED) {
            return; // it was withdrawn while it was being prepared
        }
        if (outcome == Lost.LIST_REJECTED && item.state() == State.CLAIMING) {
            // It keeps its place among the unstarted items, so later ones do not overtake it.
            item.rejected = true;
            item.enter(State.CHOSEN, nowNanos);
            chosen.add(item);
            return;
        }
        queue.line.endTurn(item.ticket, outcome == Lost.RACE);
        if (!(outcome instanceof Taken)) {
            missed(item, outcome);
        } else if (item.state() == State.RECALLED) {
            release(item);
        } else if (item.before.isExhausted(settings.maxAttempts())) {
            settle(Outcome.DELAYED, new DeadLetter(item, item.before, /* reported= */ false));
        } else {
            item.recipient.window.claimed(nowNanos - item.sinceNanos);
            item.enter(State.WAITING, nowNanos);
        }
    }

    private void missed(Item item, ClaimOutcome outcome) {
        Recipient recipient = item.recipient;
        if (outcome == Lost.MALFORMED) {
            queue.index().setItem(item.name, false); // until the next listing
        } else if (outcome instanceof Failed failed) {
            report(item, failed);
        }
        end(item);
        if (queue.index().isClaimable(item.name)) {
            recipient.window.failed();
            giveBack(recipient);
        }
    }

    private void report(Item item, Failed failed) {
        if (failed.defer()) {
            queue.index().defer(item.name);
        }
        if (!failed.retry() && item.recipient.unstarted().contains(item)) {
            item.recipient.errors.add(failed.error());
        }
    }

    void acknowledged(Acknowledge list, List<String> tickets) {
        queue.line.created(tickets);
        list.items().forEach(this::end);
    }

    /** Reports that a list has been rejected or got no reply. Each item then finds its own outcome. */
    void notAcknowledged(Acknowledge list, NodeFailure failure) {
        queue.line.notCreated(
                list.ticketPrefixes().size(), failure, /* alone= */ list.items().isEmpty());
        list.items().forEach(item -> settle(Outcome.ACKNOWLEDGED, new AcknowledgeAlone(item)));
    }

    /** Shortens the lists, because a server drops the connection if a request exceeds a limit that clients do not know. */
    void replyLost(int listSize) {
        if (listSize > 1) {
            shortenedList = Math.min(listSize(), listSize / 2);
            shortenedUntilNanos = nowNanos + SHORTENED_NANOS;
        }
    }

    private int listSize() {
        return nowNanos - shortenedUntilNanos < 0 ? shortenedList : listMax;
    }

    /** Reports how a {@link Settle} command has ended. */
    void settled(Item item, @Nullable Failed failed) {
        if (failed == null) {
            if (item.outcome == Outcome.BLOCKED) {
                queue.preferOthersTo(item);
            }
            end(item);
            return;
        }
        if (item.recipient.unstarted().contains(item)) {
            report(item, failed); // it had no attempts left, and nobody else waits for this settlement
        }
        item.recipient.stopExpecting(item);
        item.recipient.unacknowledged.remove(item);
        // The claim would otherwise last as long as the session. The attempt counts, or an item that cannot be
        // acknowledged would be redelivered forever.
        item.enter(State.RELEASING, nowNanos);
        commands.add(new Release(item, /* countsAttempt= */ item.outcome != Outcome.BLOCKED));
    }

    /** Reports that an item's claim has been removed, or has ended with its session. */
    void released(Item item) {
        end(item);
    }

    /** Ends a delivery. If the item is still in the queue, it can be chosen again. */
    private void end(Item item) {
        item.enter(State.SETTLED, nowNanos);
        item.recipient.stopExpecting(item);
        item.recipient.unacknowledged.remove(item);
        if (items.remove(item)) {
            share.remove(item.name);
        }
        returning.remove(item);
        queue.index().setReserved(item.name, false);
        if (item == crashRetry) {
            crashRetry = null;
            slot.get().release();
        }
        if (item.handler != null && !item.handler.working && !item.recipient.closed) {
            becomeIdle(item.handler);
        }
        commands.add(new Forget(item));
    }

    // ---- the decision ----

    /** Returns what to do after all inputs since the last decision. */
    List<Command> decide(Conditions now) {
        application.calls = now.calls();
        if (slot.get().item() == null) {
            queue.index().restoreFirstSetAside();
        }
        queue.freeDueItems();
        for (Recipient recipient : recipients) {
            refuse(recipient);
            withdrawUnwanted(recipient, now);
            startArrived(recipient, now);
            watchWaiting(recipient, now);
        }
        if (!lingers(now)) {
            send(now);
        }
        if (now.current() && queue.index().hasSetAside() && slot.get().item() != null) {
            commands.add(new AwaitSlot());
        }
        List<Command> decided = List.copyOf(commands);
        commands.clear();
        return decided;
    }

    private void refuse(Recipient recipient) {
        while (!recipient.errors.isEmpty() && recipient.need() > 0) {
            commands.add(new Refuse(recipient.idle.pollLast(), recipient.errors.removeFirst()));
            recipient.calls -= recipient == application ? 1 : 0;
        }
        recipient.errors.clear();
    }

    private void withdrawUnwanted(Recipient recipient, Conditions now) {
        // The first item has the oldest generation.
        if (!recipient.unstarted().isEmpty()
                && !now.allowsStart(recipient.unstarted().getFirst())) {
            withdrawIf(recipient, item -> item.ahead || !now.allowsStart(item));
        }
    }

    /** Starts the claimed items, except that each one that is still on its way keeps a taker for itself. */
    private void startArrived(Recipient recipient, Conditions now) {
        int waiting = recipient.count(State.WAITING);
        List<Item> arrived = recipient.unstarted().stream()
                .limit(recipient.takers())
                .filter(item -> item.state() == State.WAITING)
                .limit(waiting)
                .toList();
        for (Item item : arrived) {
            if (recipient != application && !(now.leased() && recipient.mayStart(item))) {
                return;
            }
            Handler handler = recipient.idle.pollFirst();
            if (handler == null) {
                recipient.calls--;
            } else {
                handler.item = item;
                handler.working = true;
                handler.startedNanos = nowNanos;
            }
            item.handler = handler;
            item.enter(State.RUNNING, nowNanos);
            recipient.stopExpecting(item);
            commands.add(new Start(item, handler));
        }
    }

    /** Returns the items whose calls have ended, and those behind stalled handlers. */
    private void watchWaiting(Recipient recipient, Conditions now) {
        if (recipient == application) {
            while (application.unstarted().size() > application.calls) {
                withdraw(application.unstarted().getLast());
            }
        } else if (recipient.count(State.WAITING) > 0) {
            long waitedNanos = nowNanos
                    - recipient.unstarted().stream()
                            .filter(item -> item.state() == State.WAITING)
                            .findFirst()
                            .orElseThrow()
                            .sinceNanos;
            if (waitedNanos > WAIT_NANOS_MAX) {
                giveBack(recipient);
            }
            if (waitedNanos > now.sessionTimeout().toNanos() && !now.leased()) {
                commands.add(new Warn(
                        "lease",
                        "cannot start a handler, because writes are too slow to renew the session lease;"
                                + " reduce the load or raise the session timeout"));
            }
            commands.add(new Wake(nowNanos + CHECK_NANOS));
        }
    }

    /** Returns the items that were claimed ahead. */
    private void giveBack(Recipient recipient) {
        withdrawIf(recipient, item -> item.ahead);
    }

    private void withdrawIf(Recipient recipient, Predicate<Item> unwanted) {
        recipient.unstarted().stream().filter(unwanted).toList().forEach(this::withdraw);
    }

    private void withdraw(Item item) {
        item.recipient.stopExpecting(item);
        if (item.ahead) {
            item.recipient.window.suspend(nowNanos);
        }
        switch (item.state()) {
            case PREPARING, CHOSEN -> {
                queue.line.endTurn(item.ticket, item.rejected);
                end(item);
            }
            case CLAIMING -> {
                item.enter(State.RECALLED, nowNanos);
                returning.add(item);
            }
            case WAITING -> release(item);
            default -> {} // it is becoming a dead letter
        }
    }

    /** Returns whether the acknowledgments, and so the claims behind them, wait for more. */
    private boolean lingers(Conditions now) {
        if (finished.isEmpty() || finished.size() >= listSize() || !chosen.isEmpty()) {
            return false;
        }
        Item first = finished.getFirst();
        long untilNanos = first.sinceNanos + Math.min(LINGER_NANOS_MAX, first.recipient.window.roundTripNanos());
        boolean lingers = nowNanos - untilNanos < 0
                // A handler that has not returned may be waiting for its acknowledgment.
                && finished.stream()
                        .allMatch(item -> item.handler == null
                                && canSpareAttempt(item)
                                && item.recipient.isAboutToFinishMore(nowNanos))
                && recipients.stream().allMatch(other -> other.need() == 0 || other.isAboutToFinishMore(nowNanos))
                && backlog(0, now) > 0;
        if (lingers) {
            commands.add(new Wake(untilNanos));
        }
        return lingers;
    }

    private void send(Conditions now) {
        List.copyOf(chosen).forEach(item -> confirm(item, now));
        boolean choosing = now.allowsClaims() && returning.isEmpty() && queue.capacity() > 0;
        int unmet = choosing ? choose(now) : need();
        if (choosing && unmet > 0) {
            queue.awaitDueItem();
        }
        boolean full = queue.capacity() == 0 || share.room() == 0;
        if (full && need() > 0) {
            awaitRoom();
        }
        // Let calls time out only if no item is free. A free item at this point is meant for another consumer, but that
        // consumer may have crashed, in which case we will get the item.
        int expiring = Math.min(application.need(), now.expiringCalls());
        if (expiring > 0
                && now.current()
                && returning.isEmpty()
                && (now.paused() || !queue.index().hasFree() || full)) {
            commands.add(new Expire(application.unstarted().size()));
            unmet -= expiring;
        }
        // The other clients leave an item to each ticket, so take none that cannot be used.
        unmet = Math.min(unmet, share.room());
        // A claim that replaces a finished item follows its acknowledgment, so a handler holds at most four.
        sendAcknowledgments(
                queue.line.adjust(unmet, finished.isEmpty() ? 0 : spareTickets(), listSize(), choosing), now);
        sendClaims();
        share.setTickets(queue.line.unusedTickets());
    }

    private void awaitRoom() {
        String reason = queue.capacity() == 0
                ? "the consumers hold as many as a client can list; finish some of them"
                : "this client holds as many as one session may; finish some of them, use more clients";
        commands.add(new Warn(
                "capacity",
                "waiting before claiming more items, because " + reason
                        + ", or raise both the servers' jute.maxbuffer and maxFrameBytes in all clients of the queue"));
        commands.add(new Wake(nowNanos + CHECK_NANOS));
    }

    private int need() {
        return recipients.stream().mapToInt(Recipient::need).sum();
    }

    /** Returns how many items the handlers will ask for soon. */
    private int spareTickets() {
        return recipients.stream()
                .mapToInt(one -> one.window.finishingSoon(one.unfinished(), nowNanos))
                .sum();
    }

    /**
     * Withdraws a prepared or rejected item unless it may still be claimed. Watch events arrive before replies, so the
     * index includes the claim that has won, and any retry delay that was written together with the attempts.
     */
    private void confirm(Item item, Conditions now) {
        QueueIndex index = queue.index();
        if (item.state() != State.CHOSEN) {
            return;
        }
        if (!now.allowsClaims() || item.incarnation != index.incarnation() || !index.isClaimable(item.name)) {
            claimed(item, item.rejected ? Lost.RACE : Lost.WITHDRAWN);
        } else if (item.before.unfinished() && !item.before.isExhausted(settings.maxAttempts())) {
            if (slot.get().tryAcquire(ZnodePath.child(path, item.name))) {
                crashRetry = item;
                return;
            }
            index.setAside(item.name);
            commands.add(new Warn(
                    "crash",
                    "skipping " + item.name + " until this client has finished "
                            + slot.get().item() + ", because consumers crashed on both items"));
            claimed(item, Lost.WITHDRAWN);
        }
    }

    /** Chooses items for the takers, and then ahead of the handlers. Returns how many more wait for their turns. */
    private int choose(Conditions now) {
        for (Turn turn : queue.reserve(Math.min(need(), share.room()), /* ahead= */ false)) {
            Recipient next = recipients.stream()
                    .filter(one -> one.need() > 0)
                    .findFirst()
                    .orElseThrow();
            recipients.addLast(next);
            add(new Item(turn, queue.index(), now.generation(), next, /* ahead= */ false, nowNanos), now);
        }
        int need = need();
        int unmet = need;
        for (Recipient consumer : recipients) {
            int room = Math.min(consumer.room(nowNanos), share.room());
            int wanted = room <= 0 ? 0 : Math.min(room, backlog(unmet, now));
            List<Turn> turns = queue.reserve(need > 0 ? 0 : wanted, /* ahead= */ true);
            turns.forEach(turn ->
                    add(new Item(turn, queue.index(), now.generation(), consumer, /* ahead= */ true, nowNanos), now));
            unmet += wanted - turns.size();
        }
        return unmet;
    }

    /** Returns how many items may be claimed ahead, after the given number of takers. */
    private int backlog(int takers, Conditions now) {
        // In another order, a new item would have to overtake those that were claimed ahead. And an item that may
        // crash the process again should take no others with it.
        boolean allowed =
                settings.byArrival() && settings.maxAttempts() > 1 && slot.get().item() == null;
        return allowed && now.allowsClaims() && returning.isEmpty() ? queue.backlog(takers) : 0;
    }

    /** Returns whether this is the item's first attempt and not its last, so that a crash cannot make it a dead letter. */
    private boolean canSpareAttempt(Item item) {
        return item.before.count() == 0 && settings.maxAttempts() > 1;
    }

    private void add(Item item, Conditions now) {
        items.add(item);
        share.add(item.name);
        item.recipient.expect(item);
        if (item.repeated || !now.hasParents()) {
            item.enter(State.PREPARING, nowNanos);
        }
        chosen.add(item);
    }

    private void sendAcknowledgments(List<String> ticketPrefixes, Conditions now) {
        List<Item> list = new ArrayList<>();
        for (Item item : finished) {
            if (item.generation != now.generation()) {
                settle(Outcome.ACKNOWLEDGED, new AcknowledgeAlone(item)); // its identity must be checked first
                continue;
            }
            if (list.size() == listSize()) {
                commands.add(new Acknowledge(list, List.of()));
                list = new ArrayList<>();
            }
            item.enter(State.ACKNOWLEDGING, nowNanos);
            list.add(item);
        }
        finished.clear();
        if (!list.isEmpty() || !ticketPrefixes.isEmpty()) {
            commands.add(new Acknowledge(list, ticketPrefixes));
        }
    }

    private void sendClaims() {
        List<Item> list = null;
        for (Item item : chosen) {
            if (item.state() == State.PREPARING) {
                commands.add(new Prepare(item));
            } else if (item.state() == State.CHOSEN) {
                // The claim of a repeated item carries its last error, and is the likeliest to meet a rival.
                boolean alone = item.repeated || item.rejected;
                if (list == null || alone || list.size() == listSize()) {
                    list = new ArrayList<>();
                    commands.add(new Claim(list));
                }
                item.delays = queue.index().delaysOf(item.name);
                item.number = ++requests;
                item.enter(State.CLAIMING, nowNanos);
                list.add(item);
                list = alone ? null : list;
            }
        }
        chosen.clear();
    }
}

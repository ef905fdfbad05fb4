package dev.baton.recipes.internal.queue.delivery;

import static org.assertj.core.api.Assertions.fail;

import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.recipes.internal.node.SessionBudget;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Lost;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Taken;
import dev.baton.recipes.internal.queue.delivery.Command.Acknowledge;
import dev.baton.recipes.internal.queue.delivery.Command.Claim;
import dev.baton.recipes.internal.queue.delivery.Command.DeleteTicket;
import dev.baton.recipes.internal.queue.delivery.Command.FindTickets;
import dev.baton.recipes.internal.queue.delivery.Command.Forget;
import dev.baton.recipes.internal.queue.delivery.Command.Prepare;
import dev.baton.recipes.internal.queue.delivery.Command.Release;
import dev.baton.recipes.internal.queue.delivery.Command.Request;
import dev.baton.recipes.internal.queue.delivery.Command.Retry;
import dev.baton.recipes.internal.queue.delivery.Command.Settle;
import dev.baton.recipes.internal.queue.delivery.Command.Start;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.delivery.Item.State;
import dev.baton.recipes.internal.queue.delivery.Recipient.Handler;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.Failure;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real {@link DeliveryMachine} with the handlers of one consumer, and models of its driver, the server, an operator
 * and a rival consumer. Each {@link Action} is one step, and checks the machine's promises. Time passes only when an
 * action says so.
 */
final class DeliveryWorld {
    enum Move {
        /** The server executes the next request. */
        SERVE,
        /** The client receives the next events and reply. */
        RECEIVE,
        DECIDE,
        WAKE,
        SUCCEED,
        RESUME,
        RIVAL_SUCCEEDS,
        RIVAL_RELEASES,

        // The rest are faults.
        FAIL,
        RELEASE,
        STALL,
        PAUSE,
        CLOSE,
        RIVAL_CLAIMS,
        /** The server rejects the next request, which is a list. */
        REJECT,
        /** The connection breaks, and loses what is on its way in both directions. */
        BREAK;

        static Set<Move> faults() {
            return EnumSet.range(FAIL, BREAK);
        }
    }

    /** @param target the number of a handler or an item */
    record Action(Move move, int target) {}

    /** @param pathBytes the length of the queue's path, which limits the items that the session may hold */
    record Rules(int items, int handlers, int maxAttempts, int pathBytes) {
        Rules(int items, int handlers, int maxAttempts) {
            this(items, handlers, maxAttempts, 10);
        }
    }

    /** What the driver sends besides the machine's requests. */
    private record Listing() {}

    /** Removes the claim of an item, if its transaction was applied although the reply was lost. */
    private record Undo(Item item) {}

    private record Message(String text, Object request, Runnable delivery) {}

    private static final long MILLIS = 1_000_000;

    private final Rules rules;
    private final DeliveryMachine machine;
    private final SessionBudget budget = new SessionBudget(1 << 20);
    private final SessionShare share;
    private final int roomAtFirst;
    private final Recipient consumer;
    private final List<Handler> handlers = new ArrayList<>();
    private final Map<Integer, Item> running = new TreeMap<>();
    private final Deque<Object> toServer = new ArrayDeque<>();
    private final Deque<Message> toClient = new ArrayDeque<>();
    private final Set<Item> open = new LinkedHashSet<>();

    // the server
    private final SortedSet<String> queued = new TreeSet<>();
    private final Map<String, Attempts> attempts = new TreeMap<>();
    private final Map<String, Item> claims = new TreeMap<>();
    private final SortedSet<String> tickets = new TreeSet<>();
    private String rivalClaim = "";
    private int sequence;
    private boolean paused;

    // the driver
    private long now;
    private long wakeAt = Long.MAX_VALUE;
    private long generation;
    private boolean current = true;
    private boolean knowsPause;
    private boolean decisionDue = true;

    // the history
    private final SortedSet<String> unfinished = new TreeSet<>();
    private final Set<String> contested = new TreeSet<>();
    private final Set<String> retriedAcknowledgments = new TreeSet<>();
    private final Map<String, Integer> failures = new TreeMap<>();

    /** The most items that the consumer has held, and the longest list of claims, in this history. */
    int heldMax;

    int listMax;

    DeliveryWorld(Rules rules) {
        this.rules = rules;
        var settings = new DeliverySettings(
                Comparator.naturalOrder(), true, 1, rules.maxAttempts, new RetryBackoff(Duration.ZERO, Duration.ZERO));
        CrashRetrySlot slot = new CrashRetrySlot();
        share = new SessionShare(() -> budget, rules.pathBytes, 1);
        roomAtFirst = share.room();
        machine = new DeliveryMachine("/queue", "me", settings, 100, 1 << 20, () -> slot, share, now);
        IntStream.range(0, rules.items).forEach(item -> queued.add(nameOf(item)));
        unfinished.addAll(queued);
        listing().run();
        // The handlers have been quick so far, so the window is wide open.
        consumer = new Recipient(rules.handlers, now);
        consumer.window.claimed(20 * MILLIS);
        IntStream.range(0, 10 * rules.handlers).forEach(i -> consumer.window.succeeded(0, now));
        IntStream.range(0, rules.handlers).forEach(i -> handlers.add(new Handler(consumer)));
        handlers.forEach(machine::ask);
    }

    private static String nameOf(int item) {
        return String.valueOf((char) ('a' + item));
    }

    /** Returns what can happen next without a fault. */
    List<Action> progress() {
        List<Action> actions = new ArrayList<>();
        addIf(actions, !toServer.isEmpty(), Move.SERVE, 0);
        addIf(actions, !toClient.isEmpty(), Move.RECEIVE, 0);
        addIf(actions, decisionDue, Move.DECIDE, 0);
        addIf(actions, paused, Move.RESUME, 0);
        addIf(actions, !rivalClaim.isEmpty(), Move.RIVAL_SUCCEEDS, 0);
        addIf(actions, !rivalClaim.isEmpty(), Move.RIVAL_RELEASES, 0);
        running.keySet().forEach(handler -> actions.add(new Action(Move.SUCCEED, handler)));
        // Apart from the short wait for more acknowledgments, a timer fires only when nothing else can happen.
        boolean lingering = consumer.count(State.FINISHED) > 0 && !decisionDue;
        addIf(actions, wakeAt != Long.MAX_VALUE && (lingering || actions.isEmpty()), Move.WAKE, 0);
        return actions;
    }

    List<Action> faults() {
        List<Action> actions = new ArrayList<>();
        running.keySet().forEach(handler -> actions.add(new Action(Move.FAIL, handler)));
        running.keySet().forEach(handler -> actions.add(new Action(Move.RELEASE, handler)));
        addIf(actions, consumer.count(State.WAITING) > 0, Move.STALL, 0);
        addIf(actions, !paused && !queued.isEmpty(), Move.PAUSE, 0);
        addIf(actions, !consumer.closed, Move.CLOSE, 0);
        for (int item = 0; item < rules.items && rivalClaim.isEmpty(); item++) {
            addIf(actions, isFree(nameOf(item)), Move.RIVAL_CLAIMS, item);
        }
        Object next = toServer.peekFirst();
        boolean isList = next instanceof Acknowledge
                || (next instanceof Claim claim && claim.items().size() > 1);
        addIf(actions, isList, Move.REJECT, 0);
        addIf(actions, !toServer.isEmpty() || !toClient.isEmpty(), Move.BREAK, 0);
        return actions;
    }

    private static void addIf(List<Action> actions, boolean possible, Move move, int target) {
        if (possible) {
            actions.add(new Action(move, target));
        }
    }

    private boolean isFree(String item) {
        return queued.contains(item) && !claims.containsKey(item) && !rivalClaim.equals(item);
    }

    void apply(Action action) {
        switch (action.move) {
            case SERVE -> serve(toServer.removeFirst());
            case RECEIVE -> input(toClient.removeFirst().delivery);
            case DECIDE -> decide();
            case WAKE -> advance(Math.max(0, wakeAt - now));
            case STALL -> advance(600 * MILLIS);
            case SUCCEED, FAIL, RELEASE -> input(() -> finish(action));
            case PAUSE, RESUME -> pause(action.move == Move.PAUSE);
            case CLOSE -> input(() -> machine.close(consumer));
            case RIVAL_CLAIMS -> {
                String item = rivalClaim = nameOf(action.target);
                contested.add(item);
                send("rival " + item, null, () -> machine.queue.claimChanged(item, true));
            }
            case RIVAL_SUCCEEDS, RIVAL_RELEASES -> {
                String item = rivalClaim;
                rivalClaim = "";
                boolean removes = action.move == Move.RIVAL_SUCCEEDS;
                unfinished.removeIf(name -> removes && name.equals(item));
                send(action.move + item, null, unclaim(item, removes));
            }
            case REJECT -> reject(toServer.removeFirst());
            case BREAK -> input(this::breakConnection);
        }
    }

    private void input(Runnable input) {
        decisionDue = true;
        input.run();
    }

    private void advance(long nanos) {
        now += nanos;
        wakeAt = Long.MAX_VALUE;
        input(() -> machine.setTime(now, 0));
    }

    private void pause(boolean on) {
        paused = on;
        send("paused " + on, null, () -> knowsPause = on);
    }

    // ---- the client ----

    private void decide() {
        decisionDue = false;
        var conditions =
                new Conditions(0, 0, current, generation, knowsPause, false, true, true, Duration.ofSeconds(10));
        for (Command command : machine.decide(conditions)) {
            switch (command) {
                case Start(Item item, Handler handler) -> start(item, handlers.indexOf(handler));
                case Wake wake -> wakeAt = Math.min(wakeAt, wake.atNanos());
                case Command.Warn _ when share.room() == 0 -> {}
                case Forget forget -> open.remove(forget.item());
                case Request request -> {
                    open.addAll(itemsOf(request));
                    toServer.add(request);
                }
                default -> fail("unexpected " + command);
            }
        }
    }

    private void start(Item item, int handler) {
        check(running.put(handler, item) == null, "a handler has two items");
        check(
                claims.get(item.name) == item && unfinished.contains(item.name),
                "an item has started without a claim, or twice");
        check(!knowsPause && !consumer.closed, "an item has started after a pause or a shutdown");
        check(item.before.count() == failures.getOrDefault(item.name, 0), "an item has lost an attempt");
        check(
                rules.handlers > 1 || contested.containsAll(unfinished.headSet(item.name)),
                "an item has overtaken another");
        List<String> unconfirmed = queued.stream()
                .filter(name -> !unfinished.contains(name) && claims.containsKey(name))
                .toList();
        check(unconfirmed.size() + running.size() <= 4 * rules.handlers, "a crash would repeat too many items");
        check(
                rules.handlers > 1 || unconfirmed.stream().allMatch(this::canSpareAttempt),
                "a crash would make a finished item a dead letter");
    }

    private boolean canSpareAttempt(String item) {
        return rules.maxAttempts > 1 && !failures.containsKey(item);
    }

    private void finish(Action action) {
        Item item = running.remove(action.target);
        if (action.move == Move.SUCCEED) {
            unfinished.remove(item.name);
            machine.acknowledge(item);
        } else if (action.move == Move.RELEASE) {
            machine.release(item);
        } else {
            if (failures.merge(item.name, 1, Integer::sum) == rules.maxAttempts) {
                unfinished.remove(item.name);
            }
            machine.fail(item, item.before.begin().failed(Failure.decode("failed"), 1), false);
        }
        if (!consumer.closed) {
            machine.ask(handlers.get(action.target));
        }
    }

    /** Does what the driver does when each of its requests fails with an unknown outcome. */
    private void breakConnection() {
        List<Object> lost = new ArrayList<>();
        toClient.stream().map(Message::request).filter(Objects::nonNull).forEach(lost::add);
        lost.addAll(toServer);
        toClient.clear();
        toServer.clear();
        generation++;
        current = false;
        toServer.add(new Listing());
        for (Object request : lost) {
            switch (request) {
                case Claim claim -> {
                    machine.replyLost(claim.items().size());
                    claim.items().forEach(item -> toServer.add(new Undo(item)));
                }
                case Acknowledge list -> {
                    list.items().forEach(item -> retriedAcknowledgments.add(item.name));
                    machine.replyLost(list.items().size());
                    machine.notAcknowledged(list, NodeFailure.OUTCOME_UNKNOWN);
                }
                case Listing _ -> {}
                default -> toServer.add(request);
            }
        }
    }

    // ---- the server ----

    private void send(String text, Object request, Runnable delivery) {
        toClient.add(new Message(text, request, delivery));
    }

    private void reply(Object request, String outcome, List<Runnable> events, Runnable reply) {
        send(describe(request) + outcome, request, () -> {
            events.forEach(Runnable::run);
            reply.run();
        });
    }

    private void serve(Object request) {
        List<Runnable> events = new ArrayList<>();
        switch (request) {
            case Listing _ -> reply(request, queued + rivalClaim + claims.keySet() + paused, events, listing());
            case Prepare(Item item) -> {
                Attempts before = attempts.getOrDefault(item.name, Attempts.NONE);
                reply(request, "" + before.count(), events, () -> machine.prepared(item, before));
            }
            case Claim claim when !claim.items().stream().allMatch(item -> isFree(item.name)) -> reject(claim);
            case Claim(List<Item> items) -> {
                items.forEach(item -> events.add(claim(item)));
                listMax = Math.max(listMax, items.size());
                reply(request, "", events, () -> items.forEach(item -> machine.claimed(item, new Taken(new byte[0]))));
            }
            case Acknowledge list -> {
                list.items().forEach(item -> check(claims.get(item.name) == item, "an item was acknowledged twice"));
                list.items().forEach(item -> events.add(unclaim(item.name, true)));
                List<String> created = list.ticketPrefixes().stream()
                        .map(prefix -> prefix + (1_000_000_000 + sequence++))
                        .toList();
                tickets.addAll(created);
                reply(request, "", events, () -> machine.acknowledged(list, created));
            }
            case Settle settle -> {
                end(settle.item(), settle instanceof Retry retry ? retry.attempts() : null, events);
                reply(request, "", events, () -> machine.settled(settle.item(), null));
            }
            case Release(Item item, boolean counts) -> {
                end(item, counts ? item.before.begin() : item.before, events);
                reply(request, "", events, () -> machine.released(item));
            }
            case Undo(Item item) -> {
                end(item, item.before, events);
                reply(request, "", events, () -> machine.claimed(item, Lost.WITHDRAWN));
            }
            case DeleteTicket(String name) -> {
                tickets.remove(name);
                reply(request, "", events, () -> machine.queue.line.deleted(name));
            }
            case FindTickets _ -> {
                List<String> found = List.copyOf(tickets);
                reply(request, "" + found.size(), events, () -> machine.queue.line.found(found));
            }
            default -> fail("unexpected " + request);
        }
    }

    private void reject(Object request) {
        if (request instanceof Acknowledge list) {
            list.items().forEach(item -> retriedAcknowledgments.add(item.name));
            reply(request, "rejected", List.of(), () -> machine.notAcknowledged(list, NodeFailure.CONFLICT));
        } else if (request instanceof Claim(List<Item> items)) {
            Lost outcome = items.size() == 1 ? Lost.RACE : Lost.LIST_REJECTED;
            reply(request, "rejected", List.of(), () -> items.forEach(item -> machine.claimed(item, outcome)));
        }
    }

    /** Applies a claim, and returns its events. */
    private Runnable claim(Item item) {
        claims.put(item.name, item);
        attempts.put(item.name, item.before.begin());
        if (item.ticket != null) {
            check(tickets.remove(item.ticket), "a ticket was used twice");
        }
        // An acknowledgment that has to be retried no longer precedes the claim that replaces its item.
        long held = claims.values().stream()
                .filter(one -> !retriedAcknowledgments.contains(one.name)
                        && (one.generation == generation || unfinished.contains(one.name)))
                .count();
        heldMax = Math.max(heldMax, (int) held);
        check(claims.size() <= roomAtFirst, "the session holds more items than it may");
        check(held <= 4L * rules.handlers, "the consumer holds more than four items for each handler");
        long ahead = claims.keySet().stream().filter(unfinished::contains).count() - rules.handlers;
        check(ahead <= 0 || canSpareAttempt(item.name), "a retry or a last attempt was claimed ahead");
        return () -> {
            machine.queue.index().setNote(ItemNote.attempts(item.name, 1), true);
            if (item.ticket != null) {
                machine.queue.line.ticketChanged(item.ticket, false);
            }
            machine.queue.claimChanged(item.name, true);
        };
    }

    /** Ends a claim, unless an earlier try has. The item stays in the queue if it has attempts. */
    private void end(Item item, Attempts left, List<Runnable> events) {
        if (claims.get(item.name) == item) {
            attempts.put(item.name, left == null ? Attempts.NONE : left);
            events.add(unclaim(item.name, left == null));
        }
    }

    private Runnable unclaim(String item, boolean removes) {
        claims.remove(item);
        if (removes) {
            queued.remove(item);
            attempts.remove(item);
        }
        return () -> {
            if (removes) {
                machine.queue.index().setNote(ItemNote.attempts(item, 1), false);
                machine.queue.index().setItem(item, false);
            }
            machine.queue.claimChanged(item, false);
        };
    }

    private Runnable listing() {
        List<String> claimed = Stream.concat(claims.keySet().stream(), Stream.of(rivalClaim))
                .filter(queued::contains)
                .toList();
        List<ItemNote> notes = attempts.keySet().stream()
                .map(item -> ItemNote.attempts(item, 1))
                .toList();
        var index = new QueueIndex(Comparator.naturalOrder(), 1, queued, claimed, notes, 0);
        List<String> listedTickets = List.copyOf(tickets);
        boolean listedPause = paused;
        return () -> {
            machine.queue.listed(index);
            machine.queue.line.listed(listedTickets);
            knowsPause = listedPause;
            current = true;
        };
    }

    // ---- checks ----

    /** Checks a state in which nothing more happens. */
    void checkEnd() {
        check(consumer.closed || queued.isEmpty(), "the consumer has stopped before the last item");
        check(queued.equals(unfinished), "an item is lost, or was not acknowledged");
        check(
                claims.isEmpty() && tickets.size() <= consumer.idle.size() && !machine.hasItems() && consumer.isEmpty(),
                "a claim or a ticket is left");
        check(
                share.room() == roomAtFirst && (budget.bytesLeft() == budget.bytesMax()) == tickets.isEmpty(),
                "the session's budget counts a settled item, or miscounts the tickets");
        attempts.forEach(
                (item, left) -> check(left.count() == failures.getOrDefault(item, 0), "an item has lost an attempt"));
    }

    private static void check(boolean condition, String violation) {
        if (!condition) {
            fail(violation);
        }
    }

    /** Describes the state. It omits the exact times and the numbers of the tickets. */
    String fingerprint() {
        StringBuilder text = new StringBuilder();
        Stream.concat(open.stream(), consumer.unstarted().stream())
                .forEach(item -> text.append(item.name)
                        .append(item.state())
                        .append(item.outcome)
                        .append(item.ahead)
                        .append(item.rejected)
                        .append(generation - item.generation)
                        .append(consumer.unacknowledged.stream()
                                .filter(other -> other.number < item.number)
                                .count()));
        running.forEach((handler, item) -> text.append(handler).append(item.name));
        consumer.idle.forEach(handler -> text.append(handlers.indexOf(handler)));
        toServer.forEach(request -> text.append(describe(request)));
        toClient.forEach(message -> text.append('<').append(message.text));
        attempts.forEach((item, left) -> text.append(item).append(left.count()));
        return text.append(List.of(
                        queued, claims.keySet(), tickets.size(), rivalClaim, paused, knowsPause, current, decisionDue))
                .append(List.of(unfinished, contested, retriedAcknowledgments, failures, wakeAt == Long.MAX_VALUE))
                .append(List.of(consumer.closed, consumer.window.size(now), machine.queue.line.hasOtherConsumers()))
                .toString();
    }

    private static String describe(Object request) {
        return request.getClass().getSimpleName()
                + itemsOf(request).stream().map(item -> item.name).toList()
                + (request instanceof Acknowledge list ? list.ticketPrefixes().size() : 0);
    }

    private static List<Item> itemsOf(Object request) {
        return switch (request) {
            case Claim claim -> claim.items();
            case Acknowledge list -> list.items();
            case Prepare prepare -> List.of(prepare.item());
            case Settle settle -> List.of(settle.item());
            case Release release -> List.of(release.item());
            case Undo undo -> List.of(undo.item());
            default -> List.of();
        };
    }
}

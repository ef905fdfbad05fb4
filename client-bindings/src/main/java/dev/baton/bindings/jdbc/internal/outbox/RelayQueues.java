package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Outcome;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.RecipeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.queue.QueueFullException;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueue.Relayed;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The queues that a relay feeds. All calls end with the client's operation timeout. Confined to the relay's thread. */
final class RelayQueues {
    /** Paths may come from application data. */
    private static final int QUEUES_MAX = 200;

    // Within these limits, a queue puts its items in one transaction, even if each character takes three bytes.
    private static final int TRANSACTION_SIZE_MAX = 64 * 1024;
    private static final int TRANSACTION_ROWS_MAX = 500;

    private final RelaySettings settings;
    private final FailureLog failures;

    /** Has its own limit, so that a full queue does not hide the failures of other rows. */
    private final FailureLog fullQueues;

    private final Map<String, Target> targets = new HashMap<>();

    private record Target(WorkQueue<byte[]> queue, int maxItems) {}

    RelayQueues(RelaySettings settings) {
        this.settings = settings;
        String table = settings.locator().named.table().name();
        this.failures = new FailureLog(SafeLogger.of(RelayQueues.class), table);
        this.fullQueues = new FailureLog(SafeLogger.of(RelayQueues.class), table);
    }

    /** Returns how many items a queue can take. If that is unknown, it returns 1, so that a put reports the cause. */
    int room(String path) {
        try {
            Target target = target(path);
            int size = CallbackFuture.awaited(target.queue().sizeAsync()).join();
            if (size >= target.maxItems()) {
                fullQueues.warn("rows of the outbox wait for the queue " + path + ", which is full with " + size
                        + " items; check that it has consumers");
            }
            return Math.max(0, target.maxItems() - size);
        } catch (RuntimeException e) {
            return 1;
        }
    }

    /** Puts the items of rows, and returns the outcomes. Both maps are by the id of the row. */
    Map<Long, Outcome> put(List<OutboxRow> rows, Map<Long, byte[]> items) {
        Map<Long, Outcome> outcomes = new HashMap<>();
        Map<String, List<OutboxRow>> byQueue =
                rows.stream().collect(Collectors.groupingBy(OutboxRow::queue, LinkedHashMap::new, Collectors.toList()));
        List<List<OutboxRow>> together =
                byQueue.values().stream().flatMap(RelayQueues::transactions).toList();
        putAll(together, items, outcomes);
        // A transaction fails as a whole, so only single puts tell which row is the cause, and which still fit.
        List<List<OutboxRow>> singly = together.stream()
                .filter(group ->
                        group.size() > 1 && outcomes.get(group.getFirst().id()) != Outcome.PUT)
                .flatMap(group -> group.stream().map(List::of))
                .toList();
        if (settings.client().state() == ConnectionState.CONNECTED) {
            putAll(singly, items, outcomes);
        }
        return outcomes;
    }

    /** Divides the rows of a queue into transactions: one for all if they are small, and otherwise one for each. */
    private static Stream<List<OutboxRow>> transactions(List<OutboxRow> rows) {
        long size = rows.stream()
                .mapToLong(row -> row.bytes() + row.trace().length() + row.key().length())
                .sum();
        return size <= TRANSACTION_SIZE_MAX && rows.size() <= TRANSACTION_ROWS_MAX
                ? Stream.of(rows)
                : rows.stream().map(List::of);
    }

    private void putAll(List<List<OutboxRow>> groups, Map<Long, byte[]> items, Map<Long, Outcome> outcomes) {
        List<CompletableFuture<Outcome>> puts =
                groups.stream().map(group -> putAsync(group, items)).toList();
        // Wait once, instead of being woken for each reply.
        CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)).join();
        for (int i = 0; i < groups.size(); i++) {
            Outcome outcome = puts.get(i).join();
            groups.get(i).forEach(row -> outcomes.put(row.id(), outcome));
        }
    }

    private CompletableFuture<Outcome> putAsync(List<OutboxRow> rows, Map<Long, byte[]> items) {
        Outcome ifThrown = Outcome.REFUSED; // the path or the options are invalid
        try {
            WorkQueue<byte[]> queue = target(rows.getFirst().queue()).queue();
            ifThrown = Outcome.FAILED; // the queue's order cannot place an item
            List<Relayed<byte[]>> relayed = rows.stream()
                    .map(row -> new Relayed<>(Objects.requireNonNull(items.get(row.id())), row.trace(), row.key()))
                    .toList();
            return CallbackFuture.awaited(queue.relayAsync(relayed)).handle((ids, wrapped) -> {
                if (wrapped == null) {
                    return Outcome.PUT;
                }
                Throwable error = CallbackFuture.unwrapped(wrapped);
                warn(rows, error);
                return concernsQueue(error) ? Outcome.REFUSED : Outcome.FAILED;
            });
        } catch (RuntimeException e) {
            warn(rows, e);
            return CompletableFuture.completedFuture(ifThrown);
        }
    }

    /** A quota or a lost connection does not count, because an item that is too large can be the cause of either. */
    private static boolean concernsQueue(Throwable error) {
        return error instanceof RecipeException // the queue is full, or has used up its sequence numbers
                || error instanceof NoAuthException
                || error instanceof IllegalStateException; // the queue collides with another
    }

    private void warn(List<OutboxRow> rows, Throwable error) {
        if (rows.size() > 1 && settings.client().state() == ConnectionState.CONNECTED) {
            return; // the single puts will name the right row
        }
        OutboxRow row = rows.getFirst();
        (error instanceof QueueFullException ? fullQueues : failures)
                .warn("cannot put row " + row.id() + " of the outbox into the queue " + row.queue() + " (" + error
                        + "); will retry");
    }

    private Target target(String path) {
        Target known = targets.get(path);
        if (known != null) {
            return known;
        }
        if (targets.size() >= QUEUES_MAX) {
            targets.clear(); // a producer needs no closing
        }
        WorkQueueOptions<? super byte[]> options = settings.queueOptions().apply(path);
        WorkQueue<byte[]> queue = WorkQueue.on(settings.client(), path, DataCodec.bytes(), options);
        Target created = new Target(queue, options.maxItems());
        targets.put(path, created);
        try {
            settings.queueObserver().accept(path, queue);
        } catch (RuntimeException e) {
            failures.failed("the observer of the queue " + path + " has failed", e);
        }
        return created;
    }
}

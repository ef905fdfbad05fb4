package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.Failure;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.queue.layout.QueueClock;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.queue.layout.QueueListing;
import dev.baton.wire.path.ZnodePath;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A queue's items that have failed and have attempts left. Confined to the event loop. */
final class Retries<T> {
    /** How many items {@link #failingSince} reads. It runs for each scrape of the meters, also during an outage. */
    private static final int SAMPLE_ITEMS = 100;

    /**
     * The record of an item that has failed.
     *
     * @param attempts the number of attempts that have ended
     * @param nextAttempt empty while a consumer is making it
     */
    private record Failing(int attempts, Failure failure, Optional<Instant> nextAttempt) {}

    private final QueueLayout layout;
    private final DataCodec<T> codec;
    private final QueueClock clock;

    Retries(QueueLayout layout, DataCodec<T> codec, QueueClock clock) {
        this.layout = layout;
        this.codec = codec;
        this.clock = clock;
    }

    /** Returns the items, oldest first. */
    CompletableFuture<List<RetryingItem<T>>> list(BatonClient view) {
        return QueueListing.read(view, layout).thenCompose(listing -> {
            List<String> attempted = listing.attempted();
            return failing(view, listing, attempted).thenCompose(found -> {
                List<String> names =
                        attempted.stream().filter(found::containsKey).toList();
                return Batches.readChildren(view, layout.path, names, (path, node) -> {
                    String id = ZnodePath.name(path);
                    byte[] data = Objects.requireNonNullElse(node.data(), new byte[0]);
                    var stored = new FailedItem.Stored<>(id, data, codec, Failures.context("decode", path, view));
                    return Optional.ofNullable(found.get(id))
                            .map(item -> new RetryingItem<>(stored, item.attempts, item.failure, item.nextAttempt));
                });
            });
        });
    }

    /** Returns the earliest first failure among the oldest items that have been tried. */
    CompletableFuture<Optional<Instant>> failingSince(BatonClient view, QueueListing listing) {
        List<String> sample = listing.attempted().stream().limit(SAMPLE_ITEMS).toList();
        return failing(view, listing, sample)
                .thenApply(found -> found.values().stream()
                        .map(item -> Instant.ofEpochMilli(item.failure().sinceMillis()))
                        .min(Instant::compareTo));
    }

    /** Reads the attempts of items, and returns those that have failed. Omits the ones that the client may not read. */
    private CompletableFuture<Map<String, Failing>> failing(
            BatonClient view, QueueListing listing, List<String> items) {
        Map<String, Failing> found = new HashMap<>();
        return Batches.forEach(
                        items,
                        item -> view.getDataAsync(layout.pathOf(ItemNote.attempts(item, listing.incarnation)))
                                .thenAccept(note ->
                                        failing(listing, item, note).ifPresent(failing -> found.put(item, failing)))
                                .exceptionally(error -> CallbackFuture.unwrapped(error) instanceof NoAuthException
                                        ? null
                                        : Failures.ignoring(NoNodeException.class, error)))
                .thenApply(done -> found);
    }

    private static Optional<Failing> failing(QueueListing listing, String item, NodeData note) {
        Attempts stored = Attempts.decode(note.text());
        // A claim writes the attempts, so their zxid reveals one that came after the listing. Without a claim, an
        // unfinished attempt has ended in a crash.
        boolean running =
                stored.unfinished() && (listing.isClaimed(item) || note.stat().mzxid() > listing.claimsZxid);
        Attempts ended = running ? stored.beforeBegin() : stored;
        if (ended.count() <= 0) {
            return Optional.empty(); // it is on its first attempt, or was released, or waits for a lock
        }
        Failure failure = Failure.decode(ended.lastError());
        // A crash and an earlier release record no time. The znode was created by the first claim.
        Failure dated =
                failure.sinceMillis() != 0 ? failure : failure.since(note.stat().ctime());
        long dueMillis = Math.max(listing.retryMillis(item), note.stat().mtime());
        return Optional.of(new Failing(
                ended.count(), dated, running ? Optional.empty() : Optional.of(Instant.ofEpochMilli(dueMillis))));
    }

    /**
     * Ends the backoffs of the chosen items, and returns their number. A consumer whose claim would have deleted one
     * simply tries again.
     */
    CompletableFuture<Integer> retryNow(BatonClient view, Predicate<String> isChosen) {
        return QueueListing.read(view, layout).thenCompose(listing -> {
            List<ItemNote> backoffs = listing.backoffs(clock.nowMillis()).stream()
                    .filter(note -> isChosen.test(note.item()))
                    .toList();
            return layout.delete(view, backoffs).thenApply(done -> backoffs.size());
        });
    }
}

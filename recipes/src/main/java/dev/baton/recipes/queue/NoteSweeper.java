package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Deletes the {@code ItemNote} znodes, which store attempts and delays, of items that no longer exist. Baton's
 * consumers delete them together with the item, but Curator's consumers and operators do not. Confined to the event
 * loop.
 */
final class NoteSweeper {
    private final BatonClient client;
    private final QueueLayout layout;
    private final LongSupplier clockMillis;
    private final FailureLog failureLog;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    NoteSweeper(BatonClient client, QueueLayout layout, LongSupplier clockMillis) {
        this.client = client;
        this.layout = layout;
        this.clockMillis = clockMillis;
        this.failureLog = new FailureLog(SafeLogger.of(WorkQueue.class), layout.statePath);
    }

    /** Starts a sweep, unless one is running. The result indicates whether it succeeded. */
    CompletableFuture<Boolean> sweep() {
        if (running.isDone()) {
            // List the notes before the items. A note is never created before its item, so if the item is missing from
            // the later listing, it has been deleted.
            running = layout.listNotes()
                    .thenCompose(notes -> QueueLayout.list(client, layout.path)
                            .thenCompose(items -> layout.delete(orphans(notes, items))));
        }
        return running.handle((done, error) -> {
            if (error != null) {
                failureLog.failed("cannot clean up the attempt and delay records of removed queue items", error);
            }
            return error == null;
        });
    }

    private List<ItemNote> orphans(List<ItemNote> notes, Optional<NodeChildren> listing) {
        long incarnation = listing.map(found -> found.stat().czxid()).orElse(0L);
        Set<String> items = new HashSet<>(listing.map(NodeChildren::names).orElse(List.of()));
        long now = clockMillis.getAsLong();
        return notes.stream()
                .filter(note -> note.isMarker()
                        ? items.isEmpty() || note.isLongOverdue(now)
                        : note.incarnation() != incarnation || !items.contains(note.item()))
                .toList();
    }
}

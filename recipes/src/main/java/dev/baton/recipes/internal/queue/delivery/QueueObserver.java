package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.queue.layout.QueueClock;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Turns a work queue's listings and watch events into inputs of the {@link DeliveryMachine}, and deletes the notes of
 * items that no longer exist. Confined to the event loop.
 */
final class QueueObserver implements QueueWatch.Target {
    /** The delay before a cleanup. It is randomized, so that usually only one consumer does the work. */
    private static final ExponentialBackoff SWEEP_BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(5));

    final QueueWatch watch;

    private final RecipeContext context;
    private final BatonClient client;
    private final QueueLayout layout;
    private final Comparator<String> order;
    private final QueueClock clock;
    private final ItemChooser queue;
    private final FailureLog sweepFailures;

    private boolean paused;
    private Timer sweepTimer = Timer.NONE;
    private int failedSweeps;

    /**
     * Creates an observer, which sends no request before the first {@link QueueWatch#refresh}.
     *
     * @param changed see {@link QueueWatch}
     * @param failed receives the error if the queue cannot be listed and a retry would not help
     */
    QueueObserver(
            RecipeContext context,
            QueueLayout layout,
            Comparator<String> order,
            QueueClock clock,
            ItemChooser queue,
            Runnable changed,
            Consumer<Throwable> failed) {
        this.context = context;
        this.client = context.client();
        this.layout = layout;
        this.order = order;
        this.clock = clock;
        this.queue = queue;
        this.watch = new QueueWatch(
                context, layout.path, List.of(layout.statePath, layout.path, layout.claimPath), this, changed, failed);
        this.sweepFailures = new FailureLog(QueueLayout.LOG, layout.statePath);
    }

    /** Returns whether the queue is paused, by the latest event or listing. */
    boolean isPaused() {
        return watch.exists(layout.pausedPath, paused);
    }

    @Override
    public CompletableFuture<QueueIndex> readIndex() {
        CompletableFuture<Optional<NodeChildren>> items = QueueLayout.list(client, layout.path);
        CompletableFuture<List<String>> claims = QueueLayout.names(client, layout.claimPath);
        CompletableFuture<Void> tickets =
                QueueLayout.names(client, layout.waitersPath).thenAccept(queue.line::listed);
        CompletableFuture<List<ItemNote>> notes = layout.listNotes();
        CompletableFuture<Void> pause = layout.isPaused(client).thenAccept(listed -> paused = listed);
        return CompletableFuture.allOf(items, claims, tickets, notes, pause, layout.collisions.checkTake())
                .thenCompose(done ->
                        indexOf(items.getNow(Optional.empty()), claims.getNow(List.of()), notes.getNow(List.of())));
    }

    private CompletableFuture<QueueIndex> indexOf(
            Optional<NodeChildren> listing, List<String> claimsAndHolders, List<ItemNote> notes) {
        long incarnation = listing.map(found -> found.stat().czxid()).orElse(0L);
        List<String> items = listing.map(NodeChildren::names).orElse(List.of()).stream()
                .filter(QueueObserver::isItem)
                .toList();
        List<String> claims = claimsAndHolders.stream()
                .filter(name -> isItem(name) && QueueLayout.itemOfHolder(name) == null)
                .toList();
        long now = clock.nowMillis();
        return watch.buildIndex(items.size(), () -> new QueueIndex(order, incarnation, items, claims, notes, now));
    }

    @Override
    public void replaceIndex(QueueIndex listed) {
        queue.listed(listed);
        if (listed.hasOrphans()) {
            sweepSoon();
        }
    }

    @Override
    public void apply(String node, boolean exists) {
        String parent = ZnodePath.parent(node);
        String name = ZnodePath.name(node);
        if (node.equals(layout.path)) {
            // Item metadata refers to the czxid of the queue's znode, which we learn only from a listing.
            watch.invalidate();
        } else if (node.equals(layout.pausedPath)) {
            paused = exists;
        } else if (parent.equals(layout.path)) {
            applyItem(name, exists);
        } else if (parent.equals(layout.claimPath) && isItem(name)) {
            queue.claimChanged(name, exists);
        } else if (parent.equals(layout.waitersPath)) {
            queue.line.ticketChanged(name, exists);
        } else {
            applyNote(node, exists);
        }
    }

    private void applyItem(String name, boolean exists) {
        if (isItem(name)) {
            queue.index().setItem(name, exists);
        }
        if (queue.index().isOrphaned(name)) {
            sweepSoon();
        }
    }

    private void applyNote(String node, boolean exists) {
        ItemNote note = layout.noteAt(node);
        if (note == null) {
            return;
        }
        QueueIndex index = queue.index();
        index.setNote(note, exists);
        if (exists && (note.incarnation() != index.incarnation() || index.isOrphaned(note.item()))) {
            sweepSoon();
        }
    }

    private static boolean isItem(String name) {
        return name.startsWith(QueueLayout.PREFIX);
    }

    private void sweepSoon() {
        if (sweepTimer != Timer.NONE || watch.isClosed() || client.state().isFinal()) {
            return;
        }
        sweepTimer = context.scheduleWhileOpen(Duration.ofNanos(SWEEP_BACKOFF.pauseNanos(failedSweeps + 1)), () -> {
            sweepTimer = Timer.NONE;
            if (queue.index().hasOrphans()) {
                layout.deleteOrphanedNotes().whenComplete((done, error) -> {
                    failedSweeps = error == null ? 0 : failedSweeps + 1;
                    if (error != null) {
                        sweepFailures.failed("cannot clean up the attempt records of removed queue items", error);
                        sweepSoon();
                    }
                });
            }
        });
    }

    void close() {
        watch.close();
        sweepTimer.cancel();
    }
}

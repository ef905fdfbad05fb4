package dev.baton.recipes.barrier;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ready} znode of a {@link DistributedDoubleBarrier}, which announces to waiting participants that everyone
 * has arrived.
 *
 * <p>It stores the zxid up to which a participant has counted the others, so a {@code ready} left over from an earlier
 * round does not admit participants that arrived later. Curator clients write no data; their {@code ready} admits the
 * participants that arrived before it was created.
 *
 * <p>Each announcement also writes the barrier's znode, whose version thus distinguishes announcements. A client that
 * removes {@code ready} checks the version at which it saw no participants, so that it never removes a later
 * announcement.
 */
final class ReadyNode {
    static final String NAME = "ready";
    private static final byte[] NO_DATA = {};
    private static final String COMPLETE_AT = "full at 0x";
    private static final int HEX = 16;
    private static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);

    private final BatonClient client;
    private final String barrier;
    private final String participant;
    private final String path;

    /**
     * Creates a handle for the {@code ready} znode of a barrier.
     *
     * @param participant the znode of this client's participant, which must exist for it to write {@code ready}
     */
    ReadyNode(BatonClient client, String barrier, String participant) {
        this.client = client;
        this.barrier = barrier;
        this.participant = participant;
        this.path = ZnodePath.child(barrier, NAME);
    }

    private static byte[] bytes(long completeZxid) {
        return (COMPLETE_AT + Long.toHexString(completeZxid)).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether a znode with this data and czxid admits the participants that arrived up to the given zxid. */
    static boolean admits(long zxid, byte @Nullable [] data, long czxid) {
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        if (!text.startsWith(COMPLETE_AT)) {
            return czxid > zxid;
        }
        try {
            return Long.parseLong(text, COMPLETE_AT.length(), text.length(), HEX) >= zxid;
        } catch (NumberFormatException notOwnFormat) {
            return czxid > zxid;
        }
    }

    /** Waits until the znode admits the participants that arrived up to the given zxid. */
    CompletableFuture<NodeSnapshot> await(long zxid) {
        return NodeWatch.awaitAsync(
                client, path, snapshot -> snapshot.exists() && admits(zxid, snapshot.data(), snapshot.czxid()), false);
    }

    /** Returns whether the znode exists and admits participants that arrived up to a zxid. */
    CompletableFuture<Boolean> existsFor(long zxid) {
        return client.getDataAsync(path)
                .thenApply(node -> admits(zxid, node.data(), node.stat().czxid()))
                .exceptionally(error -> false);
    }

    /**
     * Creates or updates the {@code ready} znode, so that it admits all participants that arrived up to the given zxid.
     * The transaction checks this participant's znode, because otherwise it could create {@code ready} after the last
     * participant has left, and nobody would remove it.
     *
     * @return a future that completes with true if the znode is known to exist; it fails if the server rejects the
     *     request
     */
    CompletableFuture<Boolean> announce(long completeZxid) {
        Transaction first = whilePresent().setData(barrier, NO_DATA).create(path, bytes(completeZxid), EPHEMERAL);
        return commit(first, () -> replace(completeZxid));
    }

    private Transaction whilePresent() {
        return client.transaction().check(participant);
    }

    /**
     * Commits the transaction that writes the {@code ready} znode. The result is false if a request failed for a
     * transient reason.
     */
    private static CompletableFuture<Boolean> commit(
            Transaction announcement, Supplier<CompletableFuture<Boolean>> onConflict) {
        return announcement.commitAsync().thenApply(done -> true).exceptionallyCompose(wrapped -> {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            if (error instanceof NodeExistsException || error instanceof BadVersionException) {
                return onConflict.get();
            }
            return Failures.failureOf(error) == NodeFailure.REFUSED
                    ? CompletableFuture.failedFuture(error)
                    : CompletableFuture.completedFuture(false);
        });
    }

    /**
     * Replaces an existing {@code ready} znode that is too old to admit the current participants, unless another
     * participant replaces it first.
     */
    private CompletableFuture<Boolean> replace(long completeZxid) {
        var parent = client.existsAsync(barrier);
        return client.getDataAsync(path)
                .thenCombine(parent, (node, stat) -> {
                    if (stat.isEmpty()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    if (admits(completeZxid, node.data(), node.stat().czxid())) {
                        return CompletableFuture.completedFuture(true);
                    }
                    Transaction swap = whilePresent()
                            .setData(barrier, NO_DATA, stat.get().version())
                            .delete(path)
                            .create(path, bytes(completeZxid), EPHEMERAL);
                    return commit(swap, () -> announce(completeZxid));
                })
                .exceptionally(wrapped -> {
                    boolean gone = CallbackFuture.unwrapped(wrapped) instanceof NoNodeException;
                    return gone ? announce(completeZxid) : CompletableFuture.completedFuture(false);
                })
                .thenCompose(end -> end);
    }

    /**
     * Removes the {@code ready} znode if the barrier's znode still has the given version, that is, if no participant
     * has written {@code ready} since.
     */
    CompletableFuture<Void> remove(int version) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        client.transaction().check(barrier, version).delete(path).commitAsync().whenComplete((done, wrapped) -> {
            Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
            if (error == null || error instanceof NoNodeException || error instanceof BadVersionException) {
                result.complete(null);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }
}

package dev.baton.client;

import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.internal.Arguments;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes a znode and its descendants. Lists the subtree level by level, and then deletes it in transactions, deepest
 * znodes first. Other clients may create or delete znodes concurrently. All steps run on the event loop.
 */
@SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
final class RecursiveDelete {
    private static final int BATCH_OPS_MAX = 256;
    private static final int BATCH_BYTES_MAX = 64 * 1024;
    private static final int ROUNDS_MAX = 8;

    private final BatonClient client;
    private final String root;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Deque<String> found = new ArrayDeque<>();
    private final Deque<String> toList = new ArrayDeque<>();
    private int rounds;

    RecursiveDelete(BatonClient client, String root) {
        if (root.equals(ZnodePath.ROOT)) {
            throw new IllegalArgumentException("the root of the tree cannot be deleted");
        }
        this.client = client;
        this.root = Arguments.anyPath(root);
    }

    CompletableFuture<Void> run() {
        found.clear();
        toList.clear();
        found.addLast(root);
        toList.addLast(root);
        list();
        return done;
    }

    private void list() {
        String next = toList.pollFirst();
        if (next == null) {
            delete();
            return;
        }
        client.getChildrenAsync(next).whenComplete((children, error) -> {
            if (error instanceof NoNodeException) {
                list();
            } else if (error != null) {
                done.completeExceptionally(error);
            } else {
                for (String name : children.names()) {
                    String child = ZnodePath.child(next, name);
                    found.addLast(child);
                    toList.addLast(child);
                }
                list();
            }
        });
    }

    private void delete() {
        List<String> batch = new ArrayList<>();
        Transaction transaction = client.transaction();
        int bytes = 0;
        while (!found.isEmpty() && batch.size() < BATCH_OPS_MAX && bytes < BATCH_BYTES_MAX) {
            String path = found.removeLast();
            batch.add(path);
            transaction = transaction.delete(path);
            bytes += path.length();
        }
        if (batch.isEmpty()) {
            done.complete(null);
            return;
        }
        client.requests().commit(transaction).whenComplete((result, error) -> {
            if (error == null) {
                delete();
            } else if (error instanceof NoNodeException || error instanceof NotEmptyException) {
                deleteSingly(batch, 0);
            } else {
                done.completeExceptionally(error);
            }
        });
    }

    /** Deletes a batch one znode at a time, after its transaction failed because another client changed one of them. */
    private void deleteSingly(List<String> batch, int index) {
        if (index == batch.size()) {
            delete();
            return;
        }
        client.deleteAsync(batch.get(index)).whenComplete((gone, error) -> {
            if (error == null || error instanceof NoNodeException) {
                deleteSingly(batch, index + 1);
            } else if (error instanceof NotEmptyException && rounds < ROUNDS_MAX) {
                rounds++;
                run();
            } else {
                done.completeExceptionally(error);
            }
        });
    }
}

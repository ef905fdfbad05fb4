package dev.baton.client;

import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates a znode and its missing parents. Parents are rarely missing, so it tries the znode first. If that fails, it
 * walks up to the first ancestor that it can create, and then back down.
 *
 * <p>The server deletes a container once its last child is gone. If that happens to a parent before the znode is
 * created, the procedure starts over.
 *
 * <p>All paths are server paths, so a missing chroot or namespace is created too. It and its ancestors are persistent,
 * because the application expects its root to remain while it is empty.
 *
 * <p>The client should not need permission to create a parent that already exists. But the server checks permissions
 * before existence, so after a permission error the client checks whether the parent exists.
 */
@SuppressWarnings("NullAway") // ensureExists() may complete its future with null
final class ParentCreator {
    private static final int ROUNDS_MAX = 4;

    /** Empty rather than null, as Curator creates parents, so that code which reads them need not expect null. */
    private static final byte[] NO_DATA = {};

    private final Requests requests;
    private final String path;
    private final byte @Nullable [] data;
    private final CreateOptions options;
    private final CompletableFuture<CreateResult> result = new CompletableFuture<>();
    private int rounds;
    private int lostReplies;

    /** The requests that this class sends. */
    interface Requests {
        /** Creates one znode whose parent exists. */
        CompletableFuture<CreateResult> createOnce(String path, byte @Nullable [] data, CreateOptions options);

        CompletableFuture<Optional<Stat>> existsOnServer(String path);

        /** Returns whether a znode is the root of the client or namespace, or an ancestor of that root. */
        boolean containsRoot(String path);
    }

    ParentCreator(Requests requests, String path, byte @Nullable [] data, CreateOptions options) {
        this.requests = requests;
        this.path = path;
        this.data = data;
        this.options = options;
    }

    CompletableFuture<CreateResult> run() {
        tryNode();
        return result;
    }

    /** Like {@link #run()}, but also succeeds if the znode already exists. The result can be null. */
    CompletableFuture<?> ensureExists() {
        make(path, () -> result.complete(null));
        return result;
    }

    private void tryNode() {
        requests.createOnce(path, data, options).whenComplete((created, error) -> {
            if (error == null) {
                result.complete(created);
            } else if (error instanceof NoNodeException && rounds < ROUNDS_MAX) {
                rounds++;
                make(ZnodePath.parent(path), this::tryNode);
            } else {
                result.completeExceptionally(error);
            }
        });
    }

    private void make(String parent, Runnable then) {
        CreateMode mode = requests.containsRoot(parent) ? CreateMode.PERSISTENT : options.parentMode();
        requests.createOnce(parent, NO_DATA, CreateOptions.of(mode)).whenComplete((created, error) -> {
            if (error == null || error instanceof NodeExistsException) {
                then.run();
            } else if (error instanceof OutcomeUnknownException && lostReplies++ < ROUNDS_MAX) {
                make(parent, then); // it does not matter which attempt creates a parent
            } else if (error instanceof NoAuthException) {
                requests.existsOnServer(parent).whenComplete((stat, failure) -> {
                    if (failure == null && stat.isPresent()) {
                        then.run();
                    } else {
                        result.completeExceptionally(error);
                    }
                });
            } else if (error instanceof NoNodeException && !parent.equals(ZnodePath.ROOT)) {
                make(ZnodePath.parent(parent), () -> make(parent, then));
            } else {
                result.completeExceptionally(error);
            }
        });
    }
}

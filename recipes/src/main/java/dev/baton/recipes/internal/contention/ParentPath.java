package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeCleaner;
import dev.baton.recipes.internal.node.NodeCleaner.Fingerprint;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The parent of one participant's znode, and its ancestors up to the root of the recipe's client.
 *
 * <p>Create requests for znodes that may be missing are pipelined directly ahead of the participant's own create, so a
 * new lock name takes one round trip. Znodes that are expected to exist are skipped, so a long-lived lock name needs no
 * additional request. A wrong guess costs only a failed write or a second round trip. When the last local participant
 * has left, the {@link NodeCleaner} takes over the znodes that this client created.
 *
 * <p>Confined to the event loop.
 */
public final class ParentPath {
    static final int REMEMBERED_MAX = 4_096;

    /**
     * How long a parent znode that another client created is assumed to exist after its last use. This is a little less
     * than the time that the other client waits before deleting it.
     */
    private static final long RECENT_NANOS = NodeCleaner.IDLE.toNanos() * 2 / 3;

    /**
     * How many times in a row a parent must be found to exist before the client assumes that it is persistent or in
     * constant use.
     */
    private static final int FOUND_LASTING = 2;

    /**
     * The longest idle period after which a lock path still counts as in use. The parent znodes of a regularly used
     * path are kept for this long.
     */
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(15).toNanos();

    /**
     * How many times a lock path must be reused after an idle period to count as regularly used. Once is not enough,
     * because many per-key locks are used exactly twice.
     */
    private static final int PAUSES_REGULAR = 2;

    private static final int LAST_USES = 1_024;

    private static final CreateOptions CONTAINER = CreateOptions.of(CreateMode.CONTAINER);
    private static final byte[] NO_DATA = {};

    /** The client's cached knowledge about a parent or ancestor znode. */
    private static final class Node {
        final String serverPath;

        /** The number of participants under the znode, plus the number of in-flight requests to create it. */
        int users;

        /** Whether this znode is the direct parent of participants rather than a higher ancestor. */
        boolean isParent;

        /**
         * Whether another client has created this znode's child on the lock path, as happens when clients race to
         * create a new path. The other client deletes that child once the lock is free, so it is worth waiting until
         * this znode is empty and can be deleted too.
         */
        boolean hasForeignLevel;

        /** Whether the znode exists, or will when the server has processed the requests that were sent so far. */
        boolean expected;

        int timesFound;

        /**
         * Whether the server has refused to create the znode for lack of permission. The znode may still exist, because
         * the server checks permissions first.
         */
        boolean denied;

        long lastUsedNanos;

        /** How much longer than usual the {@code NodeCleaner} keeps the znode after its last use. */
        long graceNanos;

        /**
         * The state in which this client left the znode; the cleaner deletes the znode only if it is still in that
         * state. Null if this client should not delete the znode, for example because another client created it.
         */
        @Nullable
        Fingerprint claim;

        Node(String serverPath) {
            this.serverPath = serverPath;
        }

        /**
         * Returns whether the znode can be assumed to exist no matter how long ago it was used. That is true for the
         * direct parent of a lock's participants once it has repeatedly been found to exist. For higher ancestors,
         * finding them repeatedly is not enough: they are created only for a new lock path, where a failed create is
         * cheaper than the extra round trip after a wrong assumption.
         */
        boolean isLasting() {
            return denied || (isParent && timesFound >= FOUND_LASTING);
        }
    }

    /**
     * The most recent use of a lock path.
     *
     * @param pauses how many times the path was reused after being idle long enough to be deleted
     */
    private record LastUse(int pathHash, long nanos, int pauses) {}

    /** The per-client registry of parent and ancestor znodes, keyed by server path. */
    private static final class OfClient {
        final Map<String, Node> inUse = new HashMap<>();

        /** Unused znodes that other clients created, least recently used first. */
        final Map<String, Node> remembered = new LinkedHashMap<>();

        /**
         * When each parent was last used. The array is indexed by the hash of the path, so that its size is fixed; a
         * collision only leads to a wrong guess about how long to keep a znode.
         */
        private final @Nullable LastUse[] lastUses = new LastUse[LAST_USES];

        /** Returns the last use of a parent, or null if it has not been used within {@link #PAUSE_NANOS_MAX}. */
        @Nullable
        LastUse lastUse(String serverPath) {
            int hash = serverPath.hashCode();
            LastUse last = lastUses[Math.floorMod(hash, LAST_USES)];
            return last != null && last.pathHash() == hash && System.nanoTime() - last.nanos() < PAUSE_NANOS_MAX
                    ? last
                    : null;
        }

        /** Records a use of a parent, and returns whether its name is used regularly. */
        boolean recordUse(String serverPath) {
            long now = System.nanoTime();
            LastUse last = lastUse(serverPath);
            int pauses = last == null ? 0 : last.pauses() + (now - last.nanos() > NodeCleaner.IDLE.toNanos() ? 1 : 0);
            int hash = serverPath.hashCode();
            lastUses[Math.floorMod(hash, LAST_USES)] = new LastUse(hash, now, pauses);
            return pauses >= PAUSES_REGULAR;
        }
    }

    private final BatonClient client;
    private final OfClient all;
    private final NodeCleaner cleaner;
    private final boolean persistent;

    /** The parent's path, followed by the paths of its ancestors. */
    private final List<String> paths = new ArrayList<>(4);

    private final List<Node> nodes = new ArrayList<>(4);

    /**
     * Whether the latest attempt already tried to create all ancestors, in which case another such attempt would not
     * help.
     */
    private boolean triedAll;

    private boolean sendAll;

    private boolean left;

    /**
     * Creates the parent path for one participant.
     *
     * @param persistent whether the parent must remain when it has no participants, in which case nothing is ever
     *     deleted
     */
    ParentPath(RecipeContext context, String parent, boolean persistent) {
        this.client = context.client();
        this.all = context.shared(OfClient.class, OfClient::new);
        this.cleaner = NodeCleaner.of(context);
        this.persistent = persistent;
        for (String path = parent; !path.equals(ZnodePath.ROOT); path = ZnodePath.parent(path)) {
            paths.add(path);
            nodes.add(use(context.serverPath(path), nodes.isEmpty()));
        }
    }

    /** Returns whether the client has no participant under a parent, and does not remember a recent one. */
    public static boolean isNew(RecipeContext context, String parent) {
        OfClient all = context.shared(OfClient.class, OfClient::new);
        String serverPath = context.serverPath(parent);
        return !all.inUse.containsKey(serverPath) && all.lastUse(serverPath) == null;
    }

    private Node use(String serverPath, boolean isParent) {
        Node node = all.inUse.get(serverPath);
        if (node == null) {
            node = all.remembered.remove(serverPath);
            if (node == null) {
                node = new Node(serverPath);
            } else if (!node.isLasting() && System.nanoTime() - node.lastUsedNanos > RECENT_NANOS) {
                node.expected = false;
            }
            // Cancel any pending cleanup of this parent znode. It is too late for that if the cleaner has already sent
            // the delete, but any create that we send uses the same connection and is executed after the delete.
            node.claim = cleaner.keep(serverPath);
            node.expected |= node.claim != null && !node.claim.equals(Fingerprint.UNCERTAIN);
            all.inUse.put(serverPath, node);
        }
        node.isParent |= isParent;
        node.users++;
        return node;
    }

    private void release(Node node) {
        if (--node.users > 0) {
            return;
        }
        all.inUse.remove(node.serverPath);
        if (node.claim != null && (node.isParent || node.hasForeignLevel)) {
            cleaner.deleteWhenFree(node.serverPath, node.claim, node.graceNanos);
        } else if (node.claim != null) {
            cleaner.deleteLater(node.serverPath, node.claim, node.graceNanos);
        } else if (node.expected) {
            node.lastUsedNanos = System.nanoTime();
            all.remembered.put(node.serverPath, node);
            if (all.remembered.size() > REMEMBERED_MAX) {
                all.remembered.remove(all.remembered.keySet().iterator().next());
            }
        }
    }

    /**
     * Reports that the participant no longer needs its parent znodes, so that they can be cleaned up.
     *
     * @param childStays whether the participant's znode remains until the client, which is closing, has closed its
     *     session. The parents are then left for the server to remove, because trying to delete them would only delay
     *     the next lock holder
     */
    void leave(boolean childStays) {
        left = true;
        // Keep the parent for longer if the lock path is used every few seconds, to avoid creating and deleting it
        // every time.
        boolean regular = !nodes.isEmpty() && all.recordUse(nodes.get(0).serverPath);
        for (Node node : nodes) {
            node.graceNanos = regular ? PAUSE_NANOS_MAX - NodeCleaner.IDLE.toNanos() : 0;
            node.claim = childStays ? null : node.claim;
            release(node);
        }
    }

    /**
     * Sends create requests for the parent znodes that may be missing. The create for the participant's znode must
     * follow immediately, and only the reply to that create matters. If a parent already exists, it is harmless that
     * creating it fails, for example for lack of permission.
     */
    void createAhead() {
        int sent = 0;
        // Stop at the first znode that is expected to exist, because then its ancestors do too.
        while (sent < nodes.size() && (sendAll || !nodes.get(sent).expected)) {
            sent++;
        }
        for (int level = sent - 1; level >= 0; level--) {
            var unused = create(level, optionsOf(level));
        }
        triedAll = sent == nodes.size();
        sendAll = false;
    }

    /** Prepares the next attempt after the participant's create has found no parent. */
    CompletableFuture<?> repair() {
        if (!triedAll) {
            // Most likely a znode that we expected to exist has just been removed, so create all of them next time.
            sendAll = true;
            return CompletableFuture.completedFuture(this);
        }
        return ensure(0);
    }

    /**
     * Creates a znode and its missing ancestors one at a time. The future fails with the reason if that is not
     * possible.
     */
    private CompletableFuture<?> ensure(int level) {
        return ensureOne(level)
                .exceptionallyCompose(
                        error -> CallbackFuture.unwrapped(error) instanceof NoNodeException && level + 1 < nodes.size()
                                ? ensure(level + 1).thenCompose(done -> ensureOne(level))
                                : CompletableFuture.failedFuture(error));
    }

    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    private CompletableFuture<Void> ensureOne(int level) {
        if (left) {
            // The participant has already left, so do not create a znode that nobody would clean up.
            return CompletableFuture.completedFuture(null);
        }
        // Only the topmost znode is created together with its missing parents. Those parents are part of the chroot or
        // the namespace, so they are persistent and the client never deletes them.
        boolean top = level == nodes.size() - 1;
        CreateOptions options = top ? optionsOf(level).withParents() : optionsOf(level);
        return Requests.unlessExists(client, paths.get(level), create(level, options));
    }

    private CreateOptions optionsOf(int level) {
        return persistent && level == 0 ? CreateOptions.DEFAULT : CONTAINER;
    }

    private CompletableFuture<CreateResult> create(int level, CreateOptions options) {
        Node node = nodes.get(level);
        node.expected = true;
        // Count the request as a user of the znode, because the participant may give up before the reply arrives.
        node.users++;
        CompletableFuture<CreateResult> request = client.createAsync(paths.get(level), NO_DATA, options);
        // Unlike whenComplete, handle does not wrap the routine NodeExistsException in one with a stack trace.
        var unused = request.handle((created, wrapped) -> {
            Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
            if (error == null) {
                node.timesFound = 0;
                node.denied = false;
                node.claim = persistent ? null : Fingerprint.of(created.stat());
            } else if (error instanceof NodeExistsException) {
                node.timesFound = Math.min(FOUND_LASTING, node.timesFound + 1);
                // The znode already exists. Record that another client created it, unless an earlier attempt of ours
                // did: a retry also tries to create our own znodes again, and the cleaner need not wait for those to be
                // deleted by someone else.
                if (node.claim == null && level + 1 < nodes.size()) {
                    nodes.get(level + 1).hasForeignLevel = true;
                }
            } else if (error instanceof NoAuthException) {
                node.denied = true;
            } else if (!persistent && Failures.failureOf(error) == NodeFailure.OUTCOME_UNKNOWN) {
                node.claim = Fingerprint.UNCERTAIN;
            }
            release(node);
            return node;
        });
        return request;
    }
}

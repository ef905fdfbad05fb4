package dev.baton.recipes.internal.queue.layout;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeChildren;
import dev.baton.client.Transaction;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of a work queue. Curator treats every child of the queue's znode as an item, so everything else is kept
 * beside it. Confined to the event loop, except for the paths.
 *
 * <pre>
 * path/queue-...              items
 * path-claims/queue-...       claims, see ItemClaim
 * path-state/0..7/queue-...   attempts and backoffs, see ItemNote
 * path-state/waiters/...      tickets, see WaitingLine
 * path-state/paused           exists while the queue is paused
 * path-dead/queue-...         see DeadLetterStore
 * </pre>
 */
public final class QueueLayout {
    public static final String PREFIX = "queue-";
    public static final String SIMPLE_PREFIX = "qn-";
    public static final int SEQUENCE_LENGTH = 10;
    public static final String CLAIMS = "-claims";
    public static final String STATE = "-state";
    public static final String DEAD = "-dead";
    static final String WAITERS = "waiters";

    /** The logger of all work queues. */
    public static final SafeLogger LOG = SafeLogger.of("dev.baton.recipes.queue.WorkQueue");

    public static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);

    /** Encloses the due time in the name of an item. */
    public static final char DUE_SEPARATOR = '|';

    /** The length of the suffix that a holder's name adds to the item's name: a hyphen and a UUID. */
    private static final int HOLDER_SUFFIX = 37;

    /**
     * The create options for the parent znodes. They are not containers, because Curator consumers create the claims'
     * parent only at startup, and stop if it disappears.
     */
    public static final CreateOptions PARENT = CreateOptions.DEFAULT.withParents();

    /** For an empty znode. A consumer that may not read it would get no event for it. The parent's ACL protects it. */
    private static final CreateOptions VISIBLE = CreateOptions.DEFAULT.withAcl(Acl.READ_ONLY);

    /**
     * The number of hash bits that select the shard for an item's metadata znodes. They are sharded because their names
     * total up to seven times the length of the item's name, and each listing must fit into one reply.
     */
    private static final int SHARD_BITS = 3;

    private static final List<String> SHARDS =
            IntStream.range(0, 1 << SHARD_BITS).mapToObj(Integer::toString).toList();

    static final List<String> STATE_CHILDREN =
            Stream.concat(SHARDS.stream(), Stream.of(WAITERS)).toList();

    public final String path;
    public final String claimPath;
    public final String statePath;
    public final String waitersPath;
    public final String pausedPath;
    public final String deadPath;
    public final QueueCollisions collisions;

    private final BatonClient client;
    private @Nullable CompletableFuture<Void> created;

    public QueueLayout(BatonClient client, String path, String claimPath) {
        this.client = client;
        this.path = path;
        this.claimPath = claimPath;
        this.statePath = path + STATE;
        this.waitersPath = ZnodePath.child(statePath, WAITERS);
        this.pausedPath = ZnodePath.child(statePath, "paused");
        this.deadPath = path + DEAD;
        // The default claim path is reserved in any case, because a queue at that path cannot know of another one.
        List<String> companions = new ArrayList<>(List.of(claimPath, path + CLAIMS, statePath, deadPath));
        STATE_CHILDREN.forEach(child -> companions.add(statePath + "/" + child));
        this.collisions = new QueueCollisions(client, path, companions);
    }

    /** Returns the ten digits that the server has appended to the name of a sequential znode. */
    public static String sequenceOf(String name) {
        return name.substring(Math.max(0, name.length() - SEQUENCE_LENGTH));
    }

    /** Returns the due time in an item's name, in milliseconds since the epoch, or 0 if there is none. */
    public static long dueMillis(String name) {
        int from = name.indexOf(DUE_SEPARATOR);
        int to = name.indexOf(DUE_SEPARATOR, from + 1);
        if (from < 0 || to < 0) {
            return 0;
        }
        try {
            // A time before 1970 is written in two's complement.
            return Long.parseUnsignedLong(name.substring(from + 1, to), 16);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns the item that the name of a holder's znode refers to, or null if the name is that of a claim. */
    public static @Nullable String itemOfHolder(String name) {
        int end = name.length() - HOLDER_SUFFIX;
        return end > 0 && name.charAt(end) == '-' && name.charAt(end + 9) == '-' && name.charAt(end + 24) == '-'
                ? name.substring(0, end)
                : null;
    }

    /** Returns the bytes that a held item adds to a listing of the claims: two names, each with its length. */
    public static int listedClaimBytes(int nameLength) {
        return 2 * (Integer.BYTES + nameLength) + HOLDER_SUFFIX;
    }

    public String ticketPath(String name) {
        return waitersPath + "/" + name;
    }

    public String pathOf(ItemNote note) {
        return shardOf(note.item()) + "/" + note.name();
    }

    private String shardOf(String item) {
        // The multiplication spreads names that differ only in their last digits.
        return statePath + "/" + SHARDS.get((item.hashCode() * 0x9E37_79B9) >>> (Integer.SIZE - SHARD_BITS));
    }

    /** Returns the {@code ItemNote} at a path, or null if the path belongs to something else. */
    @Nullable
    public ItemNote noteAt(String node) {
        ItemNote note = ItemNote.parse(ZnodePath.name(node));
        return note != null && pathOf(note).equals(node) ? note : null;
    }

    public CompletableFuture<List<ItemNote>> listNotes() {
        List<ItemNote> notes = new ArrayList<>();
        return Batches.forEach(
                        SHARDS, shard -> listNotes(statePath + "/" + shard).thenAccept(notes::addAll))
                .thenApply(done -> notes);
    }

    public CompletableFuture<List<ItemNote>> listNotesOf(String item) {
        return listNotes(shardOf(item))
                .thenApply(all ->
                        all.stream().filter(note -> note.item().equals(item)).toList());
    }

    private CompletableFuture<List<ItemNote>> listNotes(String shard) {
        return names(client, shard)
                .thenApply(names -> names.stream()
                        .map(ItemNote::parse)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** Deletes the znodes of the given {@code ItemNote}s, ignoring those that another client has already deleted. */
    public CompletableFuture<Void> delete(BatonClient view, List<ItemNote> notes) {
        return Batches.forEach(
                notes,
                note -> view.deleteAsync(pathOf(note))
                        .exceptionally(error -> Failures.ignoring(NoNodeException.class, error)));
    }

    /**
     * Deletes the notes of items that no longer exist. Baton's consumers delete them together with the item, but
     * Curator's consumers and operators do not.
     */
    public CompletableFuture<Void> deleteOrphanedNotes() {
        // List the notes before the items. A note is never created before its item, so if the item is missing from the
        // later listing, it has been deleted.
        return listNotes()
                .thenCompose(notes -> list(client, path).thenCompose(queue -> {
                    Predicate<ItemNote> current = isOfAnItemIn(queue);
                    return delete(
                            client, notes.stream().filter(current.negate()).toList());
                }));
    }

    /** Returns a test of whether a note belongs to one of the items in a listing of the queue. */
    static Predicate<ItemNote> isOfAnItemIn(Optional<NodeChildren> queue) {
        long incarnation = queue.map(found -> found.stat().czxid()).orElse(0L);
        Set<String> items = new HashSet<>(queue.map(NodeChildren::names).orElse(List.of()));
        return note -> note.incarnation() == incarnation && items.contains(note.item());
    }

    /** Lists a znode that may not exist. Any other error, such as a missing permission, is passed on. */
    public static CompletableFuture<Optional<NodeChildren>> list(BatonClient client, String node) {
        return client.getChildrenAsync(node).thenApply(Optional::of).exceptionally(error -> {
            Failures.ignoring(NoNodeException.class, error);
            return Optional.empty();
        });
    }

    public static CompletableFuture<List<String>> names(BatonClient client, String node) {
        return list(client, node)
                .thenApply(found -> found.map(NodeChildren::names).orElse(List.of()));
    }

    public CompletableFuture<Boolean> isPaused(BatonClient view) {
        return view.existsAsync(pausedPath).thenApply(Optional::isPresent);
    }

    /** Pauses the queue, and returns whether it was running. */
    public CompletableFuture<Boolean> pause(BatonClient view) {
        return collisions
                .checkTake()
                .thenCompose(done -> findClaimPath(view))
                // A tool may not be configured with the claim path, and must not create the default one beside it.
                .thenCompose(claims ->
                        claims.equals(claimPath) ? createMissing(view) : CompletableFuture.completedFuture(null))
                .thenCompose(done -> view.createAsync(pausedPath, new byte[0], VISIBLE))
                .handle((created, error) -> isApplied(error, NodeExistsException.class));
    }

    /** Resumes the queue, and returns whether it was paused. */
    public CompletableFuture<Boolean> resume(BatonClient view) {
        return view.deleteAsync(pausedPath).handle((done, error) -> isApplied(error, NoNodeException.class));
    }

    private static boolean isApplied(@Nullable Throwable error, Class<? extends BatonException> ifAlreadyDone) {
        if (error != null) {
            Failures.ignoring(ifAlreadyDone, error);
        }
        return error == null;
    }

    /** Creates the parent znodes for claims, item metadata and waiting consumers, unless they are known to exist. */
    public CompletableFuture<Void> ensureParents() {
        if (created == null || created.isCompletedExceptionally()) {
            created = createMissing(client);
        }
        return created;
    }

    /** Returns whether {@link #ensureParents} needs no request. */
    public boolean hasParents() {
        return created != null && created.state() == Future.State.SUCCESS;
    }

    /** Reports that a request has found one of the parents missing. */
    public void parentIsMissing() {
        if (created != null && created.isDone()) {
            created = null;
        }
    }

    /**
     * Creates the missing parents. It reads first and then uses a single transaction, because all consumers of a new
     * queue get here at the same time.
     */
    private CompletableFuture<Void> createMissing(BatonClient view) {
        return view.existsAsync(claimPath)
                .thenCombine(list(view, statePath), (claims, state) -> {
                    Transaction missing = view.transaction();
                    missing = claims.isPresent() ? missing : missing.create(claimPath, new byte[0]);
                    missing = state.isPresent() ? missing : missing.create(statePath, describe());
                    List<String> children = new ArrayList<>(STATE_CHILDREN);
                    state.ifPresent(found -> children.removeAll(found.names()));
                    for (String child : children) {
                        missing = missing.create(statePath + "/" + child, new byte[0]);
                    }
                    return missing;
                })
                .thenCompose(missing -> missing.size() == 0
                        ? CompletableFuture.<Void>completedFuture(null)
                        : missing.commitAsync()
                                .thenRun(() -> {})
                                .exceptionallyCompose(error -> creationFailed(view, error)));
    }

    private CompletableFuture<Void> creationFailed(BatonClient view, Throwable wrapped) {
        Throwable error = CallbackFuture.unwrapped(wrapped);
        if (error instanceof NoNodeException) {
            return Requests.ensureExists(view, claimPath, new byte[0], PARENT)
                    .thenCompose(done -> Requests.ensureExists(view, statePath, describe(), PARENT))
                    .thenCompose(done -> createMissing(view));
        }
        return error instanceof NodeExistsException ? createMissing(view) : CompletableFuture.failedFuture(error);
    }

    /**
     * Returns the data for the queue's state znode: the queue's path and the path of its claims, which tools look up
     * there.
     */
    private byte[] describe() {
        return (path + "\n" + claimPath).getBytes(StandardCharsets.UTF_8);
    }

    /** Looks up the claim path that the queue's consumers use, for tools that are not configured with it. */
    CompletableFuture<String> findClaimPath(BatonClient view) {
        if (!claimPath.equals(path + CLAIMS)) {
            return CompletableFuture.completedFuture(claimPath);
        }
        return view.getDataAsync(statePath)
                .thenApply(state -> claimPathOf(path, state.text()))
                .exceptionally(error -> {
                    Failures.ignoring(NoNodeException.class, error);
                    return claimPath;
                });
    }

    /**
     * Returns the parent path of the queue's claims, as recorded in the queue's state znode. The path is adjusted if
     * the client that recorded it had a different chroot. A later release may add lines.
     */
    private static String claimPathOf(String queue, String description) {
        String[] paths = description.split("\n", -1);
        if (paths.length >= 2 && ZnodePath.defectOf(paths[1]) == null) {
            if (queue.endsWith(paths[0])) {
                return queue.substring(0, queue.length() - paths[0].length()) + paths[1];
            }
            if (paths[0].endsWith(queue)) {
                String root = paths[0].substring(0, paths[0].length() - queue.length());
                if (paths[1].startsWith(root + "/")) {
                    return paths[1].substring(root.length());
                }
            }
        }
        return queue + CLAIMS;
    }

    /** Returns the length in bytes of the longest parent path, as the server sees it. */
    public int parentBytes() {
        String longest = claimPath.length() > statePath.length() ? claimPath : statePath;
        return RecipeContext.of(client).serverPath(longest).getBytes(StandardCharsets.UTF_8).length;
    }
}

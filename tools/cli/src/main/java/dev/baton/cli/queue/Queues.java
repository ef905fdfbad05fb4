package dev.baton.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Pipeline;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.wire.path.ZnodePath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The work queues at and below a path, for {@code baton queues} and the console. A queue is recognized by its item znodes, or by sibling znodes that hold
 * its claims, state or dead letters.
 */
public final class Queues {
    /** The path below which the Spring Boot starter and the documentation keep queues. */
    public static final String DEFAULT_ROOT = "/queues";

    private static final Pattern ITEM = Pattern.compile("queue-.*\\d{10}");
    private static final Pattern DEAD_LETTER = Pattern.compile(ITEM.pattern() + "~.*");
    private static final Pattern COMPANION = Pattern.compile("(.+)-(state|dead)");
    private static final List<String> COMPANIONS = List.of("-claims", "-state", "-dead");

    private final SortedSet<String> queues = new TreeSet<>();
    private final SortedSet<String> refused = new TreeSet<>();
    private final SortedSet<String> damaged = new TreeSet<>();
    private final BatonClient client;

    /** @param others the children that are not named like items */
    private record Listing(List<String> others, boolean hasItems) {}

    /** Searches for the queues. */
    public Queues(BatonClient client, String root) throws InterruptedException {
        this.client = client;
        client.sync(root);
        if (!root.equals(ZnodePath.ROOT)) {
            queues.addAll(withCompanions(Set.of(root)));
        }
        Set<String> level = Set.of(root);
        while (!level.isEmpty()) {
            level = search(level);
        }
    }

    /** Searches one level of the tree, and returns the znodes of the next level that belong to no queue. */
    private Set<String> search(Set<String> level) throws InterruptedException {
        Set<String> next = new TreeSet<>();
        Set<String> candidates = new TreeSet<>();
        Pipeline.forEach(level, this::list, (path, reply) -> {
            Listing listing = readOr(new Listing(List.of(), false), path, reply);
            if (listing.hasItems()) {
                queues.add(path); // keep searching, since its other children can be queues too, such as orders/eu
            }
            for (String child : listing.others()) {
                Matcher companion = COMPANION.matcher(child);
                if (companion.matches()) {
                    candidates.add(ZnodePath.child(path, companion.group(1)));
                }
                next.add(ZnodePath.child(path, child));
            }
        });
        for (String queue : withCompanions(candidates)) {
            queues.add(queue);
            COMPANIONS.forEach(suffix -> next.remove(queue + suffix));
        }
        return next;
    }

    /** Reads the status of each queue, except for the {@link #refused} and {@link #damaged} ones. */
    public List<QueueStatus> statuses() throws InterruptedException {
        List<QueueStatus> statuses = new ArrayList<>();
        Pipeline.forEach(queues, this::status, (path, reply) -> {
            try {
                statuses.add(reply.get());
            } catch (NoAuthException e) {
                refused.add(Objects.requireNonNullElse(e.path(), path));
            } catch (IllegalArgumentException e) {
                // Paths are derived from what clients have written: the znode ".-state" implies a queue named ".", and
                // the data of a state znode determines the path of the claims.
                damaged.add(path);
            }
        });
        return statuses;
    }

    private CompletableFuture<QueueStatus> status(String path) {
        try (WorkQueue<String> queue = open(path)) {
            return queue.statusAsync(); // closing a queue stops only its consumers
        }
    }

    /** Returns the znodes that the client was not permitted to read, which may hide queues. */
    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** Returns the queues that {@link #statuses} has omitted because their znodes are malformed. */
    public List<String> damaged() {
        return List.copyOf(damaged);
    }

    /**
     * Opens one of the queues, with its values as text, or in hexadecimal if they are not UTF-8.
     *
     * @throws CommandException if there is no such queue
     */
    public WorkQueue<String> open(String path) {
        if (!queues.contains(path)) {
            Subtree.requireNone(refused);
            throw new CommandException(
                    ExitCode.NO_ZNODE, "There is no queue at " + path + ". 'baton queues' lists the queues.");
        }
        return WorkQueue.on(client, path, DataCodec.of(text -> text.getBytes(UTF_8), Queues::textOf));
    }

    private static String textOf(byte[] value) {
        String text = new String(value, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), value)
                ? text
                : "0x" + HexFormat.of().formatHex(value);
    }

    /** Returns the columns and fields of a queue. */
    public static Table<QueueStatus> table() {
        return new Table<QueueStatus>()
                .column("QUEUE", "queue", QueueStatus::path)
                .column("DEPTH", "depth", QueueStatus::depth)
                .column("CLAIMED", "claimed", QueueStatus::claimed)
                .column("DELAYED", "delayed", QueueStatus::delayed)
                .column(
                        "OLDEST",
                        "oldest",
                        status -> status.oldest().map(Instant::toString).orElse(null),
                        status -> status.oldest().map(Printer::age).orElse("-"))
                .column("DEAD", "deadLetters", QueueStatus::deadLetters)
                .column("IDLE CONSUMERS", "idleConsumers", QueueStatus::idleConsumers)
                .column(
                        "FAILING",
                        "failingSince",
                        status -> status.failingSince().map(Instant::toString).orElse(null),
                        status -> status.failingSince().map(Printer::age).orElse("-"))
                .column("PAUSED", "paused", QueueStatus::paused, status -> status.paused() ? "yes" : "no");
    }

    /** Returns the paths that have a queue's state or dead letters beside them. */
    private Set<String> withCompanions(Set<String> paths) throws InterruptedException {
        Set<String> found = withChild(paths, "-state", "waiters"::equals);
        List<String> others =
                paths.stream().filter(path -> !found.contains(path)).toList();
        found.addAll(withChild(others, "-dead", DEAD_LETTER.asMatchPredicate()));
        return found;
    }

    private Set<String> withChild(Collection<String> paths, String suffix, Predicate<String> isWanted)
            throws InterruptedException {
        Set<String> found = new HashSet<>();
        Pipeline.forEach(
                paths,
                path -> client.getChildrenAsync(path + suffix)
                        .thenApply(children -> children.names().stream().anyMatch(isWanted)),
                (path, reply) -> {
                    if (readOr(false, path + suffix, reply)) {
                        found.add(path);
                    }
                });
        return found;
    }

    private CompletableFuture<Listing> list(String path) {
        boolean isDecided = path.equals(ZnodePath.ROOT) || queues.contains(path);
        return client.getChildrenAsync(path).thenCompose(children -> {
            List<String> newestFirst = children.names().stream()
                    .filter(child -> !isDecided && ITEM.matcher(child).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
            List<String> others = children.names().stream()
                    .filter(ITEM.asMatchPredicate().negate())
                    .toList();
            return areItems(path, newestFirst).thenApply(hasItems -> new Listing(others, hasItems));
        });
    }

    /**
     * Returns whether a znode's children are queue items. Claims have the same names as items but are ephemeral, so
     * this method checks the stat of one child. It tries the newest child first, which is the least likely to have been
     * deleted already.
     */
    private CompletableFuture<Boolean> areItems(String path, List<String> newestFirst) {
        if (newestFirst.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return client.existsAsync(ZnodePath.child(path, newestFirst.getFirst()))
                .thenCompose(stat -> stat.isPresent()
                        ? CompletableFuture.completedFuture(stat.get().ephemeralOwner() == 0)
                        : areItems(path, newestFirst.subList(1, newestFirst.size())))
                // Assume a queue. Reading its status then reports the missing permission.
                .exceptionallyCompose(error -> error.getCause() instanceof NoAuthException
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(error));
    }

    /** Returns what was read from a znode, or a fallback if it is missing or the client may not read it. */
    private <T> T readOr(T fallback, String path, Pipeline.Reply<T> reply) throws InterruptedException {
        try {
            return reply.get();
        } catch (NoNodeException e) {
            return fallback;
        } catch (NoAuthException e) {
            refused.add(path);
            return fallback;
        }
    }
}

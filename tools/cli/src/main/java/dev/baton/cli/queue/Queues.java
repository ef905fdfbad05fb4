package dev.baton.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.data.Stat;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.wire.path.ZnodePath;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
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
    private static final List<String> COMPANIONS = List.of("-claims", "-state", "-dead");

    private final SortedSet<String> queues = new TreeSet<>();
    private final SortedSet<String> refused = new TreeSet<>();
    private final SortedSet<String> damaged = new TreeSet<>();
    private final BatonClient client;

    /** Searches for the queues. */
    public Queues(BatonClient client, String root) {
        this.client = client;
        client.sync(root);
        if (!root.equals(ZnodePath.ROOT) && hasCompanions(root)) {
            queues.add(root);
        }
        Deque<String> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            String path = pending.pop();
            List<String> children = children(path);
            if (!path.equals(ZnodePath.ROOT) && hasItems(path, children)) {
                queues.add(path); // keep searching, since its other children can be queues too, such as orders/eu
            }
            SortedSet<String> others = new TreeSet<>(children);
            for (String child : children) {
                String name = child.replaceFirst("(?<=.)-(state|dead)$", "");
                if (!name.equals(child) && others.contains(child) && hasCompanions(ZnodePath.child(path, name))) {
                    queues.add(ZnodePath.child(path, name));
                    COMPANIONS.forEach(suffix -> others.remove(name + suffix));
                }
            }
            others.stream()
                    .filter(child -> !ITEM.matcher(child).matches())
                    .forEach(child -> pending.push(ZnodePath.child(path, child)));
        }
    }

    /** Reads the status of each queue, except for the {@link #refused} and {@link #damaged} ones. */
    public List<QueueStatus> statuses() {
        List<QueueStatus> statuses = new ArrayList<>();
        for (String path : queues) {
            try (WorkQueue<String> queue = open(path)) {
                statuses.add(queue.status());
            } catch (NoAuthException e) {
                refused.add(Objects.requireNonNullElse(e.path(), path));
            } catch (IllegalArgumentException e) {
                // Paths are derived from what clients have written: the znode ".-state" implies a queue named ".", and
                // the data of a state znode determines the path of the claims.
                damaged.add(path);
            }
        }
        return statuses;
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

    private boolean hasCompanions(String queue) {
        return children(queue + "-state").contains("waiters")
                || children(queue + "-dead").stream().anyMatch(DEAD_LETTER.asMatchPredicate());
    }

    /**
     * Returns whether a znode's children are queue items. Claims have the same names as items but are ephemeral, so
     * this method checks the stat of one child. It tries the newest child first, which is the least likely to have been
     * deleted already.
     */
    private boolean hasItems(String path, List<String> children) {
        try {
            return children.stream()
                    .filter(child -> ITEM.matcher(child).matches())
                    .sorted((one, other) -> other.compareTo(one))
                    .map(child -> client.exists(ZnodePath.child(path, child)))
                    .flatMap(Optional::stream)
                    .findFirst()
                    .map(Stat::ephemeralOwner)
                    .equals(Optional.of(0L));
        } catch (NoAuthException e) {
            return true; // assume a queue; reading its status then reports the missing permission
        }
    }

    private List<String> children(String path) {
        try {
            return client.getChildren(path).names();
        } catch (NoNodeException e) {
            return List.of();
        } catch (NoAuthException e) {
            refused.add(path);
            return List.of();
        }
    }
}

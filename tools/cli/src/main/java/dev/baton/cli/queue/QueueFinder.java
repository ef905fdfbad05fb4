package dev.baton.cli.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the work queues at and below a path. A queue is recognized by its item znodes, or by sibling znodes that hold
 * its claims, state or dead letters.
 */
final class QueueFinder {
    private static final Pattern ITEM = Pattern.compile("queue-.*\\d{10}");
    private static final Pattern DEAD_LETTER = Pattern.compile(ITEM.pattern() + "~.*");
    private static final List<String> COMPANIONS = List.of("-claims", "-state", "-dead");

    final SortedSet<String> queues = new TreeSet<>();

    /** The znodes that the client is not permitted to list, which may hide queues. */
    final SortedSet<String> refused = new TreeSet<>();

    private final BatonClient client;

    QueueFinder(BatonClient client, String root) {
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

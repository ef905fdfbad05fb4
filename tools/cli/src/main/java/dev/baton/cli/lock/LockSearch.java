package dev.baton.cli.lock;

import dev.baton.cli.Pipeline;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockInspector.LockStatus;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The locks at and below a path.
 *
 * @param refused the znodes that the client may not read
 */
public record LockSearch(List<LockStatus> locks, Set<String> refused) {
    public static final String DEFAULT_ROOT = "/locks";

    public static LockSearch below(BatonClient client, String path) throws InterruptedException {
        LockSearch search = new LockSearch(new ArrayList<>(), new TreeSet<>());
        search.scan(client, List.of(path));
        return search;
    }

    /** If an unreadable znode fails the scan of a path, this scans each of its children separately. */
    private void scan(BatonClient client, List<String> paths) throws InterruptedException {
        Pipeline.forEach(paths, path -> LockInspector.on(client, path).locksAsync(), (path, reply) -> {
            try {
                locks.addAll(reply.get());
            } catch (NoAuthException e) {
                refused.add(Objects.requireNonNullElse(e.path(), path));
                scan(client, childrenOf(client, path));
            }
        });
    }

    private static List<String> childrenOf(BatonClient client, String path) {
        try {
            return client.getChildren(path).names().stream()
                    .sorted()
                    .map(name -> ZnodePath.child(path, name))
                    .toList();
        } catch (NoAuthException | NoNodeException e) {
            return List.of(); // The caller has recorded the refusal.
        }
    }
}

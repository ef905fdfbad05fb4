package dev.baton.cli.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockInspector.LockStatus;
import dev.baton.wire.path.ZnodePath;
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

    public static LockSearch below(BatonClient client, String path) {
        Set<String> refused = new TreeSet<>();
        return new LockSearch(readableLocks(client, path, refused), refused);
    }

    /** If an unreadable znode fails the scan, this scans each child separately. */
    private static List<LockStatus> readableLocks(BatonClient client, String path, Set<String> refused) {
        try {
            return LockInspector.on(client, path).locks();
        } catch (NoAuthException e) {
            refused.add(Objects.requireNonNullElse(e.path(), path));
        }
        try {
            return client.getChildren(path).names().stream()
                    .sorted()
                    .flatMap(name -> readableLocks(client, ZnodePath.child(path, name), refused).stream())
                    .toList();
        } catch (NoAuthException | NoNodeException e) {
            return List.of(); // The refusal is recorded above.
        }
    }
}

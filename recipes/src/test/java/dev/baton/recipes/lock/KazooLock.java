package dev.baton.recipes.lock;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorWatcher;
import org.apache.zookeeper.CreateMode;

/**
 * A lock in kazoo's layout, {@code <32 hexadecimal digits>__lock__<number>}. As in kazoo, each participant waits for
 * the previous one.
 */
final class KazooLock {
    private static final int NUMBER_DIGITS = 10;

    private final CuratorFramework client;
    private final String path;

    KazooLock(CuratorFramework client, String path) {
        this.client = client;
        this.path = path;
    }

    /** Acquires the lock and returns the path of its znode. */
    String acquire(Duration patience) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        String prefix = "";
        while (System.nanoTime() - deadline < 0) {
            List<String> line = prefix.isEmpty() ? List.of() : line();
            String own = only(line, prefix);
            if (own.isEmpty()) {
                // Create the znode, either for the first time or because it was deleted with its session.
                prefix = UUID.randomUUID().toString().replace("-", "") + "__lock__";
                client.create()
                        .creatingParentContainersIfNeeded()
                        .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                        .forPath(path + "/" + prefix);
            } else if (line.get(0).equals(own)) {
                return path + "/" + own;
            } else {
                awaitChange(line.get(line.indexOf(own) - 1), deadline);
            }
        }
        throw new TimeoutException("not admitted");
    }

    private List<String> line() throws Exception {
        client.sync().forPath(path);
        return client.getChildren().forPath(path).stream()
                .sorted(Comparator.comparing(name -> name.substring(name.length() - NUMBER_DIGITS)))
                .toList();
    }

    /**
     * Returns the znode with this prefix. A create that was retried after a connection loss may have left several, in
     * which case the others are deleted.
     */
    private String only(List<String> line, String prefix) throws Exception {
        List<String> own = line.stream()
                .filter(name -> !prefix.isEmpty() && name.startsWith(prefix))
                .toList();
        for (String surplus : own.subList(Math.min(1, own.size()), own.size())) {
            client.delete().quietly().forPath(path + "/" + surplus);
        }
        return own.isEmpty() ? "" : own.get(0);
    }

    private void awaitChange(String node, long deadline) throws Exception {
        CountDownLatch change = new CountDownLatch(1);
        CuratorWatcher watcher = event -> change.countDown();
        if (client.checkExists().usingWatcher(watcher).forPath(path + "/" + node) != null) {
            change.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }
}

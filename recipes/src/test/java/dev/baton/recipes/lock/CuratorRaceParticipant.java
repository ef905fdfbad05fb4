package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.RetryLoop;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.data.Stat;

/** Curator's participants for each layout that a race can use, with workarounds for known Curator bugs. */
final class CuratorRaceParticipant implements RaceParticipant {
    private static final int TRIES_MAX = 3;
    private static final BooleanSupplier NEVER_TOLD = () -> false;

    /** Acquires a lock with one Curator recipe. Closing it releases the recipe's resources, but not the client. */
    private interface Recipe extends AutoCloseable {
        Held acquire() throws Exception;

        @Override
        default void close() {}
    }

    /** Creates the recipe of one layout for a client. */
    private interface Layout {
        Recipe on(CuratorFramework client);
    }

    private final String make;
    private final CuratorFramework client;
    private final String path;
    private final Recipe recipe;

    private CuratorRaceParticipant(String make, CuratorFramework client, String path, Recipe recipe) {
        this.make = make;
        this.client = client;
        this.path = path;
        this.recipe = recipe;
    }

    private static Entry of(String path, Layout layout) {
        return of(CURATOR, path, layout);
    }

    private static Entry of(String make, String path, Layout layout) {
        return (servers, timeout) -> {
            CuratorFramework client = CuratorFrameworkFactory.newClient(
                    servers, Math.toIntExact(timeout.toMillis()), 10_000, new RetryNTimes(300, 100));
            client.start();
            return new CuratorRaceParticipant(make, client, path, layout.on(client));
        };
    }

    static Entry mutex(String path) {
        return of(path, client -> {
            InterProcessMutex mutex = new InterProcessMutex(client, path);
            return () -> {
                acquire(mutex);
                return held(client, path, true, NEVER_TOLD, mutex::release);
            };
        });
    }

    /**
     * Returns participants in kazoo's layout. Only the connection is Curator's, since kazoo and Curator do not
     * recognize each other's znodes.
     */
    static Entry kazoosLock(String path) {
        return of(KAZOO, path, client -> {
            KazooLock lock = new KazooLock(client, path);
            return () -> {
                String node = lock.acquire(PATIENCE);
                return held(
                        client,
                        path,
                        true,
                        NEVER_TOLD,
                        () -> client.delete().quietly().forPath(node));
            };
        });
    }

    static Entry readWriteLock(String path) {
        return of(path, client -> {
            InterProcessReadWriteLock lock = new InterProcessReadWriteLock(client, path);
            int[] turns = new int[1];
            return () -> {
                boolean writes = ++turns[0] % BatonRaceParticipant.TURNS_PER_WRITE == 0;
                InterProcessMutex side = writes ? lock.writeLock() : lock.readLock();
                acquire(side);
                return held(client, path, writes, NEVER_TOLD, side::release);
            };
        });
    }

    private static void acquire(InterProcessMutex mutex) throws Exception {
        assertThat(mutex.acquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    static Entry semaphore(String path, int limit) {
        return of(path, client -> {
            InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, path, limit);
            return () -> {
                Lease lease = semaphore.acquire(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                assertThat(lease).isNotNull();
                return held(client, path + "/leases", false, NEVER_TOLD, () -> semaphore.returnLease(lease));
            };
        });
    }

    static Entry latch(String path) {
        return of(path, client -> () -> {
            LeaderLatch latch = new LeaderLatch(client, path, CURATOR);
            latch.start();
            try {
                assertThat(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
                return held(client, path, true, () -> !latch.hasLeadership(), latch::close);
            } catch (Exception | AssertionError e) {
                latch.close();
                throw e;
            }
        });
    }

    static Entry selector(String path, ExecutorService threads) {
        return of(path, client -> {
            HeldLeadership leadership = new HeldLeadership();
            LeaderSelector selector = new LeaderSelector(client, path, threads, new LeaderSelectorListenerAdapter() {
                @Override
                public void takeLeadership(CuratorFramework sameClient) throws Exception {
                    Held held = held(client, path, true, NEVER_TOLD, () -> {});
                    leadership.lead(held.token(), held.path(), NEVER_TOLD);
                }
            });
            selector.autoRequeue();
            selector.start();
            return new Recipe() {
                @Override
                public Held acquire() throws Exception {
                    return leadership.await();
                }

                @Override
                public void close() {
                    selector.close();
                }
            };
        });
    }

    /**
     * Returns the hold for the session's znode below the path. If a fault has left several znodes, the oldest one is
     * the holder.
     */
    private static Held held(CuratorFramework client, String path, boolean alone, BooleanSupplier over, Release release)
            throws Exception {
        long token = Long.MAX_VALUE;
        String node = "";
        for (String own : own(client, path)) {
            Stat stat = client.checkExists().forPath(own);
            if (stat != null && stat.getCzxid() < token) {
                token = stat.getCzxid();
                node = own;
            }
        }
        if (node.isEmpty()) {
            release.run();
            throw new NothingHeldException();
        }
        return new Held(token, node, alone, over, release);
    }

    /** Thrown if the participant's znode no longer existed when it was read. */
    static final class NothingHeldException extends IllegalStateException {
        NothingHeldException() {
            super("acquired, but there is no node");
        }
    }

    private static List<String> own(CuratorFramework client, String path) throws Exception {
        CuratorZookeeperClient connection = client.getZookeeperClient();
        return RetryLoop.callWithRetry(
                connection, () -> connection.getZooKeeper().getEphemerals(path));
    }

    @Override
    public String make() {
        return make;
    }

    @Override
    public long sessionId() {
        try {
            return client.getZookeeperClient().isConnected()
                    ? client.getZookeeperClient().getZooKeeper().getSessionId()
                    : 0;
        } catch (Exception e) {
            return 0; // a client without a session has id 0
        }
    }

    @Override
    public Held acquire() throws Exception {
        for (int tries = 1; ; tries++) {
            try {
                return recipe.acquire();
            } catch (NullPointerException e) {
                // After a broken connection Curator 5.9 can miss the znode that it created, and throws this exception.
                boolean itsOwn = e.getStackTrace()[0].getClassName().endsWith("LockInternals");
                if (!itsOwn || tries == TRIES_MAX) {
                    throw e;
                }
                removeLeftovers();
            } catch (NothingHeldException e) {
                // The znode may also be missing: Curator's latch creates a new one after each disconnection, even if it
                // has just become the leader.
                if (tries == TRIES_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * Deletes znodes that Curator has leaked. They would stay in the queue for the rest of the session, and block all
     * participants including this one.
     */
    private void removeLeftovers() throws Exception {
        for (String leftover : own(client, path)) {
            client.delete().quietly().forPath(leftover);
        }
    }

    @Override
    public void close() {
        client.close();
        recipe.close();
    }
}

package dev.baton.bank;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.data.Stat;

/** Curator's {@link InterProcessMutex}, with the connection state listener that its documentation recommends. */
final class CuratorLocks implements Locks {
    private final CuratorFramework client;
    private final Protection protection;

    /** Counts the states SUSPENDED and LOST. A lock that was acquired before either must be considered lost. */
    private final AtomicLong interruptions = new AtomicLong();

    CuratorLocks(String servers, Protection protection) {
        this.protection = protection;
        int timeout = (int) TIMEOUT.toMillis();
        client = CuratorFrameworkFactory.newClient(servers, timeout, timeout, new ExponentialBackoffRetry(1_000, 3));
        client.getConnectionStateListenable().addListener((unused, state) -> {
            if (!state.isConnected()) {
                interruptions.incrementAndGet();
            }
        });
        client.start();
    }

    @Override
    public Optional<Held> tryLock(int account) throws Exception {
        var lock = new Acquisition(account, interruptions.get());
        if (!lock.acquire(WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.empty();
        }
        if (protection == Protection.FENCE) {
            lock.readToken();
        }
        return Optional.of(lock);
    }

    /** A subclass, because {@code getLockPath} is protected. */
    private final class Acquisition extends InterProcessMutex implements Held {
        private final int account;
        private final long interruptionsBefore;
        private long token;

        Acquisition(int account, long interruptionsBefore) {
            super(client, "/curator/" + account);
            this.account = account;
            this.interruptionsBefore = interruptionsBefore;
        }

        /** Curator has no API for a token, but the zxid that created the lock's znode grows with each holder. */
        void readToken() throws Exception {
            Stat znode = client.checkExists().forPath(getLockPath());
            token = znode == null ? -1 : znode.getCzxid();
        }

        @Override
        public boolean isHeld() {
            return interruptions.get() == interruptionsBefore;
        }

        @Override
        public boolean fence(Connection transaction) throws SQLException {
            return HandWrittenFence.raise(transaction, account, token);
        }

        @Override
        public void unlock() throws Exception {
            release();
        }
    }
}

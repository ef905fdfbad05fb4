package dev.baton.bank;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's {@link RLock}, or its {@link RFencedLock} for the fence. The watchdog renews both. */
final class RedissonLocks implements Locks {
    private final RedissonClient client;
    private final Protection protection;

    RedissonLocks(String url, Protection protection) {
        this.protection = protection;
        Config config = new Config().setLockWatchdogTimeout(TIMEOUT.toMillis());
        config.useSingleServer().setAddress(url);
        client = Redisson.create(config);
    }

    @Override
    public Optional<Held> tryLock(int account) throws InterruptedException {
        if (protection == Protection.FENCE) {
            RFencedLock lock = client.getFencedLock("fenced:" + account);
            return Optional.ofNullable(lock.tryLockAndGetToken(WAIT.toMillis(), TimeUnit.MILLISECONDS))
                    .map(token -> new Acquisition(lock, account, token));
        }
        RLock lock = client.getLock("plain:" + account);
        return lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS)
                ? Optional.of(new Acquisition(lock, account, 0))
                : Optional.empty();
    }

    private record Acquisition(RLock lock, int account, long token) implements Held {
        @Override
        public boolean isHeld() {
            return lock.isHeldByCurrentThread();
        }

        @Override
        public boolean fence(Connection transaction) throws SQLException {
            return HandWrittenFence.raise(transaction, account, token);
        }

        @Override
        public void unlock() {
            try {
                lock.unlock();
            } catch (IllegalMonitorStateException expired) {
                // There is nothing left to release.
            }
        }
    }
}

package dev.baton.bank;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Baton's {@link Mutex} without Spring, and the table of its {@link JdbcFence}. */
final class BatonLocks implements Locks {
    private final BatonClient client;

    BatonLocks(String servers) {
        client = BatonClient.connect(ClientOptions.of(servers).withSessionTimeout(TIMEOUT));
    }

    @Override
    public Optional<Held> tryLock(int account) throws InterruptedException {
        return Mutex.on(client, "/baton/" + account).tryAcquire(WAIT).map(Acquisition::new);
    }

    private record Acquisition(LockHandle lock) implements Held {
        @Override
        public boolean isHeld() {
            return lock.isHeld();
        }

        @Override
        public boolean fence(Connection transaction) throws SQLException {
            try {
                JdbcFence.DEFAULT.raise(transaction, lock);
                return true;
            } catch (LockLostException stale) {
                return false;
            }
        }

        @Override
        public boolean checkBeforeCommit(Connection transaction) throws SQLException {
            try {
                JdbcFence.DEFAULT.checkBeforeCommit(transaction, lock);
                return true;
            } catch (LockLostException stale) {
                return false;
            }
        }

        @Override
        public void unlock() {
            lock.close();
        }
    }
}

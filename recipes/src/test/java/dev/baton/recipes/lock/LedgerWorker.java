package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The worker from the documentation page that answers "my lock holder lost the connection, now what?". */
final class LedgerWorker {
    private final Mutex mutex;
    private final BlockingQueue<String> entries;
    private final Ledger ledger;

    /** A slow resource that rejects requests from earlier holders. */
    static final class Ledger {
        private static final long APPEND_MILLIS = 10;

        private final Semaphore never = new Semaphore(0);
        private final List<String> written = new ArrayList<>();
        private final List<Long> tokens = new ArrayList<>();
        private int capacity;

        /**
         * Makes the ledger reject entries beyond this number, so that the worker cannot finish before the test injects
         * a fault.
         */
        synchronized void setCapacity(int entries) {
            capacity = entries;
        }

        boolean append(long token, String entry) throws InterruptedException {
            return !never.tryAcquire(APPEND_MILLIS, TimeUnit.MILLISECONDS) && write(token, entry);
        }

        private synchronized boolean write(long token, String entry) {
            if (written.size() >= capacity || (!tokens.isEmpty() && token < tokens.get(tokens.size() - 1))) {
                return false;
            }
            tokens.add(token);
            written.add(entry);
            return true;
        }

        synchronized List<String> written() {
            return List.copyOf(written);
        }

        synchronized List<Long> tokens() {
            return List.copyOf(tokens);
        }
    }

    LedgerWorker(BatonClient client, String path, BlockingQueue<String> entries, Ledger ledger) {
        mutex = Mutex.on(client, path);
        this.entries = entries;
        this.ledger = ledger;
    }

    // tag::lockLoss[]
    /** Appends each entry once, even if the connection breaks or the session is lost. */
    void work() throws InterruptedException {
        Duration step = Duration.ofMillis(50); // longer than one append takes
        while (!entries.isEmpty()) {
            try (LockHandle lock = mutex.acquire(Duration.ofSeconds(60))) {
                Semaphore changed = new Semaphore(0);
                lock.addListener(state -> changed.release());
                while (!entries.isEmpty() && lock.state() != LockState.LOST) {
                    if (lock.isHeld() && lock.remainingLease().compareTo(step) > 0) {
                        if (ledger.append(lock.fencingToken(), entries.peek())) { // rejects smaller tokens
                            entries.remove();
                        }
                    } else {
                        changed.tryAcquire(1, TimeUnit.SECONDS); // suspended: wait for the next state
                    }
                }
            }
            // lost: another client can have the lock now; acquire it again, with a larger token
        }
    }
    // end::lockLoss[]
}

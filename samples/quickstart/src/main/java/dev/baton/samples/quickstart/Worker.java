package dev.baton.samples.quickstart;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One instance of a service. It writes to the ledger several times, each time under the lock. */
final class Worker implements Callable<Void> {
    private static final String LOCK = "/quickstart/ledger-lock";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long WORK_MILLIS = 40;
    private static final long MISHAP_SECONDS_MAX = 30;
    private static final long POLL_MILLIS = 5;

    private final String name;
    private final ClientOptions options;
    private final int turns;
    private final Ledger ledger;
    private final Story story;
    private final Fault fault;
    private final CountDownLatch cutOff;

    Worker(
            String name,
            ClientOptions options,
            int turns,
            Ledger ledger,
            Story story,
            Fault fault,
            CountDownLatch cutOff) {
        this.name = name;
        this.options = options;
        this.turns = turns;
        this.ledger = ledger;
        this.story = story;
        this.fault = fault;
        this.cutOff = cutOff;
    }

    @Override
    public Void call() throws InterruptedException, ExecutionException, TimeoutException, Ledger.StaleTokenException {
        try (BatonClient client = BatonClient.connect(options)) {
            Mutex mutex = Mutex.on(client, LOCK);
            for (int turn = 1; turn <= turns; turn++) {
                // Save the last turn until a worker has been cut off, so that there is always a successor to take over
                // its lock.
                if (turn == turns && !cutOff.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                    throw new TimeoutException("no worker was cut off within " + PATIENCE.toSeconds() + " s");
                }
                try (LockHandle lock = mutex.acquire(PATIENCE)) {
                    story.acquired(name, turn, lock.fencingToken());
                    boolean struck = fault.strikes(turn);
                    if (struck && fault.costsTheLock()) {
                        loseTheLock(lock, turn);
                    } else {
                        if (struck) {
                            outlast(lock);
                        }
                        write(lock, turn);
                        story.releasing();
                    }
                }
            }
        }
        return null;
    }

    private void write(LockHandle lock, int turn) throws InterruptedException, Ledger.StaleTokenException {
        TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
        lock.requireHeld(); // do not write if this client cannot prove that it holds the lock
        ledger.append(lock.fencingToken(), name + ", turn " + turn);
    }

    /**
     * Waits out a server failure. The worker continues once the client can again prove that it holds the lock.
     */
    private void outlast(LockHandle lock) throws InterruptedException {
        story.tell(name, fault.begin(lock));
        while (!lock.isHeld() && !lock.lost().isDone()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        story.tell(name, "still holds the lock: isHeld() is " + lock.isHeld());
        fault.end();
    }

    /**
     * The worker is cut off and other workers acquire the lock. Then the worker continues as if nothing had happened.
     */
    private void loseTheLock(LockHandle lock, int turn)
            throws InterruptedException, ExecutionException, TimeoutException {
        story.tell(name, fault.begin(lock));
        story.cutOff();
        cutOff.countDown();
        LostReason reason = lock.lost().get(MISHAP_SECONDS_MAX, TimeUnit.SECONDS);
        story.tell(name, "learns from its client that the lock is lost (" + reason + "); isHeld() is " + lock.isHeld());
        ledger.awaitNewer(lock.fencingToken(), MISHAP_SECONDS_MAX);
        story.tell(name, "ignores that, as a paused process would, and writes anyway");
        try {
            ledger.append(lock.fencingToken(), name + ", turn " + turn + ", too late");
            throw new IllegalStateException("the ledger accepted a stale token");
        } catch (Ledger.StaleTokenException refused) {
            story.tell(name, "is REFUSED by the ledger: " + refused.getMessage());
        }
        fault.end();
    }
}

package dev.baton.cli.lock;

import dev.baton.cli.BatonCommand;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.lock.LockParticipant;
import dev.baton.recipes.lock.Mutex;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Says which client holds a lock while this one waits, and again after each change of the holder. */
final class HolderReporter {
    /** A free lock arrives earlier, and costs no further request. */
    private static final long FIRST_MILLIS = 100;

    private static final long NEXT_MILLIS = 1000;

    private final BatonCommand baton;
    private final BatonClient client;
    private final String path;
    private final Thread thread = new Thread(this::run, "baton-lock-holder");

    HolderReporter(BatonCommand baton, BatonClient client, String path) {
        this.baton = baton;
        this.client = client;
        this.path = path;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns after the last line of this reporter. */
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }

    private void run() {
        try {
            TimeUnit.MILLISECONDS.sleep(FIRST_MILLIS);
            LockParticipant holder = null;
            while (true) {
                try {
                    // To list the participants costs a request for each one.
                    if (holder == null || client.exists(holder.path()).isEmpty()) {
                        holder = report();
                    }
                } catch (BatonException e) {
                    // The thread that waits for the lock reports a failure that lasts.
                }
                TimeUnit.MILLISECONDS.sleep(NEXT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints and returns the holder, or returns null if no other client holds the lock. */
    private @Nullable LockParticipant report() throws InterruptedException {
        List<LockParticipant> participants = Mutex.on(client, path).participants();
        if (participants.isEmpty() || participants.get(0).sessionId() == client.sessionId()) {
            return null;
        }
        LockParticipant holder = participants.get(0);
        String session = "session 0x" + Long.toHexString(holder.sessionId());
        String name = holder.owner()
                .map(owner -> "process " + owner.pid() + " on " + owner.host() + " (thread " + owner.thread() + ", "
                        + session + ")")
                .orElse(session);
        baton.printNote("Waiting for " + path + ": " + name + " holds it, and asked for it "
                + LocksCommand.ago(holder.since()) + " ago.");
        return holder;
    }
}

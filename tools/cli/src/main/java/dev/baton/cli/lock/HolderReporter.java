package dev.baton.cli.lock;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.output.Printer;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.lock.LockParticipant;
import dev.baton.recipes.lock.Mutex;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports which client holds a lock while this one is waiting, and again whenever the holder changes. */
final class HolderReporter {
    /**
     * The delay before the holder is first reported. A free lock is acquired within this time, in which case the holder
     * is never looked up.
     */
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

    /** Stops the reporter and waits until it has printed its last line. */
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
                    // Check the known holder first, since listing the participants costs one request each.
                    if (holder == null
                            || client.exists(holder.participantPath()).isEmpty()) {
                        holder = report();
                    }
                } catch (BatonException e) {
                    // Ignore the failure: if it persists, the thread that waits for the lock reports it. After an
                    // interrupt, the flag is still set and aborts the sleep below.
                }
                TimeUnit.MILLISECONDS.sleep(NEXT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints and returns the holder, or returns null if no other client holds the lock. */
    private @Nullable LockParticipant report() {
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
        baton.output()
                .printNote("Waiting for " + path + ": held by " + Printer.oneLine(name) + ", which requested it "
                        + Printer.age(holder.since()) + " ago.");
        return holder;
    }
}

package dev.baton.recipes.lock;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** One client in a {@link MixedClientRace}. It acquires repeatedly from one thread. */
interface RaceParticipant extends AutoCloseable {
    String BATON = "baton";
    String CURATOR = "curator";
    String KAZOO = "kazoo";

    /** The maximum time that a participant waits for its turn. */
    Duration PATIENCE = Duration.ofSeconds(120);

    String make();

    /** Returns the id of the current session, or 0 if there is none. */
    long sessionId();

    /** Blocks until the participant has acquired the lock. */
    Held acquire() throws Exception;

    /** Closes the client, even if it holds the lock or waits for it. */
    @Override
    void close();

    /** Creates participants. */
    interface Entry {
        RaceParticipant connect(String servers, Duration sessionTimeout);
    }

    /** Releases a lock or a permit. */
    interface Release {
        void run() throws Exception;
    }

    /**
     * A lock or a permit that a participant has acquired.
     *
     * @param alone whether the holder excludes all others
     * @param over returns whether the library has reported the loss to the holder
     */
    record Held(long token, String path, boolean alone, BooleanSupplier over, Release release) {}
}
